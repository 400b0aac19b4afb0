package io.diagon.sql.export;

import io.diagon.sql.table.Encoding;
import io.diagon.sql.table.ShardColumn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BitVectorHelper;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;

/** Copies rows of a shard's column into the buffers of an empty vector, without an object for each value. */
record ArrowColumn(ShardColumn source, int from, int rows) {
    /** Returns false if the values need {@link Column#cast}. */
    boolean tryCopy(Column column, FieldVector vector) {
        if (column.isList() || source.hasLists() || !holdsUnchanged(column.type(), source.encoding())) {
            return false;
        }
        if (vector instanceof VarCharVector texts) {
            copyTexts(texts);
        } else {
            vector.setValueCount(rows); // grows the buffers
            copyNumbers(column.type(), vector.getDataBuffer());
        }
        ArrowBuf validity = vector.getValidityBuffer().setOne(0L, Math.ceilDiv(rows, Byte.SIZE));
        for (int i = 0; i < rows; i++) {
            if (source.isNull(from + i)) {
                BitVectorHelper.unsetBit(validity, i);
            }
        }
        return true;
    }

    private static boolean holdsUnchanged(ColumnType type, Encoding encoding) {
        boolean isPlain = encoding.form() == Encoding.Form.PLAIN;
        return switch (encoding.type()) {
            case TIMESTAMP -> type == (isPlain ? ColumnType.MILLIS : ColumnType.NANOS);
            case INTEGER, LONG, FLOAT, DOUBLE, KEYWORD -> isPlain && type == ColumnType.of(encoding.type());
            default -> false;
        };
    }

    private void copyNumbers(ColumnType type, ArrowBuf data) {
        for (int i = 0; i < rows; i++) {
            long value = source.stored(from + i);
            switch (type) {
                case INT32 -> data.setInt((long) i * Integer.BYTES, (int) value);
                case FLOAT32 -> data.setFloat((long) i * Float.BYTES, (float) Encoding.toDouble(value));
                case FLOAT64 -> data.setDouble((long) i * Double.BYTES, Encoding.toDouble(value));
                default -> data.setLong((long) i * Long.BYTES, value);
            }
        }
    }

    private void copyTexts(VarCharVector vector) {
        while (vector.getValueCapacity() < rows) {
            vector.reallocValidityAndOffsetBuffers();
        }
        ByteBuffer offsets = view(vector.getOffsetBuffer());
        ByteBuffer data = view(vector.getDataBuffer());
        for (int i = 0, end = 0; i < rows; i++) {
            if (!source.isNull(from + i)) {
                int length;
                while ((length = source.tryCopyText(from + i, data, end)) < 0) {
                    vector.reallocDataBuffer();
                    data = view(vector.getDataBuffer());
                }
                end += length;
            }
            offsets.putInt((i + 1) * Integer.BYTES, end);
        }
        vector.setLastSet(rows - 1);
    }

    /** Unlike the buffer, it does not check the reference count for each value. It is valid until the vector grows. */
    private static ByteBuffer view(ArrowBuf buffer) {
        return buffer.nioBuffer(0, (int) buffer.capacity()).order(ByteOrder.LITTLE_ENDIAN);
    }
}
