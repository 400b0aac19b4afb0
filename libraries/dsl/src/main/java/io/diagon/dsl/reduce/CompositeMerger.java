package io.diagon.dsl.reduce;

import io.diagon.dsl.SortKeyComparator;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CompositeAggregation;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.KeySource;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.search.SortValue;
import java.util.ArrayList;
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
                byKey.computeIfAbsent(bucket.getCompositeKeyList(), key -> new Bucket(request, key))
                        .add(bucket.getDocCount(), bucket.getSubAggregationsList());
            }
        }
        List<Bucket> buckets = new ArrayList<>(byKey.values());
        buckets.sort(Bucket::compareKey);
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
            case KIND_NOT_SET -> {}
        }
        return out.build();
    }

    private static final class Bucket extends MergedBucket {
        private final CompositeAggregation request;
        private final List<CompositeValue> key;
        private final List<SortValue> sortValues;

        Bucket(CompositeAggregation request, List<CompositeValue> key) {
            this.request = request;
            this.key = key;
            this.sortValues = key.stream().map(CompositeMerger::sortValue).toList();
        }

        @Override
        int compareKey(MergedBucket bucket) {
            Bucket other = (Bucket) bucket;
            for (int i = 0; i < key.size(); i++) {
                KeySource source = request.getSources(i);
                boolean isMissing = key.get(i).getKindCase() == CompositeValue.KindCase.KIND_NOT_SET;
                boolean isOtherMissing = other.key.get(i).getKindCase() == CompositeValue.KindCase.KIND_NOT_SET;
                int order;
                if (isMissing || isOtherMissing) {
                    order = source.getMissingLast()
                            ? Boolean.compare(isMissing, isOtherMissing)
                            : Boolean.compare(isOtherMissing, isMissing);
                } else {
                    int natural = SortKeyComparator.compareAscending(sortValues.get(i), other.sortValues.get(i));
                    order = source.getDescending() ? -natural : natural;
                }
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        }
    }
}
