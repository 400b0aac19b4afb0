package io.diagon.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shares a limited resource between users. A user may hold at most four times what is still free, so the first user
 * gets 80 % and leaves 20 %, whatever the number of users is (Choudhury and Hahne, "Dynamic queue length thresholds for
 * shared-memory packet switches", 1998). The price is that a user who is alone cannot use all of it. Thread-safe.
 */
public final class FairShare {
    /**
     * The user of internal work, and of all requests without security. Only the limit of the whole resource applies.
     */
    public static final String NO_USER = "";

    private static final int HELD_PER_FREE = 4;

    private final AtomicLong used = new AtomicLong();
    private final Map<String, Long> held = new ConcurrentHashMap<>();

    /** Whether a user may hold this much while so much is free. */
    public static boolean allows(long held, long free) {
        return Math.ceilDiv(held, HELD_PER_FREE) <= free;
    }

    /** Returns false, and takes nothing, if the amount exceeds the limit or the share of the user. */
    public boolean tryAcquire(String user, long amount, long limit) {
        return acquire(user, amount, limit, false);
    }

    /** Like {@link #tryAcquire}, but grants any amount while nothing else is held. */
    public boolean tryAcquireOrAlone(String user, long amount, long limit) {
        return acquire(user, amount, limit, true);
    }

    private boolean acquire(String user, long amount, long limit, boolean anyIfAlone) {
        long total = used.addAndGet(amount);
        long own = user.isEmpty() ? 0 : held.merge(user, amount, Long::sum);
        if ((anyIfAlone && total == amount) || allows(own, limit - total)) {
            return true;
        }
        release(user, amount);
        return false;
    }

    /** Frees an amount that the same user has acquired. It must not exceed the amount that the user holds. */
    public void release(String user, long amount) {
        long left = used.addAndGet(-amount);
        assert left >= 0 : "more was released than acquired";
        if (!user.isEmpty()) {
            held.computeIfPresent(user, (_, own) -> own == amount ? null : own - amount);
        }
    }

    /** The total of all users. It may briefly include an amount that is being rejected. */
    public long used() {
        return used.get();
    }
}
