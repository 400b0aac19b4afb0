package io.diagon.coordinator.api.sql;

import com.google.common.collect.Lists;
import io.diagon.coordinator.core.search.CrossClusterSearches;
import io.diagon.coordinator.core.search.SearchContexts.Kind;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.remote.RemoteRequest;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The searches of one query whose index expressions name remote clusters. One thread uses it. */
final class RemoteTables implements AutoCloseable {
    private final Searches searches;
    private final CrossClusterSearches clusters;
    private final Supplier<Caller> callers;
    private final Caller query;
    private final Map<String, List<IndexMetadata>> resolved = new HashMap<>();

    /** The ids of the points in time, by index expression. */
    private final Map<String, String> pinned = new HashMap<>();

    /**
     * @param query its memory counts until the query ends
     * @param callers give each search its memory
     */
    RemoteTables(Searches searches, CrossClusterSearches clusters, Caller query, Supplier<Caller> callers) {
        this.searches = searches;
        this.clusters = clusters;
        this.query = query;
        this.callers = callers;
    }

    List<IndexMetadata> resolve(String indices) {
        return resolved.computeIfAbsent(indices, _ -> clusters.mappings(query, indices));
    }

    Query parseQuery(String indices, Json json) {
        List<IndexMetadata> all = resolve(indices);
        boolean isLenient =
                all.stream().anyMatch(index -> IndexSettings.LENIENT_QUERY_STRINGS.in(index.getSettingsMap()));
        FieldCatalog fields = new FieldCatalog(() -> Lists.transform(all, IndexMetadata::getMapping));
        return QueryParser.parse(json, new QueryContext(fields, System.currentTimeMillis(), isLenient));
    }

    /** @param scroll its keep-alive; null: the search is no scroll */
    CrossClusterSearches.Result search(String indices, SearchBody body, @Nullable Duration scroll) {
        RemoteRequest.Builder request = request(indices).setBody(body);
        if (scroll == null) {
            request.setContextId(pinned.getOrDefault(indices, ""));
        } else {
            request.setStep(RemoteRequest.Step.OPEN_SCROLL).setKeepAliveMillis(scroll.toMillis());
        }
        try {
            return clusters.search(callers.get(), request.build());
        } catch (SearchPhaseException failure) {
            throw failure.ofFirstShard();
        }
    }

    /** The parsed body asks for readers of a query, which are no point in time of the user. */
    void pin(String indices) {
        pinned.computeIfAbsent(
                indices,
                _ -> searches.idOf(clusters.openPointInTime(
                        query,
                        request(indices)
                                .setBody(SearchBody.getDefaultInstance())
                                .build())));
    }

    private static RemoteRequest.Builder request(String indices) {
        return RemoteRequest.newBuilder().setIndices(indices).putParameters("allow_partial_search_results", "false");
    }

    @Override
    public void close() {
        pinned.values().forEach(id -> clusters.close(query, id, Kind.POINT_IN_TIME));
    }
}
