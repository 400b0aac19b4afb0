package io.diagon.coordinator.api.cat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.ClusterHealth;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.http.IndexParameters;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.ParameterSet;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.coordinator.http.RestSecurity;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.index.Wildcards;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.settings.ClusterSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** {@code _cat} itself, and the tables that need no data node, such as health, pending tasks and aliases. */
@Component
final class CatClusterEndpoint implements RestEndpoint {
    private static final Parameter<Boolean> TIMESTAMP = Parameter.flag("ts");

    private static final List<Column> HEALTH = List.of(
            Column.text("epoch", "t,time", "seconds since 1970-01-01 00:00:00"),
            Column.text("timestamp", "ts,hms,hhmmss", "time in HH:MM:SS"),
            Column.text("cluster", "cl", "cluster name"),
            Column.text("status", "st", "health status"),
            Column.number("node.total", "nt,nodeTotal", "total number of nodes"),
            Column.number("node.data", "nd,nodeData", "number of nodes that can store data"),
            Column.text("discovered_cluster_manager", "dcm", "whether a cluster manager is known"),
            Column.number("shards", "t,sh,shards.total,shardsTotal", "total number of shards"),
            Column.number("pri", "p,shards.primary,shardsPrimary", "number of primary shards"),
            Column.number("relo", "r,shards.relocating,shardsRelocating", "number of relocating nodes"),
            Column.number("init", "i,shards.initializing,shardsInitializing", "number of initializing nodes"),
            Column.number("unassign", "u,shards.unassigned,shardsUnassigned", "number of unassigned shards"),
            Column.number("pending_tasks", "pt,pendingTasks", "number of pending tasks"),
            Column.number("max_task_wait_time", "mtwt,maxTaskWaitTime", "wait time of longest task pending"),
            Column.number("active_shards_percent", "asp,activeShardsPercent", "active number of shards in percent"));
    private static final List<Column> MASTER = List.of(
            Column.text("id", "", "node id"),
            Column.text("host", "h", "host name"),
            Column.text("ip", "", "ip address"),
            Column.text("node", "n", "node name"));
    private static final List<Column> ALIASES = List.of(
            Column.text("alias", "a", "alias name"),
            Column.text("index", "i,idx", "index alias points to"),
            Column.text("filter", "f,fi", "filter"),
            Column.text("routing.index", "ri,routingIndex", "index routing"),
            Column.text("routing.search", "rs,routingSearch", "search routing"),
            Column.text("is_write_index", "w,isWriteIndex", "write index"));

    private static final List<Column> TEMPLATES = List.of(
            Column.text("name", "n", "template name"),
            Column.text("index_patterns", "t", "template index patterns"),
            Column.text("order", "o,p", "template application order/priority number"),
            Column.text("version", "v", "version"),
            Column.text("composed_of", "c", "component templates comprising index template"));

    private static final List<Column> PLUGINS = List.of(
            Column.text("id", "", "unique node id").hidden(),
            Column.text("name", "n", "node name"),
            Column.text("component", "c", "component"),
            Column.text("version", "v", "component version"),
            Column.text("description", "d", "plugin details").hidden());

    private static final List<Column> PENDING_TASKS = List.of(
            Column.number("insertOrder", "o", "task insertion order"),
            Column.number("timeInQueue", "t", "how long task has been in queue"),
            Column.text("priority", "p", "task priority"),
            Column.text("source", "s", "task source"));

    private final ClusterStateWatcher watcher;
    private final MasterClient masters;
    private final List<String> components =
            new ArrayList<>(List.of("opensearch-index-management", "opensearch-knn", "opensearch-sql"));

    CatClusterEndpoint(ClusterStateWatcher watcher, MasterClient masters, Optional<RestSecurity> security) {
        security.ifPresent(_ -> components.add("opensearch-security"));
        this.masters = masters;
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cat", Action.MAIN, request -> RestResponse.text("=^.^=\n" + paths(routes, "/_cat/")));
        routes.get("/_list", Action.MAIN, request -> RestResponse.text(paths(routes, "/_list/")));
        routes.get("/_cat/health", Action.HEALTH, this::health, CatResponse.PARAMETERS, TIMESTAMP);
        routes.get("/_cat/master", Action.STATE, this::master, CatResponse.PARAMETERS);
        routes.get("/_cat/cluster_manager", Action.STATE, this::master, CatResponse.PARAMETERS);
        ParameterSet aliases = ParameterSet.of(CatResponse.PARAMETERS, IndexParameters.OPTIONS);
        routes.get("/_cat/aliases", Action.GET_ALIASES, this::aliases, aliases);
        routes.get("/_cat/aliases/{alias}", Action.GET_ALIASES, this::aliases, aliases);
        routes.get("/_cat/plugins", Action.STATE, this::plugins, CatResponse.PARAMETERS);
        routes.get(
                "/_cat/pending_tasks",
                Action.STATE,
                this::pendingTasks,
                CatResponse.TABLE,
                TimeoutParameters.LOCAL,
                TimeoutParameters.MASTER,
                Parameter.withoutEffect("timeout", "The request waits only for the master."));
        routes.get("/_cat/templates", Action.STATE, this::templates, CatResponse.PARAMETERS);
        routes.get("/_cat/templates/{name}", Action.STATE, this::templates, CatResponse.PARAMETERS);
    }

    /** Lists the paths of the tables. As in OpenSearch, snapshots appear only with their repository. */
    private static String paths(RestRoutes routes, String prefix) {
        StringBuilder text = new StringBuilder();
        routes.actions().forEach((route, action) -> {
            if (route.startsWith("GET " + prefix)
                    && action != Action.UNSUPPORTED
                    && !route.equals("GET /_cat/snapshots")) {
                text.append(route, "GET ".length(), route.length()).append('\n');
            }
        });
        return text.toString();
    }

    private RestResponse health(RestRequest request) {
        ClusterState state = watcher.current();
        ClusterHealth health =
                ClusterHealth.of(state, List.copyOf(state.indices().values()));
        ClusterHealth.Counts counts = health.counts();
        MasterClient.QueueStats queue = masters.queueStats();
        long seconds = Instant.now().getEpochSecond();
        int first = request.get(TIMESTAMP, true) ? 0 : 2; // without the two columns of the time
        CatTable table = new CatTable(HEALTH.subList(first, HEALTH.size()));
        List<Cell> row = List.of(
                Cell.of(seconds),
                Cell.timeOfDay(seconds),
                Cell.of(state.clusterName()),
                Cell.of(health.status().text()),
                Cell.of(health.nodes()),
                Cell.of(health.dataNodes()),
                Cell.of(Boolean.toString(state.node(state.masterNodeId()) != null)),
                Cell.of(counts.active()),
                Cell.of(counts.activePrimary()),
                Cell.of(counts.relocating()),
                Cell.of(counts.initializing()),
                Cell.of(counts.unassigned()),
                Cell.of(queue.tasks()),
                queue.maxWaitMillis() > 0 ? Cell.duration(queue.maxWaitMillis()) : Cell.of("-"),
                Cell.of(String.format(Locale.ROOT, "%.1f%%", counts.activePercent())));
        table.add(row.subList(first, row.size()));
        return CatResponse.of(request, table);
    }

    private RestResponse pendingTasks(RestRequest request) {
        CatTable table = new CatTable(PENDING_TASKS);
        for (PendingTask task : masters.pendingTasks(TimeoutParameters.master(request))) {
            table.add(List.of(
                    Cell.of(task.getInsertOrder()),
                    Cell.duration(task.getTimeInQueueMillis()),
                    Cell.of("NORMAL"),
                    Cell.of(task.getSource())));
        }
        return CatResponse.of(request, table);
    }

    private RestResponse master(RestRequest request) {
        ClusterState state = watcher.current();
        Node master = state.node(state.masterNodeId());
        CatTable table = new CatTable(MASTER);
        table.add(
                master == null
                        ? List.of(Cell.of("-"), Cell.of("-"), Cell.of("-"), Cell.of("-"))
                        : List.of(
                                Cell.of(master.getId()),
                                Cell.of(master.getHost()),
                                Cell.of(master.getHost()),
                                Cell.of(master.getName())));
        return CatResponse.of(request, table);
    }

    /** Dashboards and other programs look here for the features that are plugins in OpenSearch. */
    private RestResponse plugins(RestRequest request) {
        ClusterState state = watcher.current();
        CatTable table = new CatTable(PLUGINS);
        for (Node node : state.nodes().values()) {
            for (String component : components) {
                table.add(List.of(
                        Cell.of(node.getId()),
                        Cell.of(node.getName()),
                        Cell.of(component),
                        Cell.of(ClusterSettings.REPORTED_VERSION.in(state.settings()) + ".0"),
                        Cell.of("built into Diagon")));
            }
        }
        return CatResponse.of(request, table);
    }

    private RestResponse templates(RestRequest request) {
        String pattern = request.variable("name", "*");
        CatTable table = new CatTable(TEMPLATES);
        watcher.current()
                .templates()
                .filter(template -> template.getKind() != IndexTemplate.Kind.COMPONENT)
                .filter(template -> Wildcards.matches(pattern, template.getName()))
                .forEach(template -> table.add(List.of(
                        Cell.of(template.getName()),
                        Cell.of(template.getIndexPatternsList().toString()),
                        Cell.of(template.getPriority()),
                        template.hasVersion() ? Cell.of(template.getVersion()) : Cell.EMPTY,
                        template.getKind() == IndexTemplate.Kind.LEGACY
                                ? Cell.BLANK
                                : Cell.of(template.getComposedOfList().toString()))));
        return CatResponse.of(request, table);
    }

    private RestResponse aliases(RestRequest request) {
        List<String> names = request.variableList("alias");
        boolean showsHidden = IndexParameters.read(request, IndexParameters.ALL).expandHidden();
        CatTable table = new CatTable(ALIASES);
        request.view(watcher.current())
                .indices()
                .values()
                .forEach(index -> new TreeMap<>(index.getAliasesMap()).forEach((name, alias) -> {
                    if (alias.getIsHidden() && !showsHidden) {
                        return;
                    }
                    if (names.isEmpty() || Wildcards.selects(names, name)) {
                        table.add(alias(name, index.getName(), alias));
                    }
                }));
        return CatResponse.of(request, table);
    }

    private static List<Cell> alias(String name, String index, AliasMetadata alias) {
        return List.of(
                Cell.of(name),
                Cell.of(index),
                Cell.of(alias.getFilter().isEmpty() ? "-" : "*"),
                Cell.of(alias.getIndexRouting().isEmpty() ? "-" : alias.getIndexRouting()),
                Cell.of(alias.getSearchRouting().isEmpty() ? "-" : alias.getSearchRouting()),
                Cell.of(alias.hasIsWriteIndex() ? Boolean.toString(alias.getIsWriteIndex()) : "-"));
    }
}
