package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.OldDefinitions;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the newest known cluster state. One thread polls a master; other threads call {@link #refresh} when a node
 * rejects a request because the routing is stale. Thread-safe.
 */
public final class ClusterStateWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStateWatcher.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Provides cluster states, normally from a master. */
    public interface Source {
        /**
         * Waits up to {@code wait} for a state that is newer than {@code known}. Returns empty if there is none.
         *
         * @throws IOException if no source responds
         */
        Optional<ClusterState> fetch(ClusterState known, Duration wait) throws IOException, InterruptedException;
    }

    /** The scope of a request whose cost depends on the state. It must not throw. */
    public interface Reader {
        void onRead(ClusterState state);
    }

    private final Source source;
    private volatile Duration interval;
    private final boolean longPoll;
    private final List<Consumer<ClusterState>> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ReentrantLock refreshing = new ReentrantLock();
    private final Thread poller;
    private final OldDefinitions oldDefinitions = new OldDefinitions();
    private volatile ClusterState current = ClusterState.UNKNOWN;
    private volatile boolean closed;
    private volatile boolean connected;
    /** The uuid of the masters that answered last, if they belong to another cluster; otherwise empty. */
    private volatile String otherCluster = "";

    private volatile long lastResponse = System.nanoTime();
    /** When the last refresh began. Guarded by {@code refreshing}. */
    private long refreshStarted = System.nanoTime();

    public ClusterStateWatcher(Source source, Duration interval, boolean longPoll) {
        this.source = source;
        this.interval = interval;
        this.longPoll = longPoll;
        this.poller = Thread.ofVirtual().name("cluster-state-poller").unstarted(this::poll);
    }

    /** Starts the polling thread, and does not wait for the first state. */
    public void start() {
        poller.start();
    }

    /** Applies from the next poll on. */
    public void setInterval(Duration next) {
        interval = next;
    }

    /** Never blocks. {@link ClusterState#UNKNOWN} until the first state arrives. */
    public ClusterState current() {
        return read(current);
    }

    private static ClusterState read(ClusterState state) {
        if (RequestScope.current() instanceof Reader reader) {
            reader.onRead(state);
        }
        return state;
    }

    OldDefinitions oldDefinitions() {
        return oldDefinitions;
    }

    /** Whether a master answered the last poll. */
    public boolean isConnected() {
        return connected;
    }

    /** Time since a master last answered a poll; time since the start if none has. */
    public long nanosSinceLastResponse() {
        return System.nanoTime() - lastResponse;
    }

    /** Calls the listener with each new state, in order. */
    public void onChange(Consumer<ClusterState> listener) {
        listeners.add(listener);
    }

    /**
     * Asks a master for its current state and returns the newest known one. If no master responds, that is the old
     * state. Threads that call this while a refresh runs share the next refresh.
     */
    public ClusterState refresh() {
        long asked = System.nanoTime();
        refreshing.lock();
        try {
            if (refreshStarted - asked < 0) {
                refreshStarted = System.nanoTime();
                LOG.debug("refreshing the cluster state");
                // The listeners work for the node, so the end of a request must not stop them.
                source.fetch(current(), Duration.ZERO).ifPresent(next -> RequestScope.NONE.run(() -> accept(next)));
            }
        } catch (IOException failure) {
            LOG.debug("refresh of the cluster state failed", failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            refreshing.unlock();
        }
        return current();
    }

    /** Returns the state, or a newer one if an idle primary of the indices is about to start on another node. */
    public ClusterState awaitFailovers(ClusterState state, List<IndexMetadata> indices) {
        Predicate<ClusterState> isSettled = known -> indices.stream()
                .flatMap(index -> known.indexByUuid(index.getUuid()).stream())
                .noneMatch(index -> known.shards(index.getUuid()).stream()
                        .anyMatch(copy -> Uploads.isFailingOver(known, index, copy, System.currentTimeMillis())));
        return isSettled.test(state)
                ? state
                : awaitState(isSettled, Uploads.FAILOVER_TIME).orElseGet(this::current);
    }

    /** Waits until the state satisfies the condition. Returns false if the limit passes first. */
    public boolean await(Predicate<ClusterState> condition, Duration limit) {
        return awaitState(condition, limit).isPresent();
    }

    /**
     * Like {@link #await}, and returns the state that satisfied the condition. A later {@link #current} may not satisfy
     * it.
     */
    public Optional<ClusterState> awaitState(Predicate<ClusterState> condition, Duration limit) {
        long start = System.nanoTime();
        ClusterState state = read(awaitOther(null, 0));
        while (!condition.test(state)) { // without the lock, because a user chooses how long this takes
            long remaining = limit.toNanos() - (System.nanoTime() - start);
            if (remaining <= 0) {
                return Optional.empty();
            }
            RequestScope.current().checkWait();
            state = read(awaitOther(state, Math.min(remaining, TimeUnit.SECONDS.toNanos(1))));
        }
        return Optional.of(state);
    }

    /** Returns the current state, which the listeners have got. */
    @SuppressWarnings({"ReferenceEquality", "WaitNotInLoop"}) // a state is immutable, and the caller has the loop
    private ClusterState awaitOther(@Nullable ClusterState tested, long nanos) {
        lock.lock();
        try {
            var _ = current == tested && changed.await(nanos, TimeUnit.NANOSECONDS);
            return current;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(
                    ErrorCode.TASK_CANCELLED, "interrupted while waiting for the cluster state", interrupted);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        closed = true;
        poller.interrupt();
    }

    private void poll() {
        while (!closed) {
            try {
                ClusterState known = current();
                boolean wait = longPoll && known.known();
                long started = System.nanoTime();
                source.fetch(known, wait ? interval : Duration.ZERO)
                        .ifPresentOrElse(this::accept, () -> otherCluster = "");
                connected = otherCluster.isEmpty();
                lastResponse = System.nanoTime();
                LOG.debug(
                        "polled the cluster state, now at term {} version {}",
                        current().term(),
                        current().version());
                if (!longPoll) {
                    pause(current().known() ? interval : RETRY);
                } else if (!current().newerThan(known) && System.nanoTime() - started < RETRY.toNanos()) {
                    pause(RETRY); // the master did not hold the poll open
                }
            } catch (IOException failure) {
                connected = false;
                LOG.debug("no master responds", failure);
                pause(RETRY);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return;
            } catch (RuntimeException failure) {
                LOG.error("applying a cluster state failed", failure);
                pause(RETRY);
            }
        }
    }

    /** @throws SearchException MASTER_NOT_DISCOVERED if the masters that answered last belong to another cluster */
    public void requireOwnCluster() {
        String other = otherCluster;
        if (!other.isEmpty()) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED,
                    ClusterState.refusal(current().clusterUuid(), other));
        }
    }

    /** Ignores states that are older than the current one, and those of another cluster. */
    void accept(ClusterState next) {
        lock.lock();
        try {
            ClusterState previous = current();
            String other = next.admits(previous.clusterUuid()) ? "" : next.clusterUuid();
            if (!other.isEmpty() && !other.equals(otherCluster)) {
                LOG.error("{}", ClusterState.refusal(previous.clusterUuid(), other));
            }
            otherCluster = other;
            if (!next.replaces(previous)) {
                return;
            }
            current = next;
            oldDefinitions.follow(next);
            logNodes(previous, next);
            listeners.forEach(listener -> listener.accept(next));
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static void logNodes(ClusterState previous, ClusterState next) {
        for (Node node : next.nodes().values()) {
            Node known = previous.node(node.getId());
            if (known == null || !known.getEphemeralId().equals(node.getEphemeralId())) {
                LOG.info(
                        "node found [{}] [{}] at [{}:{}]",
                        node.getName(),
                        node.getId(),
                        node.getHost(),
                        node.getGrpcPort());
            }
        }
        for (Node node : previous.nodes().values()) {
            if (next.node(node.getId()) == null) {
                LOG.info("node lost [{}] [{}]", node.getName(), node.getId());
            }
        }
    }

    private void pause(Duration duration) {
        try {
            await(state -> closed, duration);
        } catch (SearchException interrupted) {
            closed = true;
        }
    }
}
