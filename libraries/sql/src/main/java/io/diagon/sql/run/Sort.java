package io.diagon.sql.run;

import io.diagon.sql.spill.SortedRows;
import io.diagon.sql.value.Values;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelFieldCollation;
import org.jspecify.annotations.Nullable;

/**
 * Sorts all rows. Equal rows keep their order. A field with several values counts with its least, or descending with
 * its greatest, as in a search.
 *
 * @param end only this many first rows are needed, and it keeps at most about twice as many
 */
public record Sort(Operator input, List<RelFieldCollation> keys, int end) implements Operator.Unary {

    @Override
    public void run(Execution execution, Predicate<Object[]> sink) {
        try (SortedRows rows = new SortedRows(execution.workspace(), order(keys, execution), end)) {
            input.run(execution, rows::add);
            rows.drain(sink);
        }
    }

    /** Compares rows by these keys. */
    public static Comparator<Object[]> order(List<RelFieldCollation> keys, Execution execution) {
        return (one, other) -> {
            execution.step();
            for (RelFieldCollation key : keys) {
                Object a = decisive(one[key.getFieldIndex()], key);
                Object b = decisive(other[key.getFieldIndex()], key);
                int sign = a == null || b == null
                        ? compareNulls(key, a == null, b == null)
                        : key.direction.isDescending() ? Values.compare(b, a) : Values.compare(a, b);
                if (sign != 0) {
                    return sign;
                }
            }
            return 0;
        };
    }

    /** Returns the sign of a comparison by the null direction of the key. At least one value must be null. */
    public static int compareNulls(RelFieldCollation key, boolean isFirstNull, boolean isSecondNull) {
        return key.nullDirection == RelFieldCollation.NullDirection.FIRST
                ? Boolean.compare(isSecondNull, isFirstNull)
                : Boolean.compare(isFirstNull, isSecondNull);
    }

    /** A sort key that puts nulls first. Columns count from 0. */
    public static RelFieldCollation ascending(int column) {
        return new RelFieldCollation(
                column, RelFieldCollation.Direction.ASCENDING, RelFieldCollation.NullDirection.FIRST);
    }

    private static @Nullable Object decisive(@Nullable Object value, RelFieldCollation key) {
        if (value instanceof List<?> several) {
            Stream<?> values = Values.each(several);
            return (key.direction.isDescending() ? values.max(Values::compare) : values.min(Values::compare))
                    .orElse(null);
        }
        return value;
    }

    @Override
    public Map<String, Object> describe() {
        return Map.of("keys", keys.toString());
    }
}
