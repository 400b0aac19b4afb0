package io.diagon.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the values of one Prometheus scrape. Unknown values must not be added, so that their series is absent. Not
 * thread-safe.
 */
public final class Samples {
    private final String prefix;
    private final Labels common;
    private final Map<String, GaugeSnapshot.Builder> gauges;
    private final List<MetricSnapshot> others;

    /** @param common labels of all values, as alternating names and values */
    public Samples(String... common) {
        this("", Labels.of(common), new LinkedHashMap<>(), new ArrayList<>());
    }

    private Samples(
            String prefix, Labels common, Map<String, GaugeSnapshot.Builder> gauges, List<MetricSnapshot> others) {
        this.prefix = prefix;
        this.common = common;
        this.gauges = gauges;
        this.others = others;
    }

    /** Returns a view of this scrape. It adds the prefix to each name, and the labels to each value. */
    public Samples scope(String namePrefix, String... labels) {
        return new Samples(prefix + namePrefix, labels(labels), gauges, others);
    }

    /**
     * Adds a gauge value. Values with the same name must have different labels.
     *
     * @param labels alternating names and values
     */
    public Samples gauge(String name, String help, Number value, String... labels) {
        gauges.computeIfAbsent(
                        prefix + name,
                        family -> GaugeSnapshot.builder().name(family).help(help))
                .dataPoint(GaugeDataPointSnapshot.builder()
                        .labels(labels(labels))
                        .value(value.doubleValue())
                        .build());
        return this;
    }

    /**
     * Adds a counter with one series for each value of a label.
     *
     * @param name without the suffix {@code _total}
     */
    public Samples counter(String name, String help, String label, Map<String, ? extends Number> values) {
        CounterSnapshot.Builder family =
                CounterSnapshot.builder().name(prefix + name).help(help);
        values.forEach((key, value) -> family.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labels(label, key))
                .value(value.doubleValue())
                .build()));
        others.add(family.build());
        return this;
    }

    /**
     * Adds an info metric: its value is 1, and its labels have the information.
     *
     * @param name without the suffix {@code _info}
     */
    public Samples info(String name, String help, String... labels) {
        others.add(InfoSnapshot.builder()
                .name(prefix + name)
                .help(help)
                .dataPoint(
                        InfoDataPointSnapshot.builder().labels(labels(labels)).build())
                .build());
        return this;
    }

    private Labels labels(String... own) {
        return common.merge(Labels.of(own));
    }

    /** Builds one metric family for each name from the values added so far. */
    public MetricSnapshots snapshots() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        gauges.values().forEach(family -> all.metricSnapshot(family.build()));
        others.forEach(all::metricSnapshot);
        return all.build();
    }
}
