package io.diagon.dsl.reduce;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.diagon.dsl.EncodedFields;
import io.diagon.protocol.aggregation.TermsPartial.Bucket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads encoded buckets of terms one after the other, and leaves their sub-aggregations encoded. The fields are those
 * of the last bucket.
 */
final class TermBucketReader {
    final List<ByteString> subAggregations = new ArrayList<>();
    TermKey key = TermKey.MISSING;
    long keyHash;
    long docCount;
    long docCountError;
    long backgroundDocCount;

    private final List<TermKey> keyValues = new ArrayList<>();

    void read(ByteString bucket) {
        subAggregations.clear();
        keyValues.clear();
        key = TermKey.MISSING;
        keyHash = 0;
        docCount = 0;
        docCountError = 0;
        backgroundDocCount = 0;
        try {
            CodedInputStream input = EncodedFields.open(bucket);
            while (!input.isAtEnd()) {
                readField(input.readTag(), input);
            }
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
        if (!keyValues.isEmpty()) {
            key = TermKey.of(List.copyOf(keyValues));
        }
    }

    private void readField(int tag, CodedInputStream input) throws IOException {
        switch (WireFormat.getTagFieldNumber(tag)) {
            case Bucket.STRING_KEY_FIELD_NUMBER,
                    Bucket.LONG_KEY_FIELD_NUMBER,
                    Bucket.DOUBLE_KEY_FIELD_NUMBER,
                    Bucket.UNSIGNED_LONG_KEY_FIELD_NUMBER -> key = TermKey.read(tag, input);
            case Bucket.COMPOSITE_KEY_FIELD_NUMBER -> {
                CodedInputStream value = EncodedFields.open(input.readBytes());
                keyValues.add(TermKey.read(value.readTag(), value));
            }
            case Bucket.KEY_HASH_FIELD_NUMBER -> keyHash = input.readFixed64();
            case Bucket.DOC_COUNT_FIELD_NUMBER -> docCount = input.readUInt64();
            case Bucket.SUB_AGGREGATIONS_FIELD_NUMBER -> subAggregations.add(input.readBytes());
            case Bucket.DOC_COUNT_ERROR_FIELD_NUMBER -> docCountError = input.readUInt64();
            case Bucket.BACKGROUND_DOC_COUNT_FIELD_NUMBER -> backgroundDocCount = input.readUInt64();
            default -> input.skipField(tag);
        }
    }
}
