package io.diagon.dsl.reduce;

import com.google.common.collect.Ordering;
import com.google.protobuf.ByteString;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.TermsAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

    /** So many elements of {@link #frequent} take the heap of one bucket. */
    private static final int HASHES_PER_BUCKET = 4;

    private final Aggregation aggregation;
    private final TermsAggregation terms;
    private final AggregationReducer reducer;
    private final TermsPartial.Builder merged;
    private final TermBucketReader reader = new TermBucketReader();
    /** It keeps the order of the shards' buckets, which sort fast. */
    private final Map<TermKey, Bucket> byKey = new LinkedHashMap<>();
    /** For {@code rare_terms}: a term can have few documents on one shard and many on another. */
    private final Set<Long> frequent = new HashSet<>();

    private long errors;

    TermsMerger(Aggregation aggregation, AggregationReducer reducer) {
        this.aggregation = aggregation;
        this.terms = aggregation.getTerms();
        this.reducer = reducer;
        this.merged = CompositeMerger.withFormats(terms.getKeySourcesCount());
    }

    /** Must be called once. */
    TermsPartial merge(List<EncodedPartial> partials, ValueFormat format) {
        partials.forEach(partial -> add(partial, format.getKind() == ValueFormat.Kind.DOUBLE));
        if (partials.size() == 1 && !partials.getFirst().isUnfinished() && errors != UNKNOWN) {
            errors = 0; // the counts of a single shard are exact
        }
        List<Bucket> buckets = new ArrayList<>(byKey.values());
        if (!frequent.isEmpty()) {
            buckets.removeIf(bucket -> frequent.contains(bucket.keyHash));
        }
        if (reducer.finishes()) {
            buckets = TermsKind.of(terms).isSignificant() ? significantBuckets(buckets) : topBuckets(buckets);
        } else {
            merged.addAllFrequentHashes(frequent);
        }
        reducer.addBuckets(buckets.size());
        reducer.addResults(buckets.size() * (1L + terms.getKeySourcesCount()));
        for (Bucket bucket : buckets) {
            if (bucket.subAggregations.isEmpty()) {
                bucket.mergeSubAggregations(aggregation, reducer);
            }
            merged.addBuckets(bucket.write(errors));
        }
        return merged.setDocCountErrorUpperBound(errors).build();
    }

    private void add(EncodedPartial partial, boolean hasDecimals) {
        TermsPartial.Builder shard = TermsPartial.newBuilder();
        List<ByteString> buckets = partial.split(TermsPartial.BUCKETS_FIELD_NUMBER, shard);
        long error = partial.isUnfinished() ? shard.getDocCountErrorUpperBound() : error(buckets);
        errors = sum(errors, error);
        for (ByteString bucket : buckets) {
            reader.read(bucket);
            byKey.computeIfAbsent(hasDecimals ? reader.key.asDecimal() : reader.key, Bucket::new)
                    .add(reader, error);
            reducer.holdBuckets(byKey.size() * (1 + terms.getKeySourcesCount()));
        }
        merged.setSumOtherDocCount(merged.getSumOtherDocCount() + shard.getSumOtherDocCount())
                .setDocCount(merged.getDocCount() + shard.getDocCount())
                .setBackgroundDocCount(merged.getBackgroundDocCount() + shard.getBackgroundDocCount());
        frequent.addAll(shard.getFrequentHashesList());
        reducer.holdBuckets(byKey.size() + frequent.size() / HASHES_PER_BUCKET);
        CompositeMerger.mergeFormats(shard, merged);
    }

    /** Merges sub-aggregations only if the order depends on them. */
    private List<Bucket> topBuckets(List<Bucket> buckets) {
        long maxDocCount = TermsKind.of(terms) == TermsKind.RARE_TERMS ? terms.getMaxDocCount() : Long.MAX_VALUE;
        buckets.removeIf(bucket -> bucket.docCount < terms.getMinDocCount() || bucket.docCount > maxDocCount);
        if (terms.getOrderList().stream().anyMatch(MergedBucket::isByMetric)) {
            buckets.forEach(bucket -> bucket.mergeSubAggregations(aggregation, reducer));
        }
        List<Bucket> top =
                first(buckets, MergedBucket.comparator(aggregation, terms.getOrderList(), Bucket::compareKey));
        merged.setSumOtherDocCount(merged.getSumOtherDocCount() + docCount(buckets) - docCount(top));
        return top;
    }

    private List<Bucket> significantBuckets(List<Bucket> buckets) {
        for (Bucket bucket : buckets) {
            bucket.score = TermSignificance.of(
                    terms.getSignificance(),
                    bucket.docCount,
                    merged.getDocCount(),
                    bucket.backgroundDocCount,
                    merged.getBackgroundDocCount(),
                    reducer.scripts());
        }
        buckets.removeIf(bucket -> bucket.docCount < terms.getMinDocCount() || !(bucket.score > 0));
        return first(
                buckets,
                Comparator.<Bucket>comparingDouble(bucket -> -bucket.score).thenComparing(Bucket::compareKey));
    }

    private List<Bucket> first(List<Bucket> buckets, Comparator<Bucket> order) {
        return Ordering.from(order).leastOf(buckets, terms.getSize());
    }

    private static long docCount(List<Bucket> buckets) {
        long sum = 0;
        for (Bucket bucket : buckets) {
            sum += bucket.docCount;
        }
        return sum;
    }

    /** @param buckets of one shard */
    private long error(List<ByteString> buckets) {
        BucketOrder first = terms.getOrder(0);
        if (buckets.isEmpty()
                || buckets.size() < terms.getShardSize()
                || first.getPath().equals("_key")) {
            return 0;
        }
        reader.read(buckets.getLast());
        return first.getPath().equals("_count") && !first.getAscending() ? reader.docCount : UNKNOWN;
    }

    private static long sum(long a, long b) {
        return a == UNKNOWN || b == UNKNOWN ? UNKNOWN : a + b;
    }

    private static final class Bucket extends MergedBucket {
        private final TermKey key;
        private long keyHash;
        /** The part of the errors of all shards that does not apply, because these shards have returned the bucket. */
        private long excludedErrors;

        private long backgroundDocCount;
        private double score;

        Bucket(TermKey key) {
            this.key = key;
        }

        void add(TermBucketReader bucket, long shardError) {
            add(bucket.docCount, bucket.subAggregations);
            keyHash = bucket.keyHash;
            backgroundDocCount += bucket.backgroundDocCount;
            excludedErrors += shardError - bucket.docCountError;
        }

        /** @param errors the sum of the errors of all shards */
        TermsPartial.Bucket write(long errors) {
            return key.toBucket()
                    .setKeyHash(keyHash)
                    .setDocCount(docCount)
                    .setDocCountError(errors == UNKNOWN ? UNKNOWN : Math.max(0, errors - excludedErrors))
                    .setBackgroundDocCount(backgroundDocCount)
                    .setScore(score)
                    .addAllSubAggregations(subAggregations)
                    .build();
        }

        int compareKey(Bucket other) {
            return key.compareTo(other.key);
        }
    }
}
