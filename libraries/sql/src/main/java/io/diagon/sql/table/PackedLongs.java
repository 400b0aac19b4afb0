package io.diagon.sql.table;

import io.diagon.protocol.aggregation.Longs;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads a message {@link Longs} in place. */
final class PackedLongs {
    private final long base;
    private final int width;
    private final long mask;
    private final ByteBuffer data;

    PackedLongs(Longs longs) {
        base = longs.getBase();
        width = longs.getWidth();
        mask = -1L >>> (Long.SIZE - Byte.SIZE * width);
        data = longs.getData().asReadOnlyByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    long get(int index) {
        return width == 0 ? base : base + (data.getLong(index * width) & mask);
    }

    /** Whether all numbers are known to be 0 without a read. */
    boolean isZero() {
        return width == 0 && base == 0;
    }

    /** For the ends of consecutive parts: where a part begins. */
    int start(int index) {
        return index == 0 ? 0 : (int) get(index - 1);
    }
}
