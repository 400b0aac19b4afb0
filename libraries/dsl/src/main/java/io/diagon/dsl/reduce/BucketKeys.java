package io.diagon.dsl.reduce;

import io.diagon.dsl.TimeZones;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.aggregation.TermsPartial;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.ValueFormat;
import java.time.ZoneOffset;
import java.util.function.DoubleUnaryOperator;
import org.opensearch.geometry.utils.Geohash;

/** Formats the keys of the buckets of one aggregation. Not thread-safe. */
public final class BucketKeys {
    /** The bits of x and of y in the key of a tile. */
    private static final int TILE_BITS = 29;

    private final Aggregation aggregation;
    private final ValueFormatter formatter;
    private final CompositeKeys composite;
    /** Of an {@code auto_date_histogram}. */
    private final CalendarUnit unit;

    public BucketKeys(Aggregation aggregation, PartialAggregation partial) {
        this.aggregation = aggregation;
        this.formatter = formatter(aggregation, partial);
        this.composite = new CompositeKeys(aggregation, partial.getTerms());
        this.unit = partial.getHistogram().getUnit();
    }

    private static ValueFormatter formatter(Aggregation aggregation, PartialAggregation partial) {
        ValueFormat format = partial.getFormat();
        return switch (aggregation.getKindCase()) {
            case DATE_HISTOGRAM ->
                new ValueFormatter(
                        withKind(format, ValueFormat.Kind.DATE),
                        aggregation.getDateHistogram().getSource().getFormat(),
                        TimeZones.toZoneId(aggregation.getDateHistogram().getTimeZone()));
            case AUTO_HISTOGRAM ->
                new ValueFormatter(
                        format,
                        aggregation.getAutoHistogram().getSource().getFormat(),
                        TimeZones.toZoneId(aggregation.getAutoHistogram().getTimeZone()));
            case RANGE -> {
                boolean dates = aggregation.getRange().getDate();
                yield new ValueFormatter(
                        withKind(format, dates ? ValueFormat.Kind.DATE : ValueFormat.Kind.DOUBLE),
                        aggregation.getRange().getSource().getFormat(),
                        TimeZones.toZoneId(aggregation.getRange().getTimeZone()));
            }
            default -> {
                ValueSource source = aggregation.hasTerms()
                        ? aggregation.getTerms().getSource()
                        : aggregation.getHistogram().getSource();
                yield new ValueFormatter(format, source.getFormat(), ZoneOffset.UTC);
            }
        };
    }

    private static ValueFormat withKind(ValueFormat format, ValueFormat.Kind kind) {
        return format.toBuilder().setKind(kind).build();
    }

    ValueFormatter formatter() {
        return formatter;
    }

    /** Formats the keys of {@code multi_terms}. */
    CompositeKeys composite() {
        return composite;
    }

    /** Whether the buckets are those of a histogram of dates. */
    public static boolean areDates(Aggregation aggregation) {
        return aggregation.hasDateHistogram() || aggregation.getAutoHistogram().getDate();
    }

    /** The key of a terms bucket as text, also of a grid cell or a composite key; empty if it has none. */
    public String term(TermsPartial.Bucket bucket) {
        if (TermsKind.of(aggregation.getTerms()).isGrid()) {
            return cell(aggregation.getTerms().getGrid(), bucket.getLongKey());
        }
        if (bucket.getCompositeKeyCount() > 0) {
            return composite.text(bucket.getCompositeKeyList());
        }
        return switch (bucket.getKeyCase()) {
            case STRING_KEY -> formatter.text(bucket.getStringKey().toByteArray());
            case LONG_KEY -> formatter.text(bucket.getLongKey());
            case DOUBLE_KEY -> formatter.text(bucket.getDoubleKey());
            case UNSIGNED_LONG_KEY -> Long.toUnsignedString(bucket.getUnsignedLongKey());
            case KEY_NOT_SET -> "";
        };
    }

    /** Formats the key as a long in a date histogram, and as a double in other histograms. */
    public String histogram(double key) {
        return areDates(aggregation) ? formatter.text((long) key) : formatter.text(key);
    }

    /** Maps a key to that of the next bucket. As in OpenSearch, an {@code auto_date_histogram} adds only one unit. */
    public DoubleUnaryOperator next() {
        if (!aggregation.hasAutoHistogram()) {
            return HistogramMerger.next(aggregation);
        }
        DateRounding rounding = AutoDateHistogramMerger.rounding(aggregation.getAutoHistogram(), unit);
        return key -> rounding.next((long) key);
    }

    /** @param i the position of the bucket in the result */
    public String range(RangePartial ranges, int i) {
        String requested =
                aggregation.getRange().getRanges(ranges.getPositions(i)).getKey();
        return requested.isEmpty() ? bound(ranges.getFrom(i)) + '-' + bound(ranges.getTo(i)) : requested;
    }

    private String bound(double bound) {
        return Double.isInfinite(bound) ? "*" : formatter.text(bound);
    }

    /** @param position the position of the filter in the request */
    public String filter(int position) {
        FiltersAggregation filters = aggregation.getFilters();
        if (position == filters.getFiltersCount()) {
            return filters.getOtherBucketKey();
        }
        return filters.getKeysCount() == 0 ? Integer.toString(position) : filters.getKeys(position);
    }

    /** Returns the name of a cell: a geohash, an index of H3, or {@code zoom/x/y}. */
    static String cell(GeoGrid grid, long key) {
        if (grid.getHexagons()) {
            return Long.toHexString(key);
        }
        if (grid.getTiles()) {
            long mask = (1L << TILE_BITS) - 1;
            return grid.getPrecision() + "/" + (key >>> TILE_BITS & mask) + "/" + (key & mask);
        }
        return Geohash.stringEncode(key & ~15L | grid.getPrecision()); // the last four bits are the length
    }
}
