package io.diagon.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Shares a limited resource between groups. A group may hold at most four times what is still free, so the first one
 * gets 80 % and leaves 20 %, however many groups there are (Choudhury and Hahne, "Dynamic queue length thresholds for
 * shared-memory packet switches", 1998). The price is that a group that is alone cannot use all of it. The users of a
 * group share its part by the same rule. Methods take the key of a {@link Sender}. Thread-safe.
 */
public final class FairShare {
    /**
     * The user of internal work, and of all requests without security. Only the limit of the whole resource applies.
     */
    public static final String NO_USER = "";

    private static final int HELD_PER_FREE = 4;

    private final LongSupplier limit;
    private final boolean isMemory;
    private final Consumer<String> rejections;
    private final AtomicLong used = new AtomicLong();
    private final Map<String, Long> byOwner = new ConcurrentHashMap<>();
    private final Map<String, Long> byGroup = new ConcurrentHashMap<>();

    /** A resource outside of the {@link Ledger}, such as one of clients that have not logged in. */
    public FairShare(LongSupplier limit) {
        this(limit, false, _ -> {});
    }

    FairShare(LongSupplier limit, boolean isMemory, Consumer<String> rejections) {
        this.limit = limit;
        this.isMemory = isMemory;
        this.rejections = rejections;
    }

    /** Whether a user may hold this much while so much is free. */
    public static boolean allows(long held, long free) {
        return Math.ceilDiv(held, HELD_PER_FREE) <= free;
    }

    /** Follows the limit in the text of an error. */
    public static String describeShare(String user) {
        return user.isEmpty() ? "" : ", and one user or group gets only a share";
    }

    /** Returns false, and takes nothing, if the amount exceeds the limit or the share of the user. */
    public boolean tryAcquire(String user, long amount) {
        return acquire(user, amount, false) || reject(user);
    }

    /** Like {@link #tryAcquire}, but grants any amount while nothing else is held, unless a share is enforced. */
    public boolean tryAcquireOrAlone(String user, long amount) {
        return acquire(user, amount, true) || reject(user);
    }

    /** Takes as many of the wanted units as the user may have, and returns their number. */
    public int acquireUpTo(String user, int wanted) {
        int taken = 0;
        while (taken < wanted && acquire(user, 1, false)) {
            taken++;
        }
        return taken;
    }

    private boolean reject(String user) {
        rejections.accept(user);
        return false;
    }

    private boolean acquire(String user, long amount, boolean anyIfAlone) {
        Sender sender = Sender.of(user);
        long total = add(sender, amount);
        if ((anyIfAlone && total == amount && !sender.isEnforced()) || isWithinShare(sender, total)) {
            return true;
        }
        add(sender, -amount);
        return false;
    }

    private boolean isWithinShare(Sender sender, long total) {
        long most = limit();
        long own = sender.user().isEmpty() ? 0 : byOwner.getOrDefault(sender.owner(), 0L);
        if (sender.groupId().isEmpty()) {
            return allows(own, most - total);
        }
        long ofGroup = byGroup.getOrDefault(sender.groupId(), 0L);
        double mostOfGroup = ((double) most - total + ofGroup) * HELD_PER_FREE / (HELD_PER_FREE + 1);
        if (isMemory && (sender.isEnforced() || total > most / 2)) {
            mostOfGroup = Math.min(mostOfGroup, sender.memory() * most);
        }
        return allows(own, (long) mostOfGroup - ofGroup);
    }

    /** Counts an amount that the user already has, also above the limit. */
    public void add(String user, long amount) {
        add(Sender.of(user), amount);
    }

    /** Frees an amount that the same user has acquired. It must not exceed the amount that the user holds. */
    public void release(String user, long amount) {
        long left = add(Sender.of(user), -amount);
        assert left >= 0 : "more was released than acquired";
    }

    private long add(Sender sender, long amount) {
        add(byOwner, sender.owner(), amount);
        add(byGroup, sender.groupId(), amount);
        return used.addAndGet(amount);
    }

    private static void add(Map<String, Long> held, String holder, long amount) {
        if (!holder.isEmpty() && amount != 0) {
            held.merge(holder, amount, (old, more) -> old + more == 0 ? null : old + more);
        }
    }

    /** The total of all users. It may briefly include an amount that is being rejected. */
    public long used() {
        return used.get();
    }

    /** Always 0 for {@link #NO_USER}. */
    public long heldBy(String user) {
        return byOwner.getOrDefault(Sender.of(user).owner(), 0L);
    }

    /** For all users together. It may change between calls. */
    public long limit() {
        return limit.getAsLong();
    }

    /** By {@link Sender#owner}, with {@link #NO_USER}. */
    Map<String, Long> held() {
        Map<String, Long> held = new HashMap<>(byOwner);
        held.put(
                NO_USER,
                Math.max(
                        0,
                        used()
                                - held.values().stream()
                                        .mapToLong(Long::longValue)
                                        .sum()));
        return held;
    }
}
