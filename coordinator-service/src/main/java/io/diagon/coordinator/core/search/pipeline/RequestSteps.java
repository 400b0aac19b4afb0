package io.diagon.coordinator.core.search.pipeline;

import io.diagon.cluster.ClusterState;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.VectorContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.memory.Sender;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.PlainValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The request processors. */
final class RequestSteps {
    private RequestSteps() {}

    static Map<String, Function<ProcessorOptions, Consumer<PipelineSearch>>> types(Scripts scripts) {
        return Map.of(
                "filter_query",
                RequestSteps::filterQuery,
                "oversample",
                RequestSteps::oversample,
                "script",
                options -> script(options, scripts));
    }

    /**
     * A step that changes only the query, which no other step reads. It may wait for lookups, so it does not run on a
     * script thread.
     */
    record Filter(Json query) implements Consumer<PipelineSearch> {
        @Override
        @SuppressWarnings("ReferenceEquality") // a search without a query scores 0, one with match_all 1
        public void accept(PipelineSearch search) {
            QueryContext context = search.context();
            IndexedDocuments lookups =
                    Sender.current().user().isEmpty() ? context.documents() : IndexedDocuments.FORBIDDEN;
            BoolQuery.Builder both = BoolQuery.newBuilder()
                    .addFilter(context.withDocuments(lookups, () -> QueryParser.parseNested(query, context)));
            Query own = search.body().getShard().getQuery();
            search.body()
                    .getShardBuilder()
                    .setQuery(Query.newBuilder()
                            .setBool(own == SearchBodyParser.DEFAULT_QUERY ? both : both.addMust(own)));
        }

        /** The same change in the JSON of a request. */
        Json addTo(Json request) {
            Json own = request.find("query").map(Filter::inArray).orElse(null);
            return request.with(
                    "query", inArray(query).under("filter").with("must", own).under("bool"));
        }

        private static Json inArray(Json element) {
            return Json.array(List.of(element));
        }
    }

    private static Filter filterQuery(ProcessorOptions options) {
        Json query = json(options.map("query"));
        var _ = QueryParser.parseNested(
                query,
                new QueryContext(
                        new FieldCatalog(List::of),
                        0,
                        false,
                        ClusterState.UNKNOWN,
                        VectorContext.NONE,
                        IndexedDocuments.NONE));
        return new Filter(query);
    }

    private static Consumer<PipelineSearch> oversample(ProcessorOptions options) {
        double factor = json(options.required("sample_factor")).asDouble();
        if (!(factor >= 1)) {
            throw options.error("sample_factor", "Value must be >= 1.0");
        }
        String attribute = PipelineSearch.originalSize(options);
        return search -> {
            int size = search.body().getShard().getSize();
            search.attributes().put(attribute, size);
            search.body().setNamesSize(true).getShardBuilder().setSize((int) Math.ceil(size * factor));
        };
    }

    private static Consumer<PipelineSearch> script(ProcessorOptions options, Scripts scripts) {
        Script script = options.script(Script.Context.SEARCH);
        var _ = scripts.compile(script);
        return search -> {
            Map<String, @Nullable Object> before = options(search.body());
            Map<String, @Nullable Object> ctx = scripts.change(
                    script,
                    Map.of("_source", new HashMap<>(before), "request_context", PlainValues.copy(search.attributes())));
            member(ctx, "_source").forEach((name, value) -> {
                if (!before.containsKey(name)) {
                    throw SearchException.invalid("Unsupported SearchRequest source property: " + name);
                }
                if (value != null && !value.equals(before.get(name))) {
                    SearchBodyParser.readMember(name, json(value), search.body(), search.context());
                }
            });
            search.attributes().putAll(member(ctx, "request_context"));
        };
    }

    /** What a script may read and change. */
    static Map<String, @Nullable Object> options(SearchBody.Builder body) {
        ShardSearchRequest shard = body.getShard();
        Map<String, @Nullable Object> options = new HashMap<>(Map.of(
                "from",
                body.getNamesFrom() ? body.getFrom() : -1,
                "size",
                body.getNamesSize() ? shard.getSize() : -1,
                "explain",
                body.getFetch().getExplain(),
                "version",
                body.getFetch().getVersion(),
                "seq_no_primary_term",
                body.getFetch().getSeqNoAndPrimaryTerm(),
                "track_scores",
                shard.getTrackScores(),
                "track_total_hits",
                (int) shard.getTrackTotalHitsUpTo(),
                "terminate_after",
                (int) shard.getTerminateAfter(),
                "profile",
                shard.getProfile()));
        options.put("min_score", shard.hasMinScore() ? shard.getMinScore() : null);
        return options;
    }

    private static Map<String, @Nullable Object> member(Map<String, @Nullable Object> ctx, String name) {
        return JsonMaps.cast((Map<?, ?>) Objects.requireNonNull(ctx.get(name)));
    }

    static Json json(Object value) {
        return Json.parse(JsonMaps.write(value));
    }
}
