package io.diagon.coordinator.http;

import java.util.concurrent.atomic.LongAdder;
import org.springframework.stereotype.Component;

/** Counts the client connections of this coordinator. Thread-safe. */
@Component
public final class ConnectionStats {
    final LongAdder opened = new LongAdder();
    final LongAdder closed = new LongAdder();

    public long total() {
        return opened.sum();
    }

    public long open() {
        return -closed.sum() + opened.sum(); // in this order, the result is never negative
    }
}
