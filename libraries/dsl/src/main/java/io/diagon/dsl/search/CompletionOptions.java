package io.diagon.dsl.search;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.query.Fuzziness;
import io.diagon.protocol.search.CompletionFuzziness;
import io.diagon.protocol.search.CompletionSuggester;
import io.diagon.protocol.search.ContextFilter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses the options {@code fuzzy}, {@code regex} and {@code contexts} of completion suggesters. */
final class CompletionOptions {
    /** The length that AUTO assumes for the text. */
    private static final int AVERAGE_LENGTH = 5;

    private static final Set<String> REGEXP_FLAGS =
            Set.of("ALL", "NONE", "ANYSTRING", "AUTOMATON", "COMPLEMENT", "EMPTY", "INTERSECTION", "INTERVAL");

    private CompletionOptions() {}

    static void fuzzy(Json value, CompletionSuggester.Builder suggester) {
        if (!value.isObject() && !value.asBoolean()) {
            return;
        }
        CompletionFuzziness.Builder fuzzy = CompletionFuzziness.newBuilder()
                .setEdits(1)
                .setTranspositions(true)
                .setMinLength(3)
                .setPrefixLength(1);
        value.members().forEach((key, option) -> {
            switch (key) {
                case "fuzziness" -> fuzzy.setEdits(edits(option));
                case "transpositions" -> fuzzy.setTranspositions(option.asBoolean());
                case "min_length" -> fuzzy.setMinLength(nonNegative(option, "fuzzyMinLength"));
                case "prefix_length" -> fuzzy.setPrefixLength(nonNegative(option, "fuzzyPrefixLength"));
                case "unicode_aware" -> fuzzy.setUnicodeAware(option.asBoolean());
                case "max_determinized_states" -> nonNegative(option, "maxDeterminizedStates");
                default -> throw unknown("fuzzy", key, option);
            }
        });
        suggester.setFuzzy(fuzzy);
    }

    private static int edits(Json value) {
        if (value.asText().matches("\\d+(\\.\\d+)?")) {
            return (int) Math.min(2, value.asDouble());
        }
        Fuzziness fuzziness = QueryParameters.fuzziness(value);
        return AVERAGE_LENGTH < fuzziness.getLow() ? 0 : AVERAGE_LENGTH < fuzziness.getHigh() ? 1 : 2;
    }

    static void regex(Json value, CompletionSuggester.Builder suggester) {
        value.members().forEach((key, option) -> {
            switch (key) {
                case "flags" -> {
                    for (String flag : option.asText().split("\\|", -1)) {
                        if (!REGEXP_FLAGS.contains(flag)) {
                            throw option.invalid("Unknown regexp flag [" + flag + "]");
                        }
                    }
                    suggester.setRegexFlags(option.asText());
                }
                case "max_determinized_states" ->
                    suggester.setMaxDeterminizedStates(nonNegative(option, "maxDeterminizedStates"));
                default -> throw unknown("regex", key, option);
            }
        });
    }

    /** The shards know whether a context is a category or a place. */
    static void contexts(Json value, CompletionSuggester.Builder suggester) {
        if (!value.isObject()) {
            throw value.malformed("[completion] contexts doesn't support values of type: "
                    + value.kind().token());
        }
        value.members()
                .forEach((name, given) -> given.asList()
                        .forEach(each -> suggester.addContexts(context(each).setName(name))));
    }

    private static ContextFilter.Builder context(Json value) {
        ContextFilter.Builder filter = ContextFilter.newBuilder().setBoost(1);
        if (!value.isObject()) {
            return filter.setText(value.asText());
        }
        Map<String, Json> point = new LinkedHashMap<>();
        value.members().forEach((key, option) -> {
            switch (key) {
                case "context" -> {
                    if (option.isObject()) {
                        filter.setPoint(GeoPoints.parse(option));
                    } else {
                        filter.setText(option.asText());
                    }
                }
                case "lat", "lon" -> point.put(key, option);
                case "boost" -> filter.setBoost(option.asIntAtLeast(1, "boost must be greater than 0"));
                case "prefix" -> filter.setPrefix(option.asBoolean());
                case "precision" -> filter.setPrecision(GeoPoints.geohashLength(option));
                case "neighbours" ->
                    option.asList().forEach(each -> filter.addNeighbours(GeoPoints.geohashLength(each)));
                default -> throw unknown("context", key, option);
            }
        });
        if (!point.isEmpty()) {
            GeoPoint parsed =
                    GeoPoints.parse(new Json(Json.Kind.OBJECT, point, List.of(), "", value.line(), value.column()));
            filter.setPoint(parsed);
        }
        if (filter.getValueCase() == ContextFilter.ValueCase.VALUE_NOT_SET) {
            throw value.invalid("category must not be null");
        }
        return filter;
    }

    private static int nonNegative(Json value, String name) {
        return value.asIntAtLeast(0, name + " must not be negative");
    }

    private static SearchException unknown(String parser, String key, Json value) {
        return value.malformed("[" + parser + "] unknown field [" + key + "]");
    }
}
