package io.diagon.coordinator.core.write;

import io.diagon.memory.RequestScope;
import io.diagon.protocol.write.WriteResult.Outcome;
import io.diagon.text.LowerCase;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Map;

/** Metrics of writes, by outcome. */
public final class WriteMetrics {
    private final Map<Outcome, Counter> outcomes = new EnumMap<>(Outcome.class);
    private final Counter bulkItems;
    private final Counter bulkBytes;

    public WriteMetrics(MeterRegistry registry) {
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.UNRECOGNIZED) {
                outcomes.put(
                        outcome,
                        Counter.builder("diagon.write.items")
                                .description("write operations, single ones and those in bulks")
                                .tag("outcome", LowerCase.of(outcome.name()))
                                .register(registry));
            }
        }
        this.bulkItems = Counter.builder("diagon.bulk.items")
                .description("items of bulk requests")
                .register(registry);
        this.bulkBytes = Counter.builder("diagon.bulk.bytes")
                .description("size of the bodies of bulk requests")
                .register(registry);
    }

    /** Counts one operation. Ignores an outcome that this version does not know. */
    public void recordWrite(Outcome outcome) {
        Counter counter = outcomes.get(outcome);
        if (counter != null && !RequestScope.current().hasMoved()) {
            counter.increment();
        }
    }

    /** Counts the items and the body size of one bulk request. */
    public void recordBulk(int items, int bytes) {
        if (!RequestScope.current().hasMoved()) {
            bulkItems.increment(items);
            bulkBytes.increment(bytes);
        }
    }
}
