package io.diagon.dsl.reduce.pipeline;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.aggregation.metric.Metric;
import io.diagon.dsl.aggregation.metric.Metrics;
import io.diagon.dsl.reduce.AggregationWriter;
import io.diagon.dsl.reduce.BucketKeys;
import io.diagon.dsl.reduce.pipeline.Buckets.Bucket;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the value at a {@code buckets_path} in a bucket.
 *
 * @param names the elements of the path within the bucket
 * @param insertZeros the {@code gap_policy}: whether an empty bucket has the value 0 instead of none
 */
record BucketValues(Buckets buckets, List<String> names, boolean insertZeros) {
    BucketValues(Buckets buckets, String path, PipelineAggregation pipeline) {
        this(buckets, BucketsPath.parse(path).names(), pipeline.getInsertZeros());
    }

    /** Returns the value of each bucket, or NaN if it has none. */
    double[] toArray() {
        return buckets.all.stream()
                .mapToDouble(bucket -> Objects.requireNonNullElse(of(bucket), Double.NaN))
                .toArray();
    }

    /** Returns NaN if the bucket is empty or has no value, and null if it does not have the aggregation. */
    @Nullable
    Double of(Bucket bucket) {
        Double value = value(buckets.aggregation(), bucket, names);
        if (value == null) {
            return null;
        }
        boolean isCount = names.size() == 1 && names.getFirst().equals("_count");
        boolean isGap = !Double.isFinite(value) || (bucket.docCount() == 0 && !isCount);
        return isGap ? Double.valueOf(insertZeros ? 0 : Double.NaN) : value;
    }

    private @Nullable Double value(Aggregation parent, Bucket bucket, List<String> path) {
        if (path.isEmpty()) {
            throw noNumber("got: [Bucket] at aggregation [" + parent.getName() + "]");
        }
        String name = path.getFirst();
        List<String> rest = path.subList(1, path.size());
        if (name.equals("_count")) {
            return rest.isEmpty() ? (double) bucket.docCount() : null;
        }
        if (name.equals("_key") && rest.isEmpty()) {
            if (bucket.key() instanceof Number number && !BucketKeys.areDates(parent)) {
                return number.doubleValue();
            }
            String type = BucketKeys.areDates(parent) ? "ZonedDateTime" : "String";
            throw noNumber("got: [" + type + "] at aggregation [_key]");
        }
        for (int i = 0; i < bucket.results().size(); i++) {
            Aggregation aggregation = parent.getSubAggregations(i);
            PartialAggregation result = bucket.results().get(i);
            if (aggregation.getName().equals(name)) {
                return result.getKindCase() == PartialAggregation.KindCase.KIND_NOT_SET
                        ? null
                        : value(aggregation, result, rest);
            }
        }
        return null;
    }

    private @Nullable Double value(Aggregation aggregation, PartialAggregation result, List<String> path) {
        if (!Buckets.areIn(result)) {
            return metric(aggregation, result, path);
        }
        Buckets inner = new Buckets(aggregation, result);
        String name = aggregation.getName();
        if (path.isEmpty()) {
            throw noNumber(
                    "got: [" + AggregationWriter.className(aggregation, result) + "] at aggregation [" + name + "]");
        }
        if (!Buckets.isMultiBucket(aggregation)) {
            return value(aggregation, inner.all.getFirst(), path);
        }
        String first = path.getFirst();
        if (first.equals("_bucket_count")) {
            return (double) inner.all.size();
        }
        if (!first.startsWith("'") || !first.endsWith("'") || first.length() < 2) {
            throw noNumber("got: [Object[]] at aggregation [" + name + "]");
        }
        String key = first.substring(1, first.length() - 1);
        for (Bucket bucket : inner.all) {
            if (inner.keyAsText(bucket).equals(key)) {
                return value(aggregation, bucket, path.subList(1, path.size()));
            }
        }
        return null;
    }

    private static double metric(Aggregation aggregation, PartialAggregation result, List<String> path) {
        if (path.size() > 1) {
            throw invalid("path not supported for [" + aggregation.getName() + "]: " + path);
        }
        Metric metric = Objects.requireNonNull(Metrics.find(aggregation));
        if (path.isEmpty() && !metric.valueNames().contains(Metric.VALUE)) {
            throw noNumber(
                    "but [" + aggregation.getName() + "] contains multiple values. Please specify which to use.");
        }
        return metric.read(aggregation, path.isEmpty() ? Metric.VALUE : path.getFirst(), result);
    }

    private static SearchException noNumber(String reason) {
        return invalid(
                "buckets_path must reference either a number value or a single value numeric metric aggregation, "
                        + reason);
    }
}
