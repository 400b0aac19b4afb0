package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.api.cluster.SegmentNames;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.search.PointsInTime;
import io.diagon.coordinator.core.search.SearchContexts;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.ListReadersResponse;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.shard.SegmentStats;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.RequestSettings;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _cat/segments} and {@code _cat/pit_segments}. */
@Component
final class CatSegmentsEndpoint implements RestEndpoint {
    private static final List<Column> SEGMENTS = List.of(
            Column.text("index", "i,idx", "index name"),
            Column.number("shard", "s,sh", "shard name"),
            Column.text("prirep", "p,pr,primaryOrReplica", "primary or replica"),
            Column.text("ip", "", "ip of node where it lives"),
            Column.text("id", "", "unique id of node where it lives").hidden(),
            Column.text("segment", "seg", "segment name"),
            Column.number("generation", "g,gen", "segment generation"),
            Column.number("docs.count", "dc,docsCount", "number of docs in segment"),
            Column.number("docs.deleted", "dd,docsDeleted", "number of deleted docs in segment"),
            Column.number("size", "si", "segment size in bytes"),
            Column.number("size.memory", "sm,sizeMemory", "segment memory in bytes"),
            Column.text("committed", "ic,isCommitted", "is segment committed"),
            Column.text("searchable", "is,isSearchable", "is segment searched"),
            Column.text("version", "v,ver", "version of the node where it lives"),
            Column.text("compound", "ico,isCompound", "is segment one file"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;
    private final PointsInTime pointsInTime;
    private final SearchContexts contexts;

    CatSegmentsEndpoint(
            ClusterStateWatcher watcher, StatsCollector stats, PointsInTime pointsInTime, SearchContexts contexts) {
        this.watcher = watcher;
        this.stats = stats;
        this.pointsInTime = pointsInTime;
        this.contexts = contexts;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(CatResponse.PARAMETERS, IndexParameters.OPTIONS);
        routes.get("/_cat/segments", Action.SEGMENTS, this::segments, parameters);
        routes.get("/_cat/segments/{index}", Action.SEGMENTS, this::segments, parameters);
        routes.get("/_cat/pit_segments", Action.PIT_SEGMENTS, this::ofNamed, CatResponse.PARAMETERS);
        routes.get("/_cat/pit_segments/_all", Action.PIT_SEGMENTS, this::ofAll, CatResponse.PARAMETERS);
    }

    private RestResponse ofNamed(RestRequest request) {
        return ofPointsInTime(
                request,
                request.get(CatResponse.HELP, false)
                        ? List.of()
                        : List.copyOf(contexts.pointsInTime(request.optionalJson(), request.access())
                                .values()));
    }

    private RestResponse ofAll(RestRequest request) {
        return ofPointsInTime(
                request,
                pointsInTime.list().stream()
                        .map(PointsInTime.Listed::context)
                        .filter(request.access()::mayManage)
                        .toList());
    }

    private RestResponse ofPointsInTime(RestRequest request, List<SearchContext> wanted) {
        ClusterState state = request.view(watcher.current());
        CatTable table = new CatTable(SEGMENTS);
        pointsInTime.segments(wanted).forEach((node, response) -> {
            for (ListReadersResponse.Reader reader : response.getReadersList()) {
                if (state.indexByUuid(reader.getShard().getIndexUuid()).isPresent()) {
                    reader.getSegmentsList()
                            .forEach(segment -> table.add(row(node, reader.getShard(), reader.getPrimary(), segment)));
                }
            }
        });
        return CatResponse.of(request, table);
    }

    private RestResponse segments(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(state, request, IndexParameters.OPEN);
        CatLimits.check(state, RequestSettings.CAT_SEGMENTS, indices.size());
        CatTable table = new CatTable(SEGMENTS);
        stats.ofIndices(state, indices).nodes().forEach((node, nodeStats) -> {
            for (ShardStats copy : nodeStats.getShardsList()) {
                for (SegmentStats segment : copy.getEngine().getSearchableSegmentsList()) {
                    table.add(row(node, copy.getShard(), copy.getPrimary(), segment));
                }
            }
        });
        return CatResponse.of(request, table);
    }

    private static List<Cell> row(Node node, ShardId shard, boolean isPrimary, SegmentStats segment) {
        return List.of(
                Cell.of(shard.getIndexName()),
                Cell.of(shard.getNumber()),
                Cell.of(isPrimary ? "p" : "r"),
                Cell.of(node.getHost()),
                Cell.of(node.getId()),
                Cell.of(SegmentNames.of(segment)),
                Cell.of(segment.getGeneration()),
                Cell.of(segment.getDocs()),
                Cell.of(segment.getDeletedDocs()),
                Cell.bytes(segment.getBytes()),
                Cell.of(0), // segments are mapped files
                Cell.of(Boolean.toString(segment.getCommitted())),
                Cell.of("true"),
                Cell.of(node.getVersion().replace("-SNAPSHOT", "")),
                Cell.of("true"));
    }
}
