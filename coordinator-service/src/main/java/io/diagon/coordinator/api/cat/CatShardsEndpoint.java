package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.RequestSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** {@code _cat/shards} and {@code _list/shards}. */
@Component
final class CatShardsEndpoint implements RestEndpoint {
    private static final int PAGE_SIZE = 2000;

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    CatShardsEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    private record Copy(IndexMetadata index, ShardRouting routing) {}

    private record CopyKey(String indexUuid, int shard, String nodeId) {}

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(CatResponse.PARAMETERS, IndexParameters.OPTIONS);
        routes.get("/_cat/shards", Action.INDEX_STATS, this::shards, parameters);
        routes.get("/_cat/shards/{index}", Action.INDEX_STATS, this::shards, parameters);
        routes.get("/_list/shards", Action.INDEX_STATS, this::page, ListPage.PARAMETERS);
        routes.get("/_list/shards/{index}", Action.INDEX_STATS, this::page, ListPage.PARAMETERS);
    }

    private RestResponse shards(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<Copy> copies = copies(state, request);
        CatLimits.check(state, RequestSettings.CAT_SHARDS, copies.size());
        return CatResponse.of(request, table(state, copies));
    }

    private RestResponse page(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        ListPage<Copy> page = ListPage.of(
                request,
                copies(state, request),
                copy -> ListPage.Position.of(copy.index, copy.routing.getShard()),
                PAGE_SIZE);
        return CatResponse.ofPage(request, table(state, page.items()), "shards", page);
    }

    private static List<Copy> copies(ClusterState state, RestRequest request) {
        List<IndexMetadata> indices = IndexParameters.resolve(
                state, request, request.hasVariable("index") ? IndexParameters.OPEN_OR_NAMED : IndexParameters.ALL);

        return indices.stream()
                .flatMap(index -> ShardCopies.expected(state, index.getUuid()).stream()
                        .sorted(Comparator.comparingInt(ShardRouting::getShard)
                                .thenComparing(copy -> !copy.getPrimary()))
                        .map(routing -> new Copy(index, routing)))
                .toList();
    }

    private CatTable table(ClusterState state, List<Copy> copies) {
        List<IndexMetadata> indices =
                copies.stream().map(Copy::index).distinct().toList();
        Map<CopyKey, ShardStats> statsByCopy = new HashMap<>();
        stats.ofIndices(state, indices).nodes().forEach((node, nodeStats) -> {
            for (ShardStats shard : nodeStats.getShardsList()) {
                ShardId id = shard.getShard();
                statsByCopy.put(new CopyKey(id.getIndexUuid(), id.getNumber(), node.getId()), shard);
            }
        });
        CatTable table = ShardColumns.table();
        for (Copy copy : copies) {
            CopyKey key = new CopyKey(copy.index.getUuid(), copy.routing.getShard(), copy.routing.getNodeId());
            table.add(ShardColumns.row(new ShardColumns.Copy(state, copy.index, copy.routing, statsByCopy.get(key))));
        }
        return table;
    }
}
