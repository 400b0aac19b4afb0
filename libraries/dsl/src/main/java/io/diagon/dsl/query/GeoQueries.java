package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.error.ErrorCode.PARSING;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.query.GeoQuery;
import io.diagon.protocol.query.Query;
import java.util.List;

/** The queries for points in a region. The member that has the region is named after the field. */
final class GeoQueries {

    private static final Members<GeoQuery.Builder> SHARED = new Members<GeoQuery.Builder>()
            .optional("ignore_unmapped", BOOLEAN, GeoQuery.Builder::setIgnoreUnmapped)
            .deferred("validation_method", MemberType.text("choice", "strict", "coerce", "ignore_malformed"))
            .others((geo, value, place) -> {
                if (!geo.getField().isEmpty() || value.isNumber() || value.isNull()) {
                    throw value.malformed(place.describe("failed to parse [<type>] query. unexpected field [<key>]"));
                }
                geo.setField(place.key());
            })
            .check(geo -> !geo.getField().isEmpty(), PARSING, "[<type>] requires a field");

    static final List<QueryType> TYPES = List.of(
            QueryType.of(
                    "geo_bounding_box",
                    "{'place': {'top_left': '2,0', 'bottom_right': '0,9'}}",
                    Query.Builder::getGeoBuilder,
                    SHARED.withoutEffect(
                                    "type",
                                    MemberType.text("choice", "memory", "indexed"),
                                    "There is one way to search.")
                            .then(GeoQueries::box)),
            QueryType.of(
                    "geo_distance",
                    "{'place': '1,5', 'distance': 400000}",
                    Query.Builder::getGeoBuilder,
                    SHARED.deferred("distance", MemberType.json("distance", "'900km'"))
                            .deferred("unit", MemberType.choice("unit", GeoPoints::unit, "ft"))
                            .withoutEffect(
                                    "distance_type",
                                    MemberType.choice("choice", GeoPoints::isPlane, "arc", "plane"),
                                    "Distances are arcs, as in OpenSearch.")
                            .needs("distance", PARSING, "geo_distance requires 'distance' to be specified")
                            .then(GeoQueries::circle)),
            QueryType.of(
                    "geo_polygon",
                    "{'place': {'points': ['0,0', '9,0', '0,8']}}",
                    Query.Builder::getGeoBuilder,
                    SHARED.then(GeoQueries::polygon)));

    private GeoQueries() {}

    private static void box(GeoQuery.Builder geo, Json body, Place place) {
        Json region = body.required(geo.getField());
        BoundingBox box = BoundingBox.parse(region);
        if (!box.isComplete()) {
            throw region.invalid("[geo_bounding_box] needs all four sides of the box");
        }
        if (box.top() < box.bottom()) {
            throw body.invalid("top is below bottom corner: " + box.top() + " vs. " + box.bottom());
        }
        GeoPoint topLeft = checked(GeoPoints.point(box.top(), box.left()), body, place);
        GeoPoint bottomRight = checked(GeoPoints.point(box.bottom(), box.right()), body, place);
        geo.getBoxBuilder()
                .setTop(topLeft.getLatitude())
                .setLeft(topLeft.getLongitude())
                .setBottom(bottomRight.getLatitude())
                .setRight(bottomRight.getLongitude());
    }

    private static void circle(GeoQuery.Builder geo, Json body, Place place) {
        Json distance = body.required("distance");
        double meters = GeoPoints.distance(
                distance, body.find("unit").map(GeoPoints::unit).orElse(1.0));
        if (!(meters > 0)) {
            throw distance.invalid("distance must be greater than zero");
        }
        geo.getCircleBuilder()
                .setCenter(checked(GeoPoints.parse(body.required(geo.getField())), body, place))
                .setRadiusMeters(meters);
    }

    private static void polygon(GeoQuery.Builder geo, Json body, Place place) {
        Json region = body.required(geo.getField());
        List<Json> points = region.find("points").map(Json::elements).orElse(List.of());
        if (points.size() < 3) {
            throw region.invalid((points.isEmpty() ? "no" : "too few") + " points defined for geo_polygon query");
        }
        GeoQuery.Ring.Builder ring = geo.getPolygonBuilder().getOuterBuilder();
        points.forEach(point -> ring.addPoints(checked(GeoPoints.parse(point), body, place)));
    }

    private static GeoPoint checked(GeoPoint point, Json body, Place place) {
        String method = body.textOr("validation_method", "strict");
        return GeoPoints.check(point, place.type(), !method.equalsIgnoreCase("strict"));
    }
}
