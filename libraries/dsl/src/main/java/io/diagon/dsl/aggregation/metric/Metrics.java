package io.diagon.dsl.aggregation.metric;

import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.text.UpperCase;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The list of all aggregations without buckets. Each has the name of its kind in the protocol. */
public final class Metrics {
    private static final List<Metric> OF_SHARDS = List.of(
            Stats.AVG,
            Stats.MIN,
            Stats.MAX,
            Stats.SUM,
            Stats.VALUE_COUNT,
            Stats.STATS,
            ExtendedStats.METRIC,
            WeightedAverage.METRIC,
            HyperLogLog.CARDINALITY,
            Percentiles.PERCENTILES,
            Percentiles.RANKS,
            Percentiles.MEDIAN_ABSOLUTE_DEVIATION,
            StringStats.METRIC,
            MatrixStats.METRIC,
            GeoMetrics.BOUNDS,
            GeoMetrics.CENTROID,
            TopHitsMetric.METRIC,
            ScriptedMetric.METRIC);

    private static final Map<Aggregation.KindCase, Metric> BY_KIND = byName(Aggregation.KindCase.class, OF_SHARDS);
    private static final Map<PipelineAggregation.Type, Metric> PIPELINES =
            byName(PipelineAggregation.Type.class, PipelineAggregations.ALL);

    private Metrics() {}

    private static <K extends Enum<K>> Map<K, Metric> byName(Class<K> kinds, List<Metric> metrics) {
        Map<K, Metric> table = new EnumMap<>(kinds);
        metrics.forEach(metric ->
                table.put(Enum.valueOf(kinds, UpperCase.of(metric.type().name())), metric));
        return table;
    }

    /** The metrics that shards compute. */
    public static List<Metric> ofShards() {
        return OF_SHARDS;
    }

    /** The aggregations that the coordinator computes from the buckets of others. */
    public static List<Metric> pipelines() {
        return PipelineAggregations.ALL;
    }

    /** Returns null for an aggregation with buckets. */
    public static @Nullable Metric find(Aggregation aggregation) {
        return aggregation.hasPipeline()
                ? PIPELINES.get(aggregation.getPipeline().getType())
                : BY_KIND.get(aggregation.getKindCase());
    }
}
