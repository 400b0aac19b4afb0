package io.diagon.sql.export;

import io.diagon.error.SearchException;
import io.diagon.sql.table.ShardColumn;
import io.diagon.sql.value.Values;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** @param metadata for the schema of Arrow */
record Column(String name, ColumnType type, boolean isList, Map<String, String> metadata) {
    /** Converts each value. An array stays one, also if the column is no list. */
    @Nullable
    Object cast(@Nullable Object value) {
        try {
            return castEach(isList && value != null ? flatten(value).toList() : value);
        } catch (ArithmeticException inexact) {
            throw cannotHold(value);
        }
    }

    @Nullable
    Object cast(ShardColumn source, int row) {
        return cast(Values.printable(source.get(row), source.encoding().type()));
    }

    private @Nullable Object castEach(@Nullable Object value) {
        if (type != ColumnType.JSON && value instanceof List<?> array) {
            return array.stream().map(this::castEach).toList();
        }
        return value == null ? null : type.cast(value);
    }

    private static Stream<@Nullable Object> flatten(@Nullable Object value) {
        return value instanceof List<?> array ? array.stream().flatMap(Column::flatten) : Stream.of(value);
    }

    SearchException cannotHold(@Nullable Object value) {
        return SearchException.invalid(
                "the type of a column cannot hold a value exactly [%s: %.100s]".formatted(name, value));
    }
}
