package io.diagon.dsl.reduce.pipeline;

import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.protocol.aggregation.PipelineResult;
import io.diagon.protocol.aggregation.StatsPartial;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Computes the sibling pipeline aggregations, such as {@code avg_bucket}: metrics over the buckets of another
 * aggregation.
 */
public final class BucketMetrics {
    private BucketMetrics() {}

    /** Whether this is a sibling pipeline aggregation. */
    public static boolean isComputedBy(PipelineAggregation pipeline) {
        return switch (pipeline.getType()) {
            case AVG_BUCKET,
                    MIN_BUCKET,
                    MAX_BUCKET,
                    SUM_BUCKET,
                    STATS_BUCKET,
                    EXTENDED_STATS_BUCKET,
                    PERCENTILES_BUCKET -> true;
            default -> false;
        };
    }

    /** @param results of the first of the sibling aggregations */
    static PartialAggregation compute(
            PipelineAggregation pipeline, List<Aggregation> siblings, List<PartialAggregation> results) {
        List<String> path = BucketsPath.parse(pipeline.getBucketsPath()).names();
        List<Double> values = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        double extreme = Double.NaN;
        for (int i = 0; i < results.size(); i++) {
            if (!siblings.get(i).getName().equals(path.getFirst())) {
                continue;
            }
            Buckets buckets = new Buckets(siblings.get(i), results.get(i));
            BucketValues source = new BucketValues(buckets, path.subList(1, path.size()), pipeline.getInsertZeros());
            for (Bucket bucket : buckets.all) {
                Double value = source.of(bucket);
                if (value == null || value.isNaN()) {
                    continue;
                }
                values.add(value);
                boolean better =
                        switch (pipeline.getType()) {
                            case MIN_BUCKET -> !(value >= extreme);
                            case MAX_BUCKET -> !(value <= extreme);
                            default -> false;
                        };
                if (better) {
                    extreme = value;
                    keys.clear();
                }
                if (value == extreme) {
                    keys.add(buckets.keyAsText(bucket));
                }
            }
        }
        return result(
                pipeline, values, PipelineResult.newBuilder().setValue(extreme).addAllKeys(keys));
    }

    private static PartialAggregation result(
            PipelineAggregation pipeline, List<Double> values, PipelineResult.Builder extreme) {
        double sum = 0;
        double squares = 0;
        for (double value : values) {
            sum += value;
            squares += value * value;
        }
        PartialAggregation.Builder result = PartialAggregation.newBuilder();
        switch (pipeline.getType()) {
            case AVG_BUCKET -> result.getPipelineBuilder().setValue(sum / values.size());
            case SUM_BUCKET -> result.getPipelineBuilder().setValue(sum);
            case PERCENTILES_BUCKET -> result.getPipelineBuilder().addAllPercentiles(percentiles(pipeline, values));
            case STATS_BUCKET, EXTENDED_STATS_BUCKET ->
                result.setStats(StatsPartial.newBuilder()
                        .setCount(values.size())
                        .setMin(values.stream().reduce(Double.POSITIVE_INFINITY, Math::min))
                        .setMax(values.stream().reduce(Double.NEGATIVE_INFINITY, Math::max))
                        .setSum(sum)
                        .setSumOfSquares(squares));
            default -> result.setPipeline(extreme);
        }
        return result.build();
    }

    /** Returns the nearest values, without interpolation. */
    private static List<Double> percentiles(PipelineAggregation pipeline, List<Double> values) {
        Collections.sort(values);
        return pipeline.getPercentsList().stream()
                .map(percent -> values.isEmpty()
                        ? Double.NaN
                        : values.get((int) Math.round(percent / 100 * (values.size() - 1))))
                .toList();
    }
}
