package io.diagon.block;

import com.google.protobuf.ByteString;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.worker.ScriptColumn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import org.jspecify.annotations.Nullable;

/** The values of a field for a {@link DocumentBlock}. */
public final class BlockColumn {
    private final ValueFormat.Kind kind;
    /** Null: each document has one value. */
    private final int @Nullable [] offsets;

    private final long[] values;
    private final ByteString texts;

    BlockColumn(ScriptColumn column) {
        kind = column.getKind();
        offsets = column.getOffsets().isEmpty() ? null : new int[column.getDocuments() + 1];
        if (offsets != null) {
            buffer(column.getOffsets()).asIntBuffer().get(offsets);
        }
        values = new long[column.getValues().size() / Long.BYTES];
        buffer(column.getValues()).asLongBuffer().get(values);
        texts = column.getTexts();
    }

    static ByteBuffer buffer(ByteString numbers) {
        return numbers.asReadOnlyByteBuffer().order(ByteOrder.nativeOrder());
    }

    /** Decides how to read a value: STRING and IP need {@link #bytes}, and all other kinds are 64-bit words. */
    public ValueFormat.Kind kind() {
        return kind;
    }

    /** Whether each document has exactly one value. */
    public boolean isDense() {
        return offsets == null;
    }

    /** The index of the document's first value. */
    public int first(int document) {
        return offsets == null ? document : offsets[document];
    }

    /** The number of the document's values; 0 if it lacks the field. */
    public int count(int document) {
        return offsets == null ? 1 : offsets[document + 1] - offsets[document];
    }

    /** An integer, or the bits of a double. Texts with the same bits are equal, and most equal texts have them. */
    public long bits(int index) {
        return values[index];
    }

    /** The {@link #bits} of each document's first value, which must not be changed; null if a document has none. */
    public long @Nullable [] firstBits() {
        if (offsets == null) {
            return values;
        }
        long[] first = new long[offsets.length - 1];
        for (int i = 0; i < first.length; i++) {
            if (count(i) == 0) {
                return null;
            }
            first[i] = values[offsets[i]];
        }
        return first;
    }

    /** Appends the {@link #bits} of these values. The buffer must have room for them. */
    public void copyBits(int index, int count, LongBuffer out) {
        out.put(values, index, count);
    }

    /** Converts a numeric value, also an unsigned long. The index counts values, not documents. */
    public double asDouble(int index) {
        long bits = values[index];
        if (kind == ValueFormat.Kind.DOUBLE) {
            return Double.longBitsToDouble(bits);
        }
        return kind == ValueFormat.Kind.UNSIGNED_LONG && bits < 0 ? (double) bits + 0x1p64 : (double) bits;
    }

    /** Copies a STRING or IP value. */
    public byte[] bytes(int index) {
        int start = (int) (values[index] >>> Integer.SIZE);
        return texts.substring(start, start + (int) values[index]).toByteArray();
    }
}
