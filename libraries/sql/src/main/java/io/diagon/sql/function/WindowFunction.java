package io.diagon.sql.function;

import io.diagon.sql.value.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The functions that need {@code OVER}. Their examples have the rows of those of {@link Aggregate}. */
@SuppressWarnings("ImmutableEnumChecker") // only the constructor changes the declaration
public enum WindowFunction {
    ROW_NUMBER("row_number()", _ -> Type.INTEGER, "row_number()", "1, 2, 3, 4"),
    RANK("rank()", _ -> Type.INTEGER, "rank()", "1, 2, 2, 4"),
    DENSE_RANK("dense_rank()", _ -> Type.INTEGER, "dense_rank()", "1, 2, 2, 3"),
    NTILE("ntile(tiles)", _ -> Type.INTEGER, "ntile(3)", "1, 1, 2, 3"),
    LAG("lag(value, rows?, default?)", WindowFunction::valueOrDefault, "lag(n)", "null, 1, 2, 2"),
    LEAD("lead(value, rows?, default?)", WindowFunction::valueOrDefault, "lead(n, 2, 0)", "2, 7, 0, 0"),
    FIRST_VALUE("first_value(value)", List::getFirst, "first_value(n)", "1, 1, 1, 1"),
    LAST_VALUE("last_value(value)", List::getFirst, "last_value(n)", "1, 2, 2, 7");

    private final FunctionDeclaration declaration;

    WindowFunction(String signature, Function<List<Type>, Type> result, String call, String values) {
        declaration = new FunctionDeclaration(signature, result).example(call + " OVER (ORDER BY n)", values);
    }

    private static Type valueOrDefault(List<Type> types) {
        return types.size() > 2 ? types.getFirst().widest(types.get(2)) : types.getFirst();
    }

    /** Matches a name in any case. */
    public static Optional<WindowFunction> find(String name) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /** It has no body: the operator of the window computes the result. */
    public FunctionDeclaration declaration() {
        return declaration;
    }
}
