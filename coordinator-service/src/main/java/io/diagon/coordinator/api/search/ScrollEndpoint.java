package io.diagon.coordinator.api.search;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.PointsInTime;
import io.diagon.coordinator.core.search.SearchContexts;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchContext;
import io.diagon.settings.TimeValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** {@code _search/scroll}: returns the pages after the first one, and clears scrolls. */
@Component
class ScrollEndpoint implements RestEndpoint {
    private static final Parameter<List<String>> SCROLL_IDS = Parameter.list("scroll_id");

    private final CrossClusterSearches clusters;
    private final Searches searches;
    private final PointsInTime pointsInTime;
    private final SearchContexts contexts;

    ScrollEndpoint(
            Searches searches, PointsInTime pointsInTime, SearchContexts contexts, CrossClusterSearches clusters) {
        this.clusters = clusters;
        this.contexts = contexts;
        this.searches = searches;
        this.pointsInTime = pointsInTime;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(
                SCROLL_IDS, SearchParameters.SCROLL, SearchParameters.TOTAL_AS_INTEGER, SearchParameters.TYPED_KEYS);
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            routes.onNonBlocking(method, "/_search/scroll", Action.SCROLL, this::next, parameters);
            routes.onNonBlocking(method, "/_search/scroll/{scroll_id}", Action.SCROLL, this::next, parameters);
        }
        routes.delete("/_search/scroll", Action.CLEAR_SCROLL, this::clear, SCROLL_IDS);
        routes.delete("/_search/scroll/{scroll_id}", Action.CLEAR_SCROLL, this::clear);
    }

    private RestResponse next(RestRequest request) {
        Caller caller = request.newCaller();
        String id = String.join(",", request.list(SCROLL_IDS));
        String keepAlive = request.get(SearchParameters.SCROLL, "");
        for (Map.Entry<String, Json> member : request.optionalJson().members().entrySet()) {
            switch (member.getKey()) {
                case "scroll_id" -> id = member.getValue().asText();
                case "scroll" -> keepAlive = member.getValue().asText();
                default -> throw unknownMember(member.getKey(), member.getValue());
            }
        }
        if (id.isEmpty()) {
            throw SearchException.validation("scrollId is missing");
        }
        Long millis = keepAlive.isEmpty() ? null : TimeValues.millis(keepAlive, "scroll");
        boolean totalAsInteger = request.get(SearchParameters.TOTAL_AS_INTEGER, false);
        boolean typedKeys = request.get(SearchParameters.TYPED_KEYS, false);
        SearchResponseWriter.Style style = new SearchResponseWriter.Style(totalAsInteger, typedKeys, id);
        if (clusters.isRemote(id, Kind.SCROLL)) {
            EventLoops.requireOtherThread();
            return SearchResponseWriter.render(
                    clusters.nextPage(caller, id, millis, SearchOptions.DEFAULT), style, false);
        }
        return new RestResponse.PendingResponse(searches.nextPage(caller, id, millis, SearchOptions.DEFAULT)
                .then(page -> SearchResponseWriter.render(page, style, false)));
    }

    private static SearchException unknownMember(String name, Json value) {
        return value.invalid("Unknown parameter [" + name + "] in request body or parameter is of the wrong type");
    }

    private RestResponse clear(RestRequest request) {
        List<String> ids = new ArrayList<>(request.list(SCROLL_IDS));
        if (request.hasBody()) {
            ids.clear(); // the body overrides the URL
            request.json().members().forEach((key, value) -> {
                if (!key.equals("scroll_id")) {
                    throw unknownMember(key, value);
                }
                ids.addAll(value.asTexts());
            });
        }
        if (ids.isEmpty()) {
            throw SearchException.validation("no scroll ids specified");
        }
        boolean closesAll = ids.equals(List.of("_all"));
        List<SearchContext> named = closesAll
                ? List.of()
                : ids.stream()
                        .flatMap(id -> contexts.decodeIfOwn(id, Kind.SCROLL).stream())
                        .toList();
        if (closesAll || !named.stream().allMatch(request.access()::mayManage)) {
            request.access().require(Action.MANAGE_SEARCH_CONTEXTS);
        }
        int freed = closesAll
                ? pointsInTime.closeScrolls()
                : pointsInTime.close(named)
                        + named.stream()
                                .mapToInt(scroll -> clusters.close(request.newCaller(), scroll))
                                .sum();
        return RestResponse.object(freed == 0 && !closesAll ? 404 : 200, json -> {
            json.writeBooleanProperty("succeeded", true);
            json.writeNumberProperty("num_freed", freed);
        });
    }
}
