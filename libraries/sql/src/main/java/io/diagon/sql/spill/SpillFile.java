package io.diagon.sql.spill;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.QuerySettings;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The only file of a query, as blocks that its operators take and free. The first write creates it. So a query needs
 * one file descriptor, and one {@link #close} frees all its space. Another thread may close it.
 */
public final class SpillFile implements AutoCloseable {
    static final int BLOCK_BITS = 13;
    static final int BLOCK_BYTES = 1 << BLOCK_BITS;

    private final SpillDirectory directory;
    private final String user;
    private final long limit;
    private final BitSet taken = new BitSet();
    private @Nullable FileChannel channel;
    private long size;
    private boolean isClosed;

    /** All blocks before this one are taken. */
    private int firstFree;

    public SpillFile(SpillDirectory directory, String user, long limitBytes) {
        this.directory = directory;
        this.user = user;
        this.limit = limitBytes;
    }

    boolean isEnabled() {
        return limit > 0 && directory.limitBytes() > 0;
    }

    /** Returns the number of the block. Fails with CIRCUIT_BREAKING if there is no space. */
    synchronized int write(byte[] bytes) {
        if (isClosed) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the query has ended");
        }
        int block = taken.nextClearBit(firstFree);
        long start = (long) block * BLOCK_BYTES;
        if (start == size) {
            grow();
        }
        try {
            channel = channel == null ? directory.createFile() : channel;
            for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
                channel.write(rest, start + rest.position());
            }
        } catch (IOException failure) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "the spill directory is full or not writable [" + failure + "]",
                    failure);
        }
        directory.countWrite(BLOCK_BYTES);
        taken.set(block);
        firstFree = block + 1;
        return block;
    }

    private void grow() {
        directory.acquire(user, BLOCK_BYTES);
        size += BLOCK_BYTES;
        if (size > limit) {
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "the query needs more bytes than [" + QuerySettings.SPILL_LIMIT.name() + "] allows [" + limit
                            + "]");
        }
    }

    void read(int block, byte[] bytes) {
        assert taken.get(block);
        try {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
                if (Objects.requireNonNull(channel).read(rest, (long) block * BLOCK_BYTES + rest.position()) < 0) {
                    throw new EOFException("the spill file is truncated");
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void free(int block) {
        taken.clear(block);
        firstFree = Math.min(firstFree, block);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try (FileChannel _ = channel) {
            directory.release(user, size);
            size = 0;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
