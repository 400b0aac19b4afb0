package io.diagon.dsl.aggregation.type;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.diagon.dsl.EncodedFields;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.common.ValueFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link PartialAggregation} as a shard has sent it. The merge decodes one level at a time, so the sub-aggregations
 * of the buckets that it drops never become messages. Each method decodes anew.
 *
 * @param bytes the whole message
 * @param encodedFormat its field {@code format}
 * @param content its field of {@code kind}; the request tells the type
 */
public record EncodedPartial(ByteString bytes, ByteString encodedFormat, ByteString content, boolean isUnfinished) {
    /** Adds the result to the list, or its parts if it has any. */
    public static void addTo(List<EncodedPartial> partials, ByteString bytes) {
        ByteString format = ByteString.EMPTY;
        ByteString content = ByteString.EMPTY;
        boolean isUnfinished = false;
        int before = partials.size();
        try {
            CodedInputStream input = EncodedFields.open(bytes);
            while (!input.isAtEnd()) {
                switch (WireFormat.getTagFieldNumber(input.readTag())) {
                    case PartialAggregation.FORMAT_FIELD_NUMBER -> format = input.readBytes();
                    case PartialAggregation.IS_UNFINISHED_FIELD_NUMBER -> isUnfinished = input.readBool();
                    case PartialAggregation.PARTS_FIELD_NUMBER -> addTo(partials, input.readBytes());
                    default -> {
                        if (PartialAggregation.KindCase.forNumber(WireFormat.getTagFieldNumber(input.getLastTag()))
                                == null) {
                            input.skipField(input.getLastTag());
                        } else {
                            content = input.readBytes();
                        }
                    }
                }
            }
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
        if (partials.size() == before) {
            partials.add(new EncodedPartial(bytes, format, content, isUnfinished));
        }
    }

    /** Decodes the content of each result. */
    public static <T> List<T> readAll(List<EncodedPartial> partials, Parser<T> type) {
        List<T> contents = new ArrayList<>(partials.size());
        for (EncodedPartial partial : partials) {
            contents.add(parse(partial.content, type));
        }
        return contents;
    }

    /** Decodes the content into {@code rest}, but for one repeated field, whose values it returns. */
    public List<ByteString> split(int field, MessageLite.Builder rest) {
        List<ByteString> values = new ArrayList<>();
        try {
            EncodedFields.split(content, rest, (number, value) -> number == field && values.add(value));
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
        return values;
    }

    /** It has no kind if the mapping of the shard lacks the field. */
    public ValueFormat format() {
        return parse(encodedFormat, ValueFormat.parser());
    }

    /** Decodes all levels. */
    public PartialAggregation decode() {
        return parse(bytes, PartialAggregation.parser());
    }

    private static <T> T parse(ByteString message, Parser<T> type) {
        try {
            return type.parseFrom(EncodedFields.open(message));
        } catch (IOException failure) {
            throw EncodedFields.malformed(failure);
        }
    }
}
