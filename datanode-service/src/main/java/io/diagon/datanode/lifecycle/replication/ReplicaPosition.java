package io.diagon.datanode.lifecycle.replication;

import io.diagon.datanode.storage.translog.TermHistory;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;

/**
 * The end of the log of a replica, and the rules by which the replica accepts operations and views from a primary. The
 * log is a prefix of the log of the primary in {@code adoptedTerm}. Immutable.
 *
 * @param term the newest term that the copy knows; primaries of older terms are rejected
 * @param adoptedTerm term of the primary that the log was last compared with; 0: none
 * @param maxSeqNo the last operation in the log; -1: none
 */
public record ReplicaPosition(long term, long adoptedTerm, TermHistory history, long maxSeqNo) {

    /**
     * Compares the log with that of a primary. Returns the last sequence number that both have. The replica drops all
     * later operations: they were never acknowledged, because every later primary has everything acknowledged.
     */
    public long lastCommonSeqNo(long primaryTerm, TermHistory primaryHistory, long primaryMaxSeqNo) {
        requireCurrent(primaryTerm);
        return history.lastCommonSeqNo(maxSeqNo, primaryHistory, primaryMaxSeqNo);
    }

    /** Fails unless the log was compared with that of the primary of this term. */
    public void requireCompared(long primaryTerm) {
        requireCurrent(primaryTerm);
        if (primaryTerm != adoptedTerm) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND, "logs are not compared yet, term [" + primaryTerm + "]");
        }
    }

    /** Fails if operations from this sequence number on would leave a gap. The log may already have some of them. */
    public void requireNoGap(long first) {
        if (first > maxSeqNo + 1) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND,
                    "operations leave a gap, expected [" + (maxSeqNo + 1) + "], first [" + first + "]");
        }
    }

    /**
     * Fails unless the view may replace the installed one. A stream that the primary has given up may still deliver an
     * older view. A commit of that view would lack operations that the log has trimmed.
     *
     * @param installedTerm of the primary that sent the installed view
     */
    public void requireSuccessor(long installedTerm, ShardView installed, ShardView next) {
        long generation = installedTerm == adoptedTerm ? installed.getGeneration() : 0;
        if (next.getCheckpoint() < installed.getCheckpoint()
                || next.getGeneration() < generation
                || (next.getBaseGeneration() != 0 && next.getBaseGeneration() != generation)) {
            throw new SearchException(
                    ErrorCode.SHARD_NOT_FOUND,
                    "view does not follow the installed one, generation [" + next.getGeneration() + "]");
        }
    }

    private void requireCurrent(long primaryTerm) {
        if (primaryTerm < term) {
            throw new SearchException(
                    ErrorCode.STALE_PRIMARY, "primary term [" + primaryTerm + "] is over, current term [" + term + "]");
        }
    }
}
