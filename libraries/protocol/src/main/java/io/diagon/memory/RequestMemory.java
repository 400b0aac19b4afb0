package io.diagon.memory;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.ArrayList;
import java.util.List;

/** The heap that one request has reserved in the breaker. {@link #close} releases it. Thread-safe. */
public final class RequestMemory implements AutoCloseable {
    private final RequestBreaker breaker;
    private final List<RequestMemory> parts = new ArrayList<>();
    private final List<Runnable> onClose = new ArrayList<>();
    private long held;
    private boolean closed;

    RequestMemory(RequestBreaker breaker) {
        this.breaker = breaker;
    }

    /** Memory of a part of the request that can be released earlier. It is released with the request at the latest. */
    public synchronized RequestMemory part() {
        RequestMemory part = breaker.open();
        parts.add(part);
        if (closed) {
            part.close();
        }
        return part;
    }

    /**
     * Reserves memory. Fails with CIRCUIT_BREAKING if all requests together would exceed the limit.
     *
     * @param label describes the bytes in the error message
     */
    public synchronized void add(long bytes, String label) {
        if (closed) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "request was answered already");
        }
        breaker.add(bytes, label);
        held += bytes;
    }

    /** Runs the action when the memory is released: the request was answered. */
    public synchronized void onClose(Runnable action) {
        if (closed) {
            action.run();
        } else {
            onClose.add(action);
        }
    }

    /** How much is reserved now. */
    public synchronized long bytes() {
        return closed
                ? 0
                : held + parts.stream().mapToLong(RequestMemory::bytes).sum();
    }

    /** How much was reserved in all, also after the release. */
    public synchronized long totalBytes() {
        return held + parts.stream().mapToLong(RequestMemory::totalBytes).sum();
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            breaker.release(held);
            parts.forEach(RequestMemory::close);
            onClose.forEach(Runnable::run);
        }
    }
}
