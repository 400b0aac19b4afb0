package io.diagon.dsl.query;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.DistanceFeatureQuery;
import io.diagon.protocol.query.Query;
import io.diagon.settings.TimeValues;
import java.util.List;
import java.util.Map;

/** Parses {@code distance_feature}. The type of the field decides whether the origin is a date or a point. */
final class DistanceFeatureQueries {
    private DistanceFeatureQueries() {}

    static Query distanceFeature(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        Map<String, Json> members = body.members();
        members.forEach((key, value) -> {
            boolean isOwn = List.of("field", "origin", "pivot").contains(key);
            if (isOwn && !key.equals("origin") && !value.isString()) {
                throw malformed(
                        value,
                        key + " doesn't support values of type: " + value.kind().token());
            }
            if (!isOwn && !QueryParameters.readBoostOrName(key, value, query)) {
                throw malformed(value, "unknown field [" + key + "]");
            }
        });
        Json field = required(members, "field");
        Json origin = required(members, "origin");
        Json pivot = required(members, "pivot");
        DistanceFeatureQuery.Builder feature = DistanceFeatureQuery.newBuilder().setField(field.text());
        FieldType type = context.fields().type(field.text());
        boolean isPoint = type == FieldType.GEO_POINT;
        boolean isDate = type == FieldType.DATE || type == FieldType.DATE_NANOS;
        if (!isPoint) {
            read(
                    isDate,
                    () -> feature.setDate(origin.asValue())
                            .setPivotNanos(
                                    TimeValues.parse(pivot.text(), "pivot").toNanos()));
        }
        if (!isDate) {
            read(isPoint, () -> feature.setPoint(GeoPoints.parse(origin)).setPivotMeters(GeoPoints.distance(pivot, 1)));
        }
        return query.setDistanceFeature(feature).build();
    }

    /**
     * Ignores malformed values unless the field needs them. The field may be an alias, whose type only the shards know.
     */
    private static void read(boolean isNeeded, Runnable parser) {
        try {
            parser.run();
        } catch (SearchException malformed) {
            if (isNeeded) {
                throw malformed;
            }
        }
    }

    private static Json required(Map<String, Json> members, String name) {
        Json value = members.get(name);
        if (value == null) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "Required [" + name + "]");
        }
        return value;
    }

    private static SearchException malformed(Json value, String problem) {
        return new SearchException(
                ErrorCode.PARSING, "[" + value.line() + ":" + value.column() + "] [distance_feature] " + problem);
    }
}
