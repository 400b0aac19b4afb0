package io.diagon.master.discovery;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.master.allocation.ClusterReports;
import io.diagon.master.allocation.DiskUsage;
import io.diagon.master.allocation.WriteRates;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.LocalShard;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.ShardRouting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The last heartbeat of each node, and the nodes that have become unresponsive. It exists only in the memory of the
 * leader: a new leader gives every node the full timeout again. Thread-safe.
 */
public final class NodeRegistry {
    /** A node is steady while its heartbeats are at most this far apart. */
    private static final long MAX_STEADY_GAP_NANOS = Duration.ofSeconds(3).toNanos();

    private final LongSupplier nanoTime;
    private final Map<String, Heartbeat> heartbeats = new ConcurrentHashMap<>();
    private Map<String, Heartbeat> reported = Map.of();
    private final WriteRates writeRates = new WriteRates();
    private ClusterReports reports = ClusterReports.NONE;

    /**
     * How long a node may send no heartbeat before it is removed from the cluster. A process that ends closes its
     * connections, so the timeout after that is short. A busy node keeps its connection, and to move its shards away
     * would only add load.
     *
     * @param disconnected for a node whose connection has closed
     * @param connected for a node whose connection is open, or that this leader has not heard from yet
     */
    public record Timeouts(Duration disconnected, Duration connected) {
        /** For a connected node that blocks the writes to a shard which another node could take over. */
        Duration failover() {
            return Collections.max(List.of(disconnected, connected.dividedBy(4)));
        }
    }

    /** @param connected whether the connection of the heartbeat is still open */
    private record Heartbeat(
            String ephemeralId,
            long receivedNanos,
            long steadySinceNanos,
            BooleanSupplier connected,
            List<LocalShard> shards,
            long diskTotal,
            long diskFree,
            Map<String, Long> oldDefinitionBytes) {}

    public NodeRegistry(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** @param connected tells at any later time whether the connection of the request is still open */
    public void registered(RegisterRequest request, BooleanSupplier connected) {
        heartbeats.put(
                request.getNode().getId(),
                new Heartbeat(
                        request.getNode().getEphemeralId(),
                        nanoTime.getAsLong(),
                        nanoTime.getAsLong(),
                        connected,
                        request.getShardsList(),
                        0,
                        0,
                        Map.of()));
    }

    /** @param connected tells at any later time whether the connection of the request is still open */
    public void heartbeat(HeartbeatRequest request, BooleanSupplier connected) {
        long now = nanoTime.getAsLong();
        Heartbeat last = heartbeats.get(request.getNodeId());
        heartbeats.put(
                request.getNodeId(),
                new Heartbeat(
                        request.getEphemeralId(),
                        now,
                        last == null || now - last.receivedNanos() > MAX_STEADY_GAP_NANOS
                                ? now
                                : last.steadySinceNanos(),
                        connected,
                        request.getShardsList(),
                        request.getDiskTotalBytes(),
                        request.getDiskFreeBytes(),
                        request.getOldDefinitionBytesMap()));
    }

    /** Forgets all heartbeats. Each of these nodes gets the full timeout from now on. */
    public void reset(Iterable<String> nodeIds) {
        heartbeats.clear();
        nodeIds.forEach(id -> heartbeats.put(id, noHeartbeat(nanoTime.getAsLong())));
    }

    /** Whether this leader still waits for the first heartbeat of the node. */
    public boolean isUnheard(String nodeId) {
        Heartbeat last = heartbeats.get(nodeId);
        return last != null && last.ephemeralId().isEmpty();
    }

    /** A node that this leader has not heard from does not accept connections. It gets the short timeout. */
    public void unreachable(String nodeId) {
        heartbeats.computeIfPresent(
                nodeId,
                (_, last) -> last.ephemeralId().isEmpty()
                        ? new Heartbeat(
                                "", last.receivedNanos(), last.receivedNanos(), () -> false, List.of(), 0, 0, Map.of())
                        : last);
    }

    /** Forgets the last heartbeat. Does not remove the node from the cluster state. */
    public void remove(String nodeId) {
        heartbeats.remove(nodeId);
    }

    private static Heartbeat noHeartbeat(long since) {
        return new Heartbeat("", since, since, () -> true, List.of(), 0, 0, Map.of());
    }

    /**
     * The nodes among these whose last heartbeat is too old. A node without a heartbeat gets the full timeout from now
     * on.
     */
    public List<String> unresponsive(Iterable<String> nodeIds, Timeouts timeouts) {
        List<String> unresponsive = new ArrayList<>();
        long now = nanoTime.getAsLong();
        for (String id : nodeIds) {
            Heartbeat last = heartbeats.computeIfAbsent(id, key -> noHeartbeat(now));
            Duration timeout = last.connected().getAsBoolean() ? timeouts.connected() : timeouts.disconnected();
            if (now - last.receivedNanos() > timeout.toNanos()) {
                unresponsive.add(id);
            }
        }
        return unresponsive;
    }

    /**
     * The nodes that exceed {@link Timeouts#failover} and have a primary with a successor. The successor must have been
     * steady for that time. So a pause of the leader, or of all nodes, removes none.
     */
    public List<String> frozen(ClusterState state, Timeouts timeouts) {
        long now = nanoTime.getAsLong();
        long timeout = timeouts.failover().toNanos();
        List<String> silent = new ArrayList<>();
        Set<String> steady = new HashSet<>();
        for (Node node : state.nodes().values()) {
            if (!NewIncarnation.hasDisk(node)) {
                continue;
            }
            Heartbeat last = heartbeats.getOrDefault(node.getId(), noHeartbeat(now));
            if (now - last.receivedNanos() > timeout) {
                silent.add(node.getId());
            } else if (now - last.receivedNanos() <= MAX_STEADY_GAP_NANOS && now - last.steadySinceNanos() > timeout) {
                steady.add(node.getId());
            }
        }
        silent.removeIf(node -> steady.isEmpty() || !hasSuccessor(state, node, steady));
        return silent;
    }

    /** Any node can take an idle primary. That counts only if no other shard would turn red. */
    private static boolean hasSuccessor(ClusterState state, String node, Set<String> steady) {
        Set<Boolean> areIdle = new HashSet<>();
        for (IndexMetadata index : state.allIndices()) {
            List<ShardRouting> copies = state.shards(index.getUuid());
            Set<Integer> primaries = copies.stream()
                    .filter(copy -> copy.getPrimary() && copy.getNodeId().equals(node))
                    .map(ShardRouting::getShard)
                    .collect(Collectors.toSet());
            if (copies.stream()
                    .anyMatch(copy -> primaries.contains(copy.getShard())
                            && steady.contains(copy.getNodeId())
                            && ShardCopies.isInSync(index, copy))) {
                return true;
            }
            primaries.forEach(shard -> areIdle.add(Uploads.isIdle(index, shard)));
        }
        return areIdle.equals(Set.of(true));
    }

    /** By owner: the most that one node holds of {@link io.diagon.cluster.OldDefinitions}. Returns a new map. */
    public Map<String, Long> oldDefinitionBytes() {
        Map<String, Long> most = new HashMap<>();
        heartbeats
                .values()
                .forEach(last ->
                        last.oldDefinitionBytes().forEach((owner, bytes) -> most.merge(owner, bytes, Math::max)));
        return most;
    }

    /** The age of the oldest last heartbeat among these nodes, in nanoseconds; 0 if there is none. */
    public long oldestHeartbeatNanos(Iterable<String> nodeIds) {
        long oldest = 0;
        long now = nanoTime.getAsLong();
        for (String id : nodeIds) {
            Heartbeat last = heartbeats.get(id);
            oldest = last == null ? oldest : Math.max(oldest, now - last.receivedNanos());
        }
        return oldest;
    }

    /**
     * The reports of all nodes that this leader has heard from. They list every shard, so they are put together only
     * after a new heartbeat.
     */
    public synchronized ClusterReports reports() {
        Map<String, Heartbeat> current = new HashMap<>(heartbeats);
        if (!current.equals(reported)) {
            reported = current;
            reports = reportsOf(current);
        }
        return reports;
    }

    private ClusterReports reportsOf(Map<String, Heartbeat> heartbeats) {
        ClusterReports.Builder reports = new ClusterReports.Builder();
        heartbeats.forEach((node, last) -> {
            if (!last.ephemeralId().isEmpty()) {
                reports.add(node, new DiskUsage(last.diskTotal(), last.diskFree()), last.shards());
            }
        });
        reports.addOldDefinitions(oldDefinitionBytes());
        return reports.build(writeRates, nanoTime.getAsLong());
    }
}
