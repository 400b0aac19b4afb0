package io.diagon.sql.run;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestScope;
import io.diagon.settings.QuerySettings;
import io.diagon.sql.spill.Workspace;
import io.diagon.sql.value.Values;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The limits of one running query. One thread uses it. */
public final class Execution {
    private static final int STEPS_BETWEEN_PAUSES = 4096;

    private final Cluster cluster;
    private final MemoryAccount memory;
    private final Workspace workspace;
    private final @Nullable Paging paging;
    /** The current values of the variables of lambdas, by their numbers. */
    final Map<@Nullable Object, @Nullable Object> variables = new HashMap<>();

    private int steps;

    /** @param paging null: the query returns all its rows */
    public Execution(Cluster cluster, @Nullable Paging paging) {
        this.cluster = cluster;
        this.memory = cluster.memory().inSteps();
        this.paging = paging;
        long limit = cluster.setting(QuerySettings.MEMORY_LIMIT)
                .of(Runtime.getRuntime().maxMemory());
        this.workspace = new Workspace(cluster.memory(), limit, cluster.spillFile(), this::step);
    }

    /** The scroll of a query that returns one page. */
    public static final class Paging {
        public final int size;

        /** Empty before the first page. */
        public String scrollId;

        public long total;

        public Paging(int size, String scrollId) {
            this.size = size;
            this.scrollId = scrollId;
        }
    }

    /** The cluster, with the permissions of the user of the query. */
    public Cluster cluster() {
        return cluster;
    }

    /** Charges the request in steps; see {@link MemoryAccount#inSteps}. Not thread-safe. */
    public MemoryAccount memory() {
        return memory;
    }

    /** For the collections that spill. */
    public Workspace workspace() {
        return workspace;
    }

    /** The mutable scroll state; null if the query returns all its rows. */
    public @Nullable Paging paging() {
        return paging;
    }

    /** Called in every loop. The query pauses here for other requests: by its CPU share if it runs in a worker. */
    @SuppressWarnings("ThreadPriorityCheck")
    public void step() {
        if (cluster.isCancelled()) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the query was cancelled");
        }
        if (++steps % STEPS_BETWEEN_PAUSES == 0) {
            checkMemory();
            RequestScope.current().checkCancelled();
            if (Thread.currentThread().isVirtual()) {
                Thread.yield();
            }
        }
    }

    /** The request breaker protects the node at each allocation, so this limit can be checked seldom. */
    private void checkMemory() {
        long limit = workspace.queryLimit();
        if (cluster.memory().bytes() > limit) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "the query needs more bytes than [" + QuerySettings.MEMORY_LIMIT.name() + "] allows [" + limit
                            + "]");
        }
    }

    /** Counts a row that stays in the heap until the query ends. */
    public Object[] keep(Object[] row, String label) {
        memory.add(Values.bytes(row), label);
        return row;
    }
}
