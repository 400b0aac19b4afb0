package io.diagon.ingest.pipeline;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.template.Template;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.Values;
import io.diagon.memory.MemoryAccount;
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
    private @Nullable MemoryAccount memory;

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

    ProcessorOptions paidBy(MemoryAccount pipeline) {
        memory = pipeline;
        return this;
    }

    /** Returns the memory account of the pipeline. Only the options of an ingest processor have one. */
    public MemoryAccount memory() {
        return Objects.requireNonNull(memory);
    }

    /** @param owner such as {@code processor [set]} */
    public void requireAllRead(String owner) {
        if (!values.isEmpty()) {
            throw error(
                    null, owner + " doesn't support one or more provided configuration parameters " + values.keySet());
        }
    }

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

    public @Nullable Object optional(String name) {
        return values.remove(name);
    }

    public Object required(String name) {
        Object value = values.remove(name);
        if (value == null) {
            throw error(name, MISSING);
        }
        return value;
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

    public String text(String name) {
        return required(name, String.class, "string");
    }

    public String text(String name, String otherwise) {
        String value = optionalText(name);
        return value == null ? otherwise : value;
    }

    public @Nullable String optionalText(String name) {
        return optional(name, String.class, "string");
    }

    public boolean flag(String name, boolean otherwise) {
        Boolean value = optional(name, Boolean.class, "boolean");
        return value == null ? otherwise : value;
    }

    public int number(String name, int otherwise) {
        Object value = values.remove(name);
        try {
            return value == null ? otherwise : Integer.parseInt(value.toString());
        } catch (NumberFormatException malformed) {
            throw error(name, "property cannot be converted to an int [" + value + "]");
        }
    }

    public List<@Nullable Object> list(String name) {
        return JsonMaps.cast(required(name, List.class, "list"));
    }

    public @Nullable List<@Nullable Object> optionalList(String name) {
        List<?> list = optional(name, List.class, "list");
        return list == null ? null : JsonMaps.cast(list);
    }

    /** A list of strings. */
    public List<String> texts(String name) {
        return list(name).stream().map(String::valueOf).toList();
    }

    public @Nullable List<String> optionalTexts(String name) {
        List<@Nullable Object> list = optionalList(name);
        return list == null ? null : list.stream().map(String::valueOf).toList();
    }

    public List<String> texts(String name, List<String> otherwise) {
        List<String> texts = optionalTexts(name);
        return texts == null ? otherwise : texts;
    }

    public Map<String, @Nullable Object> map(String name) {
        return JsonMaps.cast(required(name, Map.class, "map"));
    }

    public @Nullable Map<String, @Nullable Object> optionalMap(String name) {
        Map<?, ?> map = optional(name, Map.class, "map");
        return map == null ? null : JsonMaps.cast(map);
    }

    /** The script that the options describe: a source or the id of a stored script, and its parameters. */
    public Script script(Script.Context context) {
        Map<String, @Nullable Object> script = new LinkedHashMap<>(values);
        script.keySet().retainAll(Set.of("id", "source", "inline", "lang", "params", "options"));
        values.keySet().removeAll(script.keySet());
        return ScriptParser.script(Json.parse(JsonMaps.write(script), MemoryAccount.ofDefinition()), context);
    }

    /** The name of a field that may be a template. */
    public FieldName field(String name) {
        return template(text(name));
    }

    public FieldName template(String text) {
        return new FieldName(Template.parse(text));
    }
}
