package io.diagon.coordinator.api.security;

import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Spaces the attempts to log in under one name from one address. It is a token bucket, and a right password returns its
 * token. So wrong passwords delay the user, and do not block the name. The right password must wait like all others,
 * because a faster answer would reveal it. Thread-safe.
 */
final class Guesses {
    static final int WITHOUT_DELAY = 10;
    static final int MAX_WAITING = 15;
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The turns of the last passwords, by a hash. A repeated password needs no further turn. */
    private final LinkedHashMap<String, Long> turns = new LinkedHashMap<>();
    /** The time when the bucket has all tokens again. */
    private long refilled;

    Guesses(long nowNanos) {
        refilled = nowNanos;
    }

    /** Returns the nanoseconds until the password may be checked; empty if too many attempts wait. */
    synchronized OptionalLong reserve(String key, long nowNanos) {
        long debt = Math.max(0, refilled - nowNanos);
        long delay = debt - (WITHOUT_DELAY - 1) * INTERVAL_NANOS;
        // This also refuses a password that has a turn, or the refusal would tell that a guess is not the user's.
        if (delay > MAX_WAITING * INTERVAL_NANOS) {
            return OptionalLong.empty();
        }
        Long turn = turns.putIfAbsent(key, nowNanos + delay);
        if (turn != null) {
            return OptionalLong.of(Math.max(0, turn - nowNanos));
        }
        refilled = nowNanos + debt + INTERVAL_NANOS;
        if (turns.size() > WITHOUT_DELAY + MAX_WAITING) {
            turns.pollFirstEntry();
        }
        return OptionalLong.of(Math.max(0, delay));
    }

    /** The password was right, or its check did not finish. */
    synchronized void refund(String key) {
        if (turns.remove(key) != null) {
            refilled -= INTERVAL_NANOS;
        }
    }

    /** The number of recent passwords that were wrong or wait. */
    synchronized int count() {
        return turns.size();
    }
}
