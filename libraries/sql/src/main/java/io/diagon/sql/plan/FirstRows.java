package io.diagon.sql.plan;

import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestMemory;
import io.diagon.sql.run.Execution;
import io.diagon.sql.run.Operator;
import io.diagon.sql.search.Pushdown;
import io.diagon.sql.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs a plan whose engine finds the first rows of each group, or the plain plan where that is better or necessary.
 *
 * @param plain makes the plain plan, and applies its argument to the rows of the table
 * @param limit the plain plan can stop after this many rows of its result
 */
record FirstRows(Operator input, Function<UnaryOperator<Operator>, Operator> plain, int limit)
        implements Operator.Unary {
    private static final int MAX_LIMIT = 100_000;

    /** A page of hits with their sources. */
    private static final int ROWS_BETWEEN_CHECKS = 1000;

    /** The plain plan may read this many rows for each one of the limit, or of a page. */
    private static final long READS_OF_A_ROW = 20;

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        if (limit <= MAX_LIMIT && tryPlain(execution, sink)) {
            return;
        }
        input.tryRun(execution, sink).ifPresent(failure -> {
            Pushdown.rethrowUnlessRefusal(failure);
            plain.apply(rows -> rows).run(execution, sink);
        });
    }

    /** The engine reads all matches, but {@code dedup id | head} needs few. So this reads while the end is near. */
    private boolean tryPlain(Execution execution, Predicate<Object[]> sink) {
        List<Object[]> result = new ArrayList<>();
        boolean[] hasStopped = {false};
        try (RequestMemory memory = execution.cluster().memory().part()) {
            MemoryAccount account = memory.inSteps();
            plain.apply(rows -> new WhileEndIsNear(rows, result, limit, () -> hasStopped[0] = true))
                    .run(execution, row -> {
                        account.add(Values.bytes(row), "first rows");
                        return result.add(row) && result.size() < limit;
                    });
            if (!hasStopped[0]) {
                Operator.emit(execution, result, sink);
            }
        }
        return !hasStopped[0];
    }

    private record WhileEndIsNear(Operator input, List<Object[]> passed, int limit, Runnable onStop)
            implements Operator.Unary {
        @Override
        public void run(Execution execution, Predicate<Object[]> sink) {
            int[] read = {0};
            int[] passedBefore = {0};
            input.run(execution, row -> {
                if (++read[0] % ROWS_BETWEEN_CHECKS == 0) {
                    long checksLeft =
                            (READS_OF_A_ROW * Math.max(limit, ROWS_BETWEEN_CHECKS) - read[0]) / ROWS_BETWEEN_CHECKS;
                    if (passed.size() + checksLeft * (passed.size() - passedBefore[0]) < limit) {
                        onStop.run();
                        return false;
                    }
                    passedBefore[0] = passed.size();
                }
                return sink.test(row);
            });
        }

        @Override
        public Map<String, Object> describe() {
            return Map.of();
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of();
    }
}
