package io.diagon.datanode.storage.translog;

import io.diagon.protocol.shard.TermStart;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a log by the primary terms in which they were written. Only one primary writes in a term, and logs have
 * no gaps. So two logs are equal up to the end of the last term that both have. The idea is that of Kafka's leader
 * epochs (KIP-101). Immutable.
 *
 * @param starts oldest first; terms increase, and sequence numbers never decrease
 */
public record TermHistory(List<TermStart> starts) {
    /** Older terms are dropped. A log that ends in a dropped term has nothing in common with this one. */
    static final int MAX_TERMS = 256;

    /** The history of an empty log, or of a log of unknown origin. */
    public static final TermHistory NONE = new TermHistory(List.of());

    public TermHistory {
        starts = List.copyOf(starts);
    }

    /** The history after a primary has started a new term. */
    public TermHistory begin(long term, long maxSeqNo) {
        List<TermStart> next = new ArrayList<>();
        for (TermStart start : starts) {
            // A log that began from a manifest has no earlier term. So its first term stays, even without operations.
            boolean followsManifest = next.isEmpty() && maxSeqNo >= 0 && start.getFirstSeqNo() == maxSeqNo + 1;
            if (start.getFirstSeqNo() <= maxSeqNo || followsManifest) {
                next.add(start);
            }
        }
        next.add(
                TermStart.newBuilder().setTerm(term).setFirstSeqNo(maxSeqNo + 1).build());
        return new TermHistory(next.subList(Math.max(0, next.size() - MAX_TERMS), next.size()));
    }

    /** The last sequence number up to which both logs have the same operations; -1: none. */
    public long lastCommonSeqNo(long maxSeqNo, TermHistory other, long otherMaxSeqNo) {
        for (int i = starts.size() - 1; i >= 0; i--) {
            int shared = other.starts.indexOf(starts.get(i));
            if (shared >= 0) {
                return Math.min(end(i, maxSeqNo), other.end(shared, otherMaxSeqNo));
            }
        }
        return -1;
    }

    private long end(int index, long maxSeqNo) {
        return index == starts.size() - 1
                ? maxSeqNo
                : Math.min(maxSeqNo, starts.get(index + 1).getFirstSeqNo() - 1);
    }

    /** The term in which the operation was written; 0: unknown. */
    public long termOf(long seqNo) {
        return starts.reversed().stream()
                .filter(start -> start.getFirstSeqNo() <= seqNo)
                .mapToLong(TermStart::getTerm)
                .findFirst()
                .orElse(0);
    }

    /** The last term; 0: none. */
    public long lastTerm() {
        return starts.isEmpty() ? 0 : starts.get(starts.size() - 1).getTerm();
    }
}
