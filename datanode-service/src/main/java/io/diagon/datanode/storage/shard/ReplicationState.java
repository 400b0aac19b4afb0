package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.translog.TermHistory;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.ShardRecord;
import org.jspecify.annotations.Nullable;

/**
 * The role of an open copy in replication, and the state of its log. Anyone may read it. Changes need the write lock of
 * the shard, except where a method says otherwise.
 */
public final class ReplicationState {
    private final StoredRecord record;
    private final GlobalCheckpoint globalCheckpoint = new GlobalCheckpoint();
    private volatile ShardAssignment assignment;
    private volatile long maxSeqNo = -1;
    private volatile long reopenedTerm;
    private volatile long inSyncTerm;

    ReplicationState(ShardId id, ShardStore store, ShardAssignment assignment) {
        this.record = new StoredRecord(id, store);
        this.assignment = assignment;
    }

    StoredRecord record() {
        return record;
    }

    ShardAssignment assignment() {
        return assignment;
    }

    /**
     * Begins with the record of the files, before they are opened. Needs no lock.
     *
     * @param known null: there are no files
     */
    void begin(@Nullable ShardRecord known) {
        record.begin(known, assignment);
    }

    /** The log was opened or truncated. */
    public void resetMaxSeqNo(long lastSeqNo) {
        maxSeqNo = lastSeqNo;
    }

    /** Takes an assignment of the same copy in the same term. Needs no lock. */
    void renew(ShardAssignment wanted) {
        assert wanted.allocationId().equals(assignment.allocationId()) : wanted;
        assignment = wanted;
    }

    /** @param durable whether to store the assignment in the record */
    void reassign(ShardAssignment wanted, boolean durable) {
        if (durable) {
            record.write(wanted);
        }
        assignment = wanted;
    }

    /** Makes the copy the primary. The new term is on the disk before the first operation of the term. */
    void becomePrimary(ShardAssignment wanted) {
        TermHistory history = record.history();
        boolean reopened = history.lastTerm() >= wanted.primaryTerm();
        if (!reopened) {
            history = history.begin(wanted.primaryTerm(), maxSeqNo);
        }
        reopenedTerm = reopened ? wanted.primaryTerm() : 0;
        record.adopt(wanted, history);
        assignment = wanted;
    }

    /** Takes over the history of the primary. The log of this replica is a prefix of the primary's log. */
    public void adoptHistory(TermHistory primary) {
        assert !assignment.primary() : assignment;
        assert primary.lastTerm() >= history().lastTerm() : "the primary is older than the log";
        if (!record.history().equals(primary) || !record.allocationId().equals(assignment.allocationId())) {
            record.adopt(assignment, primary);
        }
    }

    /** @param term of the primary that marks this replica as in sync; 0: it is not in sync */
    void markInSync(long term) {
        inSyncTerm = term;
    }

    /**
     * Call before files are deleted. Afterwards the copy has nothing in common with any log, and no file has to exist
     * until it is opened.
     */
    void forgetHistory() {
        record.forget(assignment);
    }

    /** Records the first commit of the engine, before the log is trimmed. Needs no lock. */
    void committed(long seqNo) {
        assert seqNo <= globalCheckpoint.get() : "a later primary could undo the commit";
        if (seqNo >= 0 && !record.committed()) {
            record.require(assignment, true);
        }
    }

    /** Writes the record again if its file is damaged or missing. Needs no lock. */
    public void repairRecord() {
        record.repair();
    }

    /** An immutable snapshot of the primary terms in which the log was written. */
    public TermHistory history() {
        return record.history();
    }

    /** The last operation in the log; -1: none. */
    public long maxSeqNo() {
        return maxSeqNo;
    }

    /** The log has all operations up to this one. */
    public void logged(long seqNo) {
        maxSeqNo = Math.max(maxSeqNo, seqNo);
    }

    /**
     * The term of this primary, if the copy was already the primary of the same term before it was reopened; otherwise
     * 0. Other copies may have operations that it wrote then and has lost, so it must not write again with the same
     * term and sequence numbers.
     */
    public long reopenedTerm() {
        return reopenedTerm;
    }

    /** The term of the primary that has marked this replica as in sync; 0: none. */
    public long inSyncTerm() {
        return inSyncTerm;
    }

    /** Its changes need no lock. */
    public GlobalCheckpoint globalCheckpoint() {
        return globalCheckpoint;
    }

    /**
     * The record beside the files of the copy: which copy they are, the history of the log, and which files have to
     * exist. Thread-safe.
     */
    static final class StoredRecord {
        private final ShardId shard;
        private final ShardStore store;
        private ShardRecord content = ShardRecord.getDefaultInstance();
        private volatile TermHistory history = TermHistory.NONE;

        private StoredRecord(ShardId shard, ShardStore store) {
            this.shard = shard;
            this.store = store;
        }

        /**
         * A replica that finds older files keeps their allocation id until a primary has compared the logs: until then
         * they may be the last in-sync copy, and have to be found under that id.
         */
        private synchronized void begin(@Nullable ShardRecord known, ShardAssignment as) {
            history = known == null ? TermHistory.NONE : new TermHistory(known.getTermsList());
            content = known == null ? ShardRecord.getDefaultInstance() : known;
            String copy = known == null || as.primary() ? as.allocationId() : known.getAllocationId();
            boolean isSameCopy = copy.equals(content.getAllocationId());
            content = content.toBuilder().setAllocationId(copy).build();
            if (!isSameCopy || !as.primary()) { // a primary writes its record anyway when it begins its term
                write(as);
            }
        }

        private TermHistory history() {
            return history;
        }

        synchronized String allocationId() {
            return content.getAllocationId();
        }

        /** Whether the engine has to have a commit. */
        synchronized boolean committed() {
            return content.getCommitted();
        }

        /** Whether the log has to exist. */
        synchronized boolean logged() {
            return content.getLogged();
        }

        /**
         * From now on a missing log counts as corruption.
         *
         * @param commit whether a missing commit does, too
         */
        synchronized void require(ShardAssignment as, boolean commit) {
            if (content.getLogged() && (content.getCommitted() || !commit)) {
                return;
            }
            content = content.toBuilder()
                    .setLogged(true)
                    .setCommitted(content.getCommitted() || commit)
                    .build();
            write(as);
        }

        /** The files belong to the copy of this assignment, and have this history. */
        private synchronized void adopt(ShardAssignment as, TermHistory terms) {
            content = content.toBuilder().setAllocationId(as.allocationId()).build();
            history = terms;
            write(as);
        }

        private synchronized void repair() {
            store.repairRecord(ShardKey.of(shard));
        }

        private synchronized void forget(ShardAssignment as) {
            content = content.toBuilder().clearLogged().clearCommitted().build();
            adopt(as, TermHistory.NONE);
        }

        private synchronized void write(ShardAssignment as) {
            content = content.toBuilder()
                    .setShard(shard)
                    .setPrimaryTerm(as.primaryTerm())
                    .setClusterUuid(as.clusterUuid())
                    .clearTerms()
                    .addAllTerms(history.starts())
                    .build();
            store.write(content);
        }
    }
}
