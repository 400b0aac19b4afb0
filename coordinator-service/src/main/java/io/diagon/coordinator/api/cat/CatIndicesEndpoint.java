package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.QueryStringParameters;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.RequestSettings;
import io.diagon.text.HumanReadable;
import io.diagon.text.LowerCase;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.stereotype.Component;

/** {@code _cat/indices}, {@code _list/indices} and {@code _cat/count}. */
@Component
final class CatIndicesEndpoint implements RestEndpoint {
    private static final int PAGE_SIZE = 500;
    private static final Parameter<String> HEALTH = Parameter.text("health");
    private static final Parameter<Boolean> PRIMARIES = Parameter.flag("pri");

    private static final List<Column> INDICES = List.of(
            Column.text("health", "h", "current health status"),
            Column.text("status", "s", "open/close status"),
            Column.text("index", "i,idx", "index name"),
            Column.text("uuid", "id", "index uuid"),
            Column.number("pri", "p,shards.primary,shardsPrimary", "number of primary shards"),
            Column.number("rep", "r,shards.replica,shardsReplica", "number of replica shards"),
            Column.number("docs.count", "dc,docsCount", "available docs"),
            Column.number("docs.deleted", "dd,docsDeleted", "deleted docs"),
            Column.number("creation.date", "cd", "index creation date (millisecond value)")
                    .hidden(),
            Column.text("creation.date.string", "cds", "index creation date (as string)")
                    .hidden(),
            Column.number("store.size", "ss,storeSize", "store size of primaries & replicas"),
            Column.number("pri.store.size", "", "store size of primaries"));
    private static final List<Column> COUNT = List.of(
            Column.text("epoch", "t,time", "seconds since 1970-01-01 00:00:00"),
            Column.text("timestamp", "ts,hms,hhmmss", "time in HH:MM:SS"),
            Column.number("count", "dc,docs.count,docsCount", "the document count"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final Searches searches;

    CatIndicesEndpoint(ClusterStateWatcher watcher, StatsCollector stats, Searches searches) {
        this.searches = searches;
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(CatResponse.PARAMETERS, IndexParameters.OPTIONS);
        ParameterSet indices = ParameterSet.of(
                HEALTH, PRIMARIES, Parameter.withoutEffect("include_unloaded_segments", "All segments are loaded."));
        for (String path : List.of("/indices", "/indices/{index}")) {
            routes.get("/_cat" + path, Action.INDEX_STATS, this::indices, parameters, indices);
            routes.get("/_list" + path, Action.INDEX_STATS, this::page, ListPage.PARAMETERS, indices);
        }
        routes.get("/_cat/count", Action.SEARCH, this::count, parameters, QueryStringParameters.ALL);
        routes.get("/_cat/count/{index}", Action.SEARCH, this::count, parameters, QueryStringParameters.ALL);
    }

    private RestResponse indices(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN_AND_CLOSED);
        IndexParameters.requireValidNames(request);
        CatLimits.check(state, RequestSettings.CAT_INDICES, indices.size());
        return CatResponse.of(request, table(request, state, indices));
    }

    private RestResponse page(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> all = IndexParameters.resolve(state, request, IndexParameters.OPEN_AND_CLOSED);
        ListPage<IndexMetadata> page = ListPage.of(request, all, index -> ListPage.Position.of(index, 0), PAGE_SIZE);
        return CatResponse.ofPage(request, table(request, state, page.items()), "indices", page);
    }

    private CatTable table(RestRequest request, ClusterState state, List<IndexMetadata> indices) {
        String wanted = LowerCase.of(request.get(HEALTH, ""));
        if (!Set.of("", "green", "yellow", "red").contains(wanted)) {
            throw SearchException.invalid("unknown cluster health status [" + wanted + "]");
        }
        Map<String, List<ShardStats>> shards = stats.ofIndices(state, indices).byIndex();
        CatTable table = new CatTable(INDICES, request.get(PRIMARIES, false));
        for (IndexMetadata index : indices) {
            ClusterHealth.IndexHealth health = ClusterHealth.index(state, index);
            if (!wanted.isEmpty() && !wanted.equals(health.status().text())) {
                continue;
            }
            table.add(row(health, shards.getOrDefault(index.getUuid(), List.of())));
        }
        return table;
    }

    private static List<Cell> row(ClusterHealth.IndexHealth health, List<ShardStats> shards) {
        IndexMetadata index = health.index();
        boolean open = index.getState() == IndexMetadata.State.OPEN;
        boolean hasStats = open && !shards.isEmpty();
        List<ShardStats> primaries = StatsCollector.primaries(shards);
        return List.of(
                Cell.of(health.status().text()),
                Cell.of(open ? "open" : "close"),
                Cell.of(index.getName()),
                Cell.of(index.getUuid()),
                Cell.of(index.getNumberOfShards()),
                Cell.of(index.getNumberOfReplicas()),
                hasStats ? Cell.of(StatsCollector.docs(shards)) : Cell.EMPTY,
                hasStats
                        ? Cell.of(primaries.stream()
                                .mapToLong(shard -> shard.getEngine().getDeletedDocs())
                                .sum())
                        : Cell.EMPTY,
                Cell.of(index.getCreationMillis()),
                Cell.of(HumanReadable.time(index.getCreationMillis())),
                hasStats ? Cell.bytes(StatsCollector.storeBytes(shards)) : Cell.EMPTY,
                hasStats ? Cell.bytes(StatsCollector.storeBytes(primaries)) : Cell.EMPTY);
    }

    private RestResponse count(RestRequest request) {
        long count = searches.search(
                        request.newCaller(),
                        request.variable("index", ""),
                        (body, context) -> {
                            body.getShardBuilder().setSize(0).setTrackTotalHitsUpTo(Long.MAX_VALUE);
                            QueryStringParameters.parse(request.parameters(), context)
                                    .ifPresent(body.getShardBuilder()::setQuery);
                        },
                        SearchOptions.ALL_SHARDS
                                .withIndices(IndexParameters.read(request, IndexParameters.OPEN))
                                .withPipeline(PipelineChoice.NONE))
                .hits()
                .total();
        long seconds = Instant.now().getEpochSecond();
        CatTable table = new CatTable(COUNT);
        table.add(List.of(Cell.of(seconds), Cell.timeOfDay(seconds), Cell.of(count)));
        return CatResponse.of(request, table);
    }
}
