package io.diagon.dsl.reduce;

import io.diagon.dsl.SortKeyComparator;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges {@code composite}. Each shard returns its first buckets, so the first buckets of all shards are exact. */
final class CompositeMerger {
    private CompositeMerger() {}

    static TermsPartial merge(Aggregation aggregation, List<PartialAggregation> partials, AggregationReducer reducer) {
        CompositeAggregation request = aggregation.getComposite();
        Map<List<CompositeValue>, Bucket> byKey = new HashMap<>();
        for (PartialAggregation partial : partials) {
            for (TermsPartial.Bucket bucket : partial.getTerms().getBucketsList()) {
                byKey.computeIfAbsent(bucket.getCompositeKeyList(), Bucket::new)
                        .add(bucket.getDocCount(), bucket.getSubAggregationsList());
            }
        }
        List<Bucket> buckets = new ArrayList<>(byKey.values());
        buckets.sort(Comparator.comparing(bucket -> bucket.sortKey, order(request)));
        TermsPartial.Builder merged =
                TermsPartial.newBuilder().addAllFormats(formats(request.getSourcesCount(), partials));
        List<Bucket> page = buckets.subList(0, Math.min(request.getSize(), buckets.size()));
        reducer.addBuckets(page.size());
        for (Bucket bucket : page) {
            bucket.mergeSubAggregations(aggregation, reducer);
            merged.addBuckets(TermsPartial.Bucket.newBuilder()
                    .addAllCompositeKey(bucket.key)
                    .setDocCount(bucket.docCount)
                    .addAllSubAggregations(bucket.subAggregations));
        }
        if (!page.isEmpty()) {
            merged.addAllAfterKey(page.getLast().key);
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

    /** Returns the format of each source, from the first shard that has its field. */
    static List<ValueFormat> formats(int sources, List<PartialAggregation> partials) {
        List<ValueFormat> formats = new ArrayList<>(sources);
        for (int source = 0; source < sources; source++) {
            ValueFormat format = ValueFormat.getDefaultInstance();
            for (PartialAggregation partial : partials) {
                TermsPartial shard = partial.getTerms();
                if (format.getKind() == ValueFormat.Kind.KIND_UNSPECIFIED && source < shard.getFormatsCount()) {
                    format = shard.getFormats(source);
                }
            }
            formats.add(format);
        }
        return formats;
    }

    static SortValue sortValue(CompositeValue value) {
        SortValue.Builder out = SortValue.newBuilder();
        switch (value.getKindCase()) {
            case STRING_VALUE -> out.setStringValue(value.getStringValue());
            case LONG_VALUE -> out.setLongValue(value.getLongValue());
            case DOUBLE_VALUE -> out.setDoubleValue(value.getDoubleValue());
            case UNSIGNED_LONG_VALUE -> out.setUnsignedLongValue(value.getUnsignedLongValue());
            case KIND_NOT_SET -> out.setNullValue(true);
        }
        return out.build();
    }

    private static final class Bucket extends MergedBucket {
        private final List<CompositeValue> key;
        private final SortKey sortKey;

        Bucket(List<CompositeValue> key) {
            this.key = key;
            this.sortKey = SortKey.newBuilder()
                    .addAllValues(key.stream().map(CompositeMerger::sortValue).toList())
                    .build();
        }
    }
}
