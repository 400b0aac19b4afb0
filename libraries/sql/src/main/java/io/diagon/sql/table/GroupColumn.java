package io.diagon.sql.table;

import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A key or an aggregate of groups that have numbers. */
public interface GroupColumn {
    @Nullable
    Object get(int group);

    static Object[] row(List<GroupColumn> columns, int group) {
        Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = columns.get(i).get(group);
        }
        return row;
    }

    default boolean isNull(int group) {
        return get(group) == null;
    }

    /** May skip groups with a lower value. Returns the first other one, or {@code to}. */
    default int skipBelow(int from, int to, Object bound) {
        return from;
    }

    /** Neither value is null. */
    default int compare(int one, int other) {
        return Values.compare(Objects.requireNonNull(get(one)), Objects.requireNonNull(get(other)));
    }
}
