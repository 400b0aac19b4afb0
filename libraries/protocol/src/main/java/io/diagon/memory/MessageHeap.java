package io.diagon.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.IOException;

/** Estimates the heap of a parsed message. With many small values, that is twenty times its encoded size. */
public final class MessageHeap {
    /** The headers of a text and its array, or the members that every message has. */
    public static final int OBJECT_BYTES = 48;

    private static final int MEMBER_BYTES = 3;
    /** A list with its wrapper and its first array of ten. */
    private static final int LIST_BYTES = 104;
    /** A map with its wrappers and its first table of sixteen. */
    private static final int MAP_BYTES = 208;

    private static final int LARGE_BYTES = 8 << 10;
    /** The first byte of U+0100 in UTF-8. */
    private static final int FIRST_WIDE_LEAD = 0xC4;
    /** From this size on, the buffers that decode or encode a text count too. They have up to four times its size. */
    private static final int HUGE_TEXT_BYTES = 1 << 20;

    private MessageHeap() {}

    /** Pays for the encoding before it makes one: a small message on the heap may repeat one value many times. */
    public static void charge(Message message, MemoryAccount memory, String label) {
        long encodedBytes = Integer.toUnsignedLong(message.getSerializedSize());
        memory.add(encodedBytes, label);
        memory.add(of(message) - encodedBytes, label);
    }

    /** The heap of a parsed message beyond its bytes. 0 for a small one, which is not worth reading twice. */
    public static long objectsIfLarge(Descriptor type, ByteString encoded) {
        return encoded.size() < LARGE_BYTES ? 0 : of(type, encoded) - 2L * encoded.size();
    }

    /** Encodes the message, which is faster than reflection. */
    public static long of(Message message) {
        return of(message.getDescriptorForType(), message.toByteString());
    }

    /** Does not parse the message. Its bytes count twice, because a node also holds them while it sends or receives. */
    public static long of(Descriptor type, ByteString encoded) {
        return of(type, encoded.newCodedInput());
    }

    /** The same, for all bytes of the input. */
    public static long of(Descriptor type, CodedInputStream encoded) {
        try {
            return objects(type, encoded) + 2L * encoded.getTotalBytesRead();
        } catch (IOException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "a message is malformed [" + type.getName() + "]", malformed);
        }
    }

    private static long objects(Descriptor type, CodedInputStream input) throws IOException {
        long bytes = (long) MEMBER_BYTES * type.toProto().getFieldCount();
        for (int last = 0, tag = input.readTag(); tag != 0; last = tag, tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (tag != last && field != null && field.isRepeated()) {
                bytes += field.isMapField() ? MAP_BYTES : LIST_BYTES;
            }
            boolean isObject = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            bytes += isObject ? OBJECT_BYTES : 0;
            if (isObject && field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = input.pushLimit(input.readRawVarint32());
                bytes += objects(field.getMessageType(), input);
                input.popLimit(outer);
            } else if (isObject && field != null && field.getType() == FieldDescriptor.Type.STRING) {
                bytes += widening(input);
            } else {
                input.skipField(tag);
            }
        }
        return bytes;
    }

    /** The heap of the next text beyond its encoded size. One character above U+00FF makes all take two bytes. */
    private static long widening(CodedInputStream input) throws IOException {
        int length = input.readRawVarint32();
        long characters = 0;
        boolean isWide = false;
        for (int i = 0; i < length; i++) {
            int next = Byte.toUnsignedInt(input.readRawByte());
            isWide |= next >= FIRST_WIDE_LEAD;
            characters += (next & 0xC0) == 0x80 ? 0 : 1;
        }
        return (isWide ? Math.max(0, Character.BYTES * characters - length) : 0)
                + (length < HUGE_TEXT_BYTES ? 0 : 4L * length);
    }
}
