package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.ShardFailureWriter;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.TimeValues;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code _search}, {@code _search/template} and {@code _count}. */
@Component
class SearchEndpoint implements RestEndpoint {
    private static final Parameter<Float> MIN_SCORE = Parameter.decimal("min_score");
    private static final ParameterSet COUNT_PARAMETERS =
            ParameterSet.of(QueryStringParameters.ALL, SearchParameters.SHARDS, SearchUrl.TERMINATE_AFTER, MIN_SCORE);

    private final CrossClusterSearches clusters;
    private final Searches searches;
    private final SearchTemplates templates;

    SearchEndpoint(Searches searches, SearchTemplates templates, CrossClusterSearches clusters) {
        this.clusters = clusters;
        this.searches = searches;
        this.templates = templates;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : new RestMethod[] {RestMethod.GET, RestMethod.POST}) {
            routes.onNonBlocking(method, "/_search", Action.SEARCH, this::search, SearchParameters.ALL);
            routes.onNonBlocking(method, "/{index}/_search", Action.SEARCH, this::search, SearchParameters.ALL);
            routes.onNonBlocking(method, "/_count", Action.SEARCH, this::count, COUNT_PARAMETERS);
            routes.onNonBlocking(method, "/{index}/_count", Action.SEARCH, this::count, COUNT_PARAMETERS);
        }
        routes.getOrPost("/_search/template", Action.SEARCH_TEMPLATE, this::searchTemplate, SearchParameters.ALL);
        routes.getOrPost(
                "/{index}/_search/template", Action.SEARCH_TEMPLATE, this::searchTemplate, SearchParameters.ALL);
    }

    private RestResponse search(RestRequest request) {
        return search(request, request.hasBody() ? request.json() : null, false);
    }

    private RestResponse searchTemplate(RestRequest request) {
        return search(request, templates.render(request.json()), true);
    }

    private RestResponse search(RestRequest request, @Nullable Json body, boolean isTemplate) {
        Caller caller = request.newCaller();
        SearchParameters parameters = SearchParameters.of(request);
        JsonSearch source = new JsonSearch(body, parameters);
        if (source.isRemote(clusters)) {
            EventLoops.requireOtherThread();
            return SearchResponseWriter.render(
                    () -> clusters.search(caller, source.toRemote()), parameters, isTemplate);
        }
        SearchRequest search;
        try {
            search = searches.prepare(caller, parameters.indices(), source, source.options());
        } catch (SearchException failure) {
            return ShardFailureWriter.response(
                    ShardFailureWriter.ofAllShards(failure).orElseThrow(() -> failure));
        }
        source.check(search);
        String scroll = parameters.scroll();
        if (scroll == null) {
            return new RestResponse.PendingResponse(searches.start(search)
                    .then(response -> SearchResponseWriter.render(response, parameters.style(""), isTemplate)));
        }
        RequestScope.current().requireWorker(); // the size of its pages is unknown, and no page can be read twice
        long keepAlive = TimeValues.millis(scroll, "scroll");
        return new RestResponse.PendingResponse(PendingResult.blocking(() -> searches.scroll(search, keepAlive))
                .then(page ->
                        SearchResponseWriter.render(page.response(), parameters.style(page.scrollId()), isTemplate)));
    }

    private RestResponse count(RestRequest request) {
        Caller caller = request.newCaller();
        SearchParameters parameters = SearchParameters.of(request);
        JsonSearch query = JsonSearch.ofQuery(request, parameters);
        if (query.isRemote(clusters)) {
            return countInClusters(request, parameters);
        }
        SearchRequest search = searches.prepare(
                caller,
                parameters.indices(),
                query,
                parameters.options(null).withPipeline(PipelineChoice.DEFAULT.forRequest()));
        return new RestResponse.PendingResponse(searches.start(countOnly(search, request))
                .then(response -> RestResponse.object(json -> writeCount(response, json))));
    }

    private RestResponse countInClusters(RestRequest request, SearchParameters parameters) {
        EventLoops.requireOtherThread();
        Json body = request.optionalJson()
                .with("size", Json.of(0))
                .with("track_total_hits", Json.of(true))
                .with(
                        "min_score",
                        request.find(MIN_SCORE)
                                .map(score -> Json.of(score.toString()))
                                .orElse(null));
        CrossClusterSearches.Result result =
                clusters.search(request.newCaller(), new JsonSearch(body, parameters).toRemote());
        return RestResponse.object(json -> {
            writeCount(result.response(), json);
            if (result.successful() < result.clusters()) { // OpenSearch does not tell that its count is short
                SearchResponseWriter.writeClusters(result, json);
            }
        });
    }

    private static void writeCount(SearchResponse response, JsonGenerator json) {
        SearchResponseWriter.writeTerminatedEarly(response, json);
        json.writeNumberProperty("count", response.hits().total());
        SearchResponseWriter.writeShards(response, json);
    }

    private static SearchRequest countOnly(SearchRequest search, RestRequest request) {
        SearchBody.Builder body = search.body().toBuilder();
        body.getShardBuilder().setSize(0).setTrackTotalHitsUpTo(-1);
        request.find(MIN_SCORE).ifPresent(body.getShardBuilder()::setMinScore);
        return search.withBody(body.build());
    }
}
