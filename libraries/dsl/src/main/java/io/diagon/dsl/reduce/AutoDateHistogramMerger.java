package io.diagon.dsl.reduce;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.AutoHistogramAggregation;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.HistogramPartial;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Merges {@code auto_date_histogram}. Finds the smallest unit, and the lowest number of these units for each bucket,
 * with which the response has no more buckets than requested.
 */
final class AutoDateHistogramMerger {
    /** @param counts how many of these units a bucket can have */
    private record Interval(CalendarUnit unit, String name, long millis, List<Integer> counts) {}

    /** The next unit takes about as long as so many comparisons. */
    private static final int STEPS_OF_UNIT = 32;

    private static final long DAY = 86_400_000;
    /** As in the engine, which chooses the unit of a shard's buckets. */
    private static final List<Interval> INTERVALS = List.of(
            new Interval(CalendarUnit.SECOND, "s", 1000, List.of(1, 5, 10, 30)),
            new Interval(CalendarUnit.MINUTE, "m", 60_000, List.of(1, 5, 10, 30)),
            new Interval(CalendarUnit.HOUR, "h", 3_600_000, List.of(1, 3, 12)),
            new Interval(CalendarUnit.DAY, "d", DAY, List.of(1, 7)),
            new Interval(CalendarUnit.MONTH, "M", 30 * DAY, List.of(1, 3)),
            new Interval(CalendarUnit.YEAR, "y", 365 * DAY, List.of(1, 5, 10, 20, 50, 100)));

    private final Aggregation aggregation;
    private final AutoHistogramAggregation request;
    private final AggregationReducer reducer;
    private final List<DateRounding> roundings;
    private int interval;
    private TreeMap<Long, Bucket> buckets = new TreeMap<>();

    AutoDateHistogramMerger(Aggregation aggregation, AggregationReducer reducer) {
        this.aggregation = aggregation;
        this.request = aggregation.getAutoHistogram();
        this.reducer = reducer;
        this.roundings =
                INTERVALS.stream().map(each -> rounding(request, each.unit)).toList();
    }

    static DateRounding rounding(AutoHistogramAggregation request, CalendarUnit unit) {
        return new DateRounding(DateHistogramAggregation.newBuilder()
                .setCalendarUnit(unit)
                .setTimeZone(request.getTimeZone())
                .build());
    }

    private static final class Bucket extends MergedBucket {
        private final long key;

        Bucket(long key) {
            this.key = key;
        }
    }

    HistogramPartial merge(List<EncodedPartial> partials) {
        List<ShardHistogram> shards = partials.stream().map(ShardHistogram::of).toList();
        interval = Stream.concat(
                        Stream.of(request.getMinimumUnit()),
                        shards.stream().map(shard -> shard.buckets().getUnit()))
                .mapToInt(AutoDateHistogramMerger::index)
                .max()
                .orElse(0);
        for (ShardHistogram shard : shards) {
            for (int i = 0; i < shard.buckets().getDocCountsCount(); i++) {
                long key = roundings.get(interval).floor(shard.buckets().getLongKeys(i));
                buckets.computeIfAbsent(key, Bucket::new).add(aggregation, shard, i);
            }
        }
        // Years always fit, and two dates can be millions of them apart. So only write() counts them, up to its limit.
        while (interval < INTERVALS.size() - 1
                && (!fits(buckets.size()) || (!buckets.isEmpty() && !fits(countWithEmpty())))) {
            interval++;
            roundKeys();
        }
        return write();
    }

    private static int index(CalendarUnit unit) {
        for (int i = 0; i < INTERVALS.size(); i++) {
            if (INTERVALS.get(i).unit == unit) {
                return i;
            }
        }
        return 0;
    }

    /** Returns whether so many units fit into the requested number of buckets. */
    private boolean fits(long units) {
        int most = INTERVALS.get(interval).counts.getLast();
        return units <= (long) request.getBuckets() * most;
    }

    /** Returns the number of buckets between the first and the last one, or a number that is too high. */
    private long countWithEmpty() {
        long last = buckets.lastKey();
        long count = 1;
        for (long key = buckets.firstKey(); key < last && fits(count); count++) {
            RequestScope.current().spend(STEPS_OF_UNIT);
            key = roundings.get(interval).next(key);
        }
        return count;
    }

    private void roundKeys() {
        TreeMap<Long, Bucket> rounded = new TreeMap<>();
        buckets.forEach(
                (key, bucket) -> rounded.computeIfAbsent(roundings.get(interval).floor(key), Bucket::new)
                        .add(bucket));
        buckets = rounded;
    }

    private HistogramPartial write() {
        List<Bucket> all = new ArrayList<>();
        for (Bucket bucket : buckets.values()) {
            while (!all.isEmpty() && roundings.get(interval).next(all.getLast().key) < bucket.key) {
                reducer.addBuckets(1);
                all.add(new Bucket(roundings.get(interval).next(all.getLast().key)));
            }
            all.add(bucket);
        }
        int units = 1;
        for (int count : INTERVALS.get(interval).counts) {
            if (Math.ceilDiv(all.size(), units) > request.getBuckets()) {
                units = count;
            }
        }
        List<Bucket> merged = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (i % units == 0) {
                merged.add(all.get(i));
            } else {
                merged.getLast().add(all.get(i));
            }
        }
        reducer.addBuckets(merged.size());
        HistogramPartial.Builder histogram = HistogramPartial.newBuilder()
                .setUnit(INTERVALS.get(interval).unit)
                .setInterval(units + INTERVALS.get(interval).name);
        for (Bucket bucket : merged) {
            bucket.mergeSubAggregations(aggregation, reducer);
            histogram
                    .addLongKeys(bucket.key)
                    .addDocCounts(bucket.docCount)
                    .addAllSubAggregations(bucket.subAggregations);
        }
        return histogram.build();
    }
}
