package io.diagon.migration.snapshot;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.StoredFieldVisitor;
import org.jspecify.annotations.Nullable;

/** Collects the stored fields that OpenSearch keeps for each document. */
final class StoredDocument extends StoredFieldVisitor {
    private static final int UTF_8 = 0xff;
    private static final int DIGITS = 0xfe;
    private static final int ESCAPED_BASE_64 = 0xfd;

    @Nullable
    String id;

    String routing = "";
    byte[] source = {};

    @Override
    public Status needsField(FieldInfo field) {
        return switch (field.name) {
            case "_id", "_routing", "_source" -> Status.YES;
            default -> Status.NO;
        };
    }

    @Override
    public void stringField(FieldInfo field, String value) {
        routing = value;
    }

    @Override
    public void binaryField(FieldInfo field, byte[] value) {
        if (field.name.equals("_id")) {
            id = decodeId(value);
        } else {
            source = value;
        }
    }

    /**
     * The first byte selects the encoding, as in OpenSearch's {@code Uid}. Digits are nibbles, and an odd number of
     * them ends with {@code f}.
     */
    private static String decodeId(byte[] bytes) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        return switch (Byte.toUnsignedInt(bytes[0])) {
            case UTF_8 -> new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8);
            case DIGITS -> HexFormat.of().formatHex(bytes, 1, bytes.length).replace("f", "");
            case ESCAPED_BASE_64 -> base64.encodeToString(Arrays.copyOfRange(bytes, 1, bytes.length));
            default -> base64.encodeToString(bytes);
        };
    }
}
