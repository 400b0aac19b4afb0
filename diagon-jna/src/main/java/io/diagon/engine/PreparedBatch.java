package io.diagon.engine;

/**
 * The parsed documents of a batch of writes, in native memory. Close it once.
 *
 * @param handle for {@code WriteBatch.prepared}
 */
public record PreparedBatch(long handle) implements AutoCloseable {
    public static final PreparedBatch NONE = new PreparedBatch(0);

    @Override
    public void close() {
        if (handle != 0) {
            NativeCall.check(DiagonLibrary.diagon_prepared_close(handle));
        }
    }
}
