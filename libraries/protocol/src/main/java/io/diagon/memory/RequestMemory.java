package io.diagon.memory;

import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** The heap that one request has reserved in the breaker. {@link #close} releases it. Thread-safe. */
public final class RequestMemory implements MemoryAccount, AutoCloseable {

    /** The failures of a request may take so many encoded bytes, and {@link #MEAN_FAILURE_BYTES} more for each one. */
    private static final long FIRST_FAILURE_BYTES = 128 << 10;

    private static final long MEAN_FAILURE_BYTES = 512;

    private final RequestBreaker breaker;
    private final List<RequestMemory> parts = new ArrayList<>();
    private final List<Runnable> onClose = new ArrayList<>();
    private final String user;
    private final CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    private long held;
    private long released;
    private long failureRoom = FIRST_FAILURE_BYTES;
    private boolean closed;

    RequestMemory(RequestBreaker breaker, String user) {
        this.breaker = breaker;
        this.user = user;
    }

    /** The user whose share the request uses; see {@link FairShare#NO_USER}. */
    public String user() {
        return user;
    }

    /** Memory of a part of the request that can be released earlier. It is released with the request at the latest. */
    public synchronized RequestMemory part() {
        RequestMemory part = breaker.open(user);
        parts.add(part);
        onAbandon(part::abandon);
        if (closed) {
            part.close();
        }
        return part;
    }

    @Override
    public void add(long bytes, String label) {
        RequestScope.current().onReserve(bytes);
        reserve(bytes, label);
    }

    private synchronized void reserve(long bytes, String label) {
        if (closed) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "request was answered already");
        }
        breaker.add(user, bytes, label);
        held += bytes;
    }

    /**
     * Also shortens the failure if those before it were long. The receiver of a response has paid by the number of its
     * items, and cannot refuse the results of writes.
     */
    @Override
    public Failure paid(Failure failure) {
        return takeFailureRoom(failure.getSerializedSize())
                ? MemoryAccount.super.paid(failure)
                : GrpcFailures.shortened(failure, SHORT_FAILURE_BYTES);
    }

    private synchronized boolean takeFailureRoom(long bytes) {
        failureRoom += MEAN_FAILURE_BYTES;
        boolean fits = bytes <= failureRoom;
        failureRoom -= fits ? bytes : MEAN_FAILURE_BYTES;
        return fits;
    }

    /** Returns bytes that {@link #add} has reserved. */
    public synchronized void release(long bytes) {
        if (!closed) {
            breaker.release(user, bytes);
            held -= bytes;
            released += bytes;
        }
    }

    /** The breaker that all requests of the node share. */
    public RequestBreaker breaker() {
        return breaker;
    }

    /** Runs the action when the memory is released: the request was answered. */
    public synchronized void onClose(Runnable action) {
        if (closed) {
            action.run();
        } else {
            onClose.add(action);
        }
    }

    /** The client has gone. The memory stays reserved until the work has ended. */
    public void abandon() {
        abandoned.complete(true);
    }

    /** Runs the action when the client has gone before the answer. */
    public void onAbandon(Runnable action) {
        var _ = abandoned.thenRun(action);
    }

    /** How much is reserved now. */
    public synchronized long bytes() {
        return closed ? 0 : withParts(RequestMemory::bytes);
    }

    /** How much was reserved in all, also after the release. */
    public synchronized long totalBytes() {
        return released + withParts(RequestMemory::totalBytes);
    }

    private long withParts(ToLongFunction<RequestMemory> bytes) {
        return parts.isEmpty() ? held : held + parts.stream().mapToLong(bytes).sum();
    }

    /** Whether the memory was released. {@link #add} then fails with TASK_CANCELLED. */
    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            breaker.release(user, held);
            parts.forEach(RequestMemory::close);
            onClose.forEach(Runnable::run);
            onClose.clear(); // the actions may hold the whole request
        }
    }
}
