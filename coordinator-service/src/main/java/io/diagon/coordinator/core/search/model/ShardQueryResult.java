package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.dsl.EncodedFields;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The response of one shard.
 *
 * @param encodedBytes size of the encoded response
 * @param readerGeneration the reader that the doc ids of the hits belong to
 * @param sortKeys an encoded {@link SortKey} for each hit, if the search has a sort; {@code response} lacks them
 * @param documents that the shard has sent with its hits; {@code response} does not have them
 * @param documentBytes their part of {@code encodedBytes}
 * @param aggregations encoded, in the order of the request; {@code response} lacks them
 */
public record ShardQueryResult(
        PlannedShard shard,
        Node node,
        ShardSearchResponse response,
        int encodedBytes,
        long readerGeneration,
        List<ByteString> sortKeys,
        List<EncodedDocument> documents,
        int documentBytes,
        List<ByteString> aggregations) {
    private static final int LONG_TAG = SortValue.LONG_VALUE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;

    /**
     * Leaves the aggregations, the sort keys and the documents encoded. Some are not on the page, and most others are
     * written without being decoded.
     *
     * @param keepsBytes whether the result may keep the bytes of the whole response, and so needs no copies
     */
    public static ShardQueryResult decode(PlannedShard shard, Node node, ShardResult result, boolean keepsBytes)
            throws IOException {
        ShardSearchResponse.Builder response = ShardSearchResponse.newBuilder();
        List<ByteString> sortKeys = new ArrayList<>();
        List<EncodedDocument> documents = new ArrayList<>();
        List<ByteString> aggregations = new ArrayList<>();
        int[] documentBytes = {0};
        EncodedFields.split(result.getResponse(), response, (field, value) -> {
            switch (field) {
                case ShardSearchResponse.TOP_HITS_FIELD_NUMBER ->
                    response.setTopHits(readHits(keepsBytes ? value : EncodedFields.copy(value), sortKeys));
                case ShardSearchResponse.FETCHED_FIELD_NUMBER -> {
                    response.setFetched(EncodedDocument.readAll(value, !keepsBytes, documents));
                    documentBytes[0] = value.size();
                }
                case ShardSearchResponse.AGGREGATIONS_FIELD_NUMBER ->
                    aggregations.add(keepsBytes ? value : EncodedFields.copy(value));
                default -> {
                    return false;
                }
            }
            return true;
        });
        return new ShardQueryResult(
                shard,
                node,
                response.build(),
                result.getResponse().size(),
                result.getReaderGeneration(),
                sortKeys,
                documents,
                documentBytes[0],
                aggregations);
    }

    private static TopHits readHits(ByteString encoded, List<ByteString> sortKeys) throws IOException {
        TopHits.Builder hits = TopHits.newBuilder();
        EncodedFields.split(
                encoded, hits, (field, value) -> field == TopHits.SORT_KEYS_FIELD_NUMBER && sortKeys.add(value));
        return hits.build();
    }

    /** Decodes the key on every call. The search must have a sort. */
    public SortKey sortKey(int position) {
        try {
            return SortKey.parseFrom(sortKeys.get(position));
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
    }

    /** Fills the array with the first values of a sort key, and builds no message. False unless all are longs. */
    public boolean tryReadSortKey(int position, long[] values) {
        CodedInputStream key = sortKeys.get(position).newCodedInput();
        try {
            for (int i = 0; i < values.length; i++) {
                if (key.readTag() == 0 || key.readRawVarint32() == 0 || key.readTag() != LONG_TAG) {
                    return false;
                }
                values[i] = key.readSInt64();
            }
            return true;
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
    }

    /** A copy whose {@code encodedBytes} no longer include the aggregations. */
    public ShardQueryResult withoutAggregations() {
        return with(response, sortKeys);
    }

    /**
     * A copy for the same shard and reader, without aggregations. Computes {@code encodedBytes} from the new response.
     */
    public ShardQueryResult with(ShardSearchResponse other, List<ByteString> keys) {
        int bytes = other.getSerializedSize() + documentBytes;
        for (ByteString key : keys) {
            bytes += CodedOutputStream.computeBytesSize(TopHits.SORT_KEYS_FIELD_NUMBER, key);
        }
        return new ShardQueryResult(
                shard, node, other, bytes, readerGeneration, keys, documents, documentBytes, List.of());
    }
}
