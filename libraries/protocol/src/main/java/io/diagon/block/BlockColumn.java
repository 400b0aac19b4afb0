package io.diagon.block;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.ValueFormat;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.LongBuffer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The values of a field for a {@link DocumentBlock}: a copy of a {@code diagon_script_column}. Texts stay in the memory
 * of the engine until they are read.
 */
public final class BlockColumn {
    private static final long MAX_WORDS = 2 << 20;
    /** The objects of one text in a list. */
    private static final int TEXT_BYTES = 64;

    private final ValueFormat.Kind kind;
    /** Null: each document has one value. */
    private final int @Nullable [] offsets;

    private final long[] values;

    private final LongConsumer expectHeap;

    /**
     * The longs are addresses.
     *
     * @param expectHeap see {@link ScriptHost#expectHeap}
     */
    public BlockColumn(ValueFormat.Kind kind, long offsets, long values, int documents, LongConsumer expectHeap) {
        this.expectHeap = expectHeap;
        this.kind = kind;
        this.offsets = offsets == 0
                ? null
                : at(offsets, (documents + 1L) * Integer.BYTES).toArray(ValueLayout.JAVA_INT);
        long words = (kind == ValueFormat.Kind.STRING || kind == ValueFormat.Kind.IP ? 2L : 1L) * first(documents);
        if (words > MAX_WORDS) {
            throw new SearchException(
                    ErrorCode.SCRIPT, "a field has too many values for a script [" + first(documents) + "]");
        }
        expectHeap.accept((words + documents) * Long.BYTES);
        this.values = at(values, words * Long.BYTES).toArray(ValueLayout.JAVA_LONG);
    }

    private static MemorySegment at(long address, long bytes) {
        return MemorySegment.ofAddress(address).reinterpret(bytes);
    }

    /** The heap of the values. */
    public long heapBytes() {
        return (long) values.length * Long.BYTES;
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

    /** An integer, or the bits of a double. */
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

    /** Appends the {@link #bits} of all values of the block. The buffer must have room for them. */
    public void copyBits(LongBuffer out) {
        out.put(values);
    }

    /** Converts a numeric value, also an unsigned long. The index counts values, not documents. */
    public double asDouble(int index) {
        long bits = values[index];
        if (kind == ValueFormat.Kind.DOUBLE) {
            return Double.longBitsToDouble(bits);
        }
        return kind == ValueFormat.Kind.UNSIGNED_LONG && bits < 0 ? (double) bits + 0x1p64 : (double) bits;
    }

    /** STRING values with the same id are equal. Equal values mostly have the same id. */
    public long textId(int index) {
        return values[2 * index];
    }

    /** Copies a STRING or IP value from the memory of the engine, which must still hold the block. */
    public byte[] bytes(int index) {
        expectHeap.accept(4 * values[2 * index + 1] + TEXT_BYTES); // with the copies that make a string of it
        return at(values[2 * index], values[2 * index + 1]).toArray(ValueLayout.JAVA_BYTE);
    }
}
