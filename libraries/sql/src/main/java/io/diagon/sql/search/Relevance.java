package io.diagon.sql.search;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.index.Wildcards;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import tools.jackson.databind.json.JsonMapper;

/** The functions that are queries of the DSL, such as {@code match}. Only the engine can evaluate them. */
public final class Relevance {
    /** Its arguments are a column of the table, the type of the query, and its options as JSON. */
    static final Scalar FUNCTION = new Scalar("relevance", 3, 3, _ -> Type.BOOLEAN, true, false, _ -> {
        throw invalid("a relevance function must be in WHERE, and only beside conditions that a search can do");
    });

    /** The engine puts these around a highlighted word, and {@code highlight} replaces them by its tags. */
    static final String START = "\uE000";

    static final String END = "\uE001";

    private static final Map<String, String> OTHER_NAMES = Map.of(
            "matchquery",
            "match",
            "match_query",
            "match",
            "matchphrase",
            "match_phrase",
            "matchphrasequery",
            "match_phrase",
            "multimatch",
            "multi_match",
            "multimatchquery",
            "multi_match",
            "query",
            "query_string",
            "wildcard_query",
            "wildcard",
            "wildcardquery",
            "wildcard");

    private static final Set<String> OF_ONE_FIELD =
            Set.of("match", "match_phrase", "match_bool_prefix", "match_phrase_prefix", "wildcard");
    private static final Set<String> OF_MANY_FIELDS = Set.of("multi_match", "query_string", "simple_query_string");

    private Relevance() {}

    /** The type of the query that a function stands for. */
    public static Optional<String> queryType(String function) {
        return Optional.of(OTHER_NAMES.getOrDefault(function, function))
                .filter(type -> hasOneField(type) || OF_MANY_FIELDS.contains(type));
    }

    /** Whether a {@link #queryType} nests its options under one field name, as {@code match} does. */
    public static boolean hasOneField(String type) {
        return OF_ONE_FIELD.contains(type);
    }

    /** @param column the field of the query; for a query of many fields, any column of its table */
    public static RexNode call(RexNode column, String type, Map<String, Object> options) {
        return FUNCTION.of(List.of(
                column,
                RelTypes.REX.makeLiteral(type),
                RelTypes.REX.makeLiteral(JsonMapper.shared().writeValueAsString(options))));
    }

    /**
     * Returns the fragments of a field, or for a pattern those of each matching field.
     *
     * @param highlights the column {@code _highlight}
     */
    public static RexNode highlight(RexNode highlights, String field, String before, String after) {
        Scalar function = Scalar.internal("highlight" + List.of(field, before, after), Type.STRUCT, call -> {
            Map<String, Object> found = new TreeMap<>();
            ((Map<?, ?>) call.get(0))
                    .forEach((name, fragments) -> found.put(
                            name.toString(),
                            ((List<?>) fragments)
                                    .stream()
                                            .map(each -> each.toString()
                                                    .replace(START, before)
                                                    .replace(END, after))
                                            .toList()));
            found.keySet().removeIf(name -> !Wildcards.matches(field, name));
            return Wildcards.isPattern(field) ? found : found.get(field);
        });
        return function.of(List.of(highlights));
    }

    /** Whether the condition calls a relevance function at any depth. */
    public static boolean isIn(RexNode condition) {
        return condition instanceof RexCall call
                && (FUNCTION.equals(Scalar.of(call))
                        || call.getOperands().stream().anyMatch(Relevance::isIn));
    }

    /** @param arguments the type and the options */
    static Json query(String field, List<Object> arguments) {
        String type = Values.toText(arguments.getFirst());
        Json options = Json.parse(ByteString.copyFromUtf8(Values.toText(arguments.getLast())));
        return Json.EMPTY_OBJECT.with(type, hasOneField(type) ? Json.EMPTY_OBJECT.with(field, options) : options);
    }
}
