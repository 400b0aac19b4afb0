package io.diagon.sql.search;

import static io.diagon.sql.search.Computation.UNSUPPORTED;

import io.diagon.protocol.query.Step.Op;
import io.diagon.sql.function.Buckets;
import io.diagon.sql.function.Scalar;
import io.diagon.sql.value.RelTypes;
import io.diagon.sql.value.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The functions of times and buckets as arithmetic on milliseconds. The engine has no calendar: it groups by days, and
 * the coordinator makes months of them.
 */
final class TimeComputations {
    private static final long SECOND = 1000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    static final long DAY = 24 * HOUR;
    private static final long WEEK = 7 * DAY;
    private static final long FIRST_MONDAY = 4 * DAY;

    private static final Map<String, Long> UNITS =
            Map.of("millisecond", 1L, "second", SECOND, "minute", MINUTE, "hour", HOUR, "day", DAY, "week", WEEK);
    private static final Set<String> OF_DATES = Set.of(
            "year",
            "quarter",
            "month",
            "week",
            "day",
            "year_month",
            "yearweek",
            "dayofyear",
            "dayname",
            "monthname",
            "last_day",
            "to_days");

    /** The formats whose smallest part is a day, an hour, a minute or a second. */
    private static final List<Map.Entry<Pattern, Long>> FORMATS = List.of(
            Map.entry(format("", "aHhmsS"), DAY),
            Map.entry(format("HhIklp", "msS"), HOUR),
            Map.entry(format("HhIklpi", "sS"), MINUTE),
            Map.entry(format("HhIklpirSsT", "S"), SECOND));

    private TimeComputations() {}

    /** @param finer the pattern letters of Java that show a smaller part */
    private static Pattern format(String letters, String finer) {
        return Pattern.compile("(?:[^%" + finer + "]|%[abcDdejMmUuVvWwXxYy" + letters + "])*+");
    }

    static Computation of(String function, List<RexNode> operands, Computations all) {
        RexNode first = operands.getFirst();
        RexNode last = operands.getLast();
        return switch (function) {
            case "hour", "minute", "second", "minute_of_day", "weekday", "dayofweek" ->
                part(function, all.millis(first));
            case "extract" -> UNITS.containsKey(text(first)) ? part(text(first), all.millis(last)) : UNSUPPORTED;
            case "date_trunc" -> floor(all.millis(last), 1L, UNITS.get(text(first)), null);
            case "span" ->
                text(last).isEmpty()
                        ? floor(all.number(first), all.number(operands.get(1)))
                        : RelTypes.typeOf(first) != Type.TIMESTAMP
                                ? UNSUPPORTED
                                : floor(all.millis(first), RelTypes.constant(operands.get(1)), spanUnit(last), null);
            case "span from" ->
                floor(all.millis(first), RelTypes.constant(operands.get(1)), spanUnit(operands.get(2)), all.time(last));
            case "datediff" ->
                Computation.of(
                        Op.SUBTRACT,
                        all.time(first).with(Op.FLOOR_DIVIDE, DAY),
                        all.time(last).with(Op.FLOOR_DIVIDE, DAY));
            case "timestampdiff" -> {
                Long unit = UNITS.get(text(first));
                yield unit == null
                        ? UNSUPPORTED
                        : Computation.of(Op.SUBTRACT, all.time(last), all.time(operands.get(1)))
                                .with(Op.DIVIDE, unit);
            }
            case "date_add", "date_sub" -> {
                Long unit = UNITS.get(operands.size() == 2 ? "day" : text(last));
                yield unit == null
                        ? UNSUPPORTED
                        : Computation.of(
                                function.equals("date_add") ? Op.ADD : Op.SUBTRACT,
                                all.time(first),
                                all.number(operands.get(1)).toLong().with(Op.MULTIPLY, unit));
            }
            default -> UNSUPPORTED;
        };
    }

    /** In milliseconds; null if the unit is shorter than one, or has no fixed length. */
    private static @Nullable Long spanUnit(RexNode unit) {
        Duration length = Buckets.LENGTHS.get(text(unit));
        return length == null || length.toMillis() == 0 ? null : length.toMillis();
    }

    /** A call has the same result if its timestamps are rounded down to so many milliseconds. */
    static long resolution(RexCall call) {
        Scalar function = Scalar.of(call);
        List<RexNode> operands = call.getOperands();
        String name = function == null ? "" : function.name();
        return switch (name) {
            case "extract", "date_trunc" -> OF_DATES.contains(text(operands.getFirst())) ? DAY : 1;
            case "span" -> Buckets.MONTHS.containsKey(text(operands.getLast())) ? DAY : 1;
            case "date_format" ->
                FORMATS.stream()
                        .filter(format -> RelTypes.constant(operands.getLast()) instanceof String text
                                && format.getKey().matcher(text).matches())
                        .mapToLong(Map.Entry::getValue)
                        .findFirst()
                        .orElse(1);
            default -> OF_DATES.contains(name) ? DAY : 1;
        };
    }

    private static Computation part(String name, Computation time) {
        return switch (name) {
            case "second" -> time.with(Op.FLOOR_DIVIDE, SECOND).with(Op.FLOOR_MODULO, 60);
            case "minute" -> time.with(Op.FLOOR_DIVIDE, MINUTE).with(Op.FLOOR_MODULO, 60);
            case "minute_of_day" -> time.with(Op.FLOOR_DIVIDE, MINUTE).with(Op.FLOOR_MODULO, 24 * 60);
            case "hour" -> time.with(Op.FLOOR_DIVIDE, HOUR).with(Op.FLOOR_MODULO, 24);
            // The epoch was a Thursday.
            case "weekday" -> time.with(Op.FLOOR_DIVIDE, DAY).with(Op.ADD, 3).with(Op.FLOOR_MODULO, 7);
            case "dayofweek" ->
                time.with(Op.FLOOR_DIVIDE, DAY)
                        .with(Op.ADD, 4)
                        .with(Op.FLOOR_MODULO, 7)
                        .with(Op.ADD, 1);
            default -> UNSUPPORTED;
        };
    }

    /** @param origin a bucket begins there; null: at the epoch, and weeks on a Monday */
    private static Computation floor(
            Computation time, @Nullable Object count, @Nullable Long unit, @Nullable Computation origin) {
        if (unit == null || !(count instanceof Long units) || units <= 0 || units > Integer.MAX_VALUE) {
            return UNSUPPORTED;
        }
        Computation start = origin == null && unit == WEEK ? Computation.constant(FIRST_MONDAY) : origin;
        return start == null
                ? time.floorTo(units * unit)
                : Computation.of(
                        Op.ADD, Computation.of(Op.SUBTRACT, time, start).floorTo(units * unit), start);
    }

    private static Computation floor(Computation number, Computation width) {
        if (number.isDouble() || width.isDouble()) {
            Computation quotient = Computation.of(Op.DIVIDE, number.toDouble(), width.toDouble());
            return Computation.of(Op.MULTIPLY, Computation.of(Op.FLOOR, quotient), width.toDouble());
        }
        return width.step().getConstant() > 0 ? number.floorTo(width.step().getConstant()) : UNSUPPORTED;
    }

    private static String text(RexNode operand) {
        return String.valueOf(RelTypes.constant(operand));
    }
}
