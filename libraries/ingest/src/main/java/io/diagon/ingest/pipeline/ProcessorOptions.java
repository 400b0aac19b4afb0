package io.diagon.ingest.pipeline;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.Values;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.script.Script;
import io.diagon.script.runtime.JsonMaps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of a processor or a pipeline. Each option is taken out when it is read, so that those that are left are
 * unknown.
 */
public final class ProcessorOptions {
    private static final String MISSING = "required property is missing";

    private final @Nullable String type;
    private final @Nullable String tag;
    private final Map<String, @Nullable Object> values;

    /** @param type the type of the processor for error messages; null if the options are not those of one */
    public ProcessorOptions(@Nullable String type, @Nullable String tag, Map<String, @Nullable Object> values) {
        this.type = type;
        this.tag = tag;
        this.values = new LinkedHashMap<>(values);
    }

    /** The same options, as those of a processor of this type. */
    public ProcessorOptions of(String itsType, @Nullable String itsTag) {
        return new ProcessorOptions(itsType, itsTag, values);
    }

    /** @param owner such as {@code processor [set]} */
    public void requireAllRead(String owner) {
        if (!values.isEmpty()) {
            throw error(
                    null, owner + " doesn't support one or more provided configuration parameters " + values.keySet());
        }
    }

    /** Creates a PARSE error with the type and the tag of the processor. A null option names no property. */
    public SearchException error(@Nullable String option, String reason) {
        return error(type, tag, option, reason);
    }

    static SearchException error(@Nullable String type, @Nullable String tag, @Nullable String option, String reason) {
        Failure.Builder failure = Failure.newBuilder()
                .setCode(ErrorCode.PARSE.number())
                .setReason(option == null ? reason : "[" + option + "] " + reason);
        return new SearchException(located(failure, type, tag, option).build());
    }

    /** Adds the processor to an error that does not name one. */
    static SearchException located(SearchException error, String type, @Nullable String tag) {
        Failure failure = error.toFailure();
        return failure.containsDetails("processor_type") || failure.containsDetails("property_name")
                ? error
                : new SearchException(
                        located(failure.toBuilder(), type, tag, null).build());
    }

    private static Failure.Builder located(
            Failure.Builder failure, @Nullable String type, @Nullable String tag, @Nullable String option) {
        if (type != null) {
            failure.putDetails("processor_type", type);
        }
        if (tag != null) {
            failure.putDetails("processor_tag", tag);
        }
        if (option != null) {
            failure.putDetails("property_name", option);
        }
        return failure;
    }

    /** Takes an option of any type; null if it is missing or null. */
    public @Nullable Object optional(String name) {
        return values.remove(name);
    }

    /** Takes an option of any type. Fails with PARSE if it is missing or null. */
    public Object required(String name) {
        return required(name, Object.class, "value");
    }

    private <T> @Nullable T optional(String name, Class<T> expected, String noun) {
        Object value = values.remove(name);
        if (value == null || expected.isInstance(value)) {
            return expected.cast(value);
        }
        throw error(name, "property isn't a " + noun + ", but of type [" + Values.typeName(value) + "]");
    }

    private <T> T required(String name, Class<T> expected, String noun) {
        T value = optional(name, expected, noun);
        if (value == null) {
            throw error(name, MISSING);
        }
        return value;
    }

    /** Takes a required string. Fails with PARSE if it is missing or has another type. */
    public String text(String name) {
        return required(name, String.class, "string");
    }

    /** Takes a string, or returns the default if it is missing. Another type fails with PARSE. */
    public String text(String name, String otherwise) {
        return Objects.requireNonNullElse(optionalText(name), otherwise);
    }

    /** Takes a string; null if it is missing. Another type fails with PARSE. */
    public @Nullable String optionalText(String name) {
        return optional(name, String.class, "string");
    }

    /** Takes a boolean, or returns the default if it is missing. Even the string "true" fails with PARSE. */
    public boolean flag(String name, boolean otherwise) {
        return Objects.requireNonNullElse(optional(name, Boolean.class, "boolean"), otherwise);
    }

    /** Takes an int, also in quotes, or returns the default if it is missing. Other values fail with PARSE. */
    public int number(String name, int otherwise) {
        Object value = values.remove(name);
        try {
            return value == null ? otherwise : Integer.parseInt(value.toString());
        } catch (NumberFormatException malformed) {
            throw error(name, "property cannot be converted to an int [" + value + "]");
        }
    }

    /** Takes a required list, without copying it. Fails with PARSE if it is missing or has another type. */
    public List<@Nullable Object> list(String name) {
        return JsonMaps.cast(required(name, List.class, "list"));
    }

    /** Takes a list; null if it is missing. A single value fails with PARSE. */
    public @Nullable List<@Nullable Object> optionalList(String name) {
        List<?> list = optional(name, List.class, "list");
        return list == null ? null : JsonMaps.cast(list);
    }

    /** A list of strings. */
    public List<String> texts(String name) {
        return list(name).stream().map(String::valueOf).toList();
    }

    /** Takes a list and converts each element to a string; null if the option is missing. */
    public @Nullable List<String> optionalTexts(String name) {
        List<@Nullable Object> list = optionalList(name);
        return list == null ? null : list.stream().map(String::valueOf).toList();
    }

    /** Like {@link #optionalTexts}, with a default for a missing option. An empty list stays empty. */
    public List<String> texts(String name, List<String> otherwise) {
        return Objects.requireNonNullElse(optionalTexts(name), otherwise);
    }

    /** Takes a required object, without copying it. Fails with PARSE if it is missing or has another type. */
    public Map<String, @Nullable Object> map(String name) {
        return JsonMaps.cast(required(name, Map.class, "map"));
    }

    /** Takes an object; null if it is missing. Another type fails with PARSE. */
    public @Nullable Map<String, @Nullable Object> optionalMap(String name) {
        Map<?, ?> map = optional(name, Map.class, "map");
        return map == null ? null : JsonMaps.cast(map);
    }

    /** The script that the options describe: a source or the id of a stored script, and its parameters. */
    public Script script(Script.Context context) {
        Map<String, @Nullable Object> script = new LinkedHashMap<>(values);
        script.keySet().retainAll(Set.of("id", "source", "inline", "lang", "params", "options"));
        values.keySet().removeAll(script.keySet());
        return ScriptParser.script(Json.parse(JsonMaps.write(script)), context);
    }

    /** The name of a field that may be a template. */
    public FieldName field(String name) {
        return template(text(name));
    }

    /** Parses the text itself, and takes no option. A malformed template fails with SCRIPT. */
    public FieldName template(String text) {
        return new FieldName(Template.parse(text));
    }
}
