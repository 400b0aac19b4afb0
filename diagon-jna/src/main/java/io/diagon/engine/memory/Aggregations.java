package io.diagon.engine.memory;

import static io.diagon.error.SearchException.invalid;

import io.diagon.date.DateFormat;
import io.diagon.engine.memory.DocumentList.Snapshot;
import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CalendarUnit;
import io.diagon.protocol.aggregation.DateHistogramAggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.FiltersPartial;
import io.diagon.protocol.aggregation.HistogramAggregation;
import io.diagon.protocol.aggregation.HistogramPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.aggregation.RangePartial;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.common.ValueFormat;
import io.diagon.protocol.mapping.FieldType;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** Computes aggregations over lists of documents, recursively. */
final class Aggregations {
    private final QueryCompiler compiler;
    private final Snapshot snapshot;
    private final long nowMillis;

    Aggregations(QueryCompiler compiler, Snapshot snapshot, long nowMillis) {
        this.compiler = compiler;
        this.snapshot = snapshot;
        this.nowMillis = nowMillis;
    }

    /**
     * The doc values that an aggregation reads.
     *
     * @param field null: the mapping lacks it
     * @param missing for documents without a value; null: none
     */
    record Source(@Nullable Field field, @Nullable Comparable<?> missing) {
        List<Comparable<?>> values(MemoryDocument document) {
            List<Comparable<?>> values = field == null ? List.of() : document.values(field);
            return values.isEmpty() && missing != null ? List.of(missing) : values;
        }
    }

    static void requireDocValues(Field field) {
        if (field.isText()) {
            throw invalid("Text fields are not optimised for operations that require per-document field data like"
                    + " aggregations and sorting, so these operations are disabled by default. Please use a"
                    + " keyword field instead. Alternatively, set fielddata=true on [" + field.name()
                    + "] in order to load field data by uninverting the inverted index. Note that this can use"
                    + " significant memory.");
        }
    }

    List<PartialAggregation> compute(List<Aggregation> aggregations, List<MemoryDocument> documents) {
        return aggregations.stream()
                .map(aggregation -> compute(aggregation, documents))
                .toList();
    }

    private PartialAggregation compute(Aggregation aggregation, List<MemoryDocument> documents) {
        PartialAggregation.Builder out = PartialAggregation.newBuilder();
        switch (aggregation.getKindCase()) {
            case TERMS -> {
                Source source = source(aggregation.getTerms().getSource(), out);
                out.setTerms(new TermsAggregator(this, aggregation, source).compute(documents));
            }
            case HISTOGRAM -> out.setHistogram(histogram(aggregation, out, documents));
            case DATE_HISTOGRAM -> out.setHistogram(dateHistogram(aggregation, out, documents));
            case RANGE -> out.setRange(range(aggregation, out, documents));
            case FILTERS -> out.setFilters(filters(aggregation, documents));
            case AVG -> stats(aggregation.getAvg(), false, out, documents);
            case MIN -> stats(aggregation.getMin(), false, out, documents);
            case MAX -> stats(aggregation.getMax(), false, out, documents);
            case SUM -> stats(aggregation.getSum(), false, out, documents);
            case STATS -> stats(aggregation.getStats(), false, out, documents);
            case EXTENDED_STATS -> stats(aggregation.getExtendedStats().getSource(), true, out, documents);
            case VALUE_COUNT ->
                out.setStats(MetricAggregations.valueCount(source(aggregation.getValueCount(), out), documents));
            case PERCENTILES ->
                out.setPercentiles(MetricAggregations.percentiles(
                        numbers(aggregation.getPercentiles().getSource(), out),
                        documents,
                        aggregation.getPercentiles().getCompression()));
            case CARDINALITY ->
                out.setCardinality(MetricAggregations.cardinality(
                        source(aggregation.getCardinality().getSource(), out), documents));
            case KIND_NOT_SET -> throw new SearchException(ErrorCode.PARSING, "aggregation without a type");
            default ->
                throw UnsupportedFeatures.failure(
                        aggregation.getKindCase().name().toLowerCase(Locale.ROOT));
        }
        return out.build();
    }

    private void stats(
            ValueSource source, boolean extended, PartialAggregation.Builder out, List<MemoryDocument> documents) {
        out.setStats(MetricAggregations.stats(numbers(source, out), documents, extended));
    }

    /** The source of an aggregation over numbers. */
    private Source numbers(ValueSource source, PartialAggregation.Builder out) {
        Source numbers = source(source, out);
        Field field = numbers.field;
        if (field != null && field.hasByteValues()) {
            throw invalid("Field [" + field.name() + "] of type [" + field.typeName()
                    + "] is not supported for an aggregation over numbers");
        }
        return numbers;
    }

    /** Also sets the format of the values. */
    private Source source(ValueSource source, PartialAggregation.Builder out) {
        Field field = snapshot.schema().find(source.getField());
        Comparable<?> missing = source.hasMissing() ? missing(field, source.getMissing()) : null;
        ValueFormat.Builder format = ValueFormat.newBuilder();
        if (field != null) {
            requireDocValues(field);
            format.mergeFrom(field.format());
        } else if (missing != null) {
            format.setKind(
                    switch (missing) {
                        case Long _ -> ValueFormat.Kind.LONG;
                        case Double _ -> ValueFormat.Kind.DOUBLE;
                        default -> ValueFormat.Kind.STRING;
                    });
        } else {
            return new Source(null, null);
        }
        out.setFormat(source.getFormat().isEmpty() ? format : format.setPattern(source.getFormat()));
        return new Source(field, missing);
    }

    private Comparable<?> missing(@Nullable Field field, Value value) {
        Object plain = FieldValues.plain(value);
        if (field != null) {
            return field.type() == FieldType.DATE
                    ? (Comparable<?>) field.dateFormat().parseMath(plain.toString(), ZoneOffset.UTC, nowMillis, false)
                    : FieldValues.docValue(field, plain);
        }
        return switch (plain) {
            case Long number -> number;
            case Double number -> number;
            default -> new BytesRef(plain.toString());
        };
    }

    private HistogramPartial histogram(
            Aggregation aggregation, PartialAggregation.Builder out, List<MemoryDocument> documents) {
        HistogramAggregation spec = aggregation.getHistogram();
        Source source = numbers(spec.getSource(), out);
        TreeMap<Double, List<MemoryDocument>> buckets = new TreeMap<>();
        for (MemoryDocument document : documents) {
            source.values(document).stream()
                    .map(FieldValues::asDouble)
                    .filter(value -> !(spec.hasHardMin() && value < spec.getHardMin()))
                    .filter(value -> !(spec.hasHardMax() && value > spec.getHardMax()))
                    .map(value -> Math.floor((value - spec.getOffset()) / spec.getInterval()) + 0.0)
                    .distinct()
                    .forEach(key -> buckets.computeIfAbsent(key, any -> new ArrayList<>())
                            .add(document));
        }
        HistogramPartial.Builder partial = HistogramPartial.newBuilder();
        buckets.forEach((key, bucket) -> partial.addKeys(key * spec.getInterval() + spec.getOffset())
                .addDocCounts(bucket.size())
                .addAllSubAggregations(compute(aggregation.getSubAggregationsList(), bucket)));
        return partial.build();
    }

    private HistogramPartial dateHistogram(
            Aggregation aggregation, PartialAggregation.Builder out, List<MemoryDocument> documents) {
        DateHistogramAggregation spec = aggregation.getDateHistogram();
        Source source = numbers(spec.getSource(), out);
        TreeMap<Long, List<MemoryDocument>> buckets = new TreeMap<>();
        for (MemoryDocument document : documents) {
            source.values(document).stream()
                    .map(value -> ((Number) value).longValue())
                    .filter(millis -> !(spec.hasHardMinMillis() && millis < spec.getHardMinMillis()))
                    .filter(millis -> !(spec.hasHardMaxMillis() && millis >= spec.getHardMaxMillis()))
                    .map(millis -> bucketStart(millis, spec))
                    .distinct()
                    .forEach(key -> buckets.computeIfAbsent(key, any -> new ArrayList<>())
                            .add(document));
        }
        HistogramPartial.Builder partial = HistogramPartial.newBuilder();
        buckets.forEach((key, bucket) -> partial.addLongKeys(key)
                .addDocCounts(bucket.size())
                .addAllSubAggregations(compute(aggregation.getSubAggregationsList(), bucket)));
        return partial.build();
    }

    private static long bucketStart(long millis, DateHistogramAggregation spec) {
        ZoneId zone = QueryCompiler.zone(spec.getTimeZone());
        ZonedDateTime time =
                Instant.ofEpochMilli(millis - spec.getOffsetMillis()).atZone(zone);
        LocalDateTime start;
        if (spec.hasFixedMillis()) {
            long local = time.toLocalDateTime().toInstant(ZoneOffset.UTC).toEpochMilli();
            Instant floor = Instant.ofEpochMilli(local - Math.floorMod(local, spec.getFixedMillis()));
            start = LocalDateTime.ofInstant(floor, ZoneOffset.UTC);
        } else {
            start = floor(time.toLocalDateTime(), spec.getCalendarUnit());
        }
        // When clocks are put back an hour comes twice. Each of the two is a bucket.
        boolean withinDay = spec.getCalendarUnitValue() > 0 && spec.getCalendarUnitValue() < CalendarUnit.DAY_VALUE;
        return ZonedDateTime.ofLocal(start, zone, withinDay ? time.getOffset() : null)
                        .toInstant()
                        .toEpochMilli()
                + spec.getOffsetMillis();
    }

    private static LocalDateTime floor(LocalDateTime time, CalendarUnit unit) {
        LocalDateTime day = time.truncatedTo(ChronoUnit.DAYS);
        return switch (unit) {
            case SECOND -> time.truncatedTo(ChronoUnit.SECONDS);
            case MINUTE -> time.truncatedTo(ChronoUnit.MINUTES);
            case HOUR -> time.truncatedTo(ChronoUnit.HOURS);
            case DAY -> day;
            case WEEK -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
            case MONTH -> day.withDayOfMonth(1);
            case QUARTER -> day.withDayOfMonth(1).withMonth((day.getMonthValue() - 1) / 3 * 3 + 1);
            case YEAR -> day.withDayOfYear(1);
            default -> throw invalid("date_histogram needs an interval");
        };
    }

    private RangePartial range(
            Aggregation aggregation, PartialAggregation.Builder out, List<MemoryDocument> documents) {
        RangeAggregation spec = aggregation.getRange();
        Source source = numbers(spec.getSource(), out);
        RangePartial.Builder partial = RangePartial.newBuilder();
        for (RangeAggregation.Range range : spec.getRangesList()) {
            double from = !range.getFromDate().isEmpty()
                    ? date(range.getFromDate(), spec, source.field)
                    : range.hasFrom() ? range.getFrom() : Double.NEGATIVE_INFINITY;
            double to = !range.getToDate().isEmpty()
                    ? date(range.getToDate(), spec, source.field)
                    : range.hasTo() ? range.getTo() : Double.POSITIVE_INFINITY;
            List<MemoryDocument> bucket = documents.stream()
                    .filter(document -> source.values(document).stream()
                            .map(FieldValues::asDouble)
                            .anyMatch(value -> value >= from && value < to))
                    .toList();
            partial.addFrom(from)
                    .addTo(to)
                    .addDocCounts(bucket.size())
                    .addAllSubAggregations(compute(aggregation.getSubAggregationsList(), bucket));
        }
        return partial.build();
    }

    private double date(String text, RangeAggregation spec, @Nullable Field field) {
        String given = spec.getSource().getFormat();
        DateFormat format = !given.isEmpty() || field == null ? DateFormat.of(given) : field.dateFormat();
        return format.parseMath(text, QueryCompiler.zone(spec.getTimeZone()), nowMillis, false);
    }

    private FiltersPartial filters(Aggregation aggregation, List<MemoryDocument> documents) {
        FiltersAggregation spec = aggregation.getFilters();
        List<Scorer> filters =
                spec.getFiltersList().stream().map(compiler::compile).toList();
        List<List<MemoryDocument>> buckets = new ArrayList<>();
        for (Scorer filter : filters) {
            buckets.add(documents.stream().filter(filter::matches).toList());
        }
        if (spec.getOtherBucket()) {
            buckets.add(documents.stream()
                    .filter(document -> filters.stream().noneMatch(filter -> filter.matches(document)))
                    .toList());
        }
        FiltersPartial.Builder partial = FiltersPartial.newBuilder();
        for (List<MemoryDocument> bucket : buckets) {
            partial.addDocCounts(bucket.size())
                    .addAllSubAggregations(compute(aggregation.getSubAggregationsList(), bucket));
        }
        return partial.build();
    }

    List<MemoryDocument> liveDocuments() {
        return snapshot.live().stream().mapToObj(snapshot.documents()::get).toList();
    }
}
