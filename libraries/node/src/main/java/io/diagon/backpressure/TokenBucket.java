package io.diagon.backpressure;

/**
 * Limits how often something happens: at most {@code rate} times for each step of a clock, and {@code burst} times at
 * once. Not thread-safe.
 */
final class TokenBucket {
    private double tokens = Double.POSITIVE_INFINITY;
    private long lastTick;

    boolean tryTake(long tick, double rate, double burst) {
        tokens = Math.min(burst, tokens + (tick - lastTick) * rate);
        lastTick = tick;
        if (tokens < 1) {
            return false;
        }
        tokens--;
        return true;
    }
}
