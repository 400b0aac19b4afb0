package io.diagon.cluster;

import io.diagon.protocol.cluster.Lineage;
import io.diagon.protocol.cluster.StatePosition;
import java.util.Optional;

/**
 * Questions about the {@link Lineage} of a cluster state. Masters that are restored or rebuilt begin a new
 * <i>incarnation</i>: a cluster with a new uuid that has adopted the state of the earlier one.
 */
public final class Incarnations {
    /**
     * A shard skips so many primary terms if its last ones are unknown. Neither a client's {@code if_primary_term} nor
     * the log of a lost copy may match a new term.
     */
    public static final long SKIPPED_TERMS = 1000;

    /** Each takes 14 bytes of the state. A node that has missed more elections is trusted. */
    private static final int MAX_ELECTIONS = 256;

    private Incarnations() {}

    /** Whether the feature level of the cluster is high enough to keep a lineage. */
    public static boolean isRecorded(ClusterState state) {
        return state.featureLevel() >= FeatureLevels.VERSION_1_1;
    }

    /** The cluster uuid, the version and the time of the last election; that time is 0 if none is recorded. */
    public static StatePosition position(ClusterState state) {
        return StatePosition.newBuilder()
                .setClusterUuid(state.clusterUuid())
                .setElectionMillis(electionAt(state, state.version()).orElse(0L))
                .setVersion(state.version())
                .build();
    }

    /** Whether the position belongs to this incarnation and to this copy of its Raft log. */
    public static boolean isOwn(ClusterState state, StatePosition position) {
        return position.getClusterUuid().equals(state.clusterUuid())
                && electionAt(state, position.getVersion())
                        .map(millis -> millis == position.getElectionMillis())
                        .orElse(position.getElectionMillis() == 0
                                || state.lineage().getElectionsCount() == MAX_ELECTIONS);
    }

    /** Whether a node at the position knows changes of this cluster, or of an ancestor, that the state has lost. */
    public static boolean hasLost(ClusterState state, StatePosition position) {
        String uuid = position.getClusterUuid();
        StatePosition adopted = state.lineage().getAdopted();
        long lastVersion = uuid.equals(adopted.getClusterUuid()) ? adopted.getVersion() : Long.MAX_VALUE;
        return uuid.equals(state.clusterUuid())
                ? !isOwn(state, position)
                : position.getVersion() > state.lineage().getAncestorsOrDefault(uuid, lastVersion);
    }

    private static Optional<Long> electionAt(ClusterState state, long version) {
        return state.lineage().getElectionsList().reversed().stream()
                .filter(election -> election.getVersion() <= version)
                .findFirst()
                .map(Lineage.Election::getMillis);
    }

    static Lineage withElection(Lineage lineage, long version, long millis) {
        Lineage.Builder next = lineage.toBuilder();
        next.addElectionsBuilder().setVersion(version).setMillis(millis);
        return (next.getElectionsCount() > MAX_ELECTIONS ? next.removeElections(0) : next).build();
    }
}
