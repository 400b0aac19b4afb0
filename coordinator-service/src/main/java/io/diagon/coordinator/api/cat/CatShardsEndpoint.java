package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.RequestSettings;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** {@code _cat/shards} and {@code _list/shards}. */
@Component
final class CatShardsEndpoint implements RestEndpoint {
    private static final Parameter<Duration> CANCEL_AFTER = Parameter.time("cancel_after_time_interval");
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
        routes.get("/_cat/shards", Action.INDEX_STATS, this::shards, parameters, CANCEL_AFTER);
        routes.get("/_cat/shards/{index}", Action.INDEX_STATS, this::shards, parameters, CANCEL_AFTER);
        routes.get("/_list/shards", Action.INDEX_STATS, this::page, ListPage.PARAMETERS, CANCEL_AFTER);
        routes.get("/_list/shards/{index}", Action.INDEX_STATS, this::page, ListPage.PARAMETERS, CANCEL_AFTER);
    }

    private RestResponse shards(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<Copy> copies = copies(state, request);
        CatLimits.check(state, RequestSettings.CAT_SHARDS, copies.size());
        return CatResponse.of(request, table(request, state, copies));
    }

    private RestResponse page(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        ListPage<Copy> page = ListPage.of(
                request,
                copies(state, request),
                copy -> ListPage.Position.of(copy.index, copy.routing.getShard()),
                PAGE_SIZE);
        return CatResponse.ofPage(request, table(request, state, page.items()), "shards", page);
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

    private CatTable table(RestRequest request, ClusterState state, List<Copy> copies) {
        List<IndexMetadata> indices =
                copies.stream().map(Copy::index).distinct().toList();
        Map<CopyKey, ShardStats> statsByCopy = new HashMap<>();
        Optional<Duration> limit = request.find(CANCEL_AFTER).filter(Duration::isPositive);
        StatsCollector.Collected collected =
                limit.map(stats::within).orElse(stats).ofIndices(state, indices);
        if (limit.isPresent()
                && collected.failures().values().stream()
                        .anyMatch(failure -> failure.code() == ErrorCode.RECEIVE_TIMEOUT)) {
            throw new SearchException(
                    ErrorCode.TASK_CANCELLED, "the request took longer than [" + CANCEL_AFTER.name() + "]");
        }
        collected.nodes().forEach((node, nodeStats) -> {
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
