package io.diagon.datanode.lifecycle.shutdown;

/** How a node has left the cluster. The HTTP endpoint returns these names. */
public record ShutdownResult(ShutdownReason reason, Outcome outcome) {
    /** The end of the shutdown. */
    public enum Outcome {
        /** The master permitted the shutdown: every shard that should have replicas has a copy on another node. */
        LEFT,
        /** The master has confirmed that no shard is left on the node. */
        DRAINED,
        /**
         * The node stopped without permission after a timeout. Shards that only this node has are unavailable until it
         * is back.
         */
        TIMED_OUT,
        /** No master answered. */
        NO_MASTER
    }
}
