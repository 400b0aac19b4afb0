package io.diagon.dsl.reduce;

import com.google.protobuf.ByteString;
import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.HistogramPartial;
import java.util.List;

/**
 * The histogram of a shard.
 *
 * @param buckets without their sub-aggregations
 * @param subAggregations encoded, bucket by bucket
 */
record ShardHistogram(HistogramPartial buckets, List<ByteString> subAggregations) {
    static ShardHistogram of(EncodedPartial partial) {
        HistogramPartial.Builder buckets = HistogramPartial.newBuilder();
        List<ByteString> subAggregations = partial.split(HistogramPartial.SUB_AGGREGATIONS_FIELD_NUMBER, buckets);
        return new ShardHistogram(buckets.build(), subAggregations);
    }
}
