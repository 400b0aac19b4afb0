package io.diagon.memory;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The request circuit breaker of OpenSearch: it counts the heap of all requests and rejects a reservation that would exceed the limit.
 * Thread-safe.
 */
public final class RequestBreaker {
    private static final String[] UNITS = {"b", "kb", "mb", "gb", "tb"};

    private final LongSupplier limit;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder tripped = new LongAdder();

    /** @param limit the current limit in bytes; read at every reservation */
    public RequestBreaker(LongSupplier limit) {
        this.limit = limit;
    }

    /** A breaker that never trips. */
    public static RequestBreaker unlimited() {
        return new RequestBreaker(() -> Long.MAX_VALUE);
    }

    /** Starts counting the memory of a request. */
    public RequestMemory open() {
        return new RequestMemory(this);
    }

    void add(long bytes, String label) {
        long wanted = used.addAndGet(bytes);
        long most = limit.getAsLong();
        if (wanted > most) {
            used.addAndGet(-bytes);
            tripped.increment();
            throw new SearchException(
                    ErrorCode.CIRCUIT_BREAKING,
                    "[request] Data too large, data for [" + label + "] would be [" + wanted + "/" + size(wanted)
                            + "], which is larger than the limit of [" + most + "/" + size(most) + "]");
        }
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }

    public long usedBytes() {
        return used.get();
    }

    public long limitBytes() {
        return limit.getAsLong();
    }

    /** The number of rejected reservations. */
    public long tripped() {
        return tripped.sum();
    }

    private static String size(long bytes) {
        int unit = 0;
        double value = bytes;
        while (value >= 1024 && unit < UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        String text = String.format(Locale.ROOT, "%.1f", Math.floor(value * 10) / 10);
        return (text.endsWith(".0") ? text.substring(0, text.length() - 2) : text) + UNITS[unit];
    }
}
