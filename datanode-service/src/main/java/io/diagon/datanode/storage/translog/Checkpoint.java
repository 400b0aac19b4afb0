package io.diagon.datanode.storage.translog;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The generations of the log, and how much of the newest one is certainly on the disk. It fits into one disk sector and
 * is overwritten in place after each sync of the log, without a sync of its own. After a loss of power it may be behind
 * the log, but never ahead of it.
 *
 * @param minGeneration the oldest generation that is needed
 * @param generation the newest generation, which is written to
 * @param syncedPosition synced bytes of the newest generation
 */
record Checkpoint(long minGeneration, long generation, long syncedPosition) {
    static final String FILE_NAME = "translog.checkpoint";
    static final int BYTES = 40;
    private static final long MAGIC = 0x44474E434B505431L; // "DGNCKPT1"

    byte[] encode() {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES)
                .putLong(MAGIC)
                .putLong(minGeneration)
                .putLong(generation)
                .putLong(syncedPosition);
        return buffer.putLong(checksum(buffer.array())).array();
    }

    static Checkpoint read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length != BYTES) {
            throw corrupt(file);
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        long magic = buffer.getLong();
        Checkpoint checkpoint = new Checkpoint(buffer.getLong(), buffer.getLong(), buffer.getLong());
        if (magic != MAGIC || buffer.getLong() != checksum(bytes)) {
            throw corrupt(file);
        }
        return checkpoint;
    }

    private static long checksum(byte[] bytes) {
        return Integer.toUnsignedLong(DurableFiles.checksum(ByteBuffer.wrap(bytes, 0, BYTES - Long.BYTES)));
    }

    private static SearchException corrupt(Path file) {
        return new SearchException(ErrorCode.CORRUPT_INDEX, "translog checkpoint is damaged [" + file + "]");
    }
}
