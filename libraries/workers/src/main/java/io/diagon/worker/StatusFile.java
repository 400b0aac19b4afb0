package io.diagon.worker;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A few bytes that a worker and its node both map. The worker writes them without allocating, so also with a full heap.
 * The node still reads them after the worker has ended.
 */
final class StatusFile {
    private static final int HEARTBEATS = 0;
    private static final int BLAMED_CALL = 8;
    private static final int BLAMED_OWNER = 16;
    private static final int REASON = 24;
    private static final int BYTES = 32;

    private final ByteBuffer bytes;

    /** @param socket the path of the worker's socket */
    StatusFile(Path socket) throws IOException {
        try (FileChannel file = FileChannel.open(
                beside(socket), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(BYTES)); // a full disk fails here, and not at a write to the mapping
            bytes = file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
        }
    }

    static Path beside(Path socket) {
        return Path.of(socket + ".status");
    }

    /** Stands for an owner, whose name may have any length. */
    static long keyOf(String owner) {
        return Hashing.sha256().hashUnencodedChars(owner).asLong();
    }

    void beat() {
        bytes.putLong(HEARTBEATS, heartbeats() + 1);
    }

    /** 0 until the worker takes calls. */
    long heartbeats() {
        return bytes.getLong(HEARTBEATS);
    }

    @SuppressWarnings("EnumOrdinal") // both processes have the same class
    void blame(long call, long ownerKey, CancelReason reason) {
        bytes.putLong(BLAMED_OWNER, ownerKey).putInt(REASON, reason.ordinal()).putLong(BLAMED_CALL, call);
    }

    /** 0: none. */
    long blamedCall() {
        return bytes.getLong(BLAMED_CALL);
    }

    long blamedOwner() {
        return bytes.getLong(BLAMED_OWNER);
    }

    @SuppressWarnings("EnumOrdinal")
    CancelReason reason() {
        return CancelReason.values()[bytes.getInt(REASON)];
    }
}
