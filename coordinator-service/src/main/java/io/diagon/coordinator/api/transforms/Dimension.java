package io.diagon.coordinator.api.transforms;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.settings.TimeValues;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A part of the key of a group: one source of a composite aggregation.
 *
 * @param json its options as responses show them, with the defaults
 */
record Dimension(Type type, String source, String target, Json json) {
    /** More ranges become one. So several dimensions stay below the limit of clauses. */
    private static final int MAX_RANGES = 64;

    /** The keys of these types are exactly the values that a query finds. */
    private static final Set<FieldType> EXACT = EnumSet.of(
            FieldType.KEYWORD, FieldType.LONG, FieldType.INTEGER, FieldType.SHORT, FieldType.BOOLEAN, FieldType.IP);

    enum Type {
        TERMS,
        HISTOGRAM,
        DATE_HISTOGRAM;

        String label() {
            return LowerCase.of(name());
        }
    }

    static Dimension parse(Json wrapped) {
        wrapped.allowOnly("dimension", "terms", "histogram", "date_histogram");
        if (wrapped.members().size() != 1) {
            throw wrapped.invalid("a dimension has one of [terms, histogram, date_histogram]");
        }
        Type type =
                Type.valueOf(UpperCase.of(wrapped.members().keySet().iterator().next()));
        Json json = wrapped.required(type.label());
        String source = json.required("source_field").asText();
        String target = json.textOr("target_field", source);
        Json options = json.without(List.of("source_field", "target_field"));
        if (type == Type.DATE_HISTOGRAM) {
            options.allowOnly(type.label(), "fixed_interval", "calendar_interval", "timezone", "format");
            json = json.with("timezone", Json.of(json.textOr("timezone", "UTC")));
        } else {
            options.allowOnly(type.label(), type == Type.HISTOGRAM ? new String[] {"interval"} : new String[0]);
        }
        if (json.find("format").isPresent()) {
            throw json.error(ErrorCode.UNSUPPORTED_OPERATION, "[format] is not supported, because keys are dates");
        }
        return new Dimension(type, source, target, json.with("format", null).with("target_field", Json.of(target)));
    }

    /** Documents without a value form groups too. */
    Json toSource() {
        return json.without(List.of("source_field", "target_field", "timezone"))
                .with("field", Json.of(source))
                .with("time_zone", json.find("timezone").orElse(null))
                .with("missing_bucket", Json.of(true))
                .under(type.label())
                .under(target);
    }

    /** The mapping of its keys. Fails with status 400 if no index has the field. */
    Json mapping(SourceFields fields) {
        FieldType given = fields.type(source)
                .orElseThrow(() -> SearchException.invalid("no source index has the field [" + source + "]"));
        String name =
                switch (type) {
                    case DATE_HISTOGRAM -> "date";
                    case HISTOGRAM -> "double";
                    case TERMS ->
                        switch (given) {
                            case LONG, INTEGER, SHORT, BYTE, TOKEN_COUNT -> "long";
                            case DOUBLE, SCALED_FLOAT -> "double";
                            case DATE, DATE_NANOS -> "date";
                            case FLOAT, HALF_FLOAT, UNSIGNED_LONG, BOOLEAN, IP -> FieldTypes.name(given);
                            default -> "keyword";
                        };
                };
        return Json.of(name).under("type");
    }

    /** A query that matches at least all documents of the groups with these keys. It only saves time. */
    Optional<Json> filter(List<Json> keys, SourceFields fields) {
        List<Json> values = keys.stream()
                .map(key -> key.at(target))
                .filter(value -> !value.isNull())
                .toList();
        FieldType given = fields.plainType(source);
        boolean isDate = given == FieldType.DATE || given == FieldType.DATE_NANOS;
        if (type == Type.TERMS ? !EXACT.contains(given) : type == Type.HISTOGRAM || !isDate) {
            return Optional.empty();
        }
        List<Json> any = new ArrayList<>(
                type == Type.TERMS ? List.of(Json.array(values).under(source).under("terms")) : periods(values));
        if (values.size() < keys.size()) {
            any.add(Json.of(source)
                    .under("field")
                    .under("exists")
                    .under("must_not")
                    .under("bool"));
        }
        return Optional.of(Json.array(any).under("should").under("bool"));
    }

    private List<Json> periods(List<Json> starts) {
        long length = longestMillis();
        RangeSet<Long> periods = TreeRangeSet.create();
        starts.forEach(start -> periods.add(Range.closedOpen(start.asLong(), start.asLong() + length)));
        Set<Range<Long>> ranges = periods.asRanges().size() > MAX_RANGES ? Set.of(periods.span()) : periods.asRanges();
        return ranges.stream()
                .map(range -> Json.of(range.lowerEndpoint())
                        .under("gte")
                        .with("lt", Json.of(range.upperEndpoint()))
                        .with("format", Json.of("epoch_millis"))
                        .under(source)
                        .under("range"))
                .toList();
    }

    /** A change of the offset makes a bucket longer, by a day at most. */
    private long longestMillis() {
        String interval =
                switch (json.textOr("calendar_interval", "")) {
                    case "" -> json.required("fixed_interval").asText();
                    case "second", "1s", "minute", "1m", "hour", "1h" -> "1h";
                    case "day", "1d" -> "1d";
                    case "week", "1w", "month", "1M" -> "31d";
                    default -> "366d";
                };
        long shift = json.required("timezone").asText().equals("UTC")
                ? 0
                : Duration.ofDays(1).toMillis();
        return TimeValues.millis(interval, "fixed_interval") + shift;
    }
}
