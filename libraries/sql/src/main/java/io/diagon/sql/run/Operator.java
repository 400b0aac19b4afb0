package io.diagon.sql.run;

import io.diagon.error.SearchException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelFieldCollation;

/** A step of a plan. It pushes its rows to a sink, and does not change a row afterwards. Immutable. */
public interface Operator {
    /** An operator with one input. */
    interface Unary extends Operator {
        Operator input();

        @Override
        default List<Operator> inputs() {
            return List.of(input());
        }
    }

    /** @param sink returns false when it needs no more rows */
    void run(Execution execution, Predicate<Object[]> sink);

    /** For {@code _explain}. {@code $0} is the first column of the input. */
    Map<String, Object> describe();

    /** A source of rows has none. */
    default List<Operator> inputs() {
        return List.of();
    }

    /** Returns an operator that may leave out the rows whose column has none of these values. */
    default Operator narrowedTo(int column, Collection<Object> values) {
        return this;
    }

    /** Returns an operator that may leave out all but the first rows in this order. It need not sort them. */
    default Operator limitedTo(List<RelFieldCollation> order, int rows) {
        return this;
    }

    /** Whether a scroll can return the rows page by page. */
    default boolean isPageable() {
        return false;
    }

    /** Like {@link #run}, but returns a failure before the first row, because another operator can then take over. */
    default Optional<SearchException> tryRun(Execution execution, Predicate<Object[]> sink) {
        boolean[] hasRows = {false};
        try {
            run(execution, row -> {
                hasRows[0] = true;
                return sink.test(row);
            });
            return Optional.empty();
        } catch (SearchException failure) {
            if (hasRows[0]) {
                throw failure;
            }
            return Optional.of(failure);
        }
    }

    /** Gives rows to a sink while it wants them. */
    static void emit(Execution execution, Iterable<Object[]> rows, Predicate<Object[]> sink) {
        for (Object[] row : rows) {
            execution.step();
            if (!sink.test(row)) {
                return;
            }
        }
    }
}
