package io.diagon.cluster.requests;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/** Random queries of every type, on fields of suitable and unsuitable types. */
final class RandomQueries extends RandomValues {

    RandomQueries(Random random) {
        super(random);
    }

    Map<String, Object> query(int depth) {
        int kind = random.nextInt(depth > 0 ? 28 : 18);
        return switch (kind) {
            case 0, 1 -> leaf("term", "value", value(), "case_insensitive", true, "boost", number(5));
            case 2 -> Map.of("terms", Map.of(field(), some(6, this::value)));
            case 3, 4 ->
                leaf(
                        "range",
                        one("gt", "gte", "from"),
                        value(),
                        one("lt", "lte"),
                        value(),
                        "format",
                        format(),
                        "time_zone",
                        one("+02:00", "Europe/Berlin", "x"),
                        "relation",
                        "within");
            case 5, 6 ->
                leaf(
                        "match",
                        "query",
                        value(),
                        "operator",
                        one("and", "or"),
                        "fuzziness",
                        one("AUTO", 1, 2, odd()),
                        "minimum_should_match",
                        one(1, "50%", "2<75%", odd()),
                        "analyzer",
                        one("standard", "keyword", "none"),
                        "lenient",
                        true,
                        "prefix_length",
                        number(3));
            case 7 ->
                leaf(
                        one("match_phrase", "match_phrase_prefix", "match_bool_prefix"),
                        "query",
                        words(),
                        "slop",
                        number(4),
                        "max_expansions",
                        number(50),
                        "zero_terms_query",
                        "all");
            case 8 ->
                Map.of(
                        "multi_match",
                        object(
                                2,
                                "query",
                                value(),
                                "fields",
                                List.of(field(), field() + "^2", "t*"),
                                "type",
                                one(
                                        "best_fields",
                                        "most_fields",
                                        "cross_fields",
                                        "phrase",
                                        "phrase_prefix",
                                        "bool_prefix"),
                                "lenient",
                                true,
                                "tie_breaker",
                                number(2)));
            case 9 ->
                leaf("prefix", "value", value(), "rewrite", one("constant_score", "scoring_boolean", "top_terms_10"));
            case 10 ->
                leaf("wildcard", "value", one("*", "r*d", "?", "*a*b*c*d*e*", value()), "case_insensitive", true);
            case 11 ->
                leaf(
                        "regexp",
                        "value",
                        regexp(),
                        "flags",
                        one("ALL", "NONE", "INTERSECTION|COMPLEMENT"),
                        "max_determinized_states",
                        number(20_000));
            case 12 ->
                leaf(
                        "fuzzy",
                        "value",
                        value(),
                        "fuzziness",
                        one(0, 1, 2, "AUTO:3,6", odd()),
                        "max_expansions",
                        number(100),
                        "transpositions",
                        false);
            case 13 -> Map.of("exists", Map.of("field", field()));
            case 14 -> Map.of("ids", Map.of("values", some(5, () -> once(5) ? value() : "" + random.nextInt(100))));
            case 15 ->
                Map.of(
                        one("query_string", "simple_query_string"),
                        object(
                                1,
                                "query",
                                queryString(),
                                "fields",
                                List.of(field(), "t*"),
                                "default_operator",
                                one("and", "or"),
                                "lenient",
                                true,
                                "analyze_wildcard",
                                true,
                                "minimum_should_match",
                                one(1, "50%", odd())));
            case 16 -> Map.of(one("match_all", "match_none"), object(0, "boost", number(5)));
            case 17 ->
                Map.of(
                        "expr",
                        Map.of(
                                "op",
                                one(">", "<", "==", "&&"),
                                "left",
                                Map.of(
                                        "op",
                                        one("/", "*", "+", "%"),
                                        "left",
                                        Map.of("field", field()),
                                        "right",
                                        Map.of("const", value())),
                                "right",
                                Map.of("const", value())));
            case 18 -> Map.of("constant_score", object(1, "filter", query(depth - 1), "boost", number(5)));
            case 19 -> Map.of("dis_max", object(1, "queries", some(3, () -> query(depth - 1)), "tie_breaker", 0.3));
            case 20 ->
                Map.of(
                        "boosting",
                        Map.of("positive", query(depth - 1), "negative", query(depth - 1), "negative_boost", 0.2));
            case 21 -> functionScore(depth);
            default ->
                Map.of(
                        "bool",
                        object(
                                0,
                                "must",
                                clauses(depth),
                                "should",
                                clauses(depth),
                                "filter",
                                clauses(depth),
                                "must_not",
                                clauses(depth),
                                "minimum_should_match",
                                one(1, 2, "50%", odd()),
                                "boost",
                                number(4)));
        };
    }

    private Supplier<?> clauses(int depth) {
        return () -> some(3, () -> query(depth - 1));
    }

    private Map<String, Object> functionScore(int depth) {
        Map<String, Object> function =
                switch (random.nextInt(5)) {
                    case 0 ->
                        Map.of(
                                "field_value_factor",
                                object(
                                        1,
                                        "field",
                                        field(),
                                        "factor",
                                        value(),
                                        "modifier",
                                        one("none", "log", "ln1p", "sqrt", "reciprocal"),
                                        "missing",
                                        value()));
                    case 1 ->
                        Map.of(
                                one("gauss", "linear", "exp"),
                                Map.of(
                                        field(),
                                        object(
                                                2,
                                                "origin",
                                                value(),
                                                "scale",
                                                one(10, "10d", value()),
                                                "offset",
                                                value(),
                                                "decay",
                                                value())));
                    case 2 -> Map.of("random_score", object(0, "seed", number(10), "field", field()));
                    case 3 -> Map.of("weight", value(), "filter", query(0));
                    default -> Map.of("weight", number(10));
                };
        return Map.of(
                "function_score",
                object(
                        2,
                        "query",
                        query(depth - 1),
                        "functions",
                        List.of(function),
                        "score_mode",
                        one("sum", "avg", "first", "max"),
                        "boost_mode",
                        one("replace", "sum", "min"),
                        "max_boost",
                        value(),
                        "min_score",
                        value()));
    }

    private Map<String, Object> leaf(String kind, Object... members) {
        return Map.of(kind, Map.of(field(), object(1, members)));
    }

    private Object regexp() {
        String text =
                one("r.d", "(a|b)*", "[a-z]+", "~(red)", "<1-100>", "a{1,50}", ".*.*.*x", "", "@&~(.*a.*)", "\"quo\"");
        int nesting = once(20) ? random.nextInt(200) : random.nextInt(4);
        String repeated = once(3) ? "{" + random.nextInt(200) + "}" : one("*", "+", "?", "");
        return "(".repeat(nesting) + text + (")" + repeated).repeat(nesting);
    }

    private String queryString() {
        List<String> parts = some(
                6,
                () -> one(
                        word(),
                        "\"" + words() + "\"~2",
                        field() + ":" + value(),
                        word() + "~",
                        word() + "*",
                        "/" + regexp() + "/",
                        "(",
                        ")",
                        "AND",
                        "OR",
                        "NOT",
                        "+",
                        "-",
                        "[1 TO",
                        "{* TO " + word() + "]",
                        "^3",
                        "_exists_:" + field(),
                        ":",
                        "\\"));
        return String.join(" ", parts);
    }
}
