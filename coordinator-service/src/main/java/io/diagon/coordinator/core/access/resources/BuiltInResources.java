package io.diagon.coordinator.core.access.resources;

import io.diagon.coordinator.core.access.resources.Resource.ActionGroup;
import io.diagon.coordinator.core.access.resources.Resource.IndexPermission;
import io.diagon.coordinator.core.access.resources.Resource.Role;
import io.diagon.coordinator.core.access.resources.Resource.TenantPermission;
import io.diagon.index.IndexNames;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The roles and action groups that every cluster has. They have the names and the meaning that they have in OpenSearch.
 */
final class BuiltInResources {
    static final String ALL_ACCESS = "all_access";

    /** Version 1.0 let users define these, as {@code kind/name}. Such a definition stays in effect. */
    static final Set<String> ADDED = Set.of(
            "roles/manage_snapshots",
            "roles/alerting_full_access",
            "roles/asynchronous_search_full_access",
            "roles/index_management_full_access",
            "roles/alerting_read_access",
            "roles/alerting_ack_alerts",
            "roles/notifications_full_access",
            "roles/notifications_read_access",
            "actiongroups/manage_data_streams");

    private static final List<String> ALL = List.of("*");
    private static final List<String> DASHBOARDS =
            List.of(".kibana", ".kibana_*", ".opensearch_dashboards", ".opensearch_dashboards_*");

    private BuiltInResources() {}

    static Map<String, Role> roles() {
        return Map.ofEntries(
                writing("*", role(ALL_ACCESS, "Does everything", List.of("*", "restapi:admin/*"), on(ALL, "*"))),
                role("security_rest_api_access", "Manages users and roles", List.of("restapi:admin/*")),
                role("readall", "Reads all indices", List.of("cluster_composite_ops_ro"), on(ALL, "read")),
                role(
                        "readall_and_monitor",
                        "Reads all indices and monitors the cluster",
                        List.of("cluster_composite_ops_ro", "cluster_monitor"),
                        on(ALL, "read")),
                role(
                        "ppl_full_access",
                        "Queries all indices with PPL",
                        List.of("cluster:admin/opensearch/ppl"),
                        on(
                                ALL,
                                "indices:admin/mappings/get",
                                "indices:data/read/search*",
                                "indices:monitor/settings/get")),
                role(
                        "own_index",
                        "Owns the index with the name of the user",
                        List.of("cluster_composite_ops"),
                        on(List.of("${user.name}"), "indices_all")),
                role(
                        "logstash",
                        "Writes the indices of Logstash and Beats",
                        List.of(
                                "cluster_monitor",
                                "cluster_composite_ops",
                                "indices:admin/template/get",
                                "indices:admin/template/put",
                                "cluster:admin/ingest/pipeline/get",
                                "cluster:admin/ingest/pipeline/put"),
                        on(List.of("logstash-*", "ecs-logstash-*", "*beat*"), "crud", "create_index")),
                role(
                        "manage_snapshots",
                        "Manages repositories and snapshots",
                        List.of("manage_snapshots"),
                        on(ALL, "indices:admin/create", "indices:data/write/index")),
                role(
                        "alerting_full_access",
                        "Manages monitors and their alerts",
                        List.of(
                                "cluster:admin/opendistro/alerting/*",
                                "cluster:admin/opensearch/alerting/*",
                                "cluster:admin/opensearch/notifications/channels/get")),
                role(
                        "alerting_read_access",
                        "Reads monitors and their alerts",
                        List.of(
                                "cluster:admin/opendistro/alerting/*/get",
                                "cluster:admin/opensearch/alerting/*/get",
                                "cluster:admin/opensearch/alerting/comments/search",
                                "cluster:admin/opendistro/alerting/monitor/search")),
                role(
                        "alerting_ack_alerts",
                        "Reads and acknowledges alerts",
                        List.of(
                                "cluster:admin/opendistro/alerting/*alerts/*",
                                "cluster:admin/opensearch/alerting/workflow_alerts/get",
                                "cluster:admin/opensearch/alerting/comments/*")),
                role(
                        "asynchronous_search_full_access",
                        "Runs asynchronous searches in the indices that other roles let it read",
                        List.of("cluster:admin/opendistro/asynchronous_search/*")),
                role(
                        "index_management_full_access",
                        "Manages transforms and rollups, with the indices of its other roles",
                        List.of("cluster:admin/opendistro/transform/*", "cluster:admin/opendistro/rollup/*")),
                role(
                        "notifications_full_access",
                        "Manages channels",
                        List.of("cluster:admin/opensearch/notifications/*")),
                role(
                        "notifications_read_access",
                        "Reads channels with their addresses",
                        List.of(
                                "cluster:admin/opensearch/notifications/*/get",
                                "cluster:admin/opensearch/notifications/features")),
                role("kibana_read_only", "Makes OpenSearch Dashboards hide its editors", List.of()),
                writing(
                        Tenancy.GLOBAL,
                        role(
                                "kibana_user",
                                "Uses OpenSearch Dashboards",
                                List.of("cluster_composite_ops"),
                                on(DASHBOARDS, "read", "index", "delete", "manage"))),
                role(
                        "kibana_server",
                        "Runs OpenSearch Dashboards",
                        List.of("cluster_monitor", "cluster_composite_ops", "cluster_manage_index_templates"),
                        on(DASHBOARDS, "indices_all"),
                        on(List.of(IndexNames.TASKS), "indices_all"),
                        on(ALL, "indices:admin/aliases/get")));
    }

    static Map<String, ActionGroup> actionGroups() {
        return Map.ofEntries(
                group(TenantPermission.READ, "kibana", "kibana:saved_objects/*/read"),
                group(TenantPermission.WRITE, "kibana", "kibana:saved_objects/*/write"),
                group("unlimited", "all", "*"),
                group("cluster_all", "cluster", "cluster:*"),
                group("cluster_monitor", "cluster", "cluster:monitor/*"),
                group(
                        "cluster_composite_ops_ro",
                        "cluster",
                        "indices:data/read/mget",
                        "indices:data/read/msearch",
                        "indices:data/read/mtv",
                        "indices:data/read/scroll*"),
                group(
                        "cluster_composite_ops",
                        "cluster",
                        "cluster_composite_ops_ro",
                        "indices:data/write/bulk",
                        "indices:data/write/reindex"),
                group(
                        "cluster_manage_index_templates",
                        "cluster",
                        "indices:admin/template/*",
                        "indices:admin/index_template/*",
                        "cluster:admin/component_template/*"),
                group("cluster_manage_pipelines", "cluster", "cluster:admin/ingest/pipeline/*"),
                group("manage_snapshots", "cluster", "cluster:admin/snapshot/*", "cluster:admin/repository/*"),
                group("indices_all", "index", "indices:*"),
                group("indices_monitor", "index", "indices:monitor/*"),
                group("manage", "index", "indices:monitor/*", "indices:admin/*"),
                group("manage_aliases", "index", "indices:admin/aliases*"),
                group(
                        "manage_data_streams",
                        "index",
                        "indices:admin/data_stream/*",
                        "indices:monitor/data_stream/stats"),
                group(
                        "manage_point_in_time",
                        "index",
                        "indices:data/read/point_in_time/*",
                        "indices:monitor/point_in_time/segments",
                        "indices:data/read/search"),
                group("create_index", "index", "indices:admin/create", "indices:admin/mapping/put"),
                group("get", "index", "indices:data/read/get*"),
                group("search", "index", "indices:data/read/search*", "indices:admin/resolve/index"),
                group(
                        "read",
                        "index",
                        "indices:data/read*",
                        "indices:admin/mappings/fields/get*",
                        "indices:admin/resolve/index"),
                group(
                        "index",
                        "index",
                        "indices:data/write/index*",
                        "indices:data/write/update*",
                        "indices:admin/mapping/put"),
                group("delete", "index", "indices:data/write/delete*"),
                group("write", "index", "indices:data/write*", "indices:admin/mapping/put"),
                group("crud", "index", "read", "write"),
                group("data_access", "index", "indices:data/*", "crud"));
    }

    private static Map.Entry<String, Role> role(
            String name, String description, List<String> cluster, IndexPermission... indices) {
        return Map.entry(name, new Role(cluster, List.of(indices), List.of(), description, ""));
    }

    private static Map.Entry<String, Role> writing(String tenants, Map.Entry<String, Role> named) {
        Role role = named.getValue();
        TenantPermission permission = new TenantPermission(List.of(tenants), List.of(TenantPermission.WRITE));
        return Map.entry(
                named.getKey(),
                new Role(
                        role.clusterPermissions(),
                        role.indexPermissions(),
                        List.of(permission),
                        role.description(),
                        ""));
    }

    private static IndexPermission on(List<String> indices, String... actions) {
        return new IndexPermission(indices, "", List.of(), List.of(), List.of(actions));
    }

    private static Map.Entry<String, ActionGroup> group(String name, String type, String... actions) {
        return Map.entry(name, new ActionGroup(List.of(actions), type, ""));
    }
}
