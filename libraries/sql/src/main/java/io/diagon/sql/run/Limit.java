package io.diagon.sql.run;

import java.util.Map;
import java.util.function.Predicate;

/** Passes the rows from position {@code offset} to before {@code end}. */
public record Limit(Operator input, int offset, int end) implements Operator.Unary {
    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        long[] seen = {0};
        if (offset < end) {
            input.run(execution, row -> (seen[0]++ < offset || sink.test(row)) && seen[0] < end);
        }
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("offset", offset, "limit", end - offset);
    }
}
