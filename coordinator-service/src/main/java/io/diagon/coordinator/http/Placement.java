package io.diagon.coordinator.http;

import io.diagon.coordinator.core.access.Action;
import io.diagon.index.Wildcards;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The process of a coordinator that answers a request. An action that this type does not name runs in the worker. */
enum Placement {
    /** It needs the logins, tasks or statistics of the front. The worker only decodes its body. */
    FRONT(Placement.MAX_BODY_BYTES),
    /** It runs in the front while it is small. */
    SMALL(64 << 10),
    /** The same. Beside twelve bulks of 2,000 documents, garbage collections paused a search for 275 ms. */
    SMALL_WRITE(128 << 10),
    WORKER(-1);

    /** The front holds no more of any body. */
    static final int MAX_BODY_BYTES = 1 << 20;

    /** The items of a request repeat the values of its URL. So a longer one starts in the worker. */
    static final int MAX_URL_LENGTH = 2 << 10;

    private static final Set<Action> OF_FRONT = EnumSet.of(
            Action.MAIN,
            Action.HEALTH,
            Action.CLUSTER_STATS,
            Action.NODES_INFO,
            Action.NODES_STATS,
            Action.NODES_USAGE,
            Action.WORKLOAD_STATS,
            Action.HOT_THREADS,
            Action.KNN_STATS,
            Action.EMBEDDING_STATS,
            Action.PROMETHEUS,
            Action.GET_TASK,
            Action.LIST_TASKS,
            Action.CANCEL_TASKS,
            Action.RETHROTTLE,
            Action.RELOAD_SECURE_SETTINGS,
            Action.TOP_QUERIES,
            Action.WHO_AM_I);
    private static final Set<Action> WRITES = EnumSet.of(Action.INDEX, Action.DELETE, Action.BULK);
    private static final Set<Action> READS_AND_UPDATES = EnumSet.of(
            Action.SEARCH, Action.MULTI_SEARCH, Action.GET, Action.MULTI_GET, Action.CREATE_PIT, Action.UPDATE);
    /** Patterns of permissions. */
    private static final List<String> ADMINISTRATION = List.of(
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
    /** These take texts, patterns and queries, and only their names are administrative. */
    private static final Set<Action> OPEN_ENDED =
            EnumSet.of(Action.ANALYZE, Action.VALIDATE_QUERY, Action.GET_FIELD_MAPPING, Action.REMOTE_INFO);

    private final int maxBytes;

    Placement(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    static Placement of(Action action) {
        if (OF_FRONT.contains(action)
                || (action.scope() != Action.Scope.INDEX && action.scope() != Action.Scope.CLUSTER)) {
            return FRONT;
        }
        if (WRITES.contains(action)) {
            return SMALL_WRITE;
        }
        return READS_AND_UPDATES.contains(action)
                        || (Wildcards.matchesAny(ADMINISTRATION, action.permission()) && !OPEN_ENDED.contains(action))
                ? SMALL
                : WORKER;
    }

    /** Of a body of JSON in the front. */
    int maxBytes() {
        return maxBytes;
    }
}
