package io.diagon.testing.promises;

import io.diagon.testing.RestClient;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Checks promises on indices of its own, whose names begin with {@code table-}. Thread-safe. */
public final class PromiseTable {
    private final TableCluster cluster;
    private final RestClient restricted;

    /** Creates a user with document and field rules. */
    public PromiseTable(TableCluster cluster) {
        String password = UUID.randomUUID().toString();
        cluster.rest().put("/_plugins/_security/api/roles/table", """
            {"index_permissions": [{"index_patterns": ["table-*"], "allowed_actions": ["read"], "fls": ["~born"],
               "dls": "{\\"term\\": {\\"tenant\\": \\"north\\"}}"}]}""");
        cluster.rest().put("/_plugins/_security/api/internalusers/table", """
            {"password": "%s", "opendistro_security_roles": ["table"]}""".formatted(password));
        this.cluster = cluster;
        this.restricted = cluster.rest().as("table", password);
    }

    /**
     * Takes a new index into the state, checks the promises, and deletes the index. Throws if the state is not reached.
     *
     * @return the broken promises: an {@link AssertionError} for a wrong answer, a {@link FailedRequestException} for
     *     an admitted failure. A failed write leaves the documents unknown, so later promises get its failure too.
     */
    public Map<Promise, Throwable> check(IndexState state, Set<Promise> promises) {
        try (TableIndex index = new TableIndex(cluster, restricted, state)) {
            Column column = new Column(index);
            column.enter(promises);
            List<Promise> sorted = promises.stream().sorted().toList();
            column.check(sorted.stream().filter(promise -> !promise.writes()).toList());
            sorted.stream().filter(Promise::writes).forEach(promise -> column.check(List.of(promise)));
            return column.failures;
        }
    }

    private static final class Column {
        private final TableIndex index;
        private final Map<Promise, Runnable> carried = new EnumMap<>(Promise.class);
        private final Map<Promise, Throwable> failures = new ConcurrentHashMap<>();
        private volatile @Nullable Throwable failedWrite;

        Column(TableIndex index) {
            this.index = index;
        }

        void enter(Set<Promise> promises) {
            index.state.create(index);
            index.shards.awaitStarted();
            for (int segment = 0; segment < 2; segment++) {
                index.addDocuments();
                index.post("_refresh", "");
            }
            for (Promise promise : promises) {
                attempt(promise, false, () -> carried.computeIfAbsent(promise, _ -> promise.begin(index)));
            }
            index.addDocuments();
            index.state.enter(index);
            index.shards.awaitStarted();
            index.post("_refresh", "");
        }

        void check(List<Promise> promises) {
            if (index.state.isEvent()) {
                checkDuringEvent(promises);
            }
            for (Promise promise : promises) {
                Runnable rest = carried.get(promise);
                if (rest != null) {
                    index.awaitState();
                    attempt(promise, true, rest);
                }
                if (!index.state.isEvent()) {
                    index.awaitState();
                    attempt(promise, false, () -> promise.check(index));
                }
            }
        }

        /** Repeats each promise on a thread of its own, until a round has begun after the event. */
        private void checkDuringEvent(List<Promise> promises) {
            index.awaitState();
            AtomicBoolean isOver = new AtomicBoolean();
            Runnable end;
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (Promise promise : promises) {
                    threads.execute(() -> {
                        for (boolean isLast = false; !isLast && !failures.containsKey(promise); ) {
                            isLast = isOver.get();
                            attempt(promise, false, () -> promise.check(index));
                        }
                    });
                }
                try {
                    end = index.state.runEvent(index);
                } finally {
                    isOver.set(true);
                }
            }
            end.run();
            index.shards.awaitStarted();
        }

        private void attempt(Promise promise, boolean isCarried, Runnable check) {
            Throwable earlier = failedWrite;
            if (earlier != null) {
                failures.putIfAbsent(promise, earlier);
                return;
            }
            try {
                check.run();
            } catch (RuntimeException | AssertionError e) {
                boolean isRefused = e instanceof FailedRequestException failed
                        && index.state.refusals(isCarried).stream().anyMatch(each -> each.covers(promise, failed));
                if (!isRefused) {
                    failures.putIfAbsent(promise, e);
                    failedWrite = promise.writes() ? e : null;
                }
            }
        }
    }
}
