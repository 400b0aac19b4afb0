package io.diagon.dsl.reduce;

import com.google.common.collect.Ordering;
import com.google.protobuf.ByteString;
import io.diagon.dsl.SortKeyComparator;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Merges {@code composite}. Each shard returns its first buckets, so the first buckets of all shards are exact. */
final class CompositeMerger {
    private CompositeMerger() {}

    static TermsPartial merge(Aggregation aggregation, List<EncodedPartial> partials, AggregationReducer reducer) {
        CompositeAggregation request = aggregation.getComposite();
        TermsPartial.Builder merged = withFormats(request.getSourcesCount());
        Map<TermKey, Bucket> byKey = new LinkedHashMap<>();
        TermBucketReader reader = new TermBucketReader();
        for (EncodedPartial partial : partials) {
            TermsPartial.Builder shard = TermsPartial.newBuilder();
            for (ByteString bucket : partial.split(TermsPartial.BUCKETS_FIELD_NUMBER, shard)) {
                reader.read(bucket);
                byKey.computeIfAbsent(reader.key, Bucket::new).add(reader.docCount, reader.subAggregations);
                reducer.holdBuckets(byKey.size() * (1 + request.getSourcesCount()));
            }
            mergeFormats(shard, merged);
        }
        List<Bucket> page = Ordering.from(Comparator.comparing((Bucket bucket) -> bucket.sortKey, order(request)))
                .leastOf(byKey.values(), request.getSize());
        reducer.addBuckets(page.size());
        reducer.addResults((long) page.size() * request.getSourcesCount());
        for (Bucket bucket : page) {
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addBuckets(
                    bucket.key.toBucket().setDocCount(bucket.docCount).addAllSubAggregations(bucket.subAggregations));
        }
        if (!page.isEmpty()) {
            merged.addAllAfterKey(merged.getBuckets(page.size() - 1).getCompositeKeyList());
        }
        return merged.build();
    }

    private static SortKeyComparator order(CompositeAggregation request) {
        return new SortKeyComparator(request.getSourcesList().stream()
                .map(source -> SortField.newBuilder()
                        .setDescending(source.getDescending())
                        .setMissingFirst(!source.getMissingLast())
                        .build())
                .toList());
    }

    /** Begins a result with an unknown format for each source. */
    static TermsPartial.Builder withFormats(int sources) {
        return TermsPartial.newBuilder().addAllFormats(Collections.nCopies(sources, ValueFormat.getDefaultInstance()));
    }

    /** Each source gets the format of the first shard that has its field. */
    static void mergeFormats(TermsPartial.Builder shard, TermsPartial.Builder merged) {
        for (int source = 0; source < shard.getFormatsCount(); source++) {
            if (merged.getFormats(source).getKind() == ValueFormat.Kind.KIND_UNSPECIFIED) {
                merged.setFormats(source, shard.getFormats(source));
            }
        }
    }

    private static final class Bucket extends MergedBucket {
        private final TermKey key;
        private final SortKey sortKey;

        Bucket(TermKey key) {
            this.key = key;
            this.sortKey = SortKey.newBuilder()
                    .addAllValues(key.values().stream().map(TermKey::sortValue).toList())
                    .build();
        }
    }
}
