package io.diagon.dsl;

import com.google.protobuf.ByteString;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import java.util.Comparator;
import java.util.List;

/** Compares the hits of a sorted search. A field can have values of different types if indices map it differently. */
public final class SortKeyComparator implements Comparator<SortKey> {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();

    private final List<SortField> fields;

    public SortKeyComparator(List<SortField> fields) {
        this.fields = fields;
    }

    @Override
    public int compare(SortKey left, SortKey right) {
        for (int i = 0; i < fields.size(); i++) {
            SortValue a = left.getValues(i);
            SortValue b = right.getValues(i);
            SortField field = fields.get(i);
            int order;
            if (a.hasNullValue() || b.hasNullValue()) {
                order = compareMissing(a, b, field.getMissingFirst());
            } else {
                int natural = compareAscending(a, b);
                order = field.getDescending() ? -natural : natural;
            }
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /** Compares keys that have a long for each field. */
    public int compare(long[] left, long[] right) {
        for (int i = 0; i < left.length; i++) {
            if (left[i] != right[i]) {
                return (left[i] < right[i]) == fields.get(i).getDescending() ? 1 : -1;
            }
        }
        return 0;
    }

    /** Missing values come first or last independent of the sort direction. */
    private static int compareMissing(SortValue a, SortValue b, boolean first) {
        if (a.hasNullValue() == b.hasNullValue()) {
            return 0;
        }
        return a.hasNullValue() == first ? -1 : 1;
    }

    /**
     * An order in which only equal messages tie, for sets and maps. A writer could give all values of a hash table the
     * same hash.
     */
    public static int compareExactly(SortValue a, SortValue b) {
        return a.getKindCase() == b.getKindCase()
                ? compareAscending(a, b)
                : a.getKindCase().compareTo(b.getKindCase());
    }

    /** Compares two values in ascending order. */
    public static int compareAscending(SortValue a, SortValue b) {
        if (a.getKindCase() != b.getKindCase()) {
            return compareMixedTypes(a, b);
        }
        return switch (a.getKindCase()) {
            case LONG_VALUE -> Long.compare(a.getLongValue(), b.getLongValue());
            case DOUBLE_VALUE -> Double.compare(a.getDoubleValue(), b.getDoubleValue());
            case STRING_VALUE -> BYTES.compare(a.getStringValue(), b.getStringValue());
            case UNSIGNED_LONG_VALUE -> Long.compareUnsigned(a.getUnsignedLongValue(), b.getUnsignedLongValue());
            case SCORE -> Float.compare(a.getScore(), b.getScore());
            case NULL_VALUE, KIND_NOT_SET -> 0;
        };
    }

    /** Compares numbers of different types by their value. Strings come after all numbers. */
    private static int compareMixedTypes(SortValue a, SortValue b) {
        if (a.hasStringValue() || b.hasStringValue()) {
            return Boolean.compare(a.hasStringValue(), b.hasStringValue());
        }
        return Double.compare(number(a), number(b));
    }

    /** Returns a number of any type as a double. */
    public static double number(SortValue value) {
        return switch (value.getKindCase()) {
            case LONG_VALUE -> value.getLongValue();
            case DOUBLE_VALUE -> value.getDoubleValue();
            case UNSIGNED_LONG_VALUE -> {
                long bits = value.getUnsignedLongValue();
                yield bits >= 0 ? bits : (bits >>> 1 | (bits & 1)) * 2.0;
            }
            case SCORE -> value.getScore();
            case STRING_VALUE, NULL_VALUE, KIND_NOT_SET -> 0;
        };
    }
}
