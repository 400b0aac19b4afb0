package io.diagon.engine;

/**
 * A shard as a refresh or a merge has left it: exactly the operations up to the checkpoint. It keeps its segments
 * readable until it is closed.
 *
 * @param handle of the native engine; 0: none
 * @param generation ascends from 1 while the engine is open
 * @param checkpoint -1: no operations
 */
public record EngineView(long handle, long generation, long checkpoint) implements AutoCloseable {
    @Override
    public void close() {
        if (handle != 0) {
            NativeCall.check(DiagonLibrary.diagon_view_close(handle));
        }
    }
}
