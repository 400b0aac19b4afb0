package io.diagon.datanode.base.recovery;

import java.util.function.LongSupplier;

/** Limits the rate at which this node transfers files, for all transfers together. Thread-safe. */
public final class RateLimiter {
    private final LongSupplier bytesPerSecond;
    private final LongSupplier nanoClock;
    /** When the bytes sent so far are within the rate, on the clock. */
    private long freeAt;

    /** @param bytesPerSecond read for every chunk; 0: unlimited */
    public RateLimiter(LongSupplier bytesPerSecond, LongSupplier nanoClock) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.freeAt = nanoClock.getAsLong();
    }

    /** The size of the next chunk. It is sent in about a second at most, so that a new rate takes effect soon. */
    public int chunkBytes(int most) {
        long rate = bytesPerSecond.getAsLong();
        return rate <= 0 ? most : (int) Math.min(most, Math.max(1024, rate));
    }

    /** Counts sent bytes. Returns the nanoseconds to wait before the next chunk. */
    public synchronized long take(long bytes) {
        long rate = bytesPerSecond.getAsLong();
        long now = nanoClock.getAsLong();
        if (rate <= 0) {
            freeAt = now;
            return 0;
        }
        // An idle time gives no credit.
        freeAt = (freeAt - now > 0 ? freeAt : now) + bytes * 1_000_000_000L / rate;
        return freeAt - now;
    }
}
