package io.diagon.error;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.diagon.protocol.common.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Describes the structure of a request without user values: its members, field and analyzer names, and enum values.
 * Elements of a list with the same structure are described once, so that the number of values does not matter.
 */
public final class RequestShape {
    private static final int MAX_LENGTH = 1000;
    private static final int MAX_MEMBER_NAMES = 50;
    /** String members with names from the mapping or the analysis settings. All other strings are user values. */
    private static final Set<String> NAMES =
            Set.of("field", "analyzer", "normalizer", "tokenizer", "filters", "char_filters", "unmapped_type");
    /** Members that contain a JSON document. Only its member names are described. */
    private static final Set<String> DOCUMENTS = Set.of("source", "partial_document", "upsert");

    private RequestShape() {}

    /** The description, truncated to 1,000 characters. */
    public static String of(Message request) {
        StringBuilder shape = new StringBuilder();
        write(request, shape);
        return truncated(shape);
    }

    /** Every part is truncated too, so that the memory does not grow with the request. */
    private static String truncated(CharSequence text) {
        return text.length() > MAX_LENGTH ? text.subSequence(0, MAX_LENGTH) + "…" : text.toString();
    }

    /**
     * A hash of the structure, of the magnitude of sizes, and of the lengths of texts and lists. Requests with the same
     * hash take similar time. It reads the encoded request, because the reflection of Protobuf took a sixth of the
     * coordinator's time for a small search.
     */
    public static long hash(Descriptor type, ByteString request) {
        try {
            return hash(type, request.newCodedInput());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static long hash(Descriptor type, CodedInputStream in) throws IOException {
        long hash = 1;
        for (int tag = in.readTag(); tag != 0; ) {
            int listTag = tag;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            hash = 31 * hash + tag;
            int count = 0;
            for (long last = 0; tag == listTag; tag = in.readTag(), count++) {
                long next = hash(field, tag, in);
                hash = next == last ? hash : 31 * hash + next;
                last = next;
            }
            hash = 31 * hash + magnitude(count);
        }
        return hash;
    }

    private static long hash(FieldDescriptor field, int tag, CodedInputStream in) throws IOException {
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT) {
            int value = (int) in.readRawVarint64();
            return switch (field.getJavaType()) {
                case INT -> magnitude(value);
                case LONG -> 1;
                default -> value;
            };
        }
        if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            in.skipField(tag);
            return 1;
        }
        int length = in.readRawVarint32();
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            if (field.isRepeated() && field.getMessageType().equals(Value.getDescriptor())) {
                in.skipRawBytes(length); // their lengths would give each list of terms another hash
                return 1;
            }
            int outerLimit = in.pushLimit(length);
            long hash = hash(field.getMessageType(), in);
            in.popLimit(outerLimit);
            return hash;
        }
        if (NAMES.contains(field.getName())) {
            return Arrays.hashCode(in.readRawBytes(length));
        }
        in.skipRawBytes(length);
        return magnitude(length);
    }

    private static int magnitude(int number) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(number);
    }

    private static void write(Message message, StringBuilder shape) {
        String separator = "";
        for (Map.Entry<FieldDescriptor, Object> member : message.getAllFields().entrySet()) {
            if (shape.length() > MAX_LENGTH) {
                return;
            }
            FieldDescriptor field = member.getKey();
            shape.append(separator).append(field.getName());
            separator = " ";
            Collection<?> values = member.getValue() instanceof List<?> list ? list : List.of(member.getValue());
            Set<String> shapes = new LinkedHashSet<>();
            int length = 0;
            for (Object value : values) {
                String one = truncated(value(field, value));
                if (!one.isEmpty() && shapes.add(one) && (length += one.length()) > MAX_LENGTH) {
                    break;
                }
            }
            if (!shapes.isEmpty()) {
                shape.append('{').append(String.join(", ", shapes)).append('}');
            }
        }
    }

    /** Empty if only the presence of the member is described. */
    private static String value(FieldDescriptor field, Object value) {
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                StringBuilder shape = new StringBuilder();
                write((Message) value, shape);
                yield shape.toString();
            }
            case ENUM -> value.toString();
            case STRING -> NAMES.contains(field.getName()) ? (String) value : "";
            case BYTE_STRING -> DOCUMENTS.contains(field.getName()) ? memberNames((ByteString) value) : "";
            case BOOLEAN, INT, LONG, FLOAT, DOUBLE -> "";
        };
    }

    /**
     * The distinct member names of a JSON document, in document order. The document may be truncated or malformed:
     * every string that is followed by a colon counts as a name.
     */
    private static String memberNames(ByteString document) {
        String json = document.toStringUtf8();
        Set<String> names = new LinkedHashSet<>();
        int at = json.indexOf('"');
        while (at >= 0 && names.size() < MAX_MEMBER_NAMES) {
            int end = closingQuote(json, at + 1);
            int next = end + 1;
            while (next < json.length() && Character.isWhitespace(json.charAt(next))) {
                next++;
            }
            if (next < json.length() && json.charAt(next) == ':') {
                names.add(json.substring(at + 1, end));
            }
            at = json.indexOf('"', end + 1);
        }
        return String.join(" ", names);
    }

    /** The position of the closing quote; the length of the text if there is none. */
    private static int closingQuote(String json, int from) {
        for (int i = from; i < json.length(); i++) {
            if (json.charAt(i) == '\\') {
                i++;
            } else if (json.charAt(i) == '"') {
                return i;
            }
        }
        return json.length();
    }
}
