package io.diagon.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.block.BlockColumn;
import io.diagon.block.DocumentBlock;
import io.diagon.block.ScriptHost;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.script.ScriptValues;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the script calls of the native engine to a {@link ScriptHost}. */
public final class NativeScripts {
    // The members of diagon_script_call, and its operations
    private static final int OPERATION = 0;
    private static final int SCRIPT = 1;
    private static final int SCRIPT_LENGTH = 2;
    private static final int HANDLE = 3;
    private static final int NEEDS_SCORES = 4;
    private static final int COUNT = 5;
    private static final int SCORES = 6;
    private static final int BUCKETS = 7;
    private static final int NUMBERS = 8;
    private static final int MEMBERS = 9;
    private static final int OPEN = 0;
    private static final int COMBINE = 2;
    private static final int MAX_BLOCK = 1024;
    private static final String STORED = "..stored\n";
    /** Each shard of a search copies a script with its parameters to the heap, and parses it there. */
    private static final long MAX_SCRIPT_BYTES = Runtime.getRuntime().maxMemory() / 64;

    /** For all columns that a script reads of one block. */
    private static final long MAX_COLUMN_BYTES =
            Math.max(32 << 20, Runtime.getRuntime().maxMemory() / 8);

    private static final ScopedValue<NativeScripts> CURRENT = ScopedValue.newInstance();
    private static final long UPCALL = upcall();

    private final ScriptHost host;
    private final double[] results = new double[MAX_BLOCK];
    private @Nullable Throwable failure;

    private NativeScripts(ScriptHost host) {
        this.host = host;
    }

    /**
     * Runs a search or fetch whose scripts go to the host. Needs a platform thread. Rethrows the exception of a script
     * that fails.
     */
    public static <T> T with(ScriptHost host, Supplier<T> request) {
        NativeScripts scripts = new NativeScripts(host);
        DiagonLibrary.diagon_script_set_host(UPCALL);
        try {
            return ScopedValue.where(CURRENT, scripts).call(request::get);
        } catch (SearchException failed) {
            throw switch (scripts.failure) {
                case null -> failed;
                case SearchException known -> known;
                default ->
                    new SearchException(
                            ErrorCode.INTERNAL, "unexpected failure [" + scripts.failure + "]", scripts.failure);
            };
        } finally {
            DiagonLibrary.diagon_script_set_host(0);
        }
    }

    private static long upcall() {
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG);
        return Upcalls.addressOf(NativeScripts.class, signature);
    }

    /** Must not throw: an exception that leaves an upcall ends the process. */
    static int onCall(long address) {
        NativeScripts scripts = CURRENT.get();
        try {
            scripts.answer(
                    new Call(MemorySegment.ofAddress(address).reinterpret((long) MEMBERS * Long.BYTES), scripts.host));
            return 0;
        } catch (Throwable e) {
            scripts.failure = e;
            return 1;
        }
    }

    private void answer(Call call) throws InvalidProtocolBufferException {
        int handle = (int) call.get(HANDLE);
        if (call.get(OPERATION) == OPEN) {
            if (call.get(SCRIPT_LENGTH) > MAX_SCRIPT_BYTES) {
                throw SearchException.invalid(
                        "a script with its parameters has more than [" + MAX_SCRIPT_BYTES + "] bytes");
            }
            handle = host.open(ScriptField.parseFrom(
                    call.array(SCRIPT, call.get(SCRIPT_LENGTH)).toArray(ValueLayout.JAVA_BYTE)));
            call.members.setAtIndex(ValueLayout.JAVA_LONG, HANDLE, handle);
            call.members.setAtIndex(ValueLayout.JAVA_LONG, NEEDS_SCORES, host.needsScores(handle) ? 1 : 0);
        } else if (call.get(OPERATION) == COMBINE) {
            call.answer(ScriptValues.newBuilder()
                    .addTexts(host.combine(handle, call.bucket(0)))
                    .build()
                    .toByteString());
        } else if (call.get(NUMBERS) == 0) {
            call.answer(host.values(handle, call));
        } else {
            host.numbers(handle, call, results);
            MemorySegment.copy(
                    results,
                    0,
                    call.array(NUMBERS, call.get(COUNT) * Double.BYTES),
                    ValueLayout.JAVA_DOUBLE,
                    0,
                    call.size());
        }
    }

    private static final class Call implements DocumentBlock {
        private final MemorySegment members;
        private final ScriptHost host;
        private final int size;
        private final MemorySegment scores;
        private final MemorySegment buckets;
        private final Map<String, BlockColumn> columns = new HashMap<>();
        private long columnBytes;

        Call(MemorySegment members, ScriptHost host) {
            this.host = host;
            this.members = members;
            this.size = (int) get(COUNT);
            this.scores = array(SCORES, (long) size * Double.BYTES);
            this.buckets = array(BUCKETS, Math.max(1L, size) * Integer.BYTES);
        }

        long get(int member) {
            return members.getAtIndex(ValueLayout.JAVA_LONG, member);
        }

        MemorySegment array(int member, long bytes) {
            return MemorySegment.ofAddress(get(member)).reinterpret(bytes);
        }

        void answer(ByteString values) {
            try (NativeCall call = new NativeCall()) {
                NativeCall.Argument encoded = call.argument(values);
                NativeCall.check(
                        DiagonLibrary.diagon_script_return(members.address(), encoded.address(), encoded.length()));
            }
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public double score(int document) {
            return scores.address() == 0 ? 0 : (float) scores.getAtIndex(ValueLayout.JAVA_DOUBLE, document);
        }

        @Override
        public int bucket(int document) {
            return buckets.address() == 0 ? 0 : buckets.getAtIndex(ValueLayout.JAVA_INT, document);
        }

        @Override
        public @Nullable BlockColumn column(String field) {
            // The engine frees these values before the end of the block.
            return field.equals("_source") || field.startsWith(STORED)
                    ? null
                    : columns.computeIfAbsent(field, this::readColumn);
        }

        private @Nullable BlockColumn readColumn(String field) {
            if (columnBytes > MAX_COLUMN_BYTES) {
                throw new SearchException(
                        ErrorCode.SCRIPT,
                        "the fields that a script reads have more than [" + MAX_COLUMN_BYTES + "] bytes");
            }
            BlockColumn column = read(field, 0, size);
            columnBytes += column == null ? 0 : column.heapBytes() + 2L * field.length();
            return column;
        }

        @Override
        public String type(String field) {
            BlockColumn type = read("..type\n" + field, 0, 1);
            return type == null ? "" : new String(type.bytes(0), StandardCharsets.UTF_8);
        }

        @Override
        public byte @Nullable [] stored(String field, int document) {
            BlockColumn encoded = read(STORED + field, document, 1);
            return encoded == null ? null : encoded.bytes(0);
        }

        @Override
        public ByteString source(int document) {
            return UnsafeByteOperations.unsafeWrap(
                    Objects.requireNonNull(read("_source", document, 1)).bytes(0));
        }

        private @Nullable BlockColumn read(String field, int from, int count) {
            try (NativeCall call = new NativeCall();
                    Arena arena = Arena.ofConfined()) {
                NativeCall.Argument name = call.argument(ByteString.copyFromUtf8(field));
                MemorySegment out = arena.allocate(ValueLayout.JAVA_LONG, 3);
                NativeCall.check(DiagonLibrary.diagon_script_read(
                        members.address(), name.address(), name.length(), from, count, out.address()));
                long[] column = out.toArray(ValueLayout.JAVA_LONG);
                return column[0] == 0
                        ? null
                        : new BlockColumn(
                                ValueFormat.Kind.forNumber((int) column[0]),
                                column[1],
                                column[2],
                                count,
                                host::expectHeap);
            }
        }
    }
}
