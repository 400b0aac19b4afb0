package io.diagon.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.LongBinaryOperator;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One call into the engine, with the memory outside the heap for its arguments and its answer. Owned by one thread.
 * Most calls need no more than a block from the pool.
 */
final class NativeCall implements AutoCloseable {
    /** sizeof(diagon_buffer): an address and a length. */
    private static final int BUFFER_BYTES = 16;

    /** The part of a block that arguments leave free for the answer. */
    private static final int ANSWER_BYTES = CallMemory.BLOCK_BYTES / 2;

    /** The largest answer that is copied to the heap. */
    private static final long MAX_ANSWER_BYTES =
            (long) Math.min(1 << 30, Runtime.getRuntime().maxMemory() * 0.4);

    /** The copies of large requests. Each shard of a search has its own, before the engine can count it. */
    private static final FairShare REQUEST_COPIES =
            new FairShare(() -> Runtime.getRuntime().maxMemory() / 2);

    private final CallMemory.@Nullable Block block = CallMemory.borrow();
    /** For arguments that do not fit into the block. */
    private @Nullable Arena arena;

    private int used;
    /** Of {@link #REQUEST_COPIES}. */
    private long acquired;

    private boolean closed;

    /** A native function that reads a message at an address and writes its answer to {@code out}. */
    interface Exchange {
        int call(long address, long length, long out);
    }

    static <T extends Message> T exchange(MessageLite request, Exchange function, Parser<T> parser) {
        try (NativeCall call = new NativeCall()) {
            Argument argument = call.argument(request);
            Result out = call.answer();
            check(function.call(argument.address(), argument.length(), out.address()));
            return call.take(out, parser);
        }
    }

    /** Calls a function with the address and the length of a message. */
    static void send(MessageLite request, LongBinaryOperator function) {
        try (NativeCall call = new NativeCall()) {
            Argument argument = call.argument(request);
            check((int) function.applyAsLong(argument.address(), argument.length()));
        }
    }

    /** Calls a function with the address of a {@code diagon_buffer} for its answer. */
    static <T extends Message> T receive(LongToIntFunction function, Parser<T> parser) {
        return exchange(Empty.getDefaultInstance(), (_, _, out) -> function.applyAsInt(out), parser);
    }

    /** Calls a function with the address of an integer, and returns whether it has set that. */
    static boolean flag(LongToIntFunction function) {
        try (NativeCall call = new NativeCall()) {
            Result out = call.result();
            check(function.applyAsInt(out.address()));
            return out.getInt() != 0;
        }
    }

    /** An argument. Its address is valid until the call is closed. */
    record Argument(long address, long length) {}

    Argument argument(MessageLite message) {
        int size = message.getSerializedSize();
        Space space = allocate(size);
        try {
            CodedOutputStream output = CodedOutputStream.newInstance(space.buffer);
            message.writeTo(output);
            output.flush();
        } catch (IOException e) {
            throw new SearchException(ErrorCode.INTERNAL, "message does not fit its own size [" + size + "]", e);
        }
        return new Argument(space.address, size);
    }

    Argument argument(ByteString bytes) {
        Space space = allocate(bytes.size());
        bytes.copyTo(space.buffer);
        return new Argument(space.address, bytes.size());
    }

    /** The argument of a call that only reads. Fails with {@code CIRCUIT_BREAKING} if its user has too many copies. */
    Argument request(ByteString bytes) {
        if (bytes.size() >= NativeInput.LARGE_BYTES) {
            if (!REQUEST_COPIES.tryAcquireOrAlone(CurrentUser.name(), bytes.size())) {
                throw new SearchException(
                        ErrorCode.CIRCUIT_BREAKING,
                        "Data too large, too many shards search with a request of [" + bytes.size()
                                + "] bytes at once; lower [max_concurrent_shard_requests]");
            }
            acquired += bytes.size();
        }
        return argument(bytes);
    }

    Argument argument(String text) {
        return argument(ByteString.copyFrom(text, StandardCharsets.UTF_8));
    }

    /** The length counts elements. */
    Argument argument(int[] values) {
        Space space = allocate(values.length * Integer.BYTES);
        space.buffer.asIntBuffer().put(values);
        return new Argument(space.address, values.length);
    }

    /** Allocates a result of up to 8 bytes, all 0. */
    Result result() {
        Space space = allocate(Long.BYTES);
        space.buffer.putLong(space.buffer.position(), 0);
        return new Result(space.buffer, space.buffer.position(), space.address, false);
    }

    /** Allocates a {@code diagon_buffer} with the rest of the block. To be called after the arguments are written. */
    Result answer() {
        int before = used;
        Space space = allocate(BUFFER_BYTES);
        int at = space.buffer.position();
        boolean room = used != before;
        space.buffer.putLong(at, room ? space.address + BUFFER_BYTES : 0);
        space.buffer.putLong(at + Long.BYTES, room ? CallMemory.BLOCK_BYTES - used : 0);
        used = CallMemory.BLOCK_BYTES;
        return new Result(space.buffer, at, space.address, room);
    }

    /**
     * Memory that the engine writes to.
     *
     * @param room whether memory for an answer follows it
     */
    record Result(ByteBuffer buffer, int at, long address, boolean room) {
        int getInt() {
            return buffer.getInt(at);
        }

        long getLong() {
            return buffer.getLong(at);
        }

        private long answerAddress() {
            return buffer.getLong(at);
        }

        private long answerLength() {
            return buffer.getLong(at + Long.BYTES);
        }

        private boolean inPlace() {
            return room && answerAddress() == address + BUFFER_BYTES;
        }
    }

    static void check(int code) {
        if (code == 0) {
            return;
        }
        try (Arena place = Arena.ofConfined()) {
            MemorySegment message = place.allocate(DiagonLibrary.diagon_last_error(0, 0));
            var _ = DiagonLibrary.diagon_last_error(message.address(), message.byteSize());
            throw new SearchException(
                    ErrorCode.of(code),
                    StandardCharsets.UTF_8.decode(message.asByteBuffer()).toString());
        }
    }

    /** Copies the answer to the heap, and frees the engine's memory of it. */
    ByteString takeBytes(Result answer) {
        try {
            AnswerMemory.reserve(answer.answerLength(), answer::answerLength);
            return ByteString.copyFrom(bytes(answer));
        } finally {
            free(answer);
        }
    }

    /** Parses the answer, and frees the engine's memory of it. */
    <T extends Message> T take(Result answer, Parser<T> parser) {
        try {
            ByteBuffer encoded = bytes(answer);
            AnswerMemory.reserve(encoded.remaining(), () -> MessageHeap.of(typeOf(parser), NativeInput.of(encoded)));
            return parser.parseFrom(NativeInput.of(encoded));
        } catch (InvalidProtocolBufferException e) {
            throw new SearchException(ErrorCode.INTERNAL, "the engine's answer is malformed", e);
        } finally {
            free(answer);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (arena != null) {
            arena.close();
        }
        if (acquired > 0) {
            REQUEST_COPIES.release(CurrentUser.name(), acquired);
        }
        if (block != null) {
            CallMemory.release(block);
        }
    }

    /** The bytes between position and limit of a buffer in native byte order. */
    private record Space(ByteBuffer buffer, long address) {}

    @SuppressWarnings("MustBeClosedChecker") // close does
    private Space allocate(int size) {
        if (block != null && size <= CallMemory.BLOCK_BYTES - ANSWER_BYTES - used) {
            int at = used;
            used += (size + Long.BYTES - 1) & -Long.BYTES;
            return new Space(block.buffer().limit(at + size).position(at), block.address() + at);
        }
        if (arena == null) {
            arena = Arena.ofConfined();
        }
        MemorySegment memory = arena.allocate(Math.max(1, size), Long.BYTES);
        return new Space(memory.asSlice(0, size).asByteBuffer().order(ByteOrder.nativeOrder()), memory.address());
    }

    /** Fails with {@code CIRCUIT_BREAKING} if the answer is too large for the heap. */
    static int requireFits(long length) {
        if (length > MAX_ANSWER_BYTES) {
            try (RequestMemory heap = new RequestBreaker(() -> MAX_ANSWER_BYTES).open()) {
                heap.add(length, "<engine_answer>");
            }
        }
        return (int) length;
    }

    private static Descriptor typeOf(Parser<? extends Message> parser) {
        try {
            return parser.parseFrom(ByteString.EMPTY).getDescriptorForType();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("no message has required fields", e);
        }
    }

    private ByteBuffer bytes(Result answer) {
        int length = requireFits(answer.answerLength());
        if (answer.inPlace()) {
            return answer.buffer().limit(answer.at() + BUFFER_BYTES + length).position(answer.at() + BUFFER_BYTES);
        }
        return MemorySegment.ofAddress(answer.answerAddress())
                .reinterpret(length)
                .asByteBuffer();
    }

    private static void free(Result answer) {
        if (!answer.inPlace()) {
            DiagonLibrary.diagon_buffer_free(answer.address());
        }
    }
}
