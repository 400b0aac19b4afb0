package io.diagon.dsl.reduce.pipeline;

import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes {@code bucket_script}, {@code bucket_selector} and {@code moving_fn}, which run a script for each bucket.
 */
record BucketScripts(Buckets buckets, PipelineAggregation pipeline, Scripts scripts) {
    /** Adds one result to every bucket. */
    void apply() {
        switch (pipeline.getType()) {
            case MOVING_FN -> movingFunction();
            case BUCKET_SCRIPT ->
                buckets.all.forEach(bucket -> {
                    Map<String, @Nullable Object> values = variables(bucket);
                    boolean hasGap = !pipeline.getInsertZeros()
                            && (values.containsValue(null) || values.containsValue(Double.NaN));
                    add(bucket, hasGap ? null : run(values));
                });
            default -> {
                buckets.all = new ArrayList<>(buckets.all.stream()
                        .filter(bucket -> Boolean.TRUE.equals(run(variables(bucket))))
                        .toList());
                buckets.all.forEach(bucket -> add(bucket, null));
            }
        }
    }

    private @Nullable Object run(Map<String, @Nullable Object> values) {
        return scripts.run(pipeline.getScript(), variables -> variables.params.putAll(values));
    }

    private Map<String, @Nullable Object> variables(Bucket bucket) {
        Map<String, @Nullable Object> values = new HashMap<>();
        pipeline.getVariablesMap()
                .forEach((name, path) -> values.put(name, new BucketValues(buckets, path, pipeline).of(bucket)));
        return values;
    }

    /** Windows skip the buckets without a value. */
    private void movingFunction() {
        double[] all = new BucketValues(buckets, pipeline.getBucketsPath(), pipeline).toArray();
        double[] series =
                Arrays.stream(all).filter(value -> !Double.isNaN(value)).toArray();
        long end = pipeline.getShift();
        for (int i = 0; i < all.length; i++) {
            Object result = null;
            if (!Double.isNaN(all[i])) {
                double[] window = Arrays.copyOfRange(
                        series,
                        Math.clamp(end - pipeline.getWindow(), 0, series.length),
                        Math.clamp(end, 0, series.length));
                result = scripts.run(pipeline.getScript(), variables -> variables.values = window);
                end++;
            }
            add(buckets.all.get(i), result);
        }
    }

    private static void add(Bucket bucket, @Nullable Object result) {
        bucket.results()
                .add(
                        result instanceof Number number
                                ? BucketSequence.result(number.doubleValue())
                                : BucketSequence.NO_RESULT);
    }
}
