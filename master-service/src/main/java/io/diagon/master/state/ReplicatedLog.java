package io.diagon.master.state;

import io.diagon.error.SearchException;
import io.diagon.protocol.record.RecordBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The log of the masters, as one of them sees it. {@link RaftNode} keeps it with Raft. Thread-safe. */
public interface ReplicatedLog {
    /** See {@link RatisServer#restartIfStopped}. The master calls it periodically. */
    void restartIfStopped();

    /**
     * Starts the next step towards the wanted group: adds one master, or removes one. Ratis counts a new master only
     * when it has caught up. Does not wait. For one thread.
     *
     * @param maxSilence a master that has not answered for longer counts as lost
     * @throws SearchException ILLEGAL_STATE if the last step has failed, or the next one would lose the majority
     */
    void reconfigure(List<RaftPeers.Peer> wanted, Duration maxSilence);

    boolean isSecure();

    ClusterStateMachine stateMachine();

    /** Whether this master is the leader and has applied all entries of earlier terms. Only then may it decide. */
    boolean leads();

    long term();

    /** The ids of the masters in the Raft group. */
    List<String> members();

    String id();

    /** Empty also on a master that does not vote. Such a master would never notice the loss of the leader. */
    Optional<RaftPeers.Peer> leader();

    /**
     * Whether a node should ask another master for the cluster state. A master without a leader learns of no changes,
     * and the others may go on without it. After its restart it has only its last snapshot. A follower that
     * does not catch up with its leader has no news either.
     *
     * @param isFirst the node has no state, so it cannot tell an old one. The call waits until this master is current
     */
    boolean hasNoNews(boolean isFirst) throws InterruptedException;

    /** The other masters that answered this leader within the time, the latest first. Empty on a follower. */
    List<RaftPeers.Peer> followers(Duration maxSilence);

    /** Whether the result of the last replication is still unknown. No command may be decided until it is known. */
    boolean hasPendingChange();

    /**
     * Replicates the records and returns when this master has applied them. After a failure they may still take effect.
     *
     * @throws SearchException NOT_MASTER, PROCESS_CLUSTER_EVENT_TIMEOUT; ILLEGAL_ARGUMENT if the batch is too large
     */
    void replicate(RecordBatch batch, Duration timeout) throws InterruptedException;
}
