package io.diagon.coordinator.api.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.PointsInTime;
import io.diagon.coordinator.core.search.SearchContexts;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.SearchContext;
import io.diagon.settings.TimeValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** {@code _search/point_in_time}. */
@Component
class PointInTimeEndpoint implements RestEndpoint {
    private static final Parameter<String> KEEP_ALIVE = Parameter.text("keep_alive");
    private static final Parameter<Boolean> ALLOW_PARTIAL_PIT_CREATION = Parameter.flag("allow_partial_pit_creation");

    private final CrossClusterSearches clusters;
    private final Searches searches;
    private final PointsInTime pointsInTime;
    private final SearchContexts contexts;

    PointInTimeEndpoint(
            PointsInTime pointsInTime, SearchContexts contexts, Searches searches, CrossClusterSearches clusters) {
        this.clusters = clusters;
        this.contexts = contexts;
        this.searches = searches;
        this.pointsInTime = pointsInTime;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.post(
                "/{index}/_search/point_in_time",
                Action.CREATE_PIT,
                this::open,
                SearchParameters.SHARDS,
                KEEP_ALIVE,
                ALLOW_PARTIAL_PIT_CREATION);
        routes.delete("/_search/point_in_time", Action.DELETE_PIT, this::close);
        routes.delete("/_search/point_in_time/_all", Action.DELETE_PIT, this::closeAll);
        routes.get("/_search/point_in_time/_all", Action.LIST_PITS, this::list);
    }

    private RestResponse open(RestRequest request) {
        String keepAlive = request.get(KEEP_ALIVE, "");
        if (keepAlive.isEmpty()) {
            throw SearchException.validation("keep alive not specified");
        }
        SearchParameters parameters = SearchParameters.of(request);
        boolean allowsPartial = request.get(ALLOW_PARTIAL_PIT_CREATION, true);
        long millis = TimeValues.millis(keepAlive, "keep_alive");
        PointsInTime.Opened opened = clusters.isRemote(parameters.indices())
                ? clusters.openPointInTime(
                        request.newCaller(),
                        parameters
                                .toRemote(ByteString.EMPTY)
                                .putParameters(SearchParameters.PARTIAL_RESULTS.name(), Boolean.toString(allowsPartial))
                                .setKeepAliveMillis(millis)
                                .build())
                : searches.openPointInTime(
                        request.newCaller(),
                        parameters.indices(),
                        parameters.options(null).withPartialResults(allowsPartial),
                        millis);
        return RestResponse.object(json -> {
            json.writeStringProperty("pit_id", searches.idOf(opened));
            SearchResponseWriter.writeShards(
                    opened.shards(),
                    opened.shards() - opened.failures().size(),
                    /* skipped= */ 0,
                    opened.failures(),
                    json);
            json.writeNumberProperty("creation_time", opened.context().getCreatedMillis());
        });
    }

    private RestResponse close(RestRequest request) {
        return close(request, contexts.pointsInTime(request.json(), request.access()));
    }

    private RestResponse close(RestRequest request, Map<String, SearchContext> ids) {
        Map<String, Boolean> closed = new LinkedHashMap<>();
        ids.forEach((id, context) -> closed.put(
                id, pointsInTime.close(List.of(context)) + clusters.close(request.newCaller(), context) > 0));
        return RestResponse.object(closed.isEmpty() || closed.containsValue(true) ? 200 : 404, json -> {
            JsonMembers.writeObjects(json, "pits", closed.entrySet(), pit -> {
                json.writeBooleanProperty("successful", pit.getValue());
                json.writeStringProperty("pit_id", pit.getKey());
            });
        });
    }

    private RestResponse closeAll(RestRequest request) {
        Map<String, SearchContext> all = new LinkedHashMap<>();
        for (PointsInTime.Listed each : manageable(request)) {
            all.put(contexts.encode(each.context(), Kind.POINT_IN_TIME), each.context());
        }
        return close(request, all);
    }

    private RestResponse list(RestRequest request) {
        List<PointsInTime.Listed> listed = manageable(request);
        return RestResponse.object(json -> {
            JsonMembers.writeObjects(json, "pits", listed, each -> {
                json.writeStringProperty("pit_id", contexts.encode(each.context(), Kind.POINT_IN_TIME));
                json.writeNumberProperty("creation_time", each.context().getCreatedMillis());
                json.writeNumberProperty("keep_alive", each.keepAliveMillis());
            });
        });
    }

    private List<PointsInTime.Listed> manageable(RestRequest request) {
        return pointsInTime.list().stream()
                .filter(each -> request.access().mayManage(each.context()))
                .toList();
    }
}
