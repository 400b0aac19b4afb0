package io.diagon.sql.spill;

import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Rows in the spill file, divided by the hashes of their keys. The rows of a partition keep their order. */
public final class Partitions implements AutoCloseable {
    private final Workspace workspace;
    private final int level;
    private final int count;

    /** Empty before the first row, because most operators never spill. */
    private final List<RowBuffer> parts = new ArrayList<>();

    /** @param level how often the rows have been divided before. Each level has another hash function */
    public Partitions(Workspace workspace, int level) {
        this(workspace, level, workspace.fanOut(0));
    }

    private Partitions(Workspace workspace, int level, int count) {
        this.workspace = workspace;
        this.level = level;
        this.count = count;
    }

    /** Returns empty partitions that divide keys in the same way. */
    public Partitions matching() {
        return new Partitions(workspace, level, count);
    }

    /** Returns the partition of a key, from 0 to before {@code count}. */
    public static int numberOf(@Nullable Object key, int level, int count) {
        return Math.floorMod(
                Hashing.murmur3_32_fixed(level).hashInt(Objects.hashCode(key)).asInt(), count);
    }

    /** Returns true, like a sink that wants all rows. */
    public boolean add(@Nullable Object key, Object[] row) {
        parts().get(numberOf(key, level, count)).write(row);
        return true;
    }

    private List<RowBuffer> parts() {
        while (parts.size() < count) {
            parts.add(new RowBuffer(workspace));
        }
        return parts;
    }

    /** Whether no row has been added. Valid before {@link #seal}. */
    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Ends the writes, and returns all partitions. */
    public List<RowBuffer> seal() {
        parts().forEach(RowBuffer::seal);
        return parts;
    }

    @Override
    public void close() {
        parts.forEach(RowBuffer::close);
    }
}
