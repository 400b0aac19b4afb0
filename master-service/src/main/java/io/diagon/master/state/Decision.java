package io.diagon.master.state;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes that a command makes to the cluster state. They take effect when Raft has committed them.
 *
 * @param records empty if the state is already as requested
 * @param isDivisible whether the records may take effect in parts, each with all records of an index
 */
public record Decision(List<ClusterRecord> records, boolean isDivisible) {
    /** A divisible decision begins a new entry of the Raft log after this many bytes. */
    private static final int ENTRY_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Decision.class);

    public static final Decision NOTHING = new Decision(List.of());

    /**
     * Decides what a command changes. A decider is a pure function of the state. It runs on the leader only, one at a
     * time, and throws {@link io.diagon.error.SearchException} if the command cannot be done.
     */
    @FunctionalInterface
    public interface Decider {
        Decision decide(ClusterState state);
    }

    public Decision {
        records = List.copyOf(records);
    }

    public Decision(List<ClusterRecord> records) {
        this(records, false);
    }

    /** Lets each decider decide on the state that the earlier ones leave. Their changes take effect together. */
    public static Decision inSequence(ClusterState state, List<Decider> deciders) {
        List<ClusterRecord> records = new ArrayList<>();
        ClusterState next = state;
        for (Decider decider : deciders) {
            RequestScope.current().checkCancelled();
            Decision step = decider.decide(next);
            records.addAll(step.records);
            next = step.applyTo(next);
        }
        return new Decision(records);
    }

    /**
     * The entries for the Raft log; at most one unless the decision is divisible. A change of shards is recorded
     * without the definition of the index. So the loss of a node costs the same with large mappings as with small ones.
     */
    public List<RecordBatch> toBatches(ClusterState state) {
        List<RecordBatch> batches = new ArrayList<>();
        RecordBatch.Builder batch = RecordBatch.newBuilder();
        long bytes = 0;
        boolean followsRouting = false;
        Set<String> redefined = new HashSet<>();
        for (ClusterRecord record : records) {
            if (isDivisible && (record.hasIndexPut() || followsRouting) && bytes > ENTRY_BYTES) {
                batches.add(batch.build());
                batch.clear();
                bytes = 0;
            }
            followsRouting = record.hasRoutingPut();
            IndexMetadata index = record.getIndexPut();
            String uuid = record.hasIndexPut() ? index.getUuid() : record.getIndexRemoved();
            boolean changesOnlyShards = record.hasIndexPut()
                    && !redefined.contains(uuid)
                    && state.indexByUuid(uuid)
                            .filter(known ->
                                    ClusterStateBuilder.withShards(known, index).equals(index))
                            .isPresent();
            if (changesOnlyShards) {
                batch.addRecordsBuilder()
                        .setShardsPut(ClusterStateBuilder.withShards(
                                IndexMetadata.newBuilder().setUuid(uuid).build(), index));
            } else {
                redefined.add(uuid);
                batch.addRecords(record);
            }
            bytes += batch.getRecords(batch.getRecordsCount() - 1).getSerializedSize();
        }
        if (batch.getRecordsCount() > 0) {
            batches.add(batch.build());
        }
        return batches;
    }

    /** The state that this decision would make. */
    public ClusterState applyTo(ClusterState state) {
        return ClusterStateBuilder.apply(
                state, RecordBatch.newBuilder().addAllRecords(records).build(), state.term());
    }

    /** The records take effect together, in this order. */
    public static Decision of(ClusterRecord... records) {
        return new Decision(List.of(records));
    }

    /** A record that removes the index by its uuid. */
    public static ClusterRecord remove(IndexMetadata index) {
        return ClusterRecord.newBuilder().setIndexRemoved(index.getUuid()).build();
    }

    /** Runs a step for each index. If it fails for an index, the failure is logged and the other indices go on. */
    public static Decision forEachIndex(
            String task, ClusterState state, Function<IndexMetadata, List<ClusterRecord>> step) {
        List<ClusterRecord> records = new ArrayList<>();
        for (IndexMetadata index : state.allIndices()) {
            try {
                records.addAll(step.apply(index));
            } catch (RuntimeException failure) {
                LOG.error("{} failed for index [{}]", task, index.getName(), failure);
            }
        }
        return new Decision(records, true);
    }

    /** A record that adds or replaces the whole metadata of an index, without its routing. */
    public static ClusterRecord put(IndexMetadata index) {
        return ClusterRecord.newBuilder().setIndexPut(index).build();
    }

    /** A record that replaces the routing of all shards of one index. */
    public static ClusterRecord put(IndexRouting routing) {
        return ClusterRecord.newBuilder().setRoutingPut(routing).build();
    }

    /** A record that adds the node, or replaces the node with the same id. */
    public static ClusterRecord put(Node node) {
        return ClusterRecord.newBuilder().setNodePut(node).build();
    }
}
