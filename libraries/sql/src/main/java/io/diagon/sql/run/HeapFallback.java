package io.diagon.sql.run;

import io.diagon.error.ErrorCode;
import io.diagon.memory.RequestMemory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.calcite.rel.RelFieldCollation;

/**
 * Runs an operator that is fast but cannot spill. If its own state exceeds a limit of memory before its first row, the
 * other one makes the same rows. A failure of a small state means overload, which the slow way would add to.
 */
public record HeapFallback(Operator input, Supplier<Operator> spilling) implements Operator.Unary {
    /** An eighth of the limit. */
    private static final int SHARES_OF_A_LARGE_STATE = 16;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        RequestMemory memory = execution.cluster().memory();
        long large = memory.totalBytes()
                + SHARES_OF_A_LARGE_STATE * execution.workspace().minShare();
        input.tryRun(execution, sink).ifPresent(failure -> {
            if (failure.code() != ErrorCode.CIRCUIT_BREAKING || memory.totalBytes() < large) {
                throw failure;
            }
            spilling.get().run(execution, sink);
        });
    }

    @Override
    public Operator narrowedTo(int column, Collection<Object> values) {
        return new HeapFallback(
                input.narrowedTo(column, values), () -> spilling.get().narrowedTo(column, values));
    }

    @Override
    public Operator limitedTo(List<RelFieldCollation> order, int rows) {
        return new HeapFallback(input.limitedTo(order, rows), spilling);
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of();
    }
}
