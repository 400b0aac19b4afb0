package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.search.GroupSearches;
import io.diagon.coordinator.core.search.PointsInTime;
import io.diagon.coordinator.core.search.Scrolls;
import io.diagon.coordinator.core.search.SearchContexts;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.SearchLimits;
import io.diagon.coordinator.core.search.SearchPhaseException;
import io.diagon.coordinator.core.search.SearchRequest;
import io.diagon.coordinator.core.search.SearchResponse;
import io.diagon.coordinator.core.search.SearchService;
import io.diagon.coordinator.core.search.SearchSteps;
import io.diagon.coordinator.core.tasks.SearchTasks;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.TimeValues;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** {@code _search}, {@code _search/template} and {@code _count}. */
@Component
class SearchEndpoint implements RestEndpoint {
    private static final String COUNT_PARAMETERS = "q,df,default_operator,analyzer,analyze_wildcard,lenient,routing"
            + ",preference,ignore_unavailable,ignore_throttled,allow_no_indices,expand_wildcards,terminate_after";

    private final SearchRequestBuilder requests;
    private final SearchService service;
    private final PointsInTime pointsInTime;
    private final Scrolls scrolls;
    private final SearchContexts contexts;
    private final SearchTasks tasks;
    private final SearchTemplates templates;

    SearchEndpoint(
            SearchRequestBuilder requests,
            SearchService service,
            PointsInTime pointsInTime,
            Scrolls scrolls,
            SearchContexts contexts,
            SearchTasks tasks,
            SearchTemplates templates) {
        this.contexts = contexts;
        this.tasks = tasks;
        this.requests = requests;
        this.templates = templates;
        this.service = service;
        this.pointsInTime = pointsInTime;
        this.scrolls = scrolls;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : new RestMethod[] {RestMethod.GET, RestMethod.POST}) {
            routes.onNonBlocking(method, "/_search", Action.SEARCH, this::search, SearchParameters.NAMES);
            routes.onNonBlocking(method, "/{index}/_search", Action.SEARCH, this::search, SearchParameters.NAMES);
            routes.on(
                    method, "/_search/template", Action.SEARCH_TEMPLATE, this::searchTemplate, SearchParameters.NAMES);
            routes.on(
                    method,
                    "/{index}/_search/template",
                    Action.SEARCH_TEMPLATE,
                    this::searchTemplate,
                    SearchParameters.NAMES);
            routes.onNonBlocking(method, "/_count", Action.SEARCH, this::count, COUNT_PARAMETERS);
            routes.onNonBlocking(method, "/{index}/_count", Action.SEARCH, this::count, COUNT_PARAMETERS);
        }
    }

    private RestResponse search(RestRequest request) {
        return search(request, body(request));
    }

    private RestResponse searchTemplate(RestRequest request) {
        return search(request, templates.render(request.json(), request.memory()));
    }

    private RestResponse search(RestRequest request, @Nullable Json body) {
        long start = System.nanoTime();
        SearchParameters parameters = new SearchParameters(request.parameter("index", ""), request.parameters());
        SearchRequest search = asTask(
                requests.build(request.access(), parameters, body, start, request.memory()),
                () -> request.body().toStringUtf8(),
                null);
        parameters.requireExactTotal(search.body());
        String scroll = parameters.scroll();
        if (scroll != null) {
            long keepAlive = TimeValues.millis(scroll, "scroll");
            SearchRequest scrolled = requireScrollable(search);
            return pendingResponse(PendingResult.of(() -> {
                Scrolls.Page page = scrolls.start(scrolled, keepAlive);
                return render(scrolled.steps().afterFetch(page.response()), parameters, page.scrollId());
            }));
        }
        return pendingResponse(start(search)
                .then(fetch -> pendingResponse(fetch.then(response -> render(response, parameters, "")))));
    }

    /**
     * Lists the search as a task, by which users can see and cancel it.
     *
     * @param source the body of the request
     * @param parent the task that the search is a part of; null: none
     */
    SearchRequest asTask(SearchRequest search, Supplier<String> source, @Nullable Task parent) {
        Task task = tasks.register(
                () -> search.targets().stream()
                        .map(target -> target.index().getName())
                        .collect(Collectors.joining(
                                ",",
                                "indices[",
                                "], search_type["
                                        + (search.statistics() ? "DFS_QUERY_THEN_FETCH" : "QUERY_THEN_FETCH")
                                        + "], source[" + source.get() + "]")),
                search.memory(),
                parent);
        return search.withCancellation(task.cancellation());
    }

    private static @Nullable Json body(RestRequest request) {
        return request.hasBody() ? request.json() : null;
    }

    private static RestResponse pendingResponse(PendingResult<RestResponse> pending) {
        return new RestResponse.PendingResponse(new PendingResult<>(
                pending.responses(),
                () -> {
                    try {
                        return pending.finish();
                    } catch (SearchPhaseException failure) {
                        return ShardFailureWriter.response(failure);
                    }
                },
                pending.waitsOnlyForResponses()));
    }

    /** Starts a search, on a point in time if the request names one. Also used by {@code _msearch}. */
    PendingResult<PendingResult<SearchResponse>> start(SearchRequest search) {
        return search.body().getGroupSearchesCount() == 0 && search.steps().equals(SearchSteps.NONE)
                ? startOne(search)
                : PendingResult.of(() -> PendingResult.done(search.steps()
                        .afterFetch(
                                GroupSearches.addTo(startOne(search).finish().finish(), this::startOne))));
    }

    private PendingResult<PendingResult<SearchResponse>> startOne(SearchRequest search) {
        String pit = search.body().getPitId();
        return pit.isEmpty()
                ? service.start(search)
                : service.start(pointsInTime.plan(search, contexts.decode(pit, Kind.POINT_IN_TIME)));
    }

    SearchRequestBuilder requests() {
        return requests;
    }

    private static RestResponse render(SearchResponse response, SearchParameters parameters, String scrollId) {
        SearchResponseWriter.Style style =
                new SearchResponseWriter.Style(parameters.totalAsInteger(), parameters.typedKeys(), scrollId);
        return RestResponse.json(json -> SearchResponseWriter.write(response, style, json));
    }

    private static SearchRequest requireScrollable(SearchRequest search) {
        SearchBody body = search.body();
        if (body.getFrom() > 0) {
            throw invalid("using [from] is not allowed in a scroll context");
        }
        if (body.getShard().getTrackTotalHitsUpTo() >= 0) {
            throw invalid("disabling [track_total_hits] is not allowed in a scroll context");
        }
        if (body.getShard().getSize() == 0) {
            throw invalid("[size] cannot be [0] in a scroll context");
        }
        if (!body.getShard().getCollapseField().isEmpty()) {
            throw invalid("cannot use `collapse` in a scroll context");
        }
        if (body.getShard().getSearchAfterCount() > 0) {
            throw invalid("`search_after` cannot be used in a scroll context");
        }
        if (body.getShard().getRescoresCount() > 0) {
            throw invalid("using [rescore] is not allowed in a scroll context");
        }
        if (search.requestCache() != null) {
            throw invalid("[request_cache] cannot be used in a scroll context");
        }
        if (!body.getPitId().isEmpty()) {
            throw invalid("using [point in time] is not allowed in a scroll context");
        }
        search.targets()
                .forEach(target -> SearchLimits.checkScroll(body.getShard().getSize(), target.index()));
        return search;
    }

    private static SearchException invalid(String reason) {
        return new SearchException(ErrorCode.ACTION_REQUEST_VALIDATION, "Validation Failed: 1: " + reason + ";");
    }

    private RestResponse count(RestRequest request) {
        long start = System.nanoTime();
        SearchParameters parameters = new SearchParameters(request.parameter("index", ""), request.parameters());
        Json body = body(request);
        if (body != null) {
            body.members().forEach((key, value) -> {
                if (!key.equals("query")) {
                    throw value.error(ErrorCode.PARSING, "request does not support [" + key + "]");
                }
            });
        }
        // No documents are fetched, so the inner result is ready.
        SearchRequest counting = asTask(
                countOnly(requests.build(request.access(), parameters, body, start, request.memory())),
                () -> request.body().toStringUtf8(),
                null);
        return pendingResponse(service.start(counting)
                .then(PendingResult::finish)
                .then(response -> RestResponse.object(json -> {
                    json.writeNumberProperty("count", response.hits().total());
                    SearchResponseWriter.writeShards(response, json);
                })));
    }

    private static SearchRequest countOnly(SearchRequest search) {
        SearchBody.Builder body = search.body().toBuilder();
        body.getShardBuilder().setSize(0).setTrackTotalHitsUpTo(-1);
        return search.withBody(body.build());
    }
}
