package io.diagon.migration.snapshot;

import java.io.EOFException;
import java.io.IOException;
import org.apache.lucene.store.IndexInput;

/** A range of a file in a snapshot. Its clones and slices share the chunks, so one thread uses all of them. */
final class BlobInput extends IndexInput {
    private final BlobChunks chunks;
    private final long start;
    private final long length;

    /** The next byte is at {@code chunkStart + position} of the file. The bytes before {@code limit} are readable. */
    private byte[] chunk = {};

    private long chunkStart;
    private int position;
    private int limit;

    BlobInput(String name, BlobChunks chunks, long start, long length) {
        super(name);
        this.chunks = chunks;
        this.start = start;
        this.length = length;
        this.chunkStart = start;
    }

    private void refill() throws IOException {
        long next = chunkStart + position;
        if (next >= start + length) {
            throw new EOFException("read past the end of " + this);
        }
        position = (int) (next % BlobChunks.CHUNK_BYTES);
        chunkStart = next - position;
        chunk = chunks.chunk(chunkStart);
        limit = (int) Math.min(chunk.length, start + length - chunkStart);
    }

    @Override
    public byte readByte() throws IOException {
        if (position >= limit) {
            refill();
        }
        return chunk[position++];
    }

    @Override
    public void readBytes(byte[] into, int offset, int count) throws IOException {
        for (int copied = 0; copied < count; ) {
            if (position >= limit) {
                refill();
            }
            int bytes = Math.min(count - copied, limit - position);
            System.arraycopy(chunk, position, into, offset + copied, bytes);
            position += bytes;
            copied += bytes;
        }
    }

    @Override
    public long getFilePointer() {
        return chunkStart + position - start;
    }

    @Override
    public void seek(long offset) {
        long target = start + offset;
        if (target < chunkStart || target >= chunkStart + limit) {
            chunkStart = target;
            limit = 0;
        }
        position = (int) (target - chunkStart);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public IndexInput slice(String description, long offset, long count) {
        return new BlobInput(getFullSliceDescription(description), chunks, start + offset, count);
    }

    @Override
    public void close() {}
}
