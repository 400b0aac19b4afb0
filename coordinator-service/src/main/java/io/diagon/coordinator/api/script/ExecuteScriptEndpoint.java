package io.diagon.coordinator.api.script;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.Queries;
import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.search.SearchBody;
import io.diagon.script.ScriptThreads;
import io.diagon.script.runtime.JsonMaps;
import java.util.Objects;
import java.util.Set;
import org.springframework.stereotype.Component;

/**
 * {@code _scripts/painless/_execute}. A script that needs a document runs on a shard, which indexes the document in
 * memory.
 */
@Component
final class ExecuteScriptEndpoint implements RestEndpoint {
    private static final String RESULT = "..result";

    private final ScriptThreads threads;
    private final Searches searches;

    ExecuteScriptEndpoint(ScriptThreads threads, Searches searches) {
        this.threads = threads;
        this.searches = searches;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost("/_scripts/painless/_execute", Action.EXECUTE_SCRIPT, this::execute);
    }

    private RestResponse execute(RestRequest request) {
        Json body = request.json();
        body.allowOnly("painless_execute_request", "script", "context", "context_setup");
        String context =
                body.members().containsKey("context") ? body.required("context").asText() : "painless_test";
        Object result =
                switch (context) {
                    case "painless_test" ->
                        threads.call(scripts -> Objects.toString(scripts.runRaw(
                                ScriptParser.script(body.required("script"), Script.Context.PAINLESS_TEST), _ -> {})));
                    case "filter" -> onDocument(body, Script.Context.FILTER, request) != 0;
                    case "score" -> onDocument(body, Script.Context.SCORE, request);
                    default -> throw body.invalid("unsupported script context name [" + context + "]");
                };
        return RestResponse.object(json -> JsonMaps.write(result, json.writeName("result")));
    }

    /** The result is the sum of a script field over the one document. The query only gives it a score. */
    private double onDocument(Json body, Script.Context context, RestRequest request) {
        Json setup = body.required("context_setup");
        setup.allowOnly("context_setup", "index", "document", "query");
        Json matching = setup.members().get("query");
        SearchRequest parsed = searches.prepare(
                request.newCaller(),
                setup.required("index").asText(),
                matching == null
                        ? SearchSource.DEFAULTS
                        : (search, parsing) -> SearchBodyParser.parseQuery(matching, search, parsing),
                SearchOptions.DEFAULT.withRouting(Set.of(RESULT)).withPipeline(PipelineChoice.NONE));
        if (parsed.targets().size() != 1) {
            throw setup.invalid("[index] must name one index");
        }
        Aggregation sum = Aggregation.newBuilder()
                .setSum(ValueSource.newBuilder().setField(RESULT))
                .addScriptFields(ScriptField.newBuilder()
                        .setName(RESULT)
                        .setScript(ScriptParser.script(body.required("script"), context)))
                .build();
        SearchBody.Builder search = parsed.body().toBuilder().addAggregations(sum);
        BoolQuery.Builder query = BoolQuery.newBuilder().addFilter(Queries.matchAll());
        if (matching != null) {
            query.addShould(search.getShard().getQuery());
        }
        search.getShardBuilder()
                .setSize(0)
                .setQuery(Query.newBuilder().setBool(query))
                .addAggregations(sum)
                .addDocuments(setup.required("document").toBytes());
        try {
            SearchResponse response =
                    searches.start(parsed.withBody(search.build())).finish();
            if (response.timedOut()) {
                throw new SearchException(ErrorCode.SCRIPT, "the scripts of the request have run out of time");
            }
            return response.aggregations().getFirst().getStats().getSum();
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }
}
