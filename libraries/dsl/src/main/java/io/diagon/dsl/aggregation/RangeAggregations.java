package io.diagon.dsl.aggregation;

import io.diagon.date.DateFormat;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.common.GeoDistance;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.ExistsQuery;
import io.diagon.protocol.query.Query;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses {@code range}, {@code date_range}, {@code filters}, {@code filter} and {@code missing}, whose buckets are
 * those of the request.
 */
final class RangeAggregations {
    private RangeAggregations() {}

    static void range(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        Json field = body.members().get("field");
        FieldType type = field == null ? null : context.fields().type(field.asText());
        aggregation.setRange(
                resolved(ranges("range", name, body, type == FieldType.DATE || type == FieldType.DATE_NANOS), context));
    }

    static void dateRange(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setRange(resolved(ranges("date_range", name, body, true), context));
    }

    /**
     * Resolves dates for buckets that no shard returns, such as the empty ones of a histogram. Shards report invalid
     * dates, by their own formats.
     */
    private static RangeAggregation.Builder resolved(RangeAggregation.Builder ranges, QueryContext context) {
        if (!ranges.getDate()) {
            return ranges;
        }
        ZoneId zone = ranges.hasTimeZone() ? ZoneId.of(ranges.getTimeZone().getId()) : ZoneOffset.UTC;
        try {
            DateFormat format = context.fields()
                    .dateFormat(
                            ranges.getSource().getField(), ranges.getSource().getFormat());
            for (RangeAggregation.Range.Builder range : ranges.getRangesBuilderList()) {
                if (!range.getFromDate().isEmpty()) {
                    range.setFrom((double) format.parseMath(range.getFromDate(), zone, context.nowMillis(), false));
                }
                if (!range.getToDate().isEmpty()) {
                    range.setTo((double) format.parseMath(range.getToDate(), zone, context.nowMillis(), false));
                }
            }
        } catch (SearchException leftToShards) {
            return ranges;
        }
        return ranges;
    }

    static void geoDistance(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        Map<String, Json> members = new LinkedHashMap<>(body.members());
        Json origin = members.remove("origin");
        Json unit = members.remove("unit");
        members.remove("distance_type");
        if (origin == null) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Aggregation [" + name + "] must define an [origin].");
        }
        Json rest = new Json(Json.Kind.OBJECT, members, List.of(), "", body.line(), body.column());
        RangeAggregation.Builder ranges = ranges("geo_distance", name, rest, false);
        for (RangeAggregation.Range.Builder range : ranges.getRangesBuilderList()) {
            if (!range.hasFrom()) {
                range.setFrom(0); // distances begin there
            }
            if (range.getKey().isEmpty() && range.getFrom() == 0) {
                range.setKey("*-" + (range.hasTo() ? Double.toString(range.getTo()) : "*"));
            }
        }
        aggregation.setRange(ranges.setDistance(GeoDistance.newBuilder()
                .addOrigins(GeoPoints.parse(origin))
                .setUnitMeters(unit == null ? 1 : GeoPoints.unit(unit))));
    }

    private static RangeAggregation.Builder ranges(String type, String name, Json body, boolean date) {
        RangeAggregation.Builder range = RangeAggregation.newBuilder().setDate(date);
        ValueSource.Builder source = range.getSourceBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "ranges" -> value.asList().forEach(element -> range.addRanges(parseRange(type, element, date)));
                case "keyed" -> range.setKeyed(value.asBoolean());
                default -> {
                    if (date && key.equals("time_zone")) {
                        range.setTimeZone(TimeZones.parse(value));
                    } else if (!AggregationParameters.readValueSource(key, value, source)) {
                        throw AggregationParameters.unknownField(type, key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, source);
        if (range.getRangesCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "No [ranges] specified for the [" + name + "] aggregation");
        }
        return range;
    }

    private static RangeAggregation.Range parseRange(String type, Json body, boolean date) {
        RangeAggregation.Range.Builder range = RangeAggregation.Range.newBuilder();
        body.members().forEach((key, value) -> {
            if (value.isNull()) {
                return;
            }
            switch (key) {
                case "key" -> range.setKey(value.asText());
                case "from" -> {
                    if (date) {
                        range.setFromDate(value.asText());
                    } else {
                        range.setFrom(value.asDouble());
                    }
                }
                case "to" -> {
                    if (date) {
                        range.setToDate(value.asText());
                    } else {
                        range.setTo(value.asDouble());
                    }
                }
                default -> throw AggregationParameters.unknownField(type, key, value);
            }
        });
        return range.build();
    }

    static void filters(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        FiltersAggregation.Builder filters = FiltersAggregation.newBuilder().setOtherBucketKey("_other_");
        body.members().forEach((key, value) -> {
            switch (key) {
                case "filters" -> parseFilters(value, filters, context);
                case "other_bucket" -> filters.setOtherBucket(value.asBoolean());
                case "other_bucket_key" -> filters.setOtherBucket(true).setOtherBucketKey(value.asText());
                default -> throw AggregationParameters.unknownField("filters", key, value);
            }
        });
        if (filters.getFiltersCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[filters] cannot be empty in [" + name + "]");
        }
        aggregation.setFilters(filters);
    }

    static void filter(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setFilters(single("filter", QueryParser.parseNested(body, context)));
    }

    /** The documents without a value of a field. */
    static void missing(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        ValueSource.Builder source = ValueSource.newBuilder();
        body.members().forEach((key, value) -> {
            if (!AggregationParameters.readValueSource(key, value, source)) {
                throw AggregationParameters.unknownField("missing", key, value);
            }
        });
        AggregationParameters.requireField(body, source);
        if (source.hasMissing()) {
            aggregation.setFilters(single("missing", Queries.matchNone())); // then every document has a value
            return;
        }
        Query exists = Query.newBuilder()
                .setExists(ExistsQuery.newBuilder().setField(source.getField()))
                .build();
        aggregation.setFilters(single(
                "missing",
                Query.newBuilder()
                        .setBool(BoolQuery.newBuilder().addMustNot(exists))
                        .build()));
    }

    /** Parses {@code global}, whose bucket has all documents. The query does not filter them. */
    static void global(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        body.members().forEach((key, value) -> {
            throw AggregationParameters.unknownField("global", key, value);
        });
        aggregation.getFiltersBuilder().setSingleBucketType("global");
    }

    private static FiltersAggregation.Builder single(String type, Query filter) {
        return FiltersAggregation.newBuilder().setSingleBucketType(type).addFilters(filter);
    }

    private static void parseFilters(Json value, FiltersAggregation.Builder filters, QueryContext context) {
        if (value.isObject()) {
            new TreeMap<>(value.members()).forEach((key, filter) -> {
                filters.addKeys(key);
                filters.addFilters(QueryParser.parseNested(filter, context));
            });
        } else {
            value.asList().forEach(filter -> filters.addFilters(QueryParser.parseNested(filter, context)));
        }
    }
}
