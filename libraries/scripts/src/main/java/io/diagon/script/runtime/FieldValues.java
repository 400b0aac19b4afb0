package io.diagon.script.runtime;

import io.diagon.block.BlockColumn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.geo.GeoPoint;
import org.opensearch.index.fielddata.ScriptDocValues;

/**
 * The values that the current document of a block has in one field. Most scripts only ask for the first value, or for
 * the number of values. The subclasses read these from the column, while OpenSearch's {@link #list} copies and boxes
 * all values first. Scripts call the public methods, but never hold an instance; see {@link DocumentLookup#forValue}.
 */
public sealed class FieldValues {
    final BlockColumn column;

    private final DocumentLookup doc;
    private final ScriptDocValues<?> list;
    /** The document whose values the list has. */
    private int listed = -1;

    FieldValues(DocumentLookup doc, BlockColumn column, ScriptDocValues<?> list) {
        this.doc = doc;
        this.column = column;
        this.list = list;
    }

    static FieldValues of(DocumentLookup doc, BlockColumn column) {
        return switch (column.kind()) {
            case LONG -> new Longs(doc, column);
            case DOUBLE -> new Doubles(doc, column);
            case DATE -> new Dates(doc, column);
            case STRING -> new Strings(doc, column);
            case GEO_POINT -> new Points(doc, column);
            default -> new FieldValues(doc, column, ColumnValues.of(column));
        };
    }

    final ScriptDocValues<?> list() {
        if (listed != doc.document()) {
            listed = doc.document();
            try {
                list.setNextDocId(listed);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return list;
    }

    /** The number of values. */
    public final int size() {
        return column.count(doc.document());
    }

    /** Whether the document lacks the field. */
    public final boolean isEmpty() {
        return size() == 0;
    }

    /** The index of the first value in the column. Without a value, the list throws OpenSearch's exception. */
    final int first() {
        return column.isDense() ? doc.document() : firstOfSparse();
    }

    private int firstOfSparse() {
        if (isEmpty()) {
            var _ = list().get(0);
        }
        return column.first(doc.document());
    }

    /** The classes with a method {@code getValue}. */
    abstract static sealed class WithValue extends FieldValues {
        WithValue(DocumentLookup doc, BlockColumn column) {
            super(doc, column, ColumnValues.of(column));
        }
    }

    /** Of a field with integers. */
    public static final class Longs extends WithValue {
        Longs(DocumentLookup doc, BlockColumn column) {
            super(doc, column);
        }

        /** The lowest value. */
        public long getValue() {
            return column.bits(first());
        }
    }

    /** Of a field with fractions. */
    public static final class Doubles extends WithValue {
        Doubles(DocumentLookup doc, BlockColumn column) {
            super(doc, column);
        }

        /** The lowest value. */
        public double getValue() {
            return Double.longBitsToDouble(column.bits(first()));
        }
    }

    /** Of a {@code date} field. Neighbours mostly share their day. */
    public static final class Dates extends WithValue {
        private static final long DAY_MILLIS = 86_400_000;

        private long day;
        private LocalDate date = LocalDate.EPOCH;

        Dates(DocumentLookup doc, BlockColumn column) {
            super(doc, column);
        }

        /** The earliest value. */
        public ZonedDateTime getValue() {
            long millis = column.bits(first());
            if (Math.floorDiv(millis, DAY_MILLIS) != day) {
                day = Math.floorDiv(millis, DAY_MILLIS);
                date = LocalDate.ofEpochDay(day);
            }
            LocalTime time = LocalTime.ofNanoOfDay((millis - day * DAY_MILLIS) * 1_000_000);
            return ZonedDateTime.of(date, time, ZoneOffset.UTC);
        }
    }

    /** Of a field with texts. Documents share the string of a short text. */
    public static final class Strings extends WithValue {
        private static final int SLOTS = 1 << Byte.SIZE;
        private static final int MAX_SHARED_LENGTH = 256;

        private final long[] ids = new long[SLOTS];
        private final @Nullable String[] texts = new String[SLOTS];

        Strings(DocumentLookup doc, BlockColumn column) {
            super(doc, column);
        }

        /** The first value in the order of their bytes. */
        public String getValue() {
            long id = column.bits(first());
            int slot = (int) (id * 0x9E3779B97F4A7C15L >>> (Long.SIZE - Byte.SIZE));
            String text = texts[slot];
            if (text == null || ids[slot] != id) {
                text = new String(column.bytes(first()), StandardCharsets.UTF_8);
                ids[slot] = id;
                texts[slot] = text.length() <= MAX_SHARED_LENGTH ? text : null;
            }
            return text;
        }
    }

    /** Of a {@code geo_point} field. */
    public static final class Points extends WithValue {
        Points(DocumentLookup doc, BlockColumn column) {
            super(doc, column);
        }

        /** The first point. */
        public GeoPoint getValue() {
            return new GeoPoint(getLat(), getLon());
        }

        /** The latitude of the first point. */
        public double getLat() {
            return ColumnValues.latitude(column.bits(first()));
        }

        /** The longitude of the first point. */
        public double getLon() {
            return ColumnValues.longitude(column.bits(first()));
        }
    }
}
