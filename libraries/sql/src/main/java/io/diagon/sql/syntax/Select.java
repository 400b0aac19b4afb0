package io.diagon.sql.syntax;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A query of SQL. */
public sealed interface Select {
    record Core(
            boolean isDistinct,
            List<Item> items,
            @Nullable From from,
            @Nullable Expr where,
            List<Expr> groups,
            @Nullable Expr having,
            Tail tail)
            implements Select {}

    /** @param operator {@code union}, {@code intersect} or {@code except} */
    record Combination(String operator, boolean keepsDuplicates, Select left, Select right, int offset)
            implements Select {}

    /** A pipeline of PPL. The planner reads it, from this position among the tokens. */
    record Pipeline(int position) implements Select {}

    /** A query with a list of names for its columns. */
    record Renamed(Select query, List<String> names, int offset) implements Select {}

    record With(Map<String, Select> tables, Select body) implements Select {}

    /**
     * @param text as it was typed
     * @param alias empty: none
     */
    record Item(Expr value, String text, String alias) {}

    /** @param limit -1: none */
    record Tail(List<Expr.Order> order, int offset, int limit) {
        static final Tail NONE = new Tail(List.of(), 0, -1);
    }

    sealed interface From {}

    record Table(String pattern, String alias, int offset) implements From {}

    record Derived(Select query, String alias) implements From {}

    /** @param pairs a join without a condition */
    record JoinUsing(Join pairs, List<Expr.Name> fields) implements From {}

    /**
     * @param type {@code inner}, {@code left}, {@code right} or {@code full}
     * @param condition null: all pairs
     */
    record Join(
            String type, From left, From right, @Nullable Expr condition) implements From {}
}
