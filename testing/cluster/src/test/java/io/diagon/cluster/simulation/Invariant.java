package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.simulation.jvm.Scheduler;
import java.util.Arrays;

/** A property of the cluster states of one run. */
interface Invariant {
    /** The masters have changed the cluster state. */
    void committed(ClusterState before, ClusterState after);

    /** A violation ends the run after the current event. */
    static void require(boolean condition, String otherwise, Object... values) {
        if (!condition) {
            Scheduler.current()
                    .fail(new AssertionError(
                            otherwise + " " + Arrays.toString(values).replaceAll("\\s+", " ")));
        }
    }
}
