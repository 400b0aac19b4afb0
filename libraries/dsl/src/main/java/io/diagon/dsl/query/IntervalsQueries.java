package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.query.IntervalsQuery;
import io.diagon.protocol.query.IntervalsRule;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.script.Script;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Parses the {@code intervals} query. */
final class IntervalsQueries {
    private IntervalsQueries() {}

    static Query intervals(Json body, QueryContext context) {
        if (body.members().size() != 1) {
            throw body.error(
                    ErrorCode.PARSING,
                    body.members().isEmpty()
                            ? "Expected [FIELD_NAME] but got [END_OBJECT]"
                            : "Expected [END_OBJECT] but got [FIELD_NAME]");
        }
        Map.Entry<String, Json> field = body.members().entrySet().iterator().next();
        Query.Builder query = Query.newBuilder();
        IntervalsQuery.Builder intervals = IntervalsQuery.newBuilder().setField(field.getKey());
        String found = null;
        for (Map.Entry<String, Json> member : object(field.getValue()).members().entrySet()) {
            if (QueryParameters.readBoostOrName(member.getKey(), member.getValue(), query)) {
                continue;
            }
            if (found != null) {
                throw member.getValue()
                        .error(
                                ErrorCode.PARSING,
                                "Only one interval rule can be specified, found [" + found + "] and [" + member.getKey()
                                        + "]");
            }
            found = member.getKey();
            intervals.setRule(rule(found, member.getValue(), context));
        }
        if (found == null) {
            throw body.error(ErrorCode.PARSING, "Missing intervals from interval query definition");
        }
        return query.setIntervals(intervals).build();
    }

    private static Json object(Json value) {
        if (!value.isObject()) {
            throw value.error(
                    ErrorCode.PARSING,
                    "Expected [START_OBJECT] but got [" + value.kind().token() + "]");
        }
        return value;
    }

    /** Parses an object whose only key is the name of a rule. */
    private static IntervalsRule innerRule(Json body, QueryContext context) {
        if (object(body).members().size() != 1) {
            throw body.error(
                    ErrorCode.PARSING,
                    body.members().isEmpty()
                            ? "Expected [FIELD_NAME] but got [END_OBJECT]"
                            : "Expected [END_OBJECT] but got [FIELD_NAME]");
        }
        Map.Entry<String, Json> rule = body.members().entrySet().iterator().next();
        context.enterQuery(body);
        try {
            return rule(rule.getKey(), rule.getValue(), context);
        } finally {
            context.leaveQuery();
        }
    }

    private static IntervalsRule rule(String name, Json body, QueryContext context) {
        IntervalsRule.Builder rule = IntervalsRule.newBuilder();
        switch (name) {
            case "match" -> match(body, rule, context);
            case "all_of" -> allOf(body, rule, context);
            case "any_of" -> anyOf(body, rule, context);
            case "prefix" -> prefix(body, rule);
            case "wildcard" -> wildcard(body, rule);
            case "regexp" -> regexp(body, rule);
            case "fuzzy" -> fuzzy(body, rule);
            default ->
                throw body.error(
                        ErrorCode.PARSING,
                        "Unknown interval type [" + name
                                + "], expecting one of [match, any_of, all_of, prefix, wildcard, regexp]");
        }
        return rule.build();
    }

    private static void match(Json body, IntervalsRule.Builder rule, QueryContext context) {
        IntervalsRule.Match.Builder match = rule.getMatchBuilder().setMaxGaps(-1);
        members("match", "query", body).forEach((key, value) -> {
            switch (key) {
                case "query" -> match.setQuery(string("match", key, value));
                case "max_gaps" -> match.setMaxGaps(value.asInt());
                case "ordered", "mode" -> match.setMode(mode(body));
                case "analyzer" -> match.setAnalyzer(value.asText());
                case "filter" -> rule.setFilter(filter(value, context));
                case "use_field" -> rule.setUseField(value.asText());
                default -> throw unknown("match", key, value);
            }
        });
    }

    private static void allOf(Json body, IntervalsRule.Builder rule, QueryContext context) {
        IntervalsRule.AllOf.Builder allOf = rule.getAllOfBuilder().setMaxGaps(-1);
        members("all_of", "intervals", body).forEach((key, value) -> {
            switch (key) {
                case "intervals" -> allOf.addAllIntervals(innerRules(value, context));
                case "max_gaps" -> allOf.setMaxGaps(value.asInt());
                case "ordered", "mode" -> allOf.setMode(mode(body));
                case "filter" -> rule.setFilter(filter(value, context));
                default -> throw unknown("all_of", key, value);
            }
        });
    }

    private static void anyOf(Json body, IntervalsRule.Builder rule, QueryContext context) {
        IntervalsRule.AnyOf.Builder anyOf = rule.getAnyOfBuilder();
        members("any_of", "intervals", body).forEach((key, value) -> {
            switch (key) {
                case "intervals" -> anyOf.addAllIntervals(innerRules(value, context));
                case "filter" -> rule.setFilter(filter(value, context));
                default -> throw unknown("any_of", key, value);
            }
        });
    }

    private static void prefix(Json body, IntervalsRule.Builder rule) {
        IntervalsRule.Prefix.Builder prefix = rule.getPrefixBuilder();
        members("prefix", "prefix", body).forEach((key, value) -> {
            switch (key) {
                case "prefix" -> prefix.setPrefix(string("prefix", key, value));
                case "analyzer" -> prefix.setAnalyzer(value.asText());
                case "use_field" -> rule.setUseField(value.asText());
                default -> throw unknown("prefix", key, value);
            }
        });
    }

    private static void wildcard(Json body, IntervalsRule.Builder rule) {
        IntervalsRule.Wildcard.Builder wildcard = rule.getWildcardBuilder();
        members("wildcard", "pattern", body).forEach((key, value) -> {
            switch (key) {
                case "pattern" -> wildcard.setPattern(string("wildcard", key, value));
                case "analyzer" -> wildcard.setAnalyzer(value.asText());
                case "max_expansions" -> wildcard.setMaxExpansions(Math.max(value.asInt(), 0));
                case "use_field" -> rule.setUseField(value.asText());
                default -> throw unknown("wildcard", key, value);
            }
        });
    }

    private static void regexp(Json body, IntervalsRule.Builder rule) {
        IntervalsRule.Regexp.Builder regexp = rule.getRegexpBuilder();
        members("regexp", "pattern", body).forEach((key, value) -> {
            switch (key) {
                case "pattern" -> regexp.setPattern(string("regexp", key, value));
                case "flags" -> {
                    if (!body.members().containsKey("flags_value")) {
                        regexp.setFlags(value.asText());
                    }
                }
                case "flags_value" -> regexp.setFlags(TermLevelQueries.regexpFlags(value.asInt()));
                case "max_expansions" -> regexp.setMaxExpansions(Math.max(value.asInt(), 0));
                case "case_insensitive" -> regexp.setCaseInsensitive(value.asBoolean());
                case "use_field" -> rule.setUseField(value.asText());
                default -> throw unknown("regexp", key, value);
            }
        });
    }

    private static void fuzzy(Json body, IntervalsRule.Builder rule) {
        IntervalsRule.Fuzzy.Builder fuzzy =
                rule.getFuzzyBuilder().setTranspositions(true).setFuzziness(QueryParameters.FUZZINESS_AUTO);
        members("fuzzy", "term", body).forEach((key, value) -> {
            switch (key) {
                case "term" -> fuzzy.setTerm(string("fuzzy", key, value));
                case "prefix_length" -> fuzzy.setPrefixLength(QueryParameters.nonNegative(value, key));
                case "transpositions" -> fuzzy.setTranspositions(value.asBoolean());
                case "fuzziness" -> fuzzy.setFuzziness(QueryParameters.fuzziness(value));
                case "analyzer" -> fuzzy.setAnalyzer(value.asText());
                case "use_field" -> rule.setUseField(value.asText());
                default -> throw unknown("fuzzy", key, value);
            }
        });
    }

    private static IntervalsRule.Filter filter(Json body, QueryContext context) {
        if (object(body).members().size() != 1) {
            throw body.error(ErrorCode.PARSING, "[filter] must have one rule");
        }
        Map.Entry<String, Json> filter = body.members().entrySet().iterator().next();
        if (filter.getKey().equals("script")) {
            return IntervalsRule.Filter.newBuilder()
                    .setScript(context.script(filter.getValue(), Script.Context.INTERVAL))
                    .build();
        }
        IntervalsRule.Filter.Type type =
                switch (filter.getKey().toLowerCase(Locale.ROOT)) {
                    case "after" -> IntervalsRule.Filter.Type.AFTER;
                    case "before" -> IntervalsRule.Filter.Type.BEFORE;
                    case "contained_by" -> IntervalsRule.Filter.Type.CONTAINED_BY;
                    case "containing" -> IntervalsRule.Filter.Type.CONTAINING;
                    case "not_contained_by" -> IntervalsRule.Filter.Type.NOT_CONTAINED_BY;
                    case "not_containing" -> IntervalsRule.Filter.Type.NOT_CONTAINING;
                    case "not_overlapping" -> IntervalsRule.Filter.Type.NOT_OVERLAPPING;
                    case "overlapping" -> IntervalsRule.Filter.Type.OVERLAPPING;
                    default ->
                        throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Unknown filter type [" + filter.getKey() + "]");
                };
        return IntervalsRule.Filter.newBuilder()
                .setType(type)
                .setRule(innerRule(filter.getValue(), context))
                .build();
    }

    private static List<IntervalsRule> innerRules(Json value, QueryContext context) {
        return value.asList().stream().map(rule -> innerRule(rule, context)).toList();
    }

    /** The order of a rule. The older parameter {@code ordered} comes before {@code mode}. */
    private static IntervalsRule.Mode mode(Json body) {
        Json ordered = body.members().get("ordered");
        if (ordered != null) {
            return ordered.asBoolean() ? IntervalsRule.Mode.ORDERED : IntervalsRule.Mode.UNORDERED;
        }
        Json mode = body.members().get("mode");
        String name = mode == null ? "unordered" : mode.asText().toLowerCase(Locale.ROOT);
        return switch (name) {
            case "ordered" -> IntervalsRule.Mode.ORDERED;
            case "unordered" -> IntervalsRule.Mode.UNORDERED;
            case "unordered_no_overlap" -> IntervalsRule.Mode.UNORDERED_NO_OVERLAP;
            default -> throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "no mode can be parsed from ordinal " + name);
        };
    }

    private static Map<String, Json> members(String rule, String required, Json body) {
        if (!body.isObject()) {
            throw body.error(
                    ErrorCode.PARSING,
                    "[" + rule + "] Expected START_OBJECT but was: "
                            + body.kind().token());
        }
        if (!body.members().containsKey(required)) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [" + required + "]");
        }
        return body.members();
    }

    private static String string(String rule, String key, Json value) {
        if (!value.isString()) {
            throw value.error(
                    ErrorCode.PARSING,
                    "[" + rule + "] " + key + " doesn't support values of type: "
                            + value.kind().token());
        }
        return value.asText();
    }

    private static RuntimeException unknown(String rule, String key, Json value) {
        return value.error(ErrorCode.PARSING, "[" + rule + "] unknown field [" + key + "]");
    }
}
