package io.diagon.datanode.storage.quarantine;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Records the calls into the engine that are under way, in a memory-mapped file. The mapped pages belong to the
 * operating system, so they survive a process that dies in a call. Nothing is synced, because a loss of power is not a
 * crash of the engine. An entry costs two stores and the copies of two names and of the beginning of the request.
 * Thread-safe.
 *
 * <p>Layout, native byte order: a header of {@link #HEADER_BYTES} bytes and {@link #SLOTS} slots. The header has the
 * path of the virtual machine's crash report (length, UTF-8) and, at its end, the format (8), whether the process was
 * shut down (8) and its start in milliseconds (8). A slot has the owner (8, thread id, 0: free), phase (4), shard
 * number (4), index uuid (length 4, UTF-8), thread name (length 4, UTF-8; empty for a virtual thread), and the
 * beginning of the request (length 4, protobuf).
 */
public final class CallJournal {
    static final int HEADER_BYTES = 4096;
    static final int SLOTS = 512;
    static final int SLOT_BYTES = 2048;
    private static final long FORMAT = 2;
    private static final int BYTES = HEADER_BYTES + SLOTS * SLOT_BYTES;
    private static final int BEGUN = HEADER_BYTES - Long.BYTES;
    private static final int SHUT_DOWN = BEGUN - Long.BYTES;
    private static final int FORMAT_AT = SHUT_DOWN - Long.BYTES;
    private static final int PATH_BYTES = FORMAT_AT - Integer.BYTES;
    private static final int PHASE = 8;
    private static final int NUMBER = 12;
    private static final int UUID = 16;
    private static final int UUID_BYTES = 44;
    private static final int THREAD = UUID + Integer.BYTES + UUID_BYTES;
    private static final int THREAD_BYTES = 60;
    private static final int REQUEST = THREAD + Integer.BYTES + THREAD_BYTES;
    private static final int REQUEST_BYTES = SLOT_BYTES - REQUEST - Integer.BYTES;
    private static final int PROBES = 16;
    private static final int NO_SLOT = -1;
    private static final VarHandle OWNER = ValueLayout.JAVA_LONG.varHandle();

    private final MemorySegment memory;

    private CallJournal(MemorySegment memory) {
        this.memory = memory;
    }

    /**
     * A call that was under way when the process ended.
     *
     * @param thread empty: a virtual thread
     * @param request the shape of the request, without the values of the user; empty: calls of this phase have no
     *     request
     */
    record Call(ShardKey shard, Phase phase, String thread, String request) {}

    /** Writes the request of a call. */
    @FunctionalInterface
    interface Request {
        Request NONE = output -> {};

        void writeTo(OutputStream output) throws IOException;

        /** {@link ByteString#writeTo} would copy the whole request for each call. */
        static Request of(ByteString encoded) {
            return encoded.substring(0, Math.min(encoded.size(), REQUEST_BYTES))::writeTo;
        }
    }

    /**
     * The process that wrote the journal.
     *
     * @param crashReport where the virtual machine writes the report of a crash
     * @param startMillis start of the process
     * @param shutDown whether the process was shut down
     * @param calls calls that were under way when the process ended
     */
    record PreviousProcess(Path crashReport, long startMillis, boolean shutDown, List<Call> calls) {}

    /** A shard as the journal stores it. */
    static final class Entry {
        private final int number;
        private final byte[] uuid;

        Entry(ShardKey key) {
            this.number = key.number();
            this.uuid = key.indexUuid().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Creates an empty journal, in place of an older one. */
    public static CallJournal begin(Path file, Path crashReport) throws IOException {
        MemorySegment memory = map(file);
        byte[] path = crashReport.toString().getBytes(StandardCharsets.UTF_8);
        put(memory, 0, path, PATH_BYTES);
        memory.set(ValueLayout.JAVA_LONG, FORMAT_AT, FORMAT);
        memory.set(ValueLayout.JAVA_LONG, BEGUN, System.currentTimeMillis());
        return new CallJournal(memory);
    }

    /** Reads the journal of an earlier process; empty: it has another format. */
    static Optional<PreviousProcess> read(Path file) throws IOException {
        // A truncated file is padded with free slots.
        byte[] bytes = Arrays.copyOf(Files.readAllBytes(file), BYTES);
        MemorySegment memory = Arena.ofAuto().allocate(BYTES, Long.BYTES);
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, 0, BYTES);
        if (memory.get(ValueLayout.JAVA_LONG, FORMAT_AT) != FORMAT) {
            return Optional.empty();
        }
        List<Call> calls = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            long at = offset(slot);
            if (memory.get(ValueLayout.JAVA_LONG, at) != 0) {
                Phase phase = Phase.of(memory.get(ValueLayout.JAVA_INT, at + PHASE));
                byte[] request = get(memory, at + REQUEST, REQUEST_BYTES);
                calls.add(new Call(
                        new ShardKey(
                                text(memory, at + UUID, UUID_BYTES), memory.get(ValueLayout.JAVA_INT, at + NUMBER)),
                        phase,
                        text(memory, at + THREAD, THREAD_BYTES),
                        phase.describe(request, request.length == REQUEST_BYTES)));
            }
        }
        return Optional.of(new PreviousProcess(
                Path.of(text(memory, 0, PATH_BYTES)),
                memory.get(ValueLayout.JAVA_LONG, BEGUN),
                memory.get(ValueLayout.JAVA_LONG, SHUT_DOWN) != 0,
                calls));
    }

    /** Records that the process is shut down. Calls that are still under way then are no sign of a crash. */
    public void shutDown() {
        memory.set(ValueLayout.JAVA_LONG, SHUT_DOWN, 1);
    }

    /**
     * Maps a file of zeros. The zeros are written, because a store to a page of a sparse file kills the process when
     * the disk is full. They overwrite the old file, so that a node can start on a full disk.
     */
    private static MemorySegment map(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(BYTES);
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
            // Never unmapped explicitly: a call may end after the node is closed.
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES, Arena.ofAuto());
        }
    }

    /**
     * Records that this thread calls the engine. Returns the slot for {@link #exit}. If too many calls are under way,
     * some are not recorded.
     */
    int enter(Entry shard, Phase phase, Request request) {
        Thread thread = Thread.currentThread();
        long owner = thread.threadId();
        for (int probe = 0; probe < PROBES; probe++) {
            int slot = (int) ((owner + probe) % SLOTS);
            long at = offset(slot);
            if (OWNER.compareAndSet(memory, at, 0L, owner)) {
                memory.set(ValueLayout.JAVA_INT, at + PHASE, phase.number());
                memory.set(ValueLayout.JAVA_INT, at + NUMBER, shard.number);
                put(memory, at + UUID, shard.uuid, UUID_BYTES);
                String name = thread.isVirtual() ? "" : thread.getName();
                put(memory, at + THREAD, name.getBytes(StandardCharsets.UTF_8), THREAD_BYTES);
                put(at + REQUEST, request);
                return slot;
            }
        }
        return NO_SLOT;
    }

    void exit(int slot) {
        if (slot != NO_SLOT) {
            OWNER.setRelease(memory, offset(slot), 0L);
        }
    }

    private static long offset(int slot) {
        return HEADER_BYTES + (long) slot * SLOT_BYTES;
    }

    private static void put(MemorySegment memory, long at, byte[] bytes, int capacity) {
        int length = Math.min(bytes.length, capacity);
        memory.set(ValueLayout.JAVA_INT, at, length);
        MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, at + Integer.BYTES, length);
    }

    private void put(long at, Request request) {
        memory.set(ValueLayout.JAVA_INT, at, 0);
        try {
            request.writeTo(new RequestPrefix(at));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Stores as much of a request as fits into a slot, and its length. */
    private final class RequestPrefix extends OutputStream {
        private final long at;
        private int length;

        RequestPrefix(long at) {
            this.at = at;
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            int kept = Math.min(count, REQUEST_BYTES - length);
            if (kept > 0) {
                MemorySegment.copy(bytes, from, memory, ValueLayout.JAVA_BYTE, at + Integer.BYTES + length, kept);
                length += kept;
                memory.set(ValueLayout.JAVA_INT, at, length);
            }
        }
    }

    private static byte[] get(MemorySegment memory, long at, int capacity) {
        int length = Math.clamp(memory.get(ValueLayout.JAVA_INT, at), 0, capacity);
        return memory.asSlice(at + Integer.BYTES, length).toArray(ValueLayout.JAVA_BYTE);
    }

    private static String text(MemorySegment memory, long at, int capacity) {
        return new String(get(memory, at, capacity), StandardCharsets.UTF_8);
    }
}
