package io.diagon.engine;

import io.diagon.analysis.TextCaller;
import io.diagon.analysis.TextLibrary;
import io.diagon.analysis.TextWorker;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Passes the engine's requests for tokens, dates and regular expressions to the {@link TextLibrary} of this process.
 */
public final class NativeTexts {
    public static final TextWorker WORKER = new TextWorker();
    public static final TextLibrary LIBRARY = new TextLibrary(WORKER);

    /** A text is on the heap as bytes, as characters and as tokens. */
    static final long MAX_REQUEST_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    private NativeTexts() {}

    /**
     * Calls the engine from a thread that must not wait. The calls fail with {@code WORKER_THREAD_REQUIRED} instead of
     * waiting for the worker or the disk, after about 10 ms, and for large inputs.
     */
    public static <T> T onEventLoop(Supplier<T> calls) {
        return TextCaller.withoutWaiting(calls);
    }

    static boolean isOnEventLoop() {
        return !TextCaller.mayWait();
    }

    /** Makes a call of the engine, which knows whether it is within {@link #onEventLoop}. */
    static int readingPages(IntSupplier call) {
        if (TextCaller.mayWait()) {
            return call.getAsInt();
        }
        DiagonLibrary.diagon_set_event_loop(1);
        try {
            return call.getAsInt();
        } finally {
            DiagonLibrary.diagon_set_event_loop(0);
        }
    }

    /** Returns the address of a {@code diagon_text_library}. */
    static long upcall() {
        FunctionDescriptor signature = FunctionDescriptor.of(
                ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG);
        return Upcalls.addressOf(NativeTexts.class, signature);
    }

    /** Must not throw: an exception that leaves an upcall ends the process. */
    static int onCall(long request, long length, long response) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument answer = call.argument(answer(request, length));
            return DiagonLibrary.diagon_text_return(response, answer.address(), answer.length());
        } catch (Throwable e) {
            LoggerFactory.getLogger(NativeTexts.class).error("the text library has failed", e);
            return 1;
        }
    }

    private static TextResponse answer(long address, long length) throws IOException {
        if (length > MAX_REQUEST_BYTES) {
            return failure(ErrorCode.CIRCUIT_BREAKING, "the heap is too small to analyze [" + length + "] bytes");
        }
        ByteBuffer bytes = MemorySegment.ofAddress(address).reinterpret(length).asByteBuffer();
        if (length < NativeInput.LARGE_BYTES) {
            return LIBRARY.answer(TextRequest.parseFrom(bytes));
        }
        try (RequestMemory memory = WORKER.openMemory()) {
            memory.add(MessageHeap.of(TextRequest.getDescriptor(), NativeInput.of(bytes)) - length, "<texts>");
            return LIBRARY.answer(TextRequest.parseFrom(NativeInput.of(bytes)));
        } catch (SearchException refused) {
            return TextResponse.newBuilder().setFailure(refused.toFailure()).build();
        }
    }

    private static TextResponse failure(ErrorCode code, String reason) {
        return TextResponse.newBuilder()
                .setFailure(Failure.newBuilder().setCode(code.number()).setReason(reason))
                .build();
    }
}
