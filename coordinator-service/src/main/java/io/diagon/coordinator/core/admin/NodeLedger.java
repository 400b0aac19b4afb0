package io.diagon.coordinator.core.admin;

import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.memory.Ledger;
import io.diagon.protocol.shard.WorkloadUsage;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The sum of the ledgers of all processes of this coordinator. Thread-safe. */
public final class NodeLedger {
    private static final List<String> FIELDS =
            List.of("completions", "cancellations", "rejections", "memory_rejections", "cpu_nanos", "cpu");

    private final Supplier<Entries> sum;

    private record Entries(Map<String, Entry> byOwner) {}

    /**
     * @param held null: its worker has ended
     * @param highest the largest part of the request breaker of any process
     */
    private record Entry(
            String group,
            String user,
            MessageNumbers numbers,
            @Nullable Map<String, Long> held,
            double highest) {
        static Entry of(WorkloadUsage usage) {
            return new Entry(
                    usage.getGroup(),
                    usage.getUser(),
                    MessageNumbers.of(usage, FIELDS.stream()),
                    usage.getHeldMap(),
                    usage.getMemory());
        }

        WorkloadUsage toUsage() {
            return numbers.setIn(WorkloadUsage.newBuilder())
                    .setGroup(group)
                    .setUser(user)
                    .putAllHeld(held == null ? Map.of() : held)
                    .setMemory(highest)
                    .build();
        }
    }

    public NodeLedger(NodeProcesses processes, Ledger ledger) {
        Supplier<Entries> own = () -> new Entries(ledger.usage().stream()
                .collect(Collectors.toMap(usage -> usage.getGroup() + '\t' + usage.getUser(), Entry::of)));
        this.sum =
                processes.sum("ledger", Entries.class, own, NodeProcesses.gauges("cpu", "held", NodeProcesses.HIGHEST));
    }

    /** One entry for each user of each group. Blocks. */
    List<WorkloadUsage> usage() {
        return sum.get().byOwner.values().stream().map(Entry::toUsage).toList();
    }
}
