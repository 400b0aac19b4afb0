package io.diagon.datanode.base.admission;

import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import java.util.concurrent.atomic.LongAdder;

/** Limits the bytes of write requests that are in memory at the same time. */
public final class IndexingPressure {

    private final DiskSpace diskSpace;
    private final FairShare inFlight;
    private final LongAdder total = new LongAdder();
    private final LongAdder rejected = new LongAdder();

    public IndexingPressure(long limitBytes, DiskSpace diskSpace, Ledger ledger) {
        this.inFlight = ledger.share(Ledger.Item.WRITE_BYTES, () -> limitBytes);
        this.diskSpace = diskSpace;
    }

    /** Releases the bytes when it is closed. */
    public interface Permit extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Reserves memory for a request of the {@link CurrentUser}. A request larger than the limit is accepted when it is
     * alone, since it could never succeed otherwise. The request breaker still applies.
     */
    public Permit acquire(long bytes) {
        diskSpace.requireFree(bytes);
        String user = CurrentUser.name();
        if (!inFlight.tryAcquireOrAlone(user, bytes)) {
            rejected.increment();
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "rejected execution of write, bytes in flight [" + inFlight.used() + "], bytes of the request ["
                            + bytes + "], limit [" + limitBytes() + "]");
        }
        total.add(bytes);
        return () -> inFlight.release(user, bytes);
    }

    /** The free space with which a node like this one accepts the request, and some more after it. */
    public long requiredFreeBytes(long bytes) {
        return 2 * diskSpace.reservedBytes() + bytes;
    }

    /** The limit for all running writes together. A request that runs alone may exceed it. */
    public long limitBytes() {
        return inFlight.limit();
    }

    /** The bytes of all accepted requests since the start. */
    public long totalBytes() {
        return total.sum();
    }

    /** The size of the write requests that are in flight now. */
    public long currentBytes() {
        return inFlight.used();
    }

    /** Requests rejected at the memory limit since the start. Rejections for a full disk do not count. */
    public long rejected() {
        return rejected.sum();
    }
}
