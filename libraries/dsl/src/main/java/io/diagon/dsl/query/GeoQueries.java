package io.diagon.dsl.query;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.query.GeoQuery;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses the queries on geographic fields: {@code geo_bounding_box}, {@code geo_distance} and {@code geo_polygon}. */
final class GeoQueries {
    private GeoQueries() {}

    /** The parameters that all of these queries have, and the member that is named after the field. */
    private static final class Clause {
        private final String type;
        private final Json body;
        private final Query.Builder query = Query.newBuilder();
        private final GeoQuery.Builder geo = GeoQuery.newBuilder();
        private @Nullable Json region;
        private boolean coerce;

        /** @param own the other parameters of the query type */
        Clause(String type, Json body, List<String> own) {
            this.type = type;
            this.body = body;
            body.members().forEach((key, value) -> {
                switch (key) {
                    case "ignore_unmapped" -> geo.setIgnoreUnmapped(value.asBoolean());
                    case "validation_method" -> coerce = !value.asText().equalsIgnoreCase("strict");
                    default -> {
                        if (!own.contains(key) && !QueryParameters.readBoostOrName(key, value, query)) {
                            setField(key, value);
                        }
                    }
                }
            });
            if (region == null) {
                throw body.error(ErrorCode.PARSING, "[" + type + "] requires a field");
            }
        }

        private void setField(String key, Json value) {
            if (region != null || value.isNumber() || value.isNull()) {
                throw value.error(
                        ErrorCode.PARSING, "failed to parse [" + type + "] query. unexpected field [" + key + "]");
            }
            geo.setField(key);
            region = value;
        }

        Json region() {
            return Objects.requireNonNull(region);
        }

        GeoPoint point(Json value) {
            return check(GeoPoints.parse(value));
        }

        GeoPoint check(GeoPoint point) {
            return GeoPoints.check(point, type, coerce);
        }

        GeoQuery.Ring ring(List<Json> points) {
            GeoQuery.Ring.Builder ring = GeoQuery.Ring.newBuilder();
            points.forEach(each -> ring.addPoints(point(each)));
            return ring.build();
        }

        GeoQuery.Box.Builder box(double top, double left, double bottom, double right) {
            if (top < bottom) {
                throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "top is below bottom corner: " + top + " vs. " + bottom);
            }
            GeoPoint topLeft = check(GeoPoints.point(top, left));
            GeoPoint bottomRight = check(GeoPoints.point(bottom, right));
            return GeoQuery.Box.newBuilder()
                    .setTop(topLeft.getLatitude())
                    .setLeft(topLeft.getLongitude())
                    .setBottom(bottomRight.getLatitude())
                    .setRight(bottomRight.getLongitude());
        }

        Query build() {
            return query.setGeo(geo).build();
        }
    }

    static Query boundingBox(Json body, QueryContext context) {
        Clause clause = new Clause("geo_bounding_box", body, List.of("type"));
        Json region = clause.region();
        BoundingBox box = BoundingBox.parse(region);
        if (!box.isComplete()) {
            throw region.error(ErrorCode.ILLEGAL_ARGUMENT, "[geo_bounding_box] needs all four sides of the box");
        }
        clause.geo.setBox(clause.box(box.top(), box.left(), box.bottom(), box.right()));
        return clause.build();
    }

    static Query distance(Json body, QueryContext context) {
        Clause clause = new Clause("geo_distance", body, List.of("distance", "unit", "distance_type"));
        Json distance = body.members().get("distance");
        if (distance == null) {
            throw body.error(ErrorCode.PARSING, "geo_distance requires 'distance' to be specified");
        }
        Json unit = body.members().get("unit");
        double meters = GeoPoints.distance(distance, unit == null ? 1 : GeoPoints.unit(unit));
        if (!(meters > 0)) {
            throw distance.error(ErrorCode.ILLEGAL_ARGUMENT, "distance must be greater than zero");
        }
        clause.geo.setCircle(GeoQuery.Circle.newBuilder()
                .setCenter(clause.point(clause.region()))
                .setRadiusMeters(meters));
        return clause.build();
    }

    static Query polygon(Json body, QueryContext context) {
        Clause clause = new Clause("geo_polygon", body, List.of());
        Json points = clause.region().members().get("points");
        if (points == null || points.elements().size() < 3) {
            throw clause.region()
                    .error(
                            ErrorCode.ILLEGAL_ARGUMENT,
                            points == null || points.elements().isEmpty()
                                    ? "no points defined for geo_polygon query"
                                    : "too few points defined for geo_polygon query");
        }
        clause.geo.setPolygon(GeoQuery.Polygon.newBuilder().setOuter(clause.ring(points.elements())));
        return clause.build();
    }
}
