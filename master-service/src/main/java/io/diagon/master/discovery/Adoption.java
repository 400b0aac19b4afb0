package io.diagon.master.discovery;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.RoutingChanges;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.record.ClusterNamed;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.settings.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nodes of another cluster out, unless an operator has told this cluster to adopt it. Then it rebuilds the cluster state from the newest
 * one that those nodes know. Users and roles are not part of it, since data nodes never get them. Thread-safe.
 */
public final class Adoption {
    private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);
    private static final int COMMAND_BYTES = 1 << 20;

    private final String uuid;
    private final Duration wait;
    private final CommandQueue queue;
    private final Set<String> refused = new HashSet<>();
    private final Set<String> heard = new HashSet<>();
    private ClusterState newest = ClusterState.UNKNOWN;
    private long firstHeard;
    private boolean isDone;

    /**
     * @param uuid the cluster to adopt; empty: none
     * @param wait for data nodes that the newest state names. One of them may know a newer state.
     */
    public Adoption(String uuid, Duration wait, CommandQueue queue) {
        this.uuid = uuid;
        this.wait = wait;
        this.queue = queue;
    }

    /** @throws SearchException MASTER_NOT_DISCOVERED if a node of the given cluster does not belong to this one */
    public static void requireMember(ClusterState state, String clusterUuid) {
        if (!state.admits(clusterUuid)) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED, ClusterState.refusal(clusterUuid, state.clusterUuid()));
        }
    }

    /**
     * Decides on a node that the state does not admit. Returns true if its cluster is adopted now, and false if the node has to send its state.
     *
     * @throws SearchException MASTER_NOT_DISCOVERED if the node may not join, or not yet
     */
    public synchronized boolean adopt(ClusterState state, RegisterRequest request) {
        Node node = request.getNode();
        if (isDone && request.getClusterUuid().equals(uuid)) {
            return true;
        }
        if (!request.getClusterUuid().equals(uuid) || !state.known()) {
            if (state.known() && refused.add(node.getName())) {
                LOG.error(
                        "node is refused [{}]: {}",
                        node.getName(),
                        ClusterState.refusal(request.getClusterUuid(), state.clusterUuid()));
            }
            requireMember(state, request.getClusterUuid());
        }
        if (!newest.reaches(request.getTerm(), request.getVersion())) {
            if (!request.hasState()) {
                return false;
            }
            newest = ClusterState.of(request.getState());
        }
        if (heard.isEmpty()) {
            firstHeard = System.nanoTime();
        }
        heard.add(node.getId());
        List<String> missing = newest.nodes().values().stream()
                .filter(other -> other.getRolesList().contains(NodeRole.DATA)
                        && !other.getSearchOnly()
                        && !heard.contains(other.getId()))
                .map(Node::getName)
                .toList();
        if (!missing.isEmpty() && System.nanoTime() - firstHeard < wait.toNanos()) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED,
                    "the masters wait for the cluster state of the data nodes " + missing);
        }
        steps(newest).forEach(step -> queue.execute("adopt_cluster", step, COMMAND_TIMEOUT));
        LOG.warn(
                "cluster adopted [{}] at version [{}], data nodes that were not heard {}",
                uuid,
                newest.version(),
                missing);
        newest = ClusterState.UNKNOWN;
        isDone = true;
        return true;
    }

    /** Each step can be repeated. The last step admits the nodes of the earlier cluster. */
    static List<Decider> steps(ClusterState earlier) {
        List<Decider> steps = new ArrayList<>();
        steps.add(state -> global(state, earlier));
        List<IndexMetadata> indices = earlier.allIndices();
        int from = 0;
        long bytes = 0;
        for (int to = 1; to <= indices.size(); to++) {
            bytes += indices.get(to - 1).getSerializedSize();
            if (bytes >= COMMAND_BYTES || to == indices.size()) {
                List<IndexMetadata> part = indices.subList(from, to);
                steps.add(state -> indices(state, earlier, part));
                from = to;
                bytes = 0;
            }
        }
        steps.add(state -> Decision.of(ClusterRecord.newBuilder()
                .setClusterNamed(ClusterNamed.newBuilder()
                        .setName(state.clusterName())
                        .setUuid(state.clusterUuid())
                        .setSecret(state.secret())
                        .setAdoptedUuid(earlier.clusterUuid()))
                .build()));
        return steps;
    }

    /** An entry that both clusters have stays as it is in this one. */
    private static Decision global(ClusterState state, ClusterState earlier) {
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        absent(earlier.nodes(), state.nodes())
                .filter(node -> !Membership.isMaster(node))
                .forEach(node -> batch.addRecords(Decision.put(node)));
        absent(earlier.templates(), state.templates())
                .forEach(template -> batch.addRecordsBuilder().setTemplatePut(template));
        absent(earlier.storedCode(), state.storedCode())
                .forEach(code -> batch.addRecordsBuilder().setCodePut(code));
        absent(earlier.policies(), state.policies())
                .forEach(policy -> batch.addRecordsBuilder().setPolicyPut(policy));
        batch.addRecordsBuilder()
                .setSnapshotsPut(state.snapshots().toBuilder()
                        .putAllRepositories(earlier.snapshots().getRepositoriesMap())
                        .putAllRepositories(state.snapshots().getRepositoriesMap()));
        batch.addRecordsBuilder()
                .getSettingsPutBuilder()
                .putAllPersistent(ClusterSettings.portable(earlier.persistentSettings()))
                .putAllPersistent(state.persistentSettings())
                .putAllTransient(ClusterSettings.portable(earlier.transientSettings()))
                .putAllTransient(state.transientSettings());
        return new Decision(batch.getRecordsList());
    }

    private static <K, V> Stream<V> absent(Map<K, V> earlier, Map<K, V> present) {
        return earlier.entrySet().stream()
                .filter(entry -> !present.containsKey(entry.getKey()))
                .map(Map.Entry::getValue);
    }

    /** An index whose name is taken stays on the data nodes as a dangling index. */
    private static Decision indices(ClusterState state, ClusterState earlier, List<IndexMetadata> indices) {
        List<ClusterRecord> records = new ArrayList<>();
        for (IndexMetadata index : indices) {
            if (state.indexByUuid(index.getUuid()).isPresent()) {
                continue;
            }
            if (state.indices().containsKey(index.getName())
                    || !state.members(index.getName()).isEmpty()) {
                LOG.warn("index is not adopted, since its name is taken [{}] [{}]", index.getName(), index.getUuid());
            } else {
                records.add(Decision.put(IndexCreation.takenOver(index)));
                records.add(Decision.put(RoutingChanges.routing(index, earlier.shards(index.getUuid()))));
            }
        }
        return new Decision(records);
    }
}
