package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;

/** A property that the cluster keeps during all faults. One object checks one run. A violation is an {@link AssertionError}. */
interface Invariant {
    /** The masters have changed the cluster state. */
    default void committed(ClusterState before, ClusterState after) {}

    /** A copy has become the primary of a term. */
    default void primaryStarted(SimulatedPrimary primary) {}

    /** A client was told that the write is safe. */
    default void acknowledged(Acknowledged.Write write) {}

    /** A client was told that the write is searchable. */
    default void refreshed(Acknowledged.Write write) {}

    /** Logs, disks or the state may have changed. */
    default void changed(SimulatedCluster cluster) {}

    /** Nothing has failed for long enough. */
    default void healed(SimulatedCluster cluster) {}

    static void require(boolean condition, String otherwise, Object... values) {
        if (!condition) {
            StringBuilder text = new StringBuilder(otherwise);
            for (Object value : values) {
                text.append(" [").append(value).append(']');
            }
            throw new AssertionError(text);
        }
    }
}
