package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.admin.StatsCollector.Recovery;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.text.HumanReadable;
import io.diagon.text.LowerCase;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** {@code _cat/recovery}. */
@Component
final class CatRecoveryEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> ACTIVE_ONLY = Parameter.flag("active_only");

    private static final List<Column> COLUMNS = List.of(
            Column.text("index", "i,idx", "index name"),
            Column.number("shard", "s,sh", "shard name"),
            Column.text("start_time", "start", "recovery start time").hidden(),
            Column.number("start_time_millis", "start_millis", "recovery start time in epoch milliseconds")
                    .hidden(),
            Column.text("stop_time", "stop", "recovery stop time").hidden(),
            Column.number("stop_time_millis", "stop_millis", "recovery stop time in epoch milliseconds")
                    .hidden(),
            Column.text("time", "t,ti", "recovery time"),
            Column.text("type", "ty", "recovery type"),
            Column.text("stage", "st", "recovery stage"),
            Column.text("source_host", "shost", "source host"),
            Column.text("source_node", "snode", "source node name"),
            Column.text("target_host", "thost", "target host"),
            Column.text("target_node", "tnode", "target node name"),
            Column.text("repository", "rep", "repository"),
            Column.text("snapshot", "snap", "snapshot"),
            Column.number("files", "f", "number of files to recover"),
            Column.number("files_recovered", "fr", "files recovered"),
            Column.text("files_percent", "fp", "percent of files recovered"),
            Column.number("files_total", "tf", "total number of files"),
            Column.number("bytes", "b", "number of bytes to recover"),
            Column.number("bytes_recovered", "br", "bytes recovered"),
            Column.text("bytes_percent", "bp", "percent of bytes recovered"),
            Column.number("bytes_total", "tb", "total number of bytes"),
            Column.number("translog_ops", "to", "number of translog ops to recover"),
            Column.number("translog_ops_recovered", "tor", "translog ops recovered"),
            Column.text("translog_ops_percent", "top", "percent of translog ops recovered"));

    private final ClusterStateWatcher watcher;
    private final StatsCollector stats;

    CatRecoveryEndpoint(ClusterStateWatcher watcher, StatsCollector stats) {
        this.watcher = watcher;
        this.stats = stats;
    }

    @Override
    public void register(RestRoutes routes) {
        ParameterSet parameters = ParameterSet.of(
                CatResponse.PARAMETERS,
                IndexParameters.OPTIONS,
                ACTIVE_ONLY,
                Parameter.withoutEffect("detailed", "The table has no rows for single files, as in OpenSearch."));
        routes.get("/_cat/recovery", Action.RECOVERY, this::recovery, parameters);
        routes.get("/_cat/recovery/{index}", Action.RECOVERY, this::recovery, parameters);
    }

    private RestResponse recovery(RestRequest request) {
        ClusterState state = request.view(watcher.current());
        List<IndexMetadata> indices = IndexParameters.resolve(
                state, request, request.hasVariable("index") ? IndexParameters.OPEN_AND_CLOSED : IndexParameters.ALL);
        CatTable table = new CatTable(COLUMNS);
        stats.recoveries(state, indices, request.get(ACTIVE_ONLY, false)).forEach(recovery -> table.add(row(recovery)));
        return CatResponse.of(request, table);
    }

    private static List<Cell> row(Recovery recovery) {
        ShardRecovery progress = recovery.progress();
        long files = (long) progress.getFilesTotal() - progress.getFilesReused();
        long bytes = progress.getBytesTotal() - progress.getBytesReused();
        return List.of(
                Cell.of(recovery.index().getName()),
                Cell.of(progress.getShard().getNumber()),
                Cell.of(HumanReadable.time(progress.getStartMillis())),
                Cell.of(progress.getStartMillis()),
                Cell.of(HumanReadable.time(progress.getStopMillis())), // 1970 while it runs, as in OpenSearch
                Cell.of(progress.getStopMillis()),
                Cell.duration(recovery.millis()),
                Cell.of(LowerCase.of(progress.getType().name())),
                Cell.of(LowerCase.of(progress.getStage().name())),
                host(recovery.source()),
                name(recovery.source()),
                host(recovery.target()),
                name(recovery.target()),
                Cell.of(progress.getRestoredFromOrDefault("repository", "n/a")),
                Cell.of(progress.getRestoredFromOrDefault("snapshot", "n/a")),
                Cell.of(files),
                Cell.of(progress.getFilesRecovered()),
                Cell.percent(progress.getFilesRecovered(), files),
                Cell.of(progress.getFilesTotal()),
                Cell.bytes(bytes),
                Cell.bytes(progress.getBytesRecovered()),
                Cell.percent(progress.getBytesRecovered(), bytes),
                Cell.bytes(progress.getBytesTotal()),
                Cell.of(progress.getOperationsTotal()),
                Cell.of(progress.getOperationsRecovered()),
                progress.getOperationsTotal() < 0
                        ? new Cell("-1.0%", -1)
                        : Cell.percent(progress.getOperationsRecovered(), progress.getOperationsTotal()));
    }

    private static Cell host(@Nullable Node node) {
        return Cell.of(node == null ? "n/a" : node.getHost());
    }

    private static Cell name(@Nullable Node node) {
        return Cell.of(node == null ? "n/a" : node.getName());
    }
}
