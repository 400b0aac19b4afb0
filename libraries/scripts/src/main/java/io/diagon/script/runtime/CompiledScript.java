package io.diagon.script.runtime;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A script in any language. Thread-safe. */
public interface CompiledScript {
    boolean needsScores();

    /** Returns an instance for this thread. Each call is one run in the sandbox, and fails with SCRIPT. */
    Supplier<@Nullable Object> bind(Variables variables);
}
