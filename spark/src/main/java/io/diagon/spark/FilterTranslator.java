package io.diagon.spark;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.And;
import org.apache.spark.sql.connector.expressions.filter.Not;
import org.apache.spark.sql.connector.expressions.filter.Or;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * Translates a filter of Spark to a query with exactly the same rows. If there is no such query, the result is empty
 * and Spark filters the rows itself.
 */
record FilterTranslator(Map<String, Column> columns) {
    // These keep a query within the default limits of a cluster.
    private static final int MAX_DEPTH = 8;
    private static final int MAX_TERMS = 65_536;
    private static final int MAX_TEXT_BYTES = 256;

    /** Types whose values compare as in Spark. Addresses and versions have another order, and small floats round. */
    private static final Set<String> PLAIN_TYPES =
            Set.of("boolean", "byte", "short", "integer", "long", "float", "double", "keyword");

    private static final Map<String, Integer> MICROS_OF_A_STEP = Map.of("date", 1000, "date_nanos", 1);
    private static final Map<String, String> BOUNDS = Map.of("<", "lt", "<=", "lte", ">", "gt", ">=", "gte");

    Optional<Object> translate(Predicate predicate) {
        return rowsWhere(predicate, true, 0);
    }

    /** A comparison with null is neither true nor false. So a negation moves down to the comparisons. */
    private Optional<Object> rowsWhere(Predicate predicate, boolean isTrue, int depth) {
        Expression[] operands = predicate.children();
        if (depth > MAX_DEPTH || operands.length == 0) {
            return Optional.empty();
        }
        if (predicate instanceof Not not) {
            return rowsWhere(not.child(), !isTrue, depth + 1);
        }
        if (predicate instanceof And || predicate instanceof Or) {
            String occur = (predicate instanceof And) == isTrue ? "filter" : "should";
            Optional<Object> left = rowsWhere((Predicate) operands[0], isTrue, depth + 1);
            Optional<Object> right = rowsWhere((Predicate) operands[1], isTrue, depth + 1);
            return left.flatMap(one -> right.map(other -> bool(occur, one, other)));
        }
        Column column = operands[0] instanceof NamedReference name ? columns.get(name.fieldNames()[0]) : null;
        if (column == null || column.exactType().isEmpty()) {
            return Optional.empty();
        }
        List<Object> values = new ArrayList<>();
        for (Expression operand : List.of(operands).subList(1, operands.length)) {
            if (!(operand instanceof Literal<?> literal
                    && literal.dataType().equals(column.type())
                    && comparesAlike(column, literal.value()))) {
                return Optional.empty();
            }
            values.add(literal.value() instanceof UTF8String text ? text.toString() : literal.value());
        }
        return rowsWhere(column, predicate.name(), values, isTrue);
    }

    private static Optional<Object> rowsWhere(Column column, String operator, List<Object> values, boolean isTrue) {
        Object exists = Map.of("exists", Map.of("field", column.name()));
        return switch (operator) {
            case "IS_NOT_NULL" -> Optional.of(isTrue ? exists : not(exists));
            case "IS_NULL" -> rowsWhere(column, "IS_NOT_NULL", values, !isTrue);
            case "<>" -> rowsWhere(column, "=", values, !isTrue);
            case "<=>" -> compare(column, "=", values).map(query -> isTrue ? query : not(query));
            default ->
                compare(column, operator, values).map(query -> isTrue ? query : bool("filter", exists, not(query)));
        };
    }

    /** An index tells 0.0 from -0.0. It refuses numbers outside of its type, and has no invalid UTF-8. */
    private static boolean comparesAlike(Column column, @Nullable Object value) {
        if (value instanceof Integer number) {
            return switch (column.exactType()) {
                case "byte" -> number == number.byteValue();
                case "short" -> number == number.shortValue();
                default -> true;
            };
        }
        if (value instanceof Double || value instanceof Float) {
            double number = ((Number) value).doubleValue();
            return Double.isFinite(number) && number != 0;
        }
        return value instanceof UTF8String text ? text.isValid() && text.numBytes() <= MAX_TEXT_BYTES : value != null;
    }

    private static Optional<Object> compare(Column column, String operator, List<Object> values) {
        Integer step = MICROS_OF_A_STEP.get(column.exactType());
        if (step != null && values.size() == 1) {
            return compareTime(column, operator, (Long) values.get(0), step);
        }
        if (!PLAIN_TYPES.contains(column.exactType()) || values.isEmpty() || values.size() > MAX_TERMS) {
            return Optional.empty();
        }
        return switch (operator) {
            case "=", "IN" -> query("terms", column, values);
            case "<", "<=", ">", ">=" -> query("range", column, Map.of(BOUNDS.get(operator), values.get(0)));
            case "STARTS_WITH" -> query("prefix", column, values.get(0));
            default -> Optional.empty();
        };
    }

    /** Spark has microseconds. Only {@code gte} and {@code lt} of a whole step mean the same in each precision. */
    private static Optional<Object> compareTime(Column column, String operator, long micros, int step) {
        if (micros < 0 || micros >= Long.MAX_VALUE / 1000) {
            return Optional.empty(); // outside of date_nanos
        }
        String from = roundUp(micros, step);
        String after = roundUp(micros + 1, step);
        String format = "strict_date_optional_time_nanos";
        return switch (operator) {
            case "=" -> query("range", column, Map.of("gte", from, "lt", after, "format", format));
            case "<" -> query("range", column, Map.of("lt", from, "format", format));
            case "<=" -> query("range", column, Map.of("lt", after, "format", format));
            case ">" -> query("range", column, Map.of("gte", after, "format", format));
            case ">=" -> query("range", column, Map.of("gte", from, "format", format));
            default -> Optional.empty();
        };
    }

    private static String roundUp(long micros, int step) {
        return Instant.EPOCH
                .plus(micros + Math.floorMod(-micros, step), ChronoUnit.MICROS)
                .toString();
    }

    private static Optional<Object> query(String type, Column column, Object argument) {
        return Optional.of(Map.of(type, Map.of(column.name(), argument)));
    }

    private static Object not(Object query) {
        return bool("must_not", query);
    }

    static Object bool(String occur, Object... clauses) {
        return Map.of("bool", Map.of(occur, List.of(clauses)));
    }
}
