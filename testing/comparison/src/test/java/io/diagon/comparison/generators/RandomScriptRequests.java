package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * Random requests with scripts, templates and search pipelines, besides the searches of {@link RandomScriptSearches}.
 */
public final class RandomScriptRequests extends RandomParts {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final String COUNTS = "refresh=true&filter_path=total,updated,deleted,noops";
    private static final String HITS =
            "filter_path=hits.total,hits.hits._id,hits.hits._source,hits.hits.fields,hits.hits._version";
    private static final String TRACE = String.join(
            ",processor_results.", "", "processor_name", "status", "*.size", "*._id", "*._source", "*.fields");

    /** Its path selects the members of the response that have to be equal. */
    public record Request(String path, String body) {
        Request(String path, Map<String, ?> body) {
            this(path, JSON.writeValueAsString(body));
        }
    }

    public RandomScriptRequests(RandomSource random) {
        super(random);
    }

    /** The indices {@code updated} and {@code copied} must exist, without mappings. */
    public List<Request> next() {
        return switch (random.nextInt(12)) {
            case 0, 1 -> List.of(execute());
            case 2, 3, 4 -> List.of(update());
            case 5 ->
                List.of(
                        new Request(
                                "/updated/_update_by_query?" + COUNTS,
                                Map.of("script", change("if (#B) { ctx.op = 'noop' }"))),
                        content("updated"));
            case 6 ->
                List.of(
                        new Request(
                                "/_reindex?" + COUNTS + ",created",
                                Map.of(
                                        "source",
                                        Map.of("index", "updated"),
                                        "dest",
                                        Map.of("index", "copied"),
                                        "script",
                                        change("if (#B) { ctx._id += '-b' }"))),
                        content("copied"));
            case 7, 8 -> List.of(ingest());
            case 9 -> List.of(random.nextBoolean() ? template() : explanation());
            default -> List.of(searchPipeline());
        };
    }

    private Request execute() {
        String path = "/_scripts/painless/_execute";
        if (random.nextBoolean()) {
            RandomPainless plain = new RandomPainless(random, List.of("11"), List.of("'tree'"));
            return new Request(
                    path,
                    Map.of(
                            "script",
                            RandomPainless.script(plain.fill(
                                    "#N",
                                    "#T",
                                    "[#B, #N]",
                                    "def f(def a) { a + a } f(#N)",
                                    "#N / 0",
                                    "#T.nothing()",
                                    "#N +"))));
        }
        RandomPainless painless =
                new RandomPainless(random, List.of("doc['price'].value"), List.of("doc['tag'].value"));
        boolean scores = random.nextBoolean();
        return new Request(
                path,
                Map.of(
                        "script",
                        RandomPainless.script(painless.fill(scores ? "Math.abs(#N)" : "#B")),
                        "context",
                        scores ? "score" : "filter",
                        "context_setup",
                        Map.of(
                                "index",
                                "random3",
                                "document",
                                Map.of("price", random.nextInt(50), "tag", one(RandomDocuments.WORDS)))));
    }

    private Map<String, Object> document() {
        return Map.of("n", random.nextInt(50), "word", one(RandomDocuments.WORDS), "list", List.of(1, 2));
    }

    private RandomPainless over(String source) {
        return new RandomPainless(
                random,
                List.of(source + ".n", source + ".list.size()"),
                List.of(source + ".word", "ctx._id", "ctx._index"));
    }

    private String statement(String source) {
        return over(source)
                        .fill(
                                "@.n++",
                                "@.n = #N % 100",
                                "@.other = #T",
                                "@.list.add(#N)",
                                "@.list.removeIf(v -> v > 1)",
                                "@.remove('other')",
                                "@.other = ['a': #B, 'b': params.list]",
                                "@.other = #T.sha1()")
                        .replace("@", source)
                + "; ";
    }

    private Map<String, Object> change(String last) {
        return RandomPainless.script(
                statement("ctx._source") + over("ctx._source").fill("", last));
    }

    private Request update() {
        return new Request(
                "/updated/_update/" + random.nextInt(8) + "?refresh=true&filter_path=result",
                some(
                        2,
                        Map.of("script", change("if (#B) { ctx.op = '" + one(List.of("none", "delete")) + "' }")),
                        p("upsert", this::document)));
    }

    private static Request content(String index) {
        return new Request("/" + index + "/_search?" + HITS, Map.of("sort", "_id", "size", 20));
    }

    private Request ingest() {
        Map<String, Object> script = some(
                2,
                RandomPainless.script(statement("ctx") + statement("ctx")),
                p("if", () -> RandomPainless.script(over("ctx").fill("#B"))));
        return new Request(
                "/_ingest/pipeline/_simulate?filter_path=docs.doc._source,docs.error.type",
                Map.of(
                        "pipeline",
                        Map.of("processors", List.of(Map.of("script", script))),
                        "docs",
                        List.of(Map.of("_source", document()))));
    }

    private Request explanation() {
        String source = new RandomPainless(random, List.of("11"), List.of("doc['_id'].value"))
                .fill("if (explanation != null) { explanation.set('' + (#T)) } return 2");
        Object query = some(
                2,
                Map.of("query", Map.of("match_all", Map.of()), "script", RandomPainless.script(source)),
                p("boost", () -> 3));
        return new Request(
                "/updated/_search?filter_path=hits.hits._explanation",
                Map.of("explain", true, "sort", "_id", "query", Map.of("script_score", query)));
    }

    private Request template() {
        String query = one(List.of(
                "{\"match\": {\"title\": \"{{word}}\"}}",
                "{\"terms\": {\"number\": {{#toJson}}list{{/toJson}}}}",
                "{\"match\": {\"title\": \"{{#join}}list{{/join}} {{#list}}fox {{/list}}\"}}"));
        return new Request(
                one(List.of("/_render/template", "/random3/_search/template?" + HITS)),
                Map.of(
                        "source",
                        "{\"sort\": \"_id\", \"size\": {{size}}{{^size}}2{{/size}}, \"query\": " + query + "}",
                        "params",
                        some(2, document(), p("size", () -> 5))));
    }

    private Request searchPipeline() {
        List<Object> request = several(List.of(
                Map.of("filter_query", Map.of("query", Map.of("match", Map.of("title", one(RandomDocuments.WORDS))))),
                Map.of(
                        "script",
                        Map.of(
                                "source",
                                "ctx._source['size'] += 2; ctx._source.version = "
                                        + "ctx.request_context.original_size > 5"))));
        request.addFirst(Map.of("oversample", Map.of("sample_factor", 1 + random.nextInt(4) / 2.0)));
        List<Object> response = several(List.of(
                Map.of("collapse", Map.of("field", one(List.of("flag", "name")))),
                Map.of("truncate_hits", some(2, Map.of(), p("target_size", () -> 3))),
                Map.of(
                        "sort",
                        some(
                                2,
                                Map.of("field", one(List.of("number", "tag"))),
                                p("order", () -> "desc"),
                                p("target_field", () -> "sorted"))),
                Map.of(
                        "split",
                        some(
                                2,
                                Map.of("field", "title", "separator", one(List.of(" ", "[xy]"))),
                                p("preserve_trailing", () -> true),
                                p("target_field", () -> "words"))),
                Map.of(
                        "rename_field",
                        some(
                                2,
                                Map.of("field", one(List.of("title", "number")), "target_field", "renamed"),
                                p("ignore_missing", () -> true)))));
        Map<String, Object> search = some(
                3,
                Map.of(
                        "sort",
                        "_id",
                        "search_pipeline",
                        Map.of("request_processors", request, "response_processors", response)),
                p("_source", () -> List.of("t*", "flag")),
                p("fields", () -> List.of("title", "number", "flag")));
        if (random.nextBoolean()) {
            search.put("size", random.nextInt(10));
        }
        boolean isRewritten = search.containsKey("_source") || search.containsKey("fields");
        if (random.nextBoolean() && !(isRewritten && random.avoids("requests-of-verbose-pipeline"))) {
            search.put("verbose_pipeline", true);
        }
        return new Request("/random3/_search?" + HITS + TRACE, search);
    }

    private List<Object> several(List<Object> all) {
        return new ArrayList<>(all.stream().filter(_ -> random.nextBoolean()).toList());
    }
}
