package io.diagon.engine;

/**
 * The tokens of a batch of writes, in native memory. Close it once.
 *
 * @param handle for {@code WriteBatch.prepared_tokens}
 */
public record PreparedTokens(long handle) implements AutoCloseable {
    public static final PreparedTokens NONE = new PreparedTokens(0);

    @Override
    public void close() {
        if (handle != 0) {
            try (NativeCall call = new NativeCall()) {
                call.check(DiagonLibrary.diagon_tokens_close(handle));
            }
        }
    }
}
