package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Action;
import io.diagon.dsl.json.Json;
import io.diagon.index.Wildcards;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The process of a coordinator that answers a request. An action that this type does not name runs in the worker. */
enum Placement {
    /** Only the front can answer this and the next three kinds. The worker only decodes their bodies. */
    FRONT(Placement.MAX_BODY_BYTES, 0),
    /** It needs no role. */
    ACCOUNT(8 << 10, 0),
    /** It holds little, but may wait for long. Only the reading of a stored task result may move. */
    STATUS(8 << 10, 256 << 10),
    /** It collects the statistics of all shards, or all tasks. */
    STATISTICS(8 << 10, 4 << 20),
    /** It runs in the front while it is small. */
    SMALL(64 << 10, 64 << 10),
    /** The same. Beside twelve bulks of 2,000 documents, garbage collections paused a search for 275 ms. */
    SMALL_WRITE(128 << 10, 64 << 10),
    /**
     * It runs in the front while the cluster state is small too. The work on a definition may grow with the square of
     * its size, so only a short one stays. The price is that longer ones fail if another user ends the worker.
     */
    ADMINISTRATION(8 << 10, 1 << 20),
    WORKER(-1, 0);

    /** The front holds no more of any body. */
    static final int MAX_BODY_BYTES = 1 << 20;

    /** The items of a request repeat the values of its URL. So a longer one starts in the worker. */
    static final int MAX_URL_LENGTH = 2 << 10;

    /** Of a request that cannot move. OpenSearch has this default for all requests. */
    static final int MAX_FIXED_URL_LENGTH = 4 << 10;

    /** The front writes no longer response to a request that can move. */
    static final int MAX_RESPONSE_BYTES = 4 << 20;

    private static final Set<Action> OF_STATUS =
            EnumSet.of(Action.HEALTH, Action.GET_TASK, Action.RETHROTTLE, Action.RELOAD_SECURE_SETTINGS);
    private static final Set<Action> OF_STATISTICS = EnumSet.of(
            Action.CLUSTER_STATS,
            Action.NODES_INFO,
            Action.NODES_STATS,
            Action.NODES_USAGE,
            Action.WORKLOAD_STATS,
            Action.HOT_THREADS,
            Action.KNN_STATS,
            Action.EMBEDDING_STATS,
            Action.ASYNCHRONOUS_SEARCH_STATS,
            Action.PROMETHEUS,
            Action.LIST_TASKS,
            Action.CANCEL_TASKS,
            Action.TOP_QUERIES);
    private static final Set<Action> WRITES = EnumSet.of(Action.INDEX, Action.DELETE, Action.BULK);
    private static final Set<Action> READS_AND_UPDATES = EnumSet.of(
            Action.SEARCH, Action.MULTI_SEARCH, Action.GET, Action.MULTI_GET, Action.CREATE_PIT, Action.UPDATE);
    /** Patterns of permissions. */
    private static final List<String> OF_ADMINISTRATION = List.of(
            "indices:admin/*",
            "indices:monitor/*",
            "cluster:monitor/*",
            "cluster:admin/repository/*",
            "cluster:admin/snapshot/*",
            "cluster:admin/settings/*",
            "cluster:admin/reroute",
            "cluster:admin/feature_level/*",
            "cluster:admin/indices/*",
            "cluster:admin/*_template/*",
            "cluster:admin/*/ism/*",
            "cluster:admin/*/snapshot_management/*",
            "cluster:admin/*/wlm/*",
            "cluster:admin/*/get",
            "cluster:admin/*/delete");
    /** These take texts, patterns, queries and templates, and only their names are administrative. */
    private static final Set<Action> OPEN_ENDED = EnumSet.of(
            Action.ANALYZE,
            Action.REBUILD,
            Action.VALIDATE_QUERY,
            Action.GET_FIELD_MAPPING,
            Action.REMOTE_INFO,
            Action.SIMULATE_TEMPLATE,
            Action.SIMULATE_INDEX);

    private final int maxBytes;
    private final int entryBytes;

    Placement(int maxBytes, int entryBytes) {
        this.maxBytes = maxBytes;
        this.entryBytes = entryBytes;
    }

    static Placement of(Action action) {
        if (action == Action.ACCOUNT || action == Action.CONSOLE) {
            return ACCOUNT;
        }
        if (action == Action.MAIN
                || action == Action.WHO_AM_I
                || (action.scope() != Action.Scope.INDEX && action.scope() != Action.Scope.CLUSTER)) {
            return FRONT;
        }
        if (OF_STATUS.contains(action)) {
            return STATUS;
        }
        if (OF_STATISTICS.contains(action)) {
            return STATISTICS;
        }
        if (WRITES.contains(action)) {
            return SMALL_WRITE;
        }
        if (READS_AND_UPDATES.contains(action)) {
            return SMALL;
        }
        return Wildcards.matchesAny(OF_ADMINISTRATION, action.permission()) && !OPEN_ENDED.contains(action)
                ? ADMINISTRATION
                : WORKER;
    }

    /** Whether the worker can answer. */
    boolean isMovable() {
        return switch (this) {
            case FRONT, ACCOUNT, STATUS, STATISTICS -> false;
            case SMALL, SMALL_WRITE, ADMINISTRATION, WORKER -> true;
        };
    }

    /** Whether a body must leave the front although its size fits. */
    boolean isIntricate(ByteString body) {
        long size = body.size();
        return (this == SMALL || this == ADMINISTRATION)
                && size * size > FrontBudget.OF_REQUEST
                && Json.repeatedBytes(body) > FrontBudget.OF_REQUEST;
    }

    /** Of a body of JSON in the front. */
    int maxBytes() {
        return maxBytes;
    }

    /** The part of the {@link FrontBudget} that a request takes before it starts. */
    int entryBytes() {
        return entryBytes;
    }
}
