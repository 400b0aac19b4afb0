package io.diagon.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression. Operators and special forms, such as {@code CASE} and {@code CAST}, are calls. */
public sealed interface Expr {
    /** In the text of the query. */
    int offset();

    record Literal(@Nullable Object value, int offset) implements Expr {}

    /** @param parts between the dots; the first ones may name a table */
    record Name(List<String> parts, int offset) implements Expr {
        @Override
        public String toString() {
            return String.join(".", parts);
        }
    }

    /** @param table empty: all tables */
    record Star(String table, int offset) implements Expr {}

    /** A column of the input by its position. */
    record Column(int index, int offset) implements Expr {}

    /**
     * @param name in lower case
     * @param filter the rows that an aggregate counts
     */
    record Call(
            String name,
            List<Expr> arguments,
            boolean isDistinct,
            @Nullable Expr filter,
            @Nullable Window window,
            int offset)
            implements Expr {
        public Call(String name, int offset, Expr... arguments) {
            this(name, List.of(arguments), offset);
        }

        public Call(String name, List<Expr> arguments, int offset) {
            this(name, arguments, false, null, null, offset);
        }

        /** Returns the same call with other arguments. */
        public Call withArguments(List<Expr> others) {
            return new Call(name, others, isDistinct, filter, window, offset);
        }
    }

    /**
     * @param operand that of {@code IN} or {@code ANY}; null: the query is that of {@code EXISTS}, or a value
     * @param operator compares the operand with each row
     */
    record Subquery(
            Select query, boolean isExists, @Nullable Expr operand, String operator, int offset) implements Expr {
        Subquery(Select query, boolean isExists, @Nullable Expr operand, int offset) {
            this(query, isExists, operand, "=", offset);
        }
    }

    record Order(Expr key, boolean isDescending, boolean hasNullsFirst) {}

    /** @param frame null: the rows up to the last peer of the current one */
    record Window(
            List<Expr> partition,
            List<Order> order,
            @Nullable Frame frame) {}

    /**
     * The rows from {@code first} to {@code last}, relative to the current one. {@link Integer#MAX_VALUE} and its
     * negative mean no bound.
     *
     * @param isRange whether the distances are those of the one key of the order. It must grow from row to row of the
     *     input
     */
    record Frame(int first, int last, boolean isRange) {
        public Frame(int first, int last) {
            this(first, last, false);
        }
    }
}
