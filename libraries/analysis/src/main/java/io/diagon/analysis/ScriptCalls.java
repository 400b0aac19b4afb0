package io.diagon.analysis;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.diagon.block.ScriptHost;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.worker.ScriptCall;
import io.diagon.protocol.worker.ScriptReply;
import io.diagon.protocol.worker.TextWork;
import io.diagon.protocol.worker.TextWorkResult;
import io.diagon.script.sandbox.Sandbox;
import io.diagon.worker.CancelReason;
import io.diagon.worker.FrameSocket;
import io.diagon.worker.WorkerCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the script calls of one request on one shard to the worker. They are one call of the supervisor, because the
 * worker keeps the open scripts and their states. For one thread.
 */
final class ScriptCalls implements ScriptHost {
    /** A block brings the columns that its script has read before, so it mostly needs one round trip. */
    private static final int MAX_SENT_COLUMNS = 16;

    /** Of all scripts together: a percolator opens any number of them, and no account pays for the names. */
    private static final int MAX_KEPT_NAMES = 1024;

    private static final long CHECK_MILLIS = 50;

    private final FrameSocket socket;
    private final RequestBreaker messages;
    private final BooleanSupplier isOverdue;
    private final Map<Integer, List<String>> columnsByHandle = new HashMap<>();
    private int keptNames;
    /** Pays for the last reply, until the engine has copied it. */
    private RequestMemory memory;
    /** After a failure, the socket is in the middle of a call. */
    private @Nullable RuntimeException failure;
    /** A compiler does not react to a cancellation, which would then end the worker. Its CPU time has a limit. */
    private volatile boolean isCancellable;

    /** @param isOverdue is also called by another thread */
    ScriptCalls(FrameSocket socket, RequestBreaker messages, BooleanSupplier isOverdue) {
        this.socket = socket;
        this.messages = messages;
        this.isOverdue = isOverdue;
        this.memory = messages.open();
    }

    /** Starts the work, runs the request, and ends the work. */
    TextWorkResult run(WorkerCall call, TextWork work, Consumer<ScriptHost> request) throws IOException {
        Runnable check = () -> {
            if (isCancellable && isOverdue.getAsBoolean()) {
                call.cancel(CancelReason.DEADLINE);
            }
        };
        Future<?> checks = ForkJoinPool.commonPool()
                .scheduleWithFixedDelay(check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        try {
            socket.sendLater(work.toByteString());
            request.accept(this);
            requireNoFailure();
            return exchange(ScriptCall.getDefaultInstance(), TextWorkResult.parser());
        } catch (SearchException | UncheckedIOException failed) {
            if (failure instanceof UncheckedIOException lost) {
                throw lost.getCause();
            }
            throw failed;
        } finally {
            checks.cancel(false);
            memory.close();
        }
    }

    private void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public ScriptReply answer(ScriptCall call, Columns columns) {
        requireNoFailure();
        isCancellable = !call.hasOpen();
        try {
            if (isOverdue.getAsBoolean()) {
                throw Sandbox.outOfTime();
            }
            List<String> known = columnsByHandle.getOrDefault(call.getHandle(), new ArrayList<>());
            ScriptCall.Builder first = call.toBuilder();
            if (call.hasRun()) {
                known.forEach(name -> first.getRunBuilder().addColumns(columns.read(name, 0, memory)));
            }
            ScriptReply reply = exchange(first.build(), ScriptReply.parser());
            while (reply.hasRead()) {
                ScriptReply.Read read = reply.getRead();
                boolean hasRoom = known.size() < MAX_SENT_COLUMNS && keptNames < MAX_KEPT_NAMES;
                if (read.getFrom() == 0 && hasRoom && isShort(read.getNameBytes())) {
                    known.add(read.getName());
                    columnsByHandle.put(call.getHandle(), known);
                    keptNames++;
                }
                reply = exchange(columns.read(read.getName(), read.getFrom(), memory), ScriptReply.parser());
            }
            return reply;
        } catch (IOException lost) {
            failure = new UncheckedIOException(lost);
            throw failure;
        } catch (SearchException failed) {
            failure = failed;
            throw failed;
        } finally {
            isCancellable = false;
        }
    }

    /** A script may compute a name of any length, and no account pays for the kept names. */
    private static boolean isShort(ByteString name) {
        return name.size() <= 256;
    }

    private <T> T exchange(Message message, Parser<T> parser) throws IOException {
        socket.send(message.toByteString());
        memory.close();
        memory = messages.open();
        return FrameSocket.parse(socket.receive(memory), parser);
    }
}
