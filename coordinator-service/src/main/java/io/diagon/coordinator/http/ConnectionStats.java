package io.diagon.coordinator.http;

import java.util.concurrent.atomic.LongAdder;
import org.springframework.stereotype.Component;

/** Counts the client connections of this coordinator. Thread-safe. */
@Component
public final class ConnectionStats {
    final LongAdder opened = new LongAdder();
    final LongAdder closed = new LongAdder();

    /** The connections opened since the start, including the closed ones. */
    public long total() {
        return opened.sum();
    }

    /** The number of connections that are open now; never negative. */
    public long open() {
        return -closed.sum() + opened.sum(); // in this order, the result is never negative
    }
}
