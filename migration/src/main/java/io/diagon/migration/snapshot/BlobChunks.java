package io.diagon.migration.snapshot;

import io.diagon.storage.BlobStore;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import org.apache.lucene.store.BufferedIndexInput;

/**
 * Reads one file of a snapshot by ranges, and keeps the last few. A large file consists of the blobs {@code NAME.part0}
 * and so on. Its clones and slices share the chunks, so one thread uses all of them.
 */
final class BlobChunks extends BufferedIndexInput {
    /** A larger chunk needs fewer requests to a bucket, but wastes more on the small parts of a compound file. */
    private static final int CHUNK_BYTES = 2 << 20;

    /** A reader goes through the stored fields, their index and the versions at the same time. */
    private static final int KEPT_CHUNKS = 4;

    private final BlobStore store;
    private final String blob;
    private final long length;
    private final long partBytes;
    private final LinkedHashMap<Long, byte[]> chunks = new LinkedHashMap<>();

    BlobChunks(BlobStore store, String blob, long length, long partBytes) {
        super(blob);
        this.store = store;
        this.blob = blob;
        this.length = length;
        this.partBytes = partBytes;
    }

    @Override
    protected void readInternal(ByteBuffer into) throws IOException {
        long end = getFilePointer() + into.remaining();
        if (end > length) {
            throw new EOFException("read past the end of " + this);
        }
        while (into.hasRemaining()) {
            long next = end - into.remaining();
            int offset = (int) (next % CHUNK_BYTES);
            into.put(chunk(next - offset), offset, Math.min(into.remaining(), CHUNK_BYTES - offset));
        }
    }

    @Override
    protected void seekInternal(long position) {}

    @Override
    public long length() {
        return length;
    }

    @Override
    public void close() {}

    /** @param start a multiple of {@link #CHUNK_BYTES} */
    private byte[] chunk(long start) throws IOException {
        byte[] chunk = chunks.get(start);
        if (chunk == null) {
            chunk = new byte[(int) Math.min(CHUNK_BYTES, length - start)];
            for (int filled = 0; filled < chunk.length; ) {
                long part = (start + filled) / partBytes;
                long offset = (start + filled) % partBytes;
                int bytes = (int) Math.min(chunk.length - filled, partBytes - offset);
                read(length > partBytes ? blob + ".part" + part : blob, offset, ByteBuffer.wrap(chunk, filled, bytes));
                filled += bytes;
            }
        }
        chunks.putLast(start, chunk);
        if (chunks.size() > KEPT_CHUNKS) {
            chunks.pollFirstEntry();
        }
        return chunk;
    }

    private void read(String name, long offset, ByteBuffer into) throws IOException {
        try {
            into.put(Repository.read(store, name, offset, offset + into.remaining()));
        } catch (NoSuchFileException missing) {
            throw new IOException("a blob is missing [" + name + "]", missing);
        }
    }
}
