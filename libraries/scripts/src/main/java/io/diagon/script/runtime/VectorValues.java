package io.diagon.script.runtime;

import io.diagon.block.BlockColumn;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.opensearch.index.fielddata.ScriptDocValues;

/** {@code doc[field]} of a {@code knn_vector}. A document has at most one value, which is an array. */
public final class VectorValues extends ScriptDocValues<Object> {
    private final BlockColumn column;
    private final boolean hasBytes;
    private int document;
    private @Nullable Object array;

    public VectorValues(BlockColumn column, boolean hasBytes) {
        this.column = column;
        this.hasBytes = hasBytes;
    }

    @Override
    public void setNextDocId(int next) {
        document = next;
        array = null;
    }

    @Override
    public int size() {
        return Math.min(1, column.count(document));
    }

    /** The number of elements. Fails if the document has no vector. */
    public int dimension() {
        if (isEmpty()) {
            throw new IllegalArgumentException("A document doesn't have a value for a vector field!");
        }
        return column.count(document);
    }

    /** Reads an element without making the array. */
    public double element(int index) {
        return column.asDouble(column.first(document) + index);
    }

    /** A {@code float[]}, or a {@code byte[]} for the data types byte and binary. */
    public Object getValue() {
        if (array == null) {
            array = hasBytes ? bytes() : floats();
        }
        return array;
    }

    @Override
    public Object get(int index) {
        Objects.checkIndex(index, 1);
        return getValue();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[dimension()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) element(i);
        }
        return bytes;
    }

    private float[] floats() {
        float[] floats = new float[dimension()];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = (float) element(i);
        }
        return floats;
    }
}
