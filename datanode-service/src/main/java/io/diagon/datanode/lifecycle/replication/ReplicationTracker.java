package io.diagon.datanode.lifecycle.replication;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the copies of a shard for its primary, during one term. The global checkpoint is the smallest local checkpoint
 * of the in-sync copies: all of them have the operations up to it, and these are acknowledged. The in-sync set here
 * always contains the one of the master: a copy is added before the master is told, and is removed only after the
 * master has committed its removal. So whichever copy the master promotes has every acknowledged operation. Not
 * thread-safe.
 */
public final class ReplicationTracker {
    /** How many operations a copy may lack when it is marked as in sync. */
    static final long MAX_LAG = 1000;

    private static final class Copy {
        long checkpoint = -1;
        boolean compared;
        boolean inSync;
    }

    private final long term;
    private final String own;
    /** Earlier terms may have acknowledged operations up to this one. */
    private final long inherited;

    private final Map<String, Copy> copies = new HashMap<>();
    private long globalCheckpoint = -1;

    /**
     * @param inSync allocation ids of the master's in-sync set at the beginning of the term
     * @param checkpoint the last durable operation in the log of the primary
     */
    public ReplicationTracker(long term, String own, Collection<String> inSync, long checkpoint) {
        this.term = term;
        this.own = own;
        this.inherited = checkpoint;
        Set<String> all = new HashSet<>(inSync);
        all.add(own);
        for (String id : all) {
            Copy copy = new Copy();
            copy.inSync = true;
            copies.put(id, copy);
        }
        advanceCheckpoint(own, checkpoint);
    }

    /** The primary term, which never changes for this object. */
    public long term() {
        return term;
    }

    /** The allocation id of the primary. */
    public String ownId() {
        return own;
    }

    /** All in-sync copies have the operations up to and including this sequence number. */
    public long globalCheckpoint() {
        return globalCheckpoint;
    }

    /**
     * Follows the cluster state of this term.
     *
     * @param assigned copies that have a node
     * @param inSync the in-sync set of the master
     */
    public void apply(Collection<String> assigned, Collection<String> inSync) {
        copies.keySet().removeIf(id -> !id.equals(own) && !assigned.contains(id) && !inSync.contains(id));
        for (String id : assigned) {
            copies.computeIfAbsent(id, unknown -> new Copy());
        }
        update();
    }

    /**
     * Records that the log of the copy is a prefix of the primary's log and ends at the checkpoint. Returns false if an
     * in-sync copy lacks acknowledged operations, because its disk has lost them.
     */
    public boolean resetCheckpoint(String id, long checkpoint) {
        Copy copy = copies.get(id);
        if (copy == null) {
            return true;
        }
        boolean lost = copy.compared && copy.inSync && checkpoint < Math.min(copy.checkpoint, globalCheckpoint);
        copy.compared = true;
        copy.checkpoint = checkpoint;
        update();
        return !lost;
    }

    /** Records that the copy, or the primary itself, has everything up to the checkpoint on its disk. */
    public void advanceCheckpoint(String id, long checkpoint) {
        Copy copy = copies.get(id);
        if (copy != null && (copy.compared || id.equals(own))) {
            copy.checkpoint = Math.max(copy.checkpoint, checkpoint);
            update();
        }
    }

    /**
     * Marks a copy that has nearly caught up as in sync. From then on the global checkpoint waits for it, so that it
     * catches up however fast writes come. Returns whether the copy has all acknowledged operations, so that the master
     * may add it to its in-sync set.
     */
    public boolean markInSync(String id) {
        Copy copy = copies.get(id);
        if (copy == null || !copy.compared) {
            return false;
        }
        if (copy.checkpoint >= globalCheckpoint - MAX_LAG) {
            copy.inSync = true;
        }
        return copy.inSync && copy.checkpoint >= Math.max(globalCheckpoint, inherited);
    }

    /** Removes a copy. The master has committed that it is not in sync. */
    public void removeCopy(String id) {
        if (!id.equals(own)) {
            copies.remove(id);
            update();
        }
    }

    private void update() {
        assert isInSync(own) : "the primary bounds the global checkpoint";
        long smallest = Long.MAX_VALUE;
        for (Copy copy : copies.values()) {
            if (copy.inSync) {
                smallest = Math.min(smallest, copy.checkpoint);
            }
        }
        globalCheckpoint = Math.max(globalCheckpoint, smallest);
    }

    /** Whether the primary knows the copy with this allocation id, in sync or not. */
    public boolean isTracked(String id) {
        return copies.containsKey(id);
    }

    /** Whether the copy with this allocation id counts for the global checkpoint; false if it is unknown. */
    public boolean isInSync(String id) {
        Copy copy = copies.get(id);
        return copy != null && copy.inSync;
    }

    /** The in-sync copies, including the primary. */
    public Set<String> inSync() {
        Set<String> ids = new HashSet<>();
        copies.forEach((id, copy) -> {
            if (copy.inSync) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** The number of copies that have the operation, including the primary. */
    public int countCopiesWith(long seqNo) {
        int count = 0;
        for (var copy : copies.values()) {
            count += copy.checkpoint >= seqNo ? 1 : 0;
        }
        return count;
    }

    /**
     * Whether a view with this checkpoint has all operations of earlier terms. A copy may have a newer view than one
     * that does not.
     */
    public boolean coversEarlierTerms(long checkpoint) {
        return checkpoint >= inherited;
    }
}
