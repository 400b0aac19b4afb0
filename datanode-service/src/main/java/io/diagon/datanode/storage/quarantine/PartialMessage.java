package io.diagon.datanode.storage.quarantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Parses the beginning of a message that may be cut anywhere. Protobuf's own parsers drop a nested message that is cut.
 */
final class PartialMessage {
    private PartialMessage() {}

    static Message read(Message type, byte[] beginning) {
        Message.Builder message = type.newBuilderForType();
        try {
            merge(message, beginning, 0, beginning.length);
        } catch (InvalidProtocolBufferException cut) {
            return message.buildPartial();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return message.buildPartial();
    }

    private static void merge(Message.Builder message, byte[] bytes, int from, int to) throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(bytes, from, to - from);
        while (!input.isAtEnd()) {
            int start = from + input.getTotalBytesRead();
            int tag = input.readTag();
            FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null || !nestable(field)) {
                input.skipField(tag);
                message.mergeFrom(bytes, start, from + input.getTotalBytesRead() - start);
                continue;
            }
            int length = input.readRawVarint32();
            int begin = from + input.getTotalBytesRead();
            boolean cut = length > to - begin;
            Object value = value(message, field, bytes, begin, cut ? to : begin + length);
            if (field.isRepeated()) {
                message.addRepeatedField(field, value);
            } else {
                message.setField(field, value);
            }
            if (cut) {
                return;
            }
            input.skipRawBytes(length);
        }
    }

    private static boolean nestable(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE, STRING, BYTE_STRING -> true;
            case BOOLEAN, ENUM, INT, LONG, FLOAT, DOUBLE -> false;
        };
    }

    private static Object value(Message.Builder message, FieldDescriptor field, byte[] bytes, int from, int to)
            throws IOException {
        return switch (field.getJavaType()) {
            case STRING -> new String(bytes, from, to - from, StandardCharsets.UTF_8);
            case BYTE_STRING -> ByteString.copyFrom(bytes, from, to - from);
            default -> {
                Message.Builder nested = message.newBuilderForField(field);
                try {
                    merge(nested, bytes, from, to);
                } catch (InvalidProtocolBufferException cut) {
                    yield nested.buildPartial();
                }
                yield nested.buildPartial();
            }
        };
    }
}
