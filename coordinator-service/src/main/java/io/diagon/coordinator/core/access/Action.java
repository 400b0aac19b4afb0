package io.diagon.coordinator.core.access;

/** What a role can permit, by the names of OpenSearch's permissions. Every route has one action. */
public enum Action {
    // Documents
    SEARCH(Scope.INDEX, "indices:data/read/search"),
    SEARCH_TEMPLATE(Scope.INDEX, "indices:data/read/search/template"),
    RENDER_TEMPLATE(Scope.INDEX, "indices:data/read/search/template/render"),
    GET(Scope.INDEX, "indices:data/read/get"),
    CHANGES(Scope.INDEX, "indices:data/read/changes"),
    TERM_VECTORS(Scope.INDEX, "indices:data/read/tv"),
    EXPLAIN(Scope.INDEX, "indices:data/read/explain"),
    RANK_EVAL(Scope.INDEX, "indices:data/read/rank_eval"),
    FIELD_CAPS(Scope.INDEX, "indices:data/read/field_caps"),
    CREATE_PIT(Scope.INDEX, "indices:data/read/point_in_time/create"),
    DELETE_PIT(Scope.INDEX, "indices:data/read/point_in_time/delete"),
    LIST_PITS(Scope.INDEX, "indices:data/read/point_in_time/readall"),
    INDEX(Scope.INDEX, "indices:data/write/index"),
    UPDATE(Scope.INDEX, "indices:data/write/update"),
    DELETE(Scope.INDEX, "indices:data/write/delete"),
    UPDATE_BY_QUERY(Scope.INDEX, "indices:data/write/update/byquery"),
    DELETE_BY_QUERY(Scope.INDEX, "indices:data/write/delete/byquery"),

    // Requests whose parts need one of the actions above
    BULK(Scope.CLUSTER, "indices:data/write/bulk"),
    REINDEX(Scope.CLUSTER, "indices:data/write/reindex"),
    MULTI_GET(Scope.CLUSTER, "indices:data/read/mget"),
    MULTI_SEARCH(Scope.CLUSTER, "indices:data/read/msearch"),
    SQL(Scope.CLUSTER, "cluster:admin/opensearch/sql"),
    PPL(Scope.CLUSTER, "cluster:admin/opensearch/ppl"),
    MULTI_TERM_VECTORS(Scope.CLUSTER, "indices:data/read/mtv"),
    REMOTE_READ(Scope.CLUSTER, "indices:data/read/remote"),
    SCROLL(Scope.CLUSTER, "indices:data/read/scroll"),
    CLEAR_SCROLL(Scope.CLUSTER, "indices:data/read/scroll/clear"),

    // Indices
    CREATE_INDEX(Scope.INDEX, "indices:admin/create"),
    AUTO_CREATE_INDEX(Scope.INDEX, "indices:admin/auto_create"),
    DELETE_INDEX(Scope.INDEX, "indices:admin/delete"),
    GET_INDEX(Scope.INDEX, "indices:admin/get"),
    RESOLVE_INDEX(Scope.INDEX, "indices:admin/resolve/index"),
    OPEN_INDEX(Scope.INDEX, "indices:admin/open"),
    CLOSE_INDEX(Scope.INDEX, "indices:admin/close"),
    ADD_BLOCK(Scope.INDEX, "indices:admin/block/add"),
    CHANGE_ALIASES(Scope.INDEX, "indices:admin/aliases"),
    GET_ALIASES(Scope.INDEX, "indices:admin/aliases/get"),
    PUT_MAPPING(Scope.INDEX, "indices:admin/mapping/put"),
    GET_MAPPING(Scope.INDEX, "indices:admin/mappings/get"),
    GET_FIELD_MAPPING(Scope.INDEX, "indices:admin/mappings/fields/get"),
    PUT_SETTINGS(Scope.INDEX, "indices:admin/settings/update"),
    GET_SETTINGS(Scope.INDEX, "indices:monitor/settings/get"),
    ANALYZE(Scope.INDEX, "indices:admin/analyze"),
    VALIDATE_QUERY(Scope.INDEX, "indices:admin/validate/query"),
    SEARCH_SHARDS(Scope.INDEX, "indices:admin/shards/search_shards"),
    REFRESH(Scope.INDEX, "indices:admin/refresh"),
    FLUSH(Scope.INDEX, "indices:admin/flush"),
    FORCE_MERGE(Scope.INDEX, "indices:admin/forcemerge"),
    UPGRADE(Scope.INDEX, "indices:admin/upgrade"),
    CLEAR_CACHE(Scope.INDEX, "indices:admin/cache/clear"),
    KNN_WARMUP(Scope.INDEX, "indices:admin/knn_warmup"),
    REFRESH_SEARCH_ANALYZERS(Scope.INDEX, "indices:admin/refresh_search_analyzers"),
    KNN_CLEAR_CACHE(Scope.INDEX, "indices:admin/knn_clear_cache"),
    INDEX_STATS(Scope.INDEX, "indices:monitor/stats"),
    SEGMENTS(Scope.INDEX, "indices:monitor/segments"),
    PIT_SEGMENTS(Scope.INDEX, "indices:monitor/point_in_time/segments"),
    SEGMENT_REPLICATION(Scope.INDEX, "indices:monitor/segment_replication"),
    RECOVERY(Scope.INDEX, "indices:monitor/recovery"),
    SHARD_STORES(Scope.INDEX, "indices:monitor/shard_stores"),

    // The life of an index
    ROLLOVER(Scope.INDEX, "indices:admin/rollover"),
    RESIZE(Scope.INDEX, "indices:admin/resize"),
    REBUILD(Scope.INDEX, "indices:admin/rebuild"),
    CREATE_DATA_STREAM(Scope.INDEX, "indices:admin/data_stream/create"),
    GET_DATA_STREAM(Scope.INDEX, "indices:admin/data_stream/get"),
    DELETE_DATA_STREAM(Scope.INDEX, "indices:admin/data_stream/delete"),
    DATA_STREAM_STATS(Scope.INDEX, "indices:monitor/data_stream/stats"),
    MANAGE_INDEX(Scope.INDEX, "indices:admin/opensearch/ism/managedindex"),
    EXPLAIN_MANAGED_INDEX(Scope.CLUSTER, "cluster:admin/opendistro/ism/managedindex/explain"),
    PUT_INDEX_POLICY(Scope.CLUSTER, "cluster:admin/opendistro/ism/policy/write"),
    GET_INDEX_POLICY(Scope.CLUSTER, "cluster:admin/opendistro/ism/policy/get"),
    DELETE_INDEX_POLICY(Scope.CLUSTER, "cluster:admin/opendistro/ism/policy/delete"),

    // Snapshots
    PUT_REPOSITORY(Scope.CLUSTER, "cluster:admin/repository/put"),
    GET_REPOSITORY(Scope.CLUSTER, "cluster:admin/repository/get"),
    DELETE_REPOSITORY(Scope.CLUSTER, "cluster:admin/repository/delete"),
    VERIFY_REPOSITORY(Scope.CLUSTER, "cluster:admin/repository/verify"),
    CLEAN_REPOSITORY(Scope.CLUSTER, "cluster:admin/repository/_cleanup"),
    CREATE_SNAPSHOT(Scope.CLUSTER, "cluster:admin/snapshot/create"),
    GET_SNAPSHOT(Scope.CLUSTER, "cluster:admin/snapshot/get"),
    SNAPSHOT_STATUS(Scope.CLUSTER, "cluster:admin/snapshot/status"),
    CLONE_SNAPSHOT(Scope.CLUSTER, "cluster:admin/snapshot/clone"),
    DELETE_SNAPSHOT(Scope.CLUSTER, "cluster:admin/snapshot/delete"),
    RESTORE_SNAPSHOT(Scope.CLUSTER, "cluster:admin/snapshot/restore"),
    PUT_SNAPSHOT_POLICY(Scope.CLUSTER, "cluster:admin/opensearch/snapshot_management/policy/write"),
    GET_SNAPSHOT_POLICY(Scope.CLUSTER, "cluster:admin/opensearch/snapshot_management/policy/get"),
    DELETE_SNAPSHOT_POLICY(Scope.CLUSTER, "cluster:admin/opensearch/snapshot_management/policy/delete"),

    // The cluster
    MAIN(Scope.CLUSTER, "cluster:monitor/main"),
    HEALTH(Scope.CLUSTER, "cluster:monitor/health"),
    STATE(Scope.CLUSTER, "cluster:monitor/state"),
    CLUSTER_STATS(Scope.CLUSTER, "cluster:monitor/stats"),
    NODES_INFO(Scope.CLUSTER, "cluster:monitor/nodes/info"),
    NODES_STATS(Scope.CLUSTER, "cluster:monitor/nodes/stats"),
    NODES_USAGE(Scope.CLUSTER, "cluster:monitor/nodes/usage"),
    HOT_THREADS(Scope.CLUSTER, "cluster:monitor/nodes/hot_threads"),
    KNN_STATS(Scope.CLUSTER, "cluster:admin/knn_stats_action"),
    EMBEDDING_STATS(Scope.CLUSTER, "cluster:admin/opensearch/ml/stats/nodes"),
    PROMETHEUS(Scope.CLUSTER, "cluster:monitor/prometheus/metrics"),
    REMOTE_INFO(Scope.CLUSTER, "cluster:monitor/remote/info"),
    EXPLAIN_ALLOCATION(Scope.CLUSTER, "cluster:monitor/allocation/explain"),
    PENDING_TASKS(Scope.CLUSTER, "cluster:monitor/task"),
    GET_TASK(Scope.CLUSTER, "cluster:monitor/task/get"),
    LIST_TASKS(Scope.CLUSTER, "cluster:monitor/tasks/lists"),
    CANCEL_TASKS(Scope.CLUSTER, "cluster:admin/tasks/cancel"),
    RETHROTTLE(Scope.CLUSTER, "cluster:admin/reindex/rethrottle"),
    MANAGE_SEARCH_CONTEXTS(Scope.CLUSTER, "cluster:admin/search_contexts"),
    PUT_CLUSTER_SETTINGS(Scope.CLUSTER, "cluster:admin/settings/update"),
    REROUTE(Scope.CLUSTER, "cluster:admin/reroute"),
    RELOAD_SECURE_SETTINGS(Scope.CLUSTER, "cluster:admin/nodes/reload_secure_settings"),
    RAISE_FEATURE_LEVEL(Scope.CLUSTER, "cluster:admin/feature_level/update"),
    TOP_QUERIES(Scope.CLUSTER, "cluster:admin/opensearch/insights/top_queries"),
    LIST_DANGLING(Scope.CLUSTER, "cluster:admin/indices/dangling/list"),
    IMPORT_DANGLING(Scope.CLUSTER, "cluster:admin/indices/dangling/import"),
    DELETE_DANGLING(Scope.CLUSTER, "cluster:admin/indices/dangling/delete"),

    // Channels and monitors
    CREATE_CHANNEL(Scope.CLUSTER, "cluster:admin/opensearch/notifications/configs/create"),
    UPDATE_CHANNEL(Scope.CLUSTER, "cluster:admin/opensearch/notifications/configs/update"),
    GET_CHANNEL(Scope.CLUSTER, "cluster:admin/opensearch/notifications/configs/get"),
    DELETE_CHANNEL(Scope.CLUSTER, "cluster:admin/opensearch/notifications/configs/delete"),
    LIST_CHANNELS(Scope.CLUSTER, "cluster:admin/opensearch/notifications/channels/get"),
    CHANNEL_TYPES(Scope.CLUSTER, "cluster:admin/opensearch/notifications/features"),
    TEST_CHANNEL(Scope.CLUSTER, "cluster:admin/opensearch/notifications/test_notification"),
    PUT_MONITOR(Scope.CLUSTER, "cluster:admin/opendistro/alerting/monitor/write"),
    GET_MONITOR(Scope.CLUSTER, "cluster:admin/opendistro/alerting/monitor/get"),
    SEARCH_MONITORS(Scope.CLUSTER, "cluster:admin/opendistro/alerting/monitor/search"),
    DELETE_MONITOR(Scope.CLUSTER, "cluster:admin/opendistro/alerting/monitor/delete"),
    EXECUTE_MONITOR(Scope.CLUSTER, "cluster:admin/opendistro/alerting/monitor/execute"),
    GET_ALERTS(Scope.CLUSTER, "cluster:admin/opendistro/alerting/alerts/get"),
    PUT_WORKFLOW(Scope.CLUSTER, "cluster:admin/opensearch/alerting/workflow/write"),
    GET_WORKFLOW(Scope.CLUSTER, "cluster:admin/opensearch/alerting/workflow/get"),
    DELETE_WORKFLOW(Scope.CLUSTER, "cluster:admin/opensearch/alerting/workflow/delete"),
    EXECUTE_WORKFLOW(Scope.CLUSTER, "cluster:admin/opensearch/alerting/workflow/execute"),
    GET_WORKFLOW_ALERTS(Scope.CLUSTER, "cluster:admin/opensearch/alerting/workflow_alerts/get"),
    PUT_COMMENT(Scope.CLUSTER, "cluster:admin/opensearch/alerting/comments/write"),
    SEARCH_COMMENTS(Scope.CLUSTER, "cluster:admin/opensearch/alerting/comments/search"),
    DELETE_COMMENT(Scope.CLUSTER, "cluster:admin/opensearch/alerting/comments/delete"),
    ACKNOWLEDGE_WORKFLOW_ALERTS(Scope.CLUSTER, "cluster:admin/opendistro/alerting/chained_alerts/ack"),
    GET_FINDINGS(Scope.CLUSTER, "cluster:admin/opensearch/alerting/findings/get"),
    ACKNOWLEDGE_ALERTS(Scope.CLUSTER, "cluster:admin/opendistro/alerting/alerts/ack"),
    PUT_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/index"),
    GET_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/get"),
    LIST_TRANSFORMS(Scope.CLUSTER, "cluster:admin/opendistro/transform/get_transforms"),
    DELETE_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/delete"),
    START_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/start"),
    STOP_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/stop"),
    EXPLAIN_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/explain"),
    PUT_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/index"),
    GET_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/get"),
    LIST_ROLLUPS(Scope.CLUSTER, "cluster:admin/opendistro/rollup/search"),
    DELETE_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/delete"),
    START_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/start"),
    STOP_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/stop"),
    EXPLAIN_ROLLUP(Scope.CLUSTER, "cluster:admin/opendistro/rollup/explain"),
    PREVIEW_TRANSFORM(Scope.CLUSTER, "cluster:admin/opendistro/transform/preview"),
    SUBMIT_ASYNCHRONOUS_SEARCH(Scope.CLUSTER, "cluster:admin/opendistro/asynchronous_search/submit"),
    GET_ASYNCHRONOUS_SEARCH(Scope.CLUSTER, "cluster:admin/opendistro/asynchronous_search/get"),
    DELETE_ASYNCHRONOUS_SEARCH(Scope.CLUSTER, "cluster:admin/opendistro/asynchronous_search/delete"),
    ASYNCHRONOUS_SEARCH_STATS(Scope.CLUSTER, "cluster:admin/opendistro/asynchronous_search/stats"),

    // Workload groups
    CREATE_WORKLOAD_GROUP(Scope.CLUSTER, "cluster:admin/opensearch/wlm/workload_group/_create"),
    GET_WORKLOAD_GROUP(Scope.CLUSTER, "cluster:admin/opensearch/wlm/workload_group/_get"),
    UPDATE_WORKLOAD_GROUP(Scope.CLUSTER, "cluster:admin/opensearch/wlm/workload_group/_update"),
    DELETE_WORKLOAD_GROUP(Scope.CLUSTER, "cluster:admin/opensearch/wlm/workload_group/_delete"),
    WORKLOAD_STATS(Scope.CLUSTER, "cluster:monitor/wlm/stats"),

    // Templates and stored code
    PUT_TEMPLATE(Scope.CLUSTER, "indices:admin/template/put"),
    GET_TEMPLATE(Scope.CLUSTER, "indices:admin/template/get"),
    DELETE_TEMPLATE(Scope.CLUSTER, "indices:admin/template/delete"),
    PUT_INDEX_TEMPLATE(Scope.CLUSTER, "indices:admin/index_template/put"),
    GET_INDEX_TEMPLATE(Scope.CLUSTER, "indices:admin/index_template/get"),
    DELETE_INDEX_TEMPLATE(Scope.CLUSTER, "indices:admin/index_template/delete"),
    PUT_COMPONENT_TEMPLATE(Scope.CLUSTER, "cluster:admin/component_template/put"),
    GET_COMPONENT_TEMPLATE(Scope.CLUSTER, "cluster:admin/component_template/get"),
    DELETE_COMPONENT_TEMPLATE(Scope.CLUSTER, "cluster:admin/component_template/delete"),
    PUT_INGEST_PIPELINE(Scope.CLUSTER, "cluster:admin/ingest/pipeline/put"),
    GET_INGEST_PIPELINE(Scope.CLUSTER, "cluster:admin/ingest/pipeline/get"),
    DELETE_INGEST_PIPELINE(Scope.CLUSTER, "cluster:admin/ingest/pipeline/delete"),
    PUT_SEARCH_PIPELINE(Scope.CLUSTER, "cluster:admin/search/pipeline/put"),
    GET_SEARCH_PIPELINE(Scope.CLUSTER, "cluster:admin/search/pipeline/get"),
    DELETE_SEARCH_PIPELINE(Scope.CLUSTER, "cluster:admin/search/pipeline/delete"),
    PUT_SCRIPT(Scope.CLUSTER, "cluster:admin/script/put"),
    GET_SCRIPT(Scope.CLUSTER, "cluster:admin/script/get"),
    DELETE_SCRIPT(Scope.CLUSTER, "cluster:admin/script/delete"),
    PUT_UDF(Scope.CLUSTER, "cluster:admin/udf/put"),
    GET_UDF(Scope.CLUSTER, "cluster:admin/udf/get"),
    DELETE_UDF(Scope.CLUSTER, "cluster:admin/udf/delete"),
    SIMULATE_TEMPLATE(Scope.CLUSTER, "indices:admin/index_template/simulate"),
    SIMULATE_INDEX(Scope.CLUSTER, "indices:admin/index_template/simulate_index"),
    SIMULATE_PIPELINE(Scope.CLUSTER, "cluster:admin/ingest/pipeline/simulate"),
    GROK_PATTERNS(Scope.CLUSTER, "cluster:admin/ingest/processor/grok/get"),
    SCRIPT_CONTEXTS(Scope.CLUSTER, "cluster:admin/script_context/get"),
    SCRIPT_LANGUAGES(Scope.CLUSTER, "cluster:admin/script_language/get"),
    EXECUTE_SCRIPT(Scope.CLUSTER, "cluster:admin/scripts/painless/execute"),
    TEST_UDF(Scope.CLUSTER, "cluster:admin/udf/test"),

    // The security API
    MANAGE_USERS(Scope.SECURITY, "restapi:admin/internalusers"),
    MANAGE_ROLES(Scope.SECURITY, "restapi:admin/roles"),
    MANAGE_ROLE_MAPPINGS(Scope.SECURITY, "restapi:admin/rolesmapping"),
    MANAGE_ACTION_GROUPS(Scope.SECURITY, "restapi:admin/actiongroups"),
    MANAGE_TENANTS(Scope.SECURITY, "restapi:admin/tenants"),
    MANAGE_AUDIT(Scope.SECURITY, "restapi:admin/audit"),
    MANAGE_API_TOKENS(Scope.SECURITY, "restapi:admin/apitokens"),
    MANAGE_AUTHENTICATION(Scope.SECURITY, "restapi:admin/config/update"),
    GET_CERTIFICATES(Scope.SECURITY, "restapi:admin/ssl/certs/info"),
    RELOAD_CERTIFICATES(Scope.SECURITY, "restapi:admin/ssl/certs/reload"),
    WHO_AM_I(Scope.CLUSTER, "security:whoamiprotected"),
    LOGIN(Scope.GUEST, "user:login"),
    ACCOUNT(Scope.ANY_USER, "user:account"),
    CONSOLE(Scope.ANY_USER, "user:console"),
    UNSUPPORTED(Scope.ANY_USER, "user:unsupported");

    /** Where a role permits the action. */
    public enum Scope {
        INDEX,
        CLUSTER,
        /**
         * In cluster permissions that begin with {@code restapi:}. As in OpenSearch, {@code *} does not make a user an
         * administrator of users.
         */
        SECURITY,
        /** Needs no role. */
        ANY_USER,
        /** Needs no login, and ignores credentials. */
        GUEST
    }

    private final Scope scope;
    private final String permission;

    Action(Scope scope, String permission) {
        this.scope = scope;
        this.permission = permission;
    }

    /** Decides which kind of permission in a role grants this action. */
    public Scope scope() {
        return scope;
    }

    /** The name in roles, such as {@code indices:data/read/search}. */
    public String permission() {
        return permission;
    }

    /** Whether the action only reads documents. */
    public boolean isRead() {
        return permission.startsWith("indices:data/read") || this == SQL || this == PPL;
    }

    /** Whether the permission on an index lets a user see its documents. */
    boolean showsDocuments() {
        return scope == Scope.INDEX && (isRead() || this == UPDATE || this == UPDATE_BY_QUERY);
    }

    /** Whether the action shows no documents of an index and changes none. */
    boolean onlyMonitors() {
        return scope != Scope.INDEX || permission.startsWith("indices:monitor/");
    }

    /** Whether its routes take names such as {@code west:logs}, which the remote cluster authorizes. */
    boolean takesRemoteNames() {
        return switch (this) {
            case SEARCH, SEARCH_TEMPLATE, CREATE_PIT, FIELD_CAPS, RESOLVE_INDEX -> true;
            default -> false;
        };
    }

    /** The action that the request needs on the indices that it reads. */
    Action onIndices() {
        return switch (this) {
            case MULTI_GET -> GET;
            case MULTI_TERM_VECTORS -> TERM_VECTORS;
            case MULTI_SEARCH, RANK_EVAL, SCROLL, REINDEX, EXECUTE_SCRIPT -> SEARCH;
            default -> this;
        };
    }

    /**
     * Whether the action could reveal or overwrite hidden data: by a script, a {@code copy_to}, a default pipeline, an
     * alias, a copy of the index or its log.
     */
    boolean needsWholeIndex() {
        return switch (this) {
            case UPDATE,
                    UPDATE_BY_QUERY,
                    PUT_MAPPING,
                    PUT_SETTINGS,
                    CHANGE_ALIASES,
                    RESIZE,
                    REBUILD,
                    ROLLOVER,
                    MANAGE_INDEX,
                    CHANGES -> true;
            default -> false;
        };
    }
}
