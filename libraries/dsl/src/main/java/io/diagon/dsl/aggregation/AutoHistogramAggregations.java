package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.MemberType.POSITIVE;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;

import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.AutoHistogramAggregation;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.text.UpperCase;
import java.util.List;

/** {@code auto_date_histogram} and {@code variable_width_histogram}, whose buckets depend on the data. */
final class AutoHistogramAggregations {
    private static final int DEFAULT_BUCKETS = 10;
    /** OpenSearch's limit: search.max_buckets, divided by the 30 seconds or minutes that one bucket can have. */
    private static final int MAX_DATE_BUCKETS = 2184;

    private static final int MAX_BUFFER = 50_000;
    private static final List<String> UNITS = List.of("second", "minute", "hour", "day", "month", "year");

    static final AggregationType OF_DATES = AggregationType.of(
            "auto_date_histogram",
            "{'field': 'sold'}",
            Input.DATES
                    .members(AutoHistogramAggregation.Builder::getSourceBuilder)
                    .optional(
                            "buckets",
                            POSITIVE.where(count -> count <= MAX_DATE_BUCKETS, "less than " + MAX_DATE_BUCKETS),
                            AutoHistogramAggregation.Builder::setBuckets)
                    .optional(
                            "minimum_interval",
                            MemberType.text("choice", UNITS.toArray(String[]::new))
                                    .where(UNITS::contains, "one of " + UNITS)
                                    .map(unit -> CalendarUnit.valueOf(UpperCase.of(unit))),
                            AutoHistogramAggregation.Builder::setMinimumUnit)
                    .optional("time_zone", TIME_ZONE, AutoHistogramAggregation.Builder::setTimeZone),
            each -> each.getAutoHistogramBuilder().setDate(true).setBuckets(DEFAULT_BUCKETS));

    static final AggregationType VARIABLE_WIDTH = AggregationType.of(
            "variable_width_histogram",
            "{'field': 'stock'}",
            Input.NUMBERS
                    .members(AutoHistogramAggregation.Builder::getSourceBuilder)
                    .optional("buckets", POSITIVE.like("1"), AutoHistogramAggregation.Builder::setBuckets)
                    .optional(
                            "shard_size",
                            INTEGER.like("100").where(size -> size > 1, "greater than 1"),
                            AutoHistogramAggregation.Builder::setShardSize)
                    .deferred("initial_buffer", POSITIVE.like("100"))
                    .then(AutoHistogramAggregations::setClusters),
            each -> each.getAutoHistogramBuilder().setBuckets(DEFAULT_BUCKETS));

    private AutoHistogramAggregations() {}

    private static void setClusters(AutoHistogramAggregation.Builder histogram, Json body, Place place) {
        String name = place.name();
        int buckets = histogram.getBuckets();
        int shardSize = histogram.getShardSize() == 0 ? clusters(buckets) : histogram.getShardSize();
        Json buffer = body.members().get("initial_buffer");
        long values = buffer == null ? Math.min(10L * shardSize, MAX_BUFFER) : buffer.asInt();
        if (values < buckets) {
            throw body.invalid("initial_buffer must be at least buckets but was [" + values + "<" + buckets + "] for ["
                    + name + "]");
        }
        // OpenSearch forms three quarters as many clusters from the buffered values.
        histogram.setShardSize((int) Math.max(1, shardSize * 3L / 4));
    }

    private static int clusters(int buckets) {
        return (int) Math.min(Integer.MAX_VALUE, 50L * buckets);
    }
}
