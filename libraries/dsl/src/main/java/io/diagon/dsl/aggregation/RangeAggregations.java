package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.TIME_ZONE;

import io.diagon.date.DateFormat;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.TimeZones;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.RangeAggregation;
import io.diagon.protocol.common.GeoDistance;
import io.diagon.protocol.mapping.FieldType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;

/** The aggregations with a bucket for each range of the request. */
final class RangeAggregations {
    private static final Members<RangeAggregation.Builder> KEYED = new Members<RangeAggregation.Builder>()
            .optional("keyed", BOOLEAN, RangeAggregation.Builder::setKeyed)
            .deferred("ranges", MemberType.json("ranges"))
            .then((_, body, place) -> {
                if (body.find("ranges").map(Json::asList).orElse(List.of()).isEmpty()) {
                    throw body.invalid("No [ranges] specified for the [" + place.name() + "] aggregation");
                }
            });

    static final AggregationType RANGE = AggregationType.of(
            "range",
            "{'field': 'price', 'ranges': [{'from': 1, 'to': 10}, {'from': 10, 'key': 'dear'}]}",
            members(Input.NUMBERS)
                    .then((ranges, _, place) -> {
                        FieldType type =
                                place.context().fields().type(ranges.getSource().getField());
                        ranges.setDate(type == FieldType.DATE || type == FieldType.DATE_NANOS);
                    })
                    .then(RangeAggregations::readRanges),
            Aggregation.Builder::getRangeBuilder);

    static final AggregationType DATE_RANGE = AggregationType.of(
            "date_range",
            "{'field': 'sold', 'ranges': [{'from': '2024-01-03', 'to': 'now/y'}]}",
            members(Input.DATES)
                    .optional("time_zone", TIME_ZONE, RangeAggregation.Builder::setTimeZone)
                    .then(RangeAggregations::readRanges),
            each -> each.getRangeBuilder().setDate(true));

    static final AggregationType GEO_DISTANCE = AggregationType.of(
            "geo_distance",
            "{'field': 'place', 'origin': '0,0', 'ranges': [{'to': 900000}]}",
            members(Input.POINTS)
                    .required(
                            "origin",
                            MemberType.of("point", GeoPoints::parse),
                            (ranges, origin) -> ranges.getDistanceBuilder().addOrigins(origin))
                    .optional(
                            "unit",
                            MemberType.choice("unit", GeoPoints::unit, "km"),
                            (ranges, meters) -> ranges.getDistanceBuilder().setUnitMeters(meters))
                    .optional(
                            "distance_type",
                            MemberType.choice("choice", GeoPoints::isPlane, "arc", "plane"),
                            (ranges, isPlane) -> ranges.getDistanceBuilder().setPlane(isPlane))
                    .then(RangeAggregations::readRanges)
                    .then((ranges, _, _) -> beginAtZero(ranges)),
            each -> each.getRangeBuilder().setDistance(GeoDistance.newBuilder().setUnitMeters(1)));

    private RangeAggregations() {}

    /** The caller adds a step that reads {@code ranges}, which has at least one element. */
    static Members<RangeAggregation.Builder> members(Input input) {
        return input.members(RangeAggregation.Builder::getSourceBuilder).with(KEYED);
    }

    private static void readRanges(RangeAggregation.Builder ranges, Json body, Place place) {
        for (Json given : body.required("ranges").asList()) {
            given.allowOnly(place.key(), "key", "from", "to");
            RangeAggregation.Range.Builder range = ranges.addRangesBuilder();
            given.find("key").map(Json::asText).ifPresent(range::setKey);
            Predicate<Json> isDate = bound ->
                    ranges.getDate() && (!bound.isNumber() || place.key().equals("date_range"));
            given.find("from")
                    .ifPresent(bound -> readBound(bound, isDate.test(bound), range::setFromDate, range::setFrom));
            given.find("to").ifPresent(bound -> readBound(bound, isDate.test(bound), range::setToDate, range::setTo));
        }
        if (ranges.getDate()) {
            resolveDates(ranges, place.context());
        }
    }

    /** {@code date_range} reads the integer part of a number by its format. For {@code range}, it is milliseconds. */
    private static void readBound(Json bound, boolean isDate, Consumer<String> date, DoubleConsumer number) {
        if (isDate) {
            date.accept(bound.isNumber() ? Long.toString(bound.asLong()) : bound.asText());
        } else {
            number.accept(bound.asDouble());
        }
    }

    /** Resolves dates for buckets that no shard returns, such as the empty ones of a histogram. */
    private static void resolveDates(RangeAggregation.Builder ranges, QueryContext context) {
        ZoneId zone = TimeZones.toZoneId(ranges.getTimeZone());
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
            // Shards report invalid dates, by their own formats.
        }
    }

    private static void beginAtZero(RangeAggregation.Builder ranges) {
        for (RangeAggregation.Range.Builder range : ranges.getRangesBuilderList()) {
            if (!range.hasFrom()) {
                range.setFrom(0);
            }
            if (range.getKey().isEmpty() && range.getFrom() == 0) {
                range.setKey("*-" + (range.hasTo() ? Double.toString(range.getTo()) : "*"));
            }
        }
    }
}
