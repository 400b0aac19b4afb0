package io.diagon.dsl.reduce;

import io.diagon.dsl.SortKeyComparator;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges {@code terms}. If a shard returned {@code shard_size} terms, any other term can have up to as many documents
 * there as its last bucket. The sum of these bounds is the error of the document counts
 * ({@code doc_count_error_upper_bound}).
 *
 * <p>{@code significant_terms} are merged the same way, but keep the terms with the highest score.
 */
final class TermsMerger {
    /** The error is unknown if terms are ordered by ascending document count or by a sub-aggregation. */
    private static final long UNKNOWN = -1;

    private final Aggregation aggregation;
    private final TermsAggregation terms;
    private final AggregationReducer reducer;

    TermsMerger(Aggregation aggregation, AggregationReducer reducer) {
        this.aggregation = aggregation;
        this.terms = aggregation.getTerms();
        this.reducer = reducer;
    }

    TermsPartial merge(List<PartialAggregation> partials) {
        Map<Object, Bucket> byKey = new HashMap<>();
        boolean hasDecimals = partials.stream().anyMatch(TermsMerger::hasDecimals);
        long otherDocCount = 0;
        long errors = 0;
        for (PartialAggregation partial : partials) {
            TermsPartial shard = partial.getTerms();
            otherDocCount += shard.getSumOtherDocCount();
            long error = error(shard);
            errors = sum(errors, error);
            for (TermsPartial.Bucket shardBucket : shard.getBucketsList()) {
                TermsPartial.Bucket bucket = hasDecimals ? withDecimalKey(shardBucket) : shardBucket;
                byKey.computeIfAbsent(key(bucket), key -> new Bucket(bucket)).add(bucket, error);
            }
        }
        if (TermsKind.of(terms) == TermsKind.RARE_TERMS) {
            // A term can have few documents on one shard and many on another.
            Set<Long> frequent = new HashSet<>();
            partials.forEach(partial -> frequent.addAll(partial.getTerms().getFrequentHashesList()));
            byKey.values().removeIf(bucket -> frequent.contains(bucket.first.getKeyHash()));
        }
        if (TermsKind.of(terms).isSignificant()) {
            return keepSignificantBuckets(new ArrayList<>(byKey.values()), partials);
        }
        // The counts of a single shard are exact.
        return keepTopBuckets(
                        new ArrayList<>(byKey.values()),
                        otherDocCount,
                        partials.size() == 1 && errors != UNKNOWN
                                ? partials.getFirst().getTerms().getDocCountErrorUpperBound()
                                : errors)
                .addAllFormats(CompositeMerger.formats(terms.getKeySourcesCount(), partials))
                .build();
    }

    /**
     * Keeps the top buckets in the order of the request. Only their sub-aggregations are merged, unless the order
     * depends on sub-aggregations.
     */
    private TermsPartial.Builder keepTopBuckets(List<Bucket> buckets, long shardsOtherDocCount, long errors) {
        buckets.removeIf(bucket -> bucket.docCount < terms.getMinDocCount()
                || TermsKind.of(terms) == TermsKind.RARE_TERMS && bucket.docCount > terms.getMaxDocCount());
        boolean byMetric = terms.getOrderList().stream()
                .anyMatch(order ->
                        !order.getPath().equals("_count") && !order.getPath().equals("_key"));
        long otherDocCount = shardsOtherDocCount;
        if (byMetric) {
            buckets.forEach(this::mergeSubAggregations);
        }
        buckets.sort(MergedBucket.comparator(aggregation, terms.getOrderList(), Bucket::compareKey));
        int kept = Math.min(terms.getSize(), buckets.size());
        for (Bucket dropped : buckets.subList(kept, buckets.size())) {
            otherDocCount += dropped.docCount;
        }
        List<Bucket> top = buckets.subList(0, kept);
        reducer.addBuckets(kept);
        if (!byMetric) {
            top.forEach(this::mergeSubAggregations);
        }
        TermsPartial.Builder merged =
                TermsPartial.newBuilder().setSumOtherDocCount(otherDocCount).setDocCountErrorUpperBound(errors);
        top.forEach(bucket -> merged.addBuckets(bucket.write(errors)));
        return merged;
    }

    private TermsPartial keepSignificantBuckets(List<Bucket> buckets, List<PartialAggregation> partials) {
        long documents = 0;
        long background = 0;
        for (PartialAggregation partial : partials) {
            documents += partial.getTerms().getDocCount();
            background += partial.getTerms().getBackgroundDocCount();
        }
        for (Bucket bucket : buckets) {
            bucket.score = TermSignificance.of(
                    terms.getSignificance(),
                    bucket.docCount,
                    documents,
                    bucket.backgroundDocCount,
                    background,
                    reducer.scripts());
        }
        buckets.removeIf(bucket -> bucket.docCount < terms.getMinDocCount() || !(bucket.score > 0));
        buckets.sort(Comparator.<Bucket>comparingDouble(bucket -> -bucket.score).thenComparing(Bucket::compareKey));
        List<Bucket> top = buckets.subList(0, Math.min(terms.getSize(), buckets.size()));
        reducer.addBuckets(top.size());
        TermsPartial.Builder merged =
                TermsPartial.newBuilder().setDocCount(documents).setBackgroundDocCount(background);
        for (Bucket bucket : top) {
            mergeSubAggregations(bucket);
            merged.addBuckets(bucket.write(0));
        }
        return merged.build();
    }

    private long error(TermsPartial shard) {
        if (shard.getDocCountErrorUpperBound() != 0) {
            return shard.getDocCountErrorUpperBound(); // the result of an earlier merge
        }
        BucketOrder first = terms.getOrder(0);
        if (shard.getBucketsCount() < terms.getShardSize() || first.getPath().equals("_key")) {
            return 0;
        }
        return first.getPath().equals("_count") && !first.getAscending()
                ? shard.getBucketsList().getLast().getDocCount()
                : UNKNOWN;
    }

    private static long sum(long a, long b) {
        return a == UNKNOWN || b == UNKNOWN ? UNKNOWN : a + b;
    }

    private void mergeSubAggregations(MergedBucket bucket) {
        bucket.mergeSubAggregations(aggregation, reducer);
    }

    static boolean hasDecimals(PartialAggregation partial) {
        return partial.getFormat().getKind() == ValueFormat.Kind.DOUBLE;
    }

    /** If one index maps the field to integers and another one to decimals, all keys are decimals. */
    private static TermsPartial.Bucket withDecimalKey(TermsPartial.Bucket bucket) {
        return switch (bucket.getKeyCase()) {
            case LONG_KEY, UNSIGNED_LONG_KEY ->
                bucket.toBuilder()
                        .setDoubleKey(SortKeyComparator.number(Bucket.sortValue(bucket)))
                        .build();
            case STRING_KEY, DOUBLE_KEY, KEY_NOT_SET -> bucket;
        };
    }

    /** Returns the key as a map key. */
    private static Object key(TermsPartial.Bucket bucket) {
        if (bucket.getCompositeKeyCount() > 0) {
            return bucket.getCompositeKeyList();
        }
        return switch (bucket.getKeyCase()) {
            case STRING_KEY -> bucket.getStringKey();
            case LONG_KEY -> bucket.getLongKey();
            case DOUBLE_KEY -> bucket.getDoubleKey();
            case UNSIGNED_LONG_KEY -> Long.toUnsignedString(bucket.getUnsignedLongKey());
            case KEY_NOT_SET -> "";
        };
    }

    private static final class Bucket extends MergedBucket {
        private final TermsPartial.Bucket first;
        private final List<SortValue> key;
        private long ownErrors;
        private long errorsOfItsShards;
        private long backgroundDocCount;
        private double score;

        Bucket(TermsPartial.Bucket first) {
            this.first = first;
            this.key = first.getCompositeKeyCount() == 0
                    ? List.of(sortValue(first))
                    : first.getCompositeKeyList().stream()
                            .map(CompositeMerger::sortValue)
                            .toList();
        }

        void add(TermsPartial.Bucket bucket, long shardError) {
            add(bucket.getDocCount(), bucket.getSubAggregationsList());
            backgroundDocCount += bucket.getBackgroundDocCount();
            ownErrors = sum(ownErrors, bucket.getDocCountError());
            errorsOfItsShards = sum(errorsOfItsShards, shardError);
        }

        /**
         * @param errors the sum of the errors of all shards. Those of the shards that returned this bucket do not apply
         *     to it.
         */
        TermsPartial.Bucket write(long errors) {
            long error = errors == UNKNOWN || ownErrors == UNKNOWN || errorsOfItsShards == UNKNOWN
                    ? UNKNOWN
                    : Math.max(0, errors - errorsOfItsShards + ownErrors);
            return first.toBuilder()
                    .setDocCount(docCount)
                    .setDocCountError(error)
                    .setBackgroundDocCount(backgroundDocCount)
                    .setScore(score)
                    .clearSubAggregations()
                    .addAllSubAggregations(subAggregations)
                    .build();
        }

        int compareKey(Bucket other) {
            int order = 0;
            for (int i = 0; i < key.size() && order == 0; i++) {
                order = SortKeyComparator.compareAscending(key.get(i), other.key.get(i));
            }
            return order;
        }

        private static SortValue sortValue(TermsPartial.Bucket bucket) {
            SortValue.Builder value = SortValue.newBuilder();
            switch (bucket.getKeyCase()) {
                case STRING_KEY -> value.setStringValue(bucket.getStringKey());
                case LONG_KEY -> value.setLongValue(bucket.getLongKey());
                case DOUBLE_KEY -> value.setDoubleValue(bucket.getDoubleKey());
                case UNSIGNED_LONG_KEY -> value.setUnsignedLongValue(bucket.getUnsignedLongKey());
                case KEY_NOT_SET -> {}
            }
            return value.build();
        }
    }
}
