package io.diagon.dsl.reduce;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.diagon.dsl.SortKeyComparator;
import io.diagon.protocol.aggregation.CompositeValue;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.search.SortValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The key of a terms bucket, or one value of a composite key.
 *
 * @param bits of a number
 * @param bytes of a string, as Latin-1: the JVM hashes and compares strings faster than other bytes
 * @param values of a composite key, which has no kind
 */
record TermKey(CompositeValue.KindCase kind, long bits, String bytes, List<TermKey> values)
        implements Comparable<TermKey> {
    static final TermKey MISSING = of(List.of());

    static TermKey of(List<TermKey> values) {
        return new TermKey(CompositeValue.KindCase.KIND_NOT_SET, 0, "", values);
    }

    private static TermKey of(double number) {
        return new TermKey(CompositeValue.KindCase.DOUBLE_VALUE, Double.doubleToLongBits(number), "", List.of());
    }

    /** Reads the field behind a tag. The keys of a bucket have the numbers and types of {@link CompositeValue}. */
    static TermKey read(int tag, CodedInputStream input) throws IOException {
        CompositeValue.KindCase kind = CompositeValue.KindCase.forNumber(WireFormat.getTagFieldNumber(tag));
        return switch (kind) {
            case STRING_VALUE ->
                new TermKey(kind, 0, input.readBytes().toString(StandardCharsets.ISO_8859_1), List.of());
            case LONG_VALUE -> new TermKey(kind, input.readSInt64(), "", List.of());
            case DOUBLE_VALUE -> of(input.readDouble());
            case UNSIGNED_LONG_VALUE -> new TermKey(kind, input.readUInt64(), "", List.of());
            case KIND_NOT_SET -> MISSING;
        };
    }

    /** If one index maps the field to integers and another one to decimals, all keys are decimals. */
    TermKey asDecimal() {
        return switch (kind) {
            case LONG_VALUE, UNSIGNED_LONG_VALUE -> of(SortKeyComparator.number(sortValue()));
            case STRING_VALUE, DOUBLE_VALUE, KIND_NOT_SET -> this;
        };
    }

    @Override
    public int compareTo(TermKey other) {
        if (kind != other.kind) {
            return SortKeyComparator.compareAscending(sortValue(), other.sortValue());
        }
        return switch (kind) {
            case STRING_VALUE -> bytes.compareTo(other.bytes);
            case LONG_VALUE -> Long.compare(bits, other.bits);
            case DOUBLE_VALUE -> Double.compare(decimal(), other.decimal());
            case UNSIGNED_LONG_VALUE -> Long.compareUnsigned(bits, other.bits);
            case KIND_NOT_SET -> {
                int order = 0;
                for (int i = 0; i < values.size() && order == 0; i++) {
                    order = values.get(i).compareTo(other.values.get(i));
                }
                yield order;
            }
        };
    }

    SortValue sortValue() {
        SortValue.Builder value = SortValue.newBuilder();
        switch (kind) {
            case STRING_VALUE -> value.setStringValue(string());
            case LONG_VALUE -> value.setLongValue(bits);
            case DOUBLE_VALUE -> value.setDoubleValue(decimal());
            case UNSIGNED_LONG_VALUE -> value.setUnsignedLongValue(bits);
            case KIND_NOT_SET -> value.setNullValue(true);
        }
        return value.build();
    }

    /** Begins a bucket with this key. */
    TermsPartial.Bucket.Builder toBucket() {
        TermsPartial.Bucket.Builder bucket = TermsPartial.Bucket.newBuilder();
        switch (kind) {
            case STRING_VALUE -> bucket.setStringKey(string());
            case LONG_VALUE -> bucket.setLongKey(bits);
            case DOUBLE_VALUE -> bucket.setDoubleKey(decimal());
            case UNSIGNED_LONG_VALUE -> bucket.setUnsignedLongKey(bits);
            case KIND_NOT_SET -> values.forEach(value -> bucket.addCompositeKey(value.toValue()));
        }
        return bucket;
    }

    private CompositeValue.Builder toValue() {
        CompositeValue.Builder value = CompositeValue.newBuilder();
        return switch (kind) {
            case STRING_VALUE -> value.setStringValue(string());
            case LONG_VALUE -> value.setLongValue(bits);
            case DOUBLE_VALUE -> value.setDoubleValue(decimal());
            case UNSIGNED_LONG_VALUE -> value.setUnsignedLongValue(bits);
            case KIND_NOT_SET -> value;
        };
    }

    private ByteString string() {
        return ByteString.copyFrom(bytes, StandardCharsets.ISO_8859_1);
    }

    private double decimal() {
        return Double.longBitsToDouble(bits);
    }
}
