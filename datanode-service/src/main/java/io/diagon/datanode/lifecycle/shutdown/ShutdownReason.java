package io.diagon.datanode.lifecycle.shutdown;

/** Why a node shuts down. */
public enum ShutdownReason {
    /** The node comes back with the data on its disk. */
    RESTART,
    /** The node does not come back. Its shards move to other nodes first. */
    REMOVAL,
    /**
     * The whole cluster, or the group of this node, is deleted. Its shards move to other nodes first, if there are any.
     */
    DELETION
}
