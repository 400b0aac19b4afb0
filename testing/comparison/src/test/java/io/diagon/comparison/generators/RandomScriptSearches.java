package io.diagon.comparison.generators;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Random searches over {@link RandomDocuments} with scripts in every place that takes one. */
public final class RandomScriptSearches extends RandomParts {
    private static final Map<String, Object> HAS_PRICE = Map.of("exists", Map.of("field", "price"));

    private final RandomPainless painless;

    public RandomScriptSearches(RandomSource random) {
        super(random);
        this.painless = RandomPainless.ofDocuments(random);
    }

    public String next() {
        Map<String, Object> search = some(
                3,
                Map.of("query", query(2)),
                p("sort", this::sort),
                p("script_fields", this::fields),
                p("aggs", () -> Map.of("a", aggregation())));
        search.putAll(some(8, Map.of(), p("post_filter", () -> query(0)), p("explain", () -> true)));
        if (!search.containsKey("sort") && random.nextInt(8) == 0) {
            search.put("rescore", Map.of("window_size", 500, "query", Map.of("rescore_query", query(1))));
        }
        if (search.toString().contains(HAS_PRICE.toString()) && random.avoids("script-for-excluded-documents")) {
            search.remove("explain");
        }
        return json(search);
    }

    private Map<String, Object> script(String... templates) {
        return RandomPainless.script(painless.fill(templates));
    }

    /** A script with a number as its result, in either language. */
    private Map<String, Object> number(String... templates) {
        if (random.nextInt(5) > 0) {
            return script(templates);
        }
        String value = one(List.of(
                "doc['price'].value",
                "doc['number']",
                "doc['number'].max()",
                "doc['number'].median()",
                "doc['number'].length",
                "doc['price'].empty",
                "doc['at'].date.monthOfYear",
                "doc['at'].getMonth()",
                "doc['place'].lon"));
        return Map.of(
                "lang",
                "expression",
                "params",
                Map.of("n", 3),
                "source",
                one(List.of("abs(%s) * n", "ln(2 + abs(%s))", "%s > 10 ? 1 : 2"))
                        .formatted(value));
    }

    private Map<String, Object> score() {
        return number(
                "Math.abs(#N)",
                "_score * Math.abs(#N)",
                "double s = _score; for (def v : doc['number']) { s += v * v } return s",
                "saturation(Math.abs(#N), 2) + sigmoid(_score, 2, 1)",
                "randomScore(7, '_seq_no')",
                "decayNumericGauss(20, 100, 0, 0.5, #N % 100)",
                "doc['at'].empty ? 0 : decayDateExp('2020-06-01', '30d', '0', 0.5, doc['at'].value)",
                "doc['place'].empty ? 0 : decayGeoExp('10, 20', '5000km', '0km', 0.5, doc['place'].value)",
                "params._source.title.length()");
    }

    private Map<String, Object> query(int depth) {
        Supplier<Object> inner = () -> query(depth - 1);
        return switch (random.nextInt(depth == 0 ? 6 : 12)) {
            case 0, 1 -> Map.of("match", Map.of("title", one(RandomDocuments.WORDS) + " fox"));
            case 2 ->
                Map.of(
                        "script",
                        some(
                                4,
                                Map.of("script", script("#B", "if (#B) { return true } return #B")),
                                p("boost", () -> 2),
                                p("_name", () -> "n" + random.nextInt())));
            case 3 ->
                Map.of(
                        "bool",
                        Map.of(
                                "filter",
                                HAS_PRICE,
                                "must",
                                Map.of("script", Map.of("script", script("doc['price'].value > #N")))));
            case 4 ->
                Map.of(
                        "terms_set",
                        Map.of(
                                "title",
                                Map.of(
                                        "terms",
                                        List.of("fox", "dog", "the", "go"),
                                        "minimum_should_match_script",
                                        script("Math.min(params.num_terms, #N)"))));
            case 5 ->
                Map.of(
                        "nested",
                        Map.of(
                                "path",
                                "review",
                                "query",
                                Map.of("script", Map.of("script", script("doc['review.stars'].contains(3L)")))));
            case 6, 7 ->
                Map.of(
                        "script_score",
                        some(
                                4,
                                Map.of("query", inner.get(), "script", score()),
                                p("min_score", () -> 1.0001),
                                p("boost", () -> 3)));
            case 8 ->
                Map.of(
                        "function_score",
                        Map.of(
                                "query",
                                inner.get(),
                                "score_mode",
                                one(List.of("sum", "first", "avg", "max")),
                                "boost_mode",
                                one(List.of("multiply", "sum", "replace")),
                                "functions",
                                List.of(
                                        Map.of(
                                                "filter",
                                                HAS_PRICE,
                                                "script_score",
                                                Map.of("script", script("doc['price'].value"))),
                                        some(
                                                2,
                                                Map.of("script_score", Map.of("script", score())),
                                                p("filter", () -> query(0)),
                                                p("weight", () -> 2)))));
            case 9 -> Map.of("dis_max", Map.of("queries", List.of(inner.get(), inner.get()), "tie_breaker", 0.5));
            default ->
                Map.of(
                        "bool",
                        some(
                                2,
                                Map.of("should", List.of(inner.get(), inner.get())),
                                p("must", inner),
                                p("filter", inner),
                                p("must_not", inner)));
        };
    }

    private Object nestedSort(boolean byText) {
        Object nested = some(
                3,
                Map.of("path", "review"),
                p("filter", () -> Map.of("range", Map.of("review.stars", Map.of("gte", random.nextInt(6))))),
                p("max_children", () -> 1 + random.nextInt(2)));
        Object script = byText
                ? script("doc['review.by'].toString()")
                : script("doc['review.stars'].size()", "doc['review.stars'].empty ? -1 : doc['review.stars'][0]");
        return some(
                2,
                Map.of("type", byText ? "string" : "number", "script", script, "nested", nested),
                p("order", () -> "desc"),
                p("mode", () -> one(byText ? List.of("min", "max") : List.of("min", "max", "sum", "avg"))));
    }

    private Object sort() {
        boolean byText = random.nextInt(3) == 0;
        if (random.nextInt(3) == 0) {
            return List.of(Map.of("_script", nestedSort(byText)), "price");
        }
        return List.of(
                Map.of(
                        "_script",
                        Map.of(
                                "type",
                                byText ? "string" : "number",
                                "script",
                                byText ? script("#T") : number("#N"),
                                "order",
                                one(List.of("asc", "desc")))),
                "price");
    }

    private Object fields() {
        return Map.of(
                "f",
                Map.of(
                        "script",
                        number(
                                "#N",
                                "#T",
                                "#B",
                                "[#N, #T]",
                                "['a': #N, 'b': [#T]]",
                                "doc['at']",
                                "doc['number']",
                                "params._source.review",
                                "params._fields.price.values",
                                "params._fields._id.value + params._fields.address.values",
                                "params._fields.price" + (random.avoids("missing-stored-field") ? ".values" : "")
                                        + ".empty",
                                "null")));
    }

    private Map<String, Object> aggregation() {
        return switch (random.nextInt(7)) {
            case 0 ->
                Map.of(
                        "terms",
                        Map.of("script", script("#T", "#B", "doc['tag']", "(long) #N"), "size", 500),
                        "aggs",
                        Map.of("m", metric()));
            case 1 -> Map.of("terms", Map.of("field", "tag", "script", script("_value + #T"), "size", 900));
            case 2 ->
                Map.of(
                        "histogram",
                        Map.of("script", number("#N % 50"), "interval", 10, "min_doc_count", 1),
                        "aggs",
                        Map.of("m", metric()));
            case 3 ->
                Map.of(
                        "filter",
                        HAS_PRICE,
                        "aggs",
                        Map.of("m", Map.of("max", Map.of("script", script("doc['price'].value + #N")))));
            case 4 ->
                Map.of(
                        "composite",
                        Map.of("sources", List.of(Map.of("k", Map.of("terms", Map.of("script", script("#T")))))));
            case 5 ->
                Map.of(
                        "histogram",
                        Map.of("field", "price", "interval", 10),
                        "aggs",
                        Map.of("m", Map.of("max", Map.of("field", "number")), "p", pipeline()));
            default -> metric();
        };
    }

    private Map<String, Object> metric() {
        return switch (random.nextInt(4)) {
            case 0 ->
                Map.of(one(List.of("sum", "avg", "stats")), Map.of("script", number("Math.abs(#N)", "doc['number']")));
            case 1 -> Map.of("min", Map.of("field", "number", "script", script("_value / 2 + #N")));
            case 2 -> Map.of("value_count", Map.of("script", script("doc['tag']", "#B ? #T : null")));
            default ->
                Map.of(
                        "scripted_metric",
                        Map.of(
                                "params",
                                RandomPainless.PARAMS,
                                "init_script",
                                "state.sums = [:]",
                                "map_script",
                                painless.fill("state.sums.merge(#T, (long) #N, (a, b) -> a + b)"),
                                "combine_script",
                                "state.sums",
                                "reduce_script",
                                "def all = [:]; for (s in states) { s?.forEach((k, v) -> all.merge(k, v, "
                                        + "(a, b) -> a + b)) } return all"));
        };
    }

    private Map<String, Object> pipeline() {
        RandomPainless ofBuckets = new RandomPainless(random, List.of("params.m", "params.c"), List.of("'text'"));
        Map<String, Object> paths = Map.of("m", "m", "c", "_count");
        String gaps = one(List.of("skip", "insert_zeros"));
        return switch (random.nextInt(3)) {
            case 0 ->
                Map.of(
                        "bucket_script",
                        Map.of(
                                "buckets_path",
                                paths,
                                "gap_policy",
                                gaps,
                                "script",
                                RandomPainless.script(ofBuckets.fill("#N * 1.0"))));
            case 1 ->
                Map.of(
                        "bucket_selector",
                        Map.of(
                                "buckets_path",
                                paths,
                                "gap_policy",
                                gaps,
                                "script",
                                RandomPainless.script(ofBuckets.fill("#B"))));
            default ->
                Map.of(
                        "moving_fn",
                        Map.of(
                                "buckets_path",
                                "m",
                                "window",
                                3,
                                "script",
                                "values.length == 0 ? -1 : MovingFunctions.max(values) - values[0]"));
        };
    }
}
