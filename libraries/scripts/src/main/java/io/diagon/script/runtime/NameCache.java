package io.diagon.script.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Remembers values by the identity of their names. The names in a script are constants, so a lookup reads no
 * characters. A name may replace another. For one thread.
 */
final class NameCache<V> {
    private static final int SLOTS = 128;

    private final @Nullable Object[] names = new Object[SLOTS];
    private final @Nullable Object[] values = new Object[SLOTS];

    /** Returns null unless this instance of the name was put. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    @Nullable
    V get(@Nullable Object name) {
        int slot = slot(name);
        return names[slot] == name ? (V) values[slot] : null;
    }

    /** Replaces the value of this name, or that of another one. */
    void put(Object name, @Nullable V value) {
        names[slot(name)] = name;
        values[slot(name)] = value;
    }

    /** Forgets all names and values. */
    void clear() {
        Arrays.fill(names, null);
        Arrays.fill(values, null);
    }

    private static int slot(@Nullable Object name) {
        return System.identityHashCode(name) & (SLOTS - 1);
    }
}
