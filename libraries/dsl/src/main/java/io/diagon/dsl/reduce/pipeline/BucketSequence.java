package io.diagon.dsl.reduce.pipeline;

import io.diagon.dsl.reduce.AggregationReducer;
import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.protocol.aggregation.PipelineResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/**
 * Computes the parent pipeline aggregations, such as {@code derivative}: each bucket gets a result that depends on
 * those around it.
 */
final class BucketSequence {
    static final PartialAggregation NO_RESULT = PartialAggregation.getDefaultInstance();

    private final Buckets buckets;
    private final PipelineAggregation pipeline;
    private final BucketValues values;
    private final AggregationReducer limits;

    /** @param limits counts the buckets that predictions add */
    BucketSequence(Buckets buckets, PipelineAggregation pipeline, AggregationReducer limits) {
        this.buckets = buckets;
        this.pipeline = pipeline;
        this.values = new BucketValues(buckets, pipeline.getBucketsPath(), pipeline);
        this.limits = limits;
    }

    /** Adds one result to every bucket. */
    void apply() {
        switch (pipeline.getType()) {
            case DERIVATIVE -> derivative();
            case CUMULATIVE_SUM -> cumulativeSum();
            case SERIAL_DIFF -> serialDifference();

            case MOVING_AVG -> movingAverage();
            default -> {
                buckets.all.forEach(bucket -> bucket.results().add(NO_RESULT));
                buckets.all = new BucketSort(buckets, pipeline).sorted();
            }
        }
    }

    static PartialAggregation result(double value) {
        return PartialAggregation.newBuilder()
                .setPipeline(PipelineResult.newBuilder().setValue(value))
                .build();
    }

    private void derivative() {
        Bucket lastBucket = null;
        Double last = null;
        for (Bucket bucket : buckets.all) {
            Double value = values.of(bucket);
            PartialAggregation result = NO_RESULT;
            if (lastBucket != null && last != null && value != null) {
                result = result(value - last);
                if (pipeline.getUnitMillis() > 0) {
                    double units = ((Double) bucket.key() - (Double) lastBucket.key()) / pipeline.getUnitMillis();
                    // After a bucket_sort, keys may descend.
                    result = units > 0 ? normalized(result.getPipeline(), units) : result;
                }
            }
            bucket.results().add(result);
            lastBucket = bucket;
            last = value;
        }
    }

    private static PartialAggregation normalized(PipelineResult result, double units) {
        return PartialAggregation.newBuilder()
                .setPipeline(result.toBuilder().setNormalizedValue(result.getValue() / units))
                .build();
    }

    private void cumulativeSum() {
        double sum = 0;
        for (Bucket bucket : buckets.all) {
            Double value = values.of(bucket);
            sum += value == null || value.isNaN() ? 0 : value;
            bucket.results().add(result(sum));
        }
    }

    private void serialDifference() {
        double[] all = values.toArray();
        int lag = pipeline.getWindow();
        for (int i = 0; i < all.length; i++) {
            double difference = i < lag ? Double.NaN : all[i] - all[i - lag];
            buckets.all.get(i).results().add(Double.isNaN(difference) ? NO_RESULT : result(difference));
        }
    }

    private void movingAverage() {
        double[] all = values.toArray();
        MovingAverages windows = new MovingAverages(pipeline.getModel(), all, pipeline.getWindow());
        int index = 0;
        int lastWithValue = 0;
        for (int i = 0; i < all.length; i++) {
            PartialAggregation result = NO_RESULT;
            if (!Double.isNaN(all[i])) {
                if (Math.min(index, pipeline.getWindow()) >= windows.leastValues()) {
                    result = result(windows.forecast((long) index - pipeline.getWindow(), index, 1)[0]);
                }
                index++;
                lastWithValue = i;
            }
            buckets.all.get(i).results().add(result);
        }
        if (all.length > 0 && pipeline.getPredict() > 0) {
            limits.addBuckets(pipeline.getPredict());
            predict(lastWithValue, windows.forecast((long) index - pipeline.getWindow(), index, pipeline.getPredict()));
        }
    }

    /** Adds predictions to the buckets after the last one with a value, and new buckets for the other predictions. */
    private void predict(int lastWithValue, double[] predictions) {
        int results = buckets.all.getFirst().results().size();
        Double key = (Double) buckets.all.get(lastWithValue).key();
        DoubleUnaryOperator next = buckets.nextKey();
        for (int i = 0; i < predictions.length; i++) {
            key = next.applyAsDouble(key);
            int at = lastWithValue + 1 + i;
            if (at == buckets.all.size()) {
                buckets.all.add(new Bucket(-1, key, 0, new ArrayList<>(Collections.nCopies(results, NO_RESULT))));
            }
            List<PartialAggregation> ofBucket = buckets.all.get(at).results();
            ofBucket.set(results - 1, result(predictions[i]));
        }
    }
}
