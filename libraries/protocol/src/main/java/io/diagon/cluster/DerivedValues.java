package io.diagon.cluster;

import com.google.common.cache.CacheBuilder;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of values that were computed from one cluster state. The state holds it, because a cache elsewhere would keep
 * old states on the heap. Thread-safe.
 */
public final class DerivedValues {
    private final Map<Object, Object> byKey = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .weakKeys()
            .softValues()
            .build()
            .asMap();

    /** @param key counts by its identity, and always has values of the same type */
    @SuppressWarnings("unchecked")
    public <T> T get(Object key, Supplier<T> compute) {
        Object known = byKey.get(key);
        return (T) (known != null ? known : byKey.computeIfAbsent(key, _ -> compute.get()));
    }

    /** Derived values do not affect the equality of two states. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DerivedValues;
    }

    @Override
    public int hashCode() {
        return 0;
    }
}
