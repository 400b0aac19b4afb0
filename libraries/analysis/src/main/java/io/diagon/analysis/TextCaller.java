package io.diagon.analysis;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.util.function.Supplier;

/** Tells the {@link TextLibrary} about the thread that has called the engine. */
public final class TextCaller {
    private static final ScopedValue<Boolean> MUST_NOT_WAIT = ScopedValue.newInstance();
    private static final ScopedValue<Boolean> ESSENTIAL = ScopedValue.newInstance();

    private TextCaller() {}

    /** The calls fail with {@code WORKER_THREAD_REQUIRED} instead of waiting for the worker. */
    public static <T> T withoutWaiting(Supplier<T> calls) {
        return ScopedValue.where(MUST_NOT_WAIT, true).call(calls::get);
    }

    /** False within {@link #withoutWaiting}. */
    public static boolean mayWait() {
        return !MUST_NOT_WAIT.isBound();
    }

    /** Throws WORKER_THREAD_REQUIRED within {@link #withoutWaiting}. */
    public static void requireMayWait() {
        if (!mayWait()) {
            throw new SearchException(ErrorCode.WORKER_THREAD_REQUIRED, "");
        }
    }

    /**
     * For definitions and documents that the cluster has accepted. The calls use the shared worker, have wider limits,
     * and are repeated after a failure.
     */
    public static <T> T essential(Supplier<T> calls) {
        return ScopedValue.where(ESSENTIAL, true).call(calls::get);
    }

    static boolean isEssential() {
        return ESSENTIAL.isBound();
    }
}
