package io.diagon.metrics;

import com.google.common.collect.Maps;
import io.diagon.memory.Ledger;
import io.diagon.protocol.shard.WorkloadUsage;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reports a ledger to Prometheus, by workload group. No label names a user: metrics need no login, and there is no
 * limit of users.
 */
record WorkloadCollector(ServiceCollector.Labelled self, Supplier<List<WorkloadUsage>> entries)
        implements MultiCollector {
    private static final String GROUP = "group";

    @Override
    public MetricSnapshots collect() {
        Map<String, WorkloadUsage> groups =
                new TreeMap<>(Maps.transformValues(Ledger.byGroup(entries.get()), Ledger::sum));
        Samples samples = self.samples()
                .counter(
                        "diagon_workload_searches",
                        "completed searches",
                        GROUP,
                        Maps.transformValues(groups, WorkloadUsage::getCompletions))
                .counter(
                        "diagon_workload_rejections",
                        "requests that found no room",
                        GROUP,
                        Maps.transformValues(groups, WorkloadUsage::getRejections))
                .counter(
                        "diagon_workload_cpu_seconds",
                        "CPU time of requests",
                        GROUP,
                        Maps.transformValues(groups, usage -> usage.getCpuNanos() / 1e9));
        groups.forEach((group, usage) -> usage.getHeldMap()
                .forEach((item, amount) -> samples.gauge(
                        "diagon_workload_held",
                        "the amount of an item that a group holds",
                        amount,
                        GROUP,
                        group,
                        "item",
                        item)));
        return samples.snapshots();
    }
}
