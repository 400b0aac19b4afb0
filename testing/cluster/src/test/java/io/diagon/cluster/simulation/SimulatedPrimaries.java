package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.replication.PrimaryHandoff;
import io.diagon.datanode.shard.ShardState;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The primaries of a process. */
final class SimulatedPrimaries {
    private final String node;
    private final Collection<SimulatedCopy> copies;

    /** @param copies a view of the copies of the process */
    SimulatedPrimaries(String node, Collection<SimulatedCopy> copies) {
        this.node = node;
        this.copies = copies;
    }

    /** Starts and stops primaries as the cluster state says. */
    void reconcile(ClusterState state) {
        for (SimulatedCopy copy : copies) {
            SimulatedPrimary primary = copy.asPrimary;
            if (copy.state != ShardState.STARTED || !copy.assignment.primary()) {
                if (primary != null) {
                    primary.stop();
                    copy.asPrimary = null;
                }
                continue;
            }
            Optional<IndexMetadata> index = state.indexByUuid(copy.id.getIndexUuid());
            int number = copy.id.getNumber();
            long term = copy.assignment.primaryTerm();
            if (copy.reopenedTerm == term && copy.process.cluster.broken != Rule.NEW_TERM_AFTER_REOPENING) {
                continue;
            }
            if (index.isEmpty() || index.get().getPrimaryTerms(number) != term || !isInSync(copy, index.get())) {
                continue;
            }
            SimulatedPrimary current = findOrStart(copy, primary, index.get(), term);
            if (current != null) {
                current.apply(state, index.get());
                PrimaryHandoff.relocationTarget(
                                state,
                                copy.id,
                                copy.assignment.allocationId(),
                                index.get().getInSync(number).getAllocationIdsList())
                        .ifPresent(current::handOff);
            }
        }
    }

    private static @Nullable SimulatedPrimary findOrStart(
            SimulatedCopy copy, @Nullable SimulatedPrimary primary, IndexMetadata index, long term) {
        if (primary != null && primary.tracker.term() == term) {
            return primary;
        }
        if (copy.locked) {
            return null;
        }
        if (primary != null) {
            primary.stop();
        }
        copy.asPrimary = new SimulatedPrimary(
                copy, term, index.getInSync(copy.id.getNumber()).getAllocationIdsList());
        return copy.asPrimary;
    }

    private static boolean isInSync(SimulatedCopy copy, IndexMetadata index) {
        return copy.process.cluster.broken == Rule.PRIMARY_ONLY_WHEN_IN_SYNC
                || index.getInSync(copy.id.getNumber()).getAllocationIdsList().contains(copy.assignment.allocationId());
    }

    void tick() {
        for (SimulatedCopy copy : copies) {
            if (copy.asPrimary != null) {
                copy.asPrimary.tick();
            }
        }
    }

    /** Hands off the primaries to copies on nodes that stay. */
    void handOff(ClusterState state) {
        for (SimulatedCopy copy : copies) {
            SimulatedPrimary primary = copy.asPrimary;
            if (primary != null) {
                PrimaryHandoff.shutdownTarget(state, copy.id, node).ifPresent(primary::handOff);
            }
        }
    }
}
