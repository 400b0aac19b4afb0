package io.diagon.script;

import io.diagon.error.SearchException;
import io.diagon.script.sandbox.SandboxThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Runs the code of a test on a {@link SandboxThread}. */
public final class InSandbox {
    private static final ExecutorService THREAD = Executors.newSingleThreadExecutor(SandboxThread.factory("test-"));

    private InSandbox() {}

    /** Returns the result as text, or the reasons of the error. */
    public static String run(Supplier<Object> code) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return String.valueOf(code.get());
                            } catch (SearchException failure) {
                                return failure.getMessage() + ": "
                                        + failure.toFailure().getCausedBy().getReason();
                            }
                        },
                        THREAD)
                .join();
    }
}
