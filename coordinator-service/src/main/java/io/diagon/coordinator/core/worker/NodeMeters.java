package io.diagon.coordinator.core.worker;

import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Prometheus registry of a front or a worker. The front adds the meters of the workers. Thread-safe. */
public final class NodeMeters extends PrometheusRegistry {
    private static final String DATA_NODE = "data_node";
    /** Only the values of the front count. */
    private static final Pattern OF_FRONT = Pattern.compile(
            "diagon_(rest_seconds.*|rest_in_flight_requests|discovery_.*|certificate_.*|sql_spill_limit_bytes)");

    private static final Pattern HIGHEST = Pattern.compile(".*_max|diagon_breaker_state");

    private final Supplier<Families> ofWorkers;

    private record Families(Map<String, Family> byName) {}

    /** @param points by their data node, and then by all their labels */
    private record Family(Kind kind, @Nullable String help, Map<String, Map<String, Point>> points) {}

    private enum Kind {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    /** A gauge has one of {@code current} and {@code highest}. */
    private record Point(
            Map<String, String> labels, double total, double current, double highest, Map<String, Long> buckets) {}

    /** @param state the series of a data node end with it */
    public NodeMeters(NodeProcesses processes, Supplier<ClusterState> state) {
        Predicate<List<String>> exists = path -> path.size() != 4
                || path.getLast().isEmpty()
                || state.get().nodes().values().stream()
                        .anyMatch(node -> node.getName().equals(path.getLast()));
        this.ofWorkers = processes.sum(
                "meters",
                Families.class,
                () -> processes.isWorker()
                        ? read(super.scrape(), OF_FRONT.asMatchPredicate().negate())
                        : new Families(Map.of()),
                NodeProcesses.gauges("current", NodeProcesses.HIGHEST).and(exists));
    }

    @Override
    public MetricSnapshots scrape() {
        return withWorkers(super.scrape(), _ -> true);
    }

    @Override
    public MetricSnapshots scrape(@Nullable Predicate<String> isIncluded) {
        return isIncluded == null ? scrape() : withWorkers(super.scrape(isIncluded), isIncluded);
    }

    private MetricSnapshots withWorkers(MetricSnapshots own, Predicate<String> isIncluded) {
        Map<String, Family> others = Maps.filterKeys(ofWorkers.get().byName, isIncluded::test);
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        own.stream()
                .filter(family -> !others.containsKey(family.getMetadata().getName()))
                .forEach(all::metricSnapshot);
        MessageJson.add(new Families(others), read(own, others::containsKey), Families.class)
                .byName
                .forEach((name, family) -> all.metricSnapshot(snapshot(name, family)));
        return all.build();
    }

    private static Families read(MetricSnapshots snapshots, Predicate<String> isWanted) {
        Map<String, Family> families = new HashMap<>();
        for (MetricSnapshot snapshot : snapshots) {
            String name = snapshot.getMetadata().getName();
            Kind kind =
                    switch (snapshot) {
                        case CounterSnapshot _ -> Kind.COUNTER;
                        case GaugeSnapshot _ -> Kind.GAUGE;
                        case HistogramSnapshot _ -> Kind.HISTOGRAM;
                        default -> null;
                    };
            if (kind != null && isWanted.test(name)) {
                var points = snapshot.getDataPoints().stream()
                        .map(point -> read(name, point))
                        .collect(Collectors.groupingBy(
                                point -> point.labels.getOrDefault(DATA_NODE, ""),
                                Collectors.toMap(point -> point.labels.toString(), point -> point)));
                families.put(name, new Family(kind, snapshot.getMetadata().getHelp(), points));
            }
        }
        return new Families(families);
    }

    private static Point read(String name, DataPointSnapshot point) {
        Map<String, String> labels = new TreeMap<>();
        point.getLabels().forEach(label -> labels.put(label.getName(), label.getValue()));
        if (point instanceof HistogramDataPointSnapshot histogram) {
            Map<String, Long> buckets = new HashMap<>();
            histogram
                    .getClassicBuckets()
                    .forEach(bucket -> buckets.put(Double.toString(bucket.getUpperBound()), bucket.getCount()));
            return new Point(labels, histogram.getSum(), 0, 0, buckets);
        }
        if (point instanceof GaugeDataPointSnapshot gauge) {
            return HIGHEST.matcher(name).matches()
                    ? new Point(labels, 0, 0, gauge.getValue(), Map.of())
                    : new Point(labels, 0, gauge.getValue(), 0, Map.of());
        }
        return new Point(labels, ((CounterDataPointSnapshot) point).getValue(), 0, 0, Map.of());
    }

    private static MetricSnapshot snapshot(String name, Family family) {
        MetricMetadata metadata = new MetricMetadata(name, family.help);
        Stream<Point> points = family.points.values().stream().flatMap(ofNode -> ofNode.values().stream());
        return switch (family.kind) {
            case COUNTER ->
                new CounterSnapshot(
                        metadata,
                        points.map(point -> new CounterDataPointSnapshot(point.total, labels(point), null, 0))
                                .toList());
            case GAUGE ->
                new GaugeSnapshot(
                        metadata,
                        points.map(point ->
                                        new GaugeDataPointSnapshot(point.current + point.highest, labels(point), null))
                                .toList());
            case HISTOGRAM ->
                new HistogramSnapshot(
                        metadata, points.map(NodeMeters::histogram).toList());
        };
    }

    private static HistogramDataPointSnapshot histogram(Point point) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        point.buckets.forEach((bound, count) -> buckets.bucket(Double.parseDouble(bound), count));
        return new HistogramDataPointSnapshot(buckets.build(), point.total, labels(point), Exemplars.EMPTY, 0);
    }

    private static Labels labels(Point point) {
        return Labels.of(List.copyOf(point.labels.keySet()), List.copyOf(point.labels.values()));
    }
}
