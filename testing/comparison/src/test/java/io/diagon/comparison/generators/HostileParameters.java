package io.diagon.comparison.generators;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parameters that {@link HostileSearches} adds to valid searches, and the queries that no valid search has. */
final class HostileParameters extends HostileValues {
    /**
     * The names of objects, and their parameters. Each has the kind of its values in {@link #draw}, or else any value.
     */
    private static final String PARAMETERS = """
            search: size=number from=number terminate_after=number timeout=time min_score track_total_hits=number \
            search_after=values \
            sort=sorts docvalue_fields=formatted stored_fields=fields _source=source highlight=highlight
            term: value case_insensitive=flag boost=number
            range: from gt lte format=format time_zone=zone relation=relation
            match: query fuzziness minimum_should_match analyzer=analyzer lenient=flag prefix_length=number
            match_phrase match_phrase_prefix match_bool_prefix: slop=number max_expansions=number
            multi_match: query fields=fields lenient=flag tie_breaker=number
            prefix wildcard: value=wildcard rewrite=rewrite
            regexp: value=regexp max_determinized_states=number
            fuzzy: value fuzziness max_expansions=number
            query_string simple_query_string: query=syntax fields=fields lenient=flag analyze_wildcard=flag \
            minimum_should_match
            bool: minimum_should_match boost=number
            match_all match_none constant_score: boost=number
            function_score: max_boost min_score
            field_value_factor: factor missing modifier=modifier
            gauss linear exp: origin scale offset decay
            terms: size=number shard_size=number missing min_doc_count=number order=order include exclude format=format
            histogram: interval extended_bounds=bounds hard_bounds=bounds offset missing order=order
            date_histogram: format=format time_zone=zone offset missing extended_bounds=bounds
            date_range: format=format missing
            ranges: from to key
            avg sum min max stats value_count: missing format=format
            extended_stats: missing sigma
            cardinality: missing precision_threshold=number
            percentiles: missing percents=values keyed=flag tdigest=compression
            """;

    private static final Map<String, List<String>> BY_OBJECT = parse();

    private final RandomQueries queries;

    HostileParameters(RandomSource random, RandomQueries queries) {
        super(random);
        this.queries = queries;
    }

    private static Map<String, List<String>> parse() {
        Map<String, List<String>> parameters = new HashMap<>();
        for (String line : PARAMETERS.lines().toList()) {
            String[] sides = line.split(": ");
            for (String object : sides[0].split(" ")) {
                parameters.put(object, List.of(sides[1].split(" ")));
            }
        }
        return parameters;
    }

    /** Up to two parameters of the object with this name. */
    Map<String, Object> of(String object) {
        Map<String, Object> drawn = new LinkedHashMap<>();
        for (int i = BY_OBJECT.containsKey(object) ? random.nextInt(1, 3) : 0; i > 0; i--) {
            String[] parameter = one(BY_OBJECT.get(object)).split("=");
            drawn.put(parameter[0], parameter.length == 1 ? valueOrOdd() : draw(parameter[1]));
        }
        return drawn;
    }

    private Object draw(String kind) {
        return switch (kind) {
            case "number" -> number(one(5, 200, 50_000));
            case "flag" -> random.nextBoolean();
            case "time" -> time();
            case "format" -> format();
            case "values" -> some(4, this::value);
            case "fields" -> some(3, () -> one(field(), field(), field() + "^2", "t*"));
            case "formatted" -> some(4, () -> once(2) ? field() : Map.of("field", field(), "format", format()));
            case "source" ->
                one(List.of(field(), "o*"), Map.of("includes", List.of(field()), "excludes", List.of("*.b")));
            case "sorts" -> some(3, this::sort);
            case "highlight" -> highlight();
            case "zone" -> one("+02:00", "Europe/Berlin", "x");
            case "relation" -> one("within", "contains", "disjoint");
            case "analyzer" -> one("standard", "keyword", "none");
            case "rewrite" -> one("constant_score", "scoring_boolean", "top_terms_10");
            case "modifier" -> one("log", "ln1p", "sqrt", "reciprocal");
            case "wildcard" -> one("*", "?", "*a*b*c*d*e*", value());
            case "regexp" -> regexp();
            case "syntax" -> queryString();
            case "order" -> Map.of(one("_key", "_count", "a", "a.avg", "a>b", field()), one("asc", "desc"));
            case "bounds" -> Map.of("min", value(), "max", value());
            case "compression" -> Map.of("compression", value());
            default -> throw new IllegalArgumentException("unknown kind of value [" + kind + "]");
        };
    }

    /**
     * A query with any value on any field, one with a hostile syntax, or an {@code expr} query, which OpenSearch does
     * not have.
     */
    Map<String, Object> query() {
        return switch (random.nextInt(6)) {
            case 0 -> Map.of("terms", Map.of(field(), some(6, this::value)));
            case 1 -> Map.of(one("term", "match", "prefix", "wildcard", "fuzzy"), Map.of(field(), value()));
            case 2 -> field("range", field(), Map.of(one("gt", "gte"), value(), one("lt", "lte"), value()));
            case 3 -> Map.of("regexp", Map.of(field(), regexp()));
            case 4 -> Map.of(one("query_string", "simple_query_string"), Map.of("query", queryString()));
            default -> {
                Object left = Map.of(
                        "op",
                        one("/", "*", "+", "%"),
                        "left",
                        Map.of("field", field()),
                        "right",
                        Map.of("const", value()));
                yield Map.of(
                        "expr",
                        Map.of("op", one(">", "<", "==", "&&"), "left", left, "right", Map.of("const", value())));
            }
        };
    }

    private Object sort() {
        return switch (random.nextInt(5)) {
            case 0 -> one("_score", "_doc", field());
            case 1 -> Map.of(field(), one("asc", "desc", "up"));
            default ->
                Map.of(
                        field(),
                        some(
                                4,
                                Map.of("order", one("asc", "desc")),
                                p("missing", () -> one("_first", "_last", value())),
                                p("mode", () -> one("min", "max", "avg", "sum", "median")),
                                p("unmapped_type", () -> one("long", "keyword", "date", "text", "nonsense")),
                                p("format", this::format),
                                p("numeric_type", () -> one("long", "double", "date"))));
        };
    }

    private Object highlight() {
        Object options = object(0, "type", one("plain", "unified", "fvh"), "number_of_fragments", number(5));
        return some(
                4,
                Map.of("fields", Map.of(one("*", field()), options)),
                p("fragment_size", () -> number(200)),
                p("require_field_match", () -> false),
                p("highlight_query", () -> once(2) ? query() : queries.query(1)),
                p("order", () -> "score"),
                p("no_match_size", () -> number(100)));
    }

    private String regexp() {
        String text =
                one("r.d", "(a|b)*", "[a-z]+", "~(red)", "<1-100>", "a{1,50}", ".*.*.*x", "", "@&~(.*a.*)", "\"quo\"");
        int nesting = once(20) ? random.nextInt(200) : random.nextInt(4);
        String repeated = once(3) ? "{" + random.nextInt(200) + "}" : one("*", "+", "?", "");
        return "(".repeat(nesting) + text + (")" + repeated).repeat(nesting);
    }

    private String queryString() {
        return String.join(
                " ",
                some(
                        6,
                        () -> once(2)
                                ? one("(", ")", "AND", "OR", "NOT", "+", "-", "^3", ":", "\\", "[1 TO")
                                : one(
                                        word(),
                                        "\"" + words() + "\"~2",
                                        field() + ":" + value(),
                                        word() + "~",
                                        word() + "*",
                                        "/" + regexp() + "/",
                                        "{* TO " + word() + "]",
                                        "_exists_:" + field())));
    }
}
