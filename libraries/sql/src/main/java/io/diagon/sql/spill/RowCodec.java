package io.diagon.sql.spill;

import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows and reads equal ones. Each value begins with its kind. No file
 * outlives its process, so the format has no version.
 */
@SuppressWarnings("EnumOrdinal")
final class RowCodec {
    private enum Kind {
        NULL,
        BOOLEAN,
        INTEGER,
        LONG,
        BIG_INTEGER,
        FLOAT,
        DOUBLE,
        TEXT,
        DATE,
        TIME,
        TIMESTAMP,
        ROW,
        LIST,
        MAP
    }

    private static final Kind[] KINDS = Kind.values();

    private RowCodec() {}

    static void writeRow(Object[] row, BlockStream out) {
        out.write(row.length);
        for (Object value : row) {
            write(value, out);
        }
    }

    static Object[] readRow(BlockStream.Reader in) {
        Object[] row = new Object[(int) in.read()];
        for (int i = 0; i < row.length; i++) {
            row[i] = read(in);
        }
        return row;
    }

    private static BlockStream begin(Kind kind, BlockStream out) {
        out.write(kind.ordinal());
        return out;
    }

    private static void write(@Nullable Object value, BlockStream out) {
        switch (value) {
            case null -> begin(Kind.NULL, out);
            case Long number -> begin(Kind.LONG, out).write(number);
            case String text -> begin(Kind.TEXT, out).writeText(text);
            // The low bits of a round number are zeros.
            case Double number -> begin(Kind.DOUBLE, out).write(Long.reverseBytes(Double.doubleToLongBits(number)));
            case Object[] row -> writeRow(row, begin(Kind.ROW, out));
            case LocalDateTime time -> {
                begin(Kind.TIMESTAMP, out).write(time.toLocalDate().toEpochDay());
                out.write(time.toLocalTime().toNanoOfDay());
            }
            case LocalDate date -> begin(Kind.DATE, out).write(date.toEpochDay());
            case LocalTime time -> begin(Kind.TIME, out).write(time.toNanoOfDay());
            case Boolean flag -> begin(Kind.BOOLEAN, out).write(flag ? 1 : 0);
            case Integer number -> begin(Kind.INTEGER, out).write(number);
            case Float number -> begin(Kind.FLOAT, out).write(Float.floatToIntBits(number));
            case BigInteger number -> begin(Kind.BIG_INTEGER, out).writeText(number.toString());
            case List<?> several -> writeRow(several.toArray(), begin(Kind.LIST, out));
            case Map<?, ?> object -> {
                writeRow(object.keySet().toArray(), begin(Kind.MAP, out));
                object.values().forEach(member -> write(member, out));
            }
            default -> throw new IllegalArgumentException("no value of SQL [" + value.getClass() + "]");
        }
    }

    private static @Nullable Object read(BlockStream.Reader in) {
        return switch (KINDS[(int) in.read()]) {
            case NULL -> null;
            case LONG -> in.read();
            case TEXT -> in.readText();
            case DOUBLE -> Double.longBitsToDouble(Long.reverseBytes(in.read()));
            case ROW -> readRow(in);
            case TIMESTAMP -> LocalDate.ofEpochDay(in.read()).atTime(LocalTime.ofNanoOfDay(in.read()));
            case DATE -> LocalDate.ofEpochDay(in.read());
            case TIME -> LocalTime.ofNanoOfDay(in.read());
            case BOOLEAN -> in.read() != 0;
            case INTEGER -> (int) in.read();
            case FLOAT -> Float.intBitsToFloat((int) in.read());
            case BIG_INTEGER -> new BigInteger(in.readText());
            case LIST -> Arrays.asList(readRow(in));
            case MAP -> {
                Map<Object, @Nullable Object> object = new LinkedHashMap<>();
                for (Object name : readRow(in)) {
                    object.put(name, read(in));
                }
                yield object;
            }
        };
    }
}
