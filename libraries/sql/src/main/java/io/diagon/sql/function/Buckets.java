package io.diagon.sql.function;

import io.diagon.sql.value.Times;
import io.diagon.sql.value.Type;
import io.diagon.sql.value.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;

/** The functions that round a number or a time down to its bucket. Each of several values has its own bucket. */
public final class Buckets {
    /** The units of a fixed length. */
    public static final Map<String, Duration> LENGTHS = Map.of(
            "us",
            Duration.ofNanos(1000),
            "ms",
            Duration.ofMillis(1),
            "s",
            Duration.ofSeconds(1),
            "m",
            Duration.ofMinutes(1),
            "h",
            Duration.ofHours(1),
            "d",
            Duration.ofDays(1),
            "w",
            Duration.ofDays(7));

    /** The months of the other units. */
    public static final Map<String, Integer> MONTHS = Map.of("M", 1, "q", 3, "y", 12);

    private static final LocalDateTime EPOCH = Times.ofMillis(0);
    private static final LocalDateTime MONDAY = EPOCH.minusDays(3);

    private Buckets() {}

    static void define(Functions.Chapter table) {
        // The unit is empty for numbers.
        table.function(
                        "span(value, width, unit)",
                        types ->
                                types.getFirst().isNumeric() ? types.getFirst().widest(types.get(1)) : types.getFirst())
                .example("span(timestamp('2024-02-15 10:20:30'), 6, 'h')", "2024-02-15 06:00:00")
                .body(call -> each(
                        call,
                        value -> call.text(2).isEmpty()
                                ? floor(value, call.get(1))
                                : floor(Times.toTimestamp(value), call.whole(1), call.text(2))));
        table.function("span from(time, width, unit, origin)", Type.TIMESTAMP)
                .body(call -> each(
                        call, value -> floor(Times.toTimestamp(value), call.whole(1), call.text(2), call.time(3))));
        table.function("bin of(number, width)", Type.KEYWORD)
                .body(call -> each(call, value -> {
                    BigDecimal width = Values.toDecimal(call.get(1));
                    BigDecimal start = Values.toDecimal(value)
                            .divide(width, 0, RoundingMode.FLOOR)
                            .multiply(width);
                    return start.toPlainString() + "-" + start.add(width).toPlainString();
                }));
        table.function("logarithmic bin of(number, factor, base)", Type.KEYWORD)
                .body(call -> each(call, value -> {
                    double number = Values.toDouble(value);
                    DoubleUnaryOperator bound = exponent -> call.real(1) * Math.pow(call.real(2), exponent);
                    double nearest = Math.rint(Math.log(number / call.real(1)) / Math.log(call.real(2)));
                    double exponent = bound.applyAsDouble(nearest) > number ? nearest - 1 : nearest;
                    return number <= 0
                            ? "Invalid"
                            : bound.applyAsDouble(exponent) + "-" + bound.applyAsDouble(exponent + 1);
                }));
    }

    static Object each(Arguments call, UnaryOperator<Object> function) {
        return call.get(0) instanceof List<?> several
                ? ArrayFunctions.collect(several.stream().map(function))
                : function.apply(call.get(0));
    }

    private static Object floor(Object value, Object width) {
        if (value instanceof Long number && width instanceof Long size) {
            return Math.subtractExact(number, Math.floorMod(number, size));
        }
        if (value instanceof BigInteger number && width instanceof Long size) {
            return number.subtract(number.mod(BigInteger.valueOf(size)));
        }
        return Math.floor(Values.toDouble(value) / Values.toDouble(width)) * Values.toDouble(width);
    }

    /** Buckets count from 1970, and weeks begin on Monday. */
    public static LocalDateTime floor(LocalDateTime time, long width, String unit) {
        return floor(time, width, unit, unit.equals("w") ? MONDAY : EPOCH);
    }

    private static LocalDateTime floor(LocalDateTime time, long width, String unit, LocalDateTime origin) {
        Duration length = LENGTHS.get(unit);
        if (length == null) {
            long months = 12L * (time.getYear() - EPOCH.getYear()) + time.getMonthValue() - 1;
            return EPOCH.plusMonths(
                    months - Math.floorMod(months, Math.multiplyExact(width, MONTHS.getOrDefault(unit, 0))));
        }
        long micros = ChronoUnit.MICROS.between(origin, time.truncatedTo(ChronoUnit.MICROS));
        return origin.plus(
                micros - Math.floorMod(micros, Math.multiplyExact(width, length.toNanos() / 1000)), ChronoUnit.MICROS);
    }
}
