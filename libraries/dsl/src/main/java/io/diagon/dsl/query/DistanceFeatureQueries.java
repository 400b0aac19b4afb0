package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.QueryParameters.FIELD;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.query.DistanceFeatureQuery;
import io.diagon.protocol.query.Query;
import io.diagon.settings.TimeValues;

/** Parses {@code distance_feature}. The type of the field decides whether the origin is a date or a point. */
final class DistanceFeatureQueries {
    private static final String NO_STRING = "[<type>] <key> doesn't support values of type: <token>";

    static final QueryType TYPE = QueryType.of(
            "distance_feature",
            "{'field': 'sold', 'origin': '2024-01-05', 'pivot': '2d'}",
            Query.Builder::getDistanceFeatureBuilder,
            new Members<DistanceFeatureQuery.Builder>()
                    .required(
                            "field",
                            FIELD.unless(field -> !field.isString(), PARSING, NO_STRING),
                            DistanceFeatureQuery.Builder::setField)
                    .deferred("origin", MemberType.json("date or point"))
                    .deferred(
                            "pivot",
                            MemberType.json("time or distance").unless(pivot -> !pivot.isString(), PARSING, NO_STRING))
                    .refusing(QueryType.UNKNOWN)
                    .then(DistanceFeatureQueries::readOrigin));

    private DistanceFeatureQueries() {}

    private static void readOrigin(DistanceFeatureQuery.Builder feature, Json body, Place place) {
        Json origin = body.required("origin");
        Json pivot = body.required("pivot");
        FieldType type = place.context().fields().type(feature.getField());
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
}
