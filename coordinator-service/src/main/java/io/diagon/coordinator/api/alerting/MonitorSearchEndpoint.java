package io.diagon.coordinator.api.alerting;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.jobs.SystemDocuments;
import io.diagon.coordinator.core.jobs.SystemIndex;
import io.diagon.coordinator.http.LocalRequests;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.Revisions;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.Resource;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.settings.AlertingSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/**
 * {@code _plugins/_alerting/monitors/_search}. Monitors are in the cluster state, and a query needs an index. So each
 * search first brings a copy up to date. The copy may be deleted at any time.
 */
@Component
final class MonitorSearchEndpoint implements RestEndpoint {
    private static final String REVISION = "revision";
    private static final String HASH = "hash";
    private static final String MONITOR = "monitor";
    private static final String SHOWN = "shown";

    private final Monitors monitors;
    private final SystemDocuments documents;
    private final LocalRequests requests;

    MonitorSearchEndpoint(Monitors monitors, SystemDocuments documents, LocalRequests requests) {
        this.monitors = monitors;
        this.documents = documents;
        this.requests = requests;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost(MonitorEndpoint.PATH + "/_search", Action.SEARCH_MONITORS, this::search);
    }

    private RestResponse search(RestRequest request) {
        Json body = request.optionalJson();
        boolean isFiltered = monitors.isFiltered() && !request.access().readsEverything();
        // An aggregation could leave the filter of the query.
        AlertEndpoint.requirePlainSearch(isFiltered ? body : body.without(List.of("aggs", "aggregations")));
        if (isFiltered) {
            body = body.with(
                    "query",
                    AlertEndpoint.within(
                            body.at("query"),
                            List.of(AlertEndpoint.sharesRole("monitor.user.backend_roles.keyword", request.access()))));
        }
        updateCopy();
        Json response = Json.parse(
                requests.call(
                        request.access().toOnly(IndexNames.MONITORS),
                        request.memory(),
                        "POST /{index}/_search",
                        Map.of("index", IndexNames.MONITORS, "ignore_unavailable", "true"),
                        body.toBytes(),
                        System.currentTimeMillis()),
                request.memory());
        List<Json> hits = response.at("hits", "hits").elements().stream()
                .map(hit -> hit.withAll(Revisions.of(
                                hit.required("_id").asText(),
                                hit.at("_source", REVISION).asLong()))
                        .with(
                                "_source",
                                Json.parse(ByteString.copyFromUtf8(
                                        hit.at("_source", SHOWN).text()))))
                .toList();
        return RestResponse.json(response.with("hits", response.at("hits").with("hits", Json.array(hits)))::writeTo);
    }

    /** Only the mapped members. Any other could fail the write of the copy, and so the searches of all users. */
    private static Json indexed(Json monitor) {
        Json indices = monitor.required("inputs").asList().getFirst().at("search", "indices");
        List<Json> triggers = new ArrayList<>();
        monitor.at("triggers")
                .elements()
                .forEach(wrapped -> wrapped.members()
                        .forEach((kind, trigger) -> triggers.add(only(trigger, "id", "name", "severity")
                                .with(
                                        "actions",
                                        Json.array(trigger.at("actions").elements().stream()
                                                .map(action -> only(action, "name", "destination_id"))
                                                .toList()))
                                .under(kind))));
        return only(monitor, "name", "type", "monitor_type", "owner", "enabled", "enabled_time", "last_update_time")
                .with("user", monitor.at("user"))
                .with(
                        "schedule",
                        only(monitor.at("schedule", "cron"), "expression", "timezone")
                                .under("cron")
                                .with("period", only(monitor.at("schedule", "period"), "interval", "unit")))
                .with("inputs", indices.under("indices").under("search"))
                .with("triggers", Json.array(triggers));
    }

    private static Json only(Json object, String... names) {
        return Json.object(Maps.filterEntries(
                object.members(),
                member -> member.getValue().isScalar() && List.of(names).contains(member.getKey())));
    }

    private void updateCopy() {
        Map<String, String> copied = new HashMap<>();
        Json all = Json.of(AlertingSettings.MOST_MONITORS).under("size").with("_source", Json.of(HASH));
        documents
                .search(SystemIndex.MONITORS, all)
                .forEach(copy ->
                        copied.put(copy.getId(), Json.parse(copy.getSource()).textOr(HASH, "")));
        List<WriteOperation> changes = new ArrayList<>();
        for (Resource stored : monitors.all()) {
            String hash = Hashing.murmur3_128().hashBytes(stored.toByteArray()).toString();
            if (!hash.equals(copied.remove(stored.getName()))) {

                Json shown = StoredMonitor.of(stored).monitor().json();
                Json copy = indexed(shown)
                        .under(MONITOR)
                        .with(SHOWN, Json.of(shown.asTextOrJson()))
                        .with(REVISION, Json.of(stored.getRevision()))
                        .with(HASH, Json.of(hash));
                changes.add(WriteOperation.newBuilder()
                        .setId(stored.getName())
                        .setSource(copy.toBytes())
                        .build());
            }
        }
        copied.keySet()
                .forEach(id -> changes.add(WriteOperation.newBuilder()
                        .setType(WriteOperation.Type.DELETE)
                        .setId(id)
                        .build()));
        for (List<WriteOperation> part : Lists.partition(changes, 500)) {
            for (WriteResult result : documents.write(SystemIndex.MONITORS, part, RefreshPolicy.IMMEDIATE)) {
                if (result.hasFailure()) {
                    throw new SearchException(result.getFailure());
                }
            }
        }
    }
}
