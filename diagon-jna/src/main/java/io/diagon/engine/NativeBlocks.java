package io.diagon.engine;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the engine's requests for parts of remote segments to the loader of the calling thread. */
public final class NativeBlocks {
    /** Writes these bytes of a sparse segment file, unless it has them. */
    @FunctionalInterface
    public interface Loader {
        void load(Path file, long offset, long length);
    }

    private static final ScopedValue<NativeBlocks> CURRENT = ScopedValue.newInstance();

    static {
        FunctionDescriptor signature = FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_LONG);
        DiagonLibrary.diagon_set_block_loader(Upcalls.addressOf(NativeBlocks.class, signature));
    }

    private final Loader loader;
    private @Nullable Throwable failure;

    private NativeBlocks(Loader loader) {
        this.loader = loader;
    }

    /** Makes calls into a shard that has {@code ShardConfig.remote}. They fail with the exception of the loader. */
    public static <T> T with(Loader loader, Supplier<T> calls) {
        NativeBlocks blocks = new NativeBlocks(loader);
        try {
            return ScopedValue.where(CURRENT, blocks).call(calls::get);
        } catch (SearchException failed) {
            throw switch (blocks.failure) {
                case null -> failed;
                case SearchException known -> known;
                default ->
                    new SearchException(
                            ErrorCode.INTERNAL, "blocks can not be loaded [" + blocks.failure + "]", blocks.failure);
            };
        }
    }

    /** Must not throw: an exception that leaves an upcall ends the process. */
    static int onCall(long path, long pathLength, long offset, long length) {
        if (!CURRENT.isBound()) {
            return 1;
        }
        NativeBlocks blocks = CURRENT.get();
        try {
            byte[] name = MemorySegment.ofAddress(path).reinterpret(pathLength).toArray(ValueLayout.JAVA_BYTE);
            blocks.loader.load(Path.of(new String(name, StandardCharsets.UTF_8)), offset, length);
            return 0;
        } catch (Throwable e) {
            blocks.failure = e;
            return 1;
        }
    }
}
