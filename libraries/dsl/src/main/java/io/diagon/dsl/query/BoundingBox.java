package io.diagon.dsl.query;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.query.Geometry;
import java.util.Map;

/** The sides of a box in degrees. A side that the request does not give is NaN. */
public record BoundingBox(double top, double left, double bottom, double right) {

    /** Parses a box that is given by its sides, by two corners or as WKT. */
    public static BoundingBox parse(Json region) {
        double top = Double.NaN;
        double left = Double.NaN;
        double bottom = Double.NaN;
        double right = Double.NaN;
        for (Map.Entry<String, Json> member : region.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "top" -> top = value.asDouble();
                case "left" -> left = value.asDouble();
                case "bottom" -> bottom = value.asDouble();
                case "right" -> right = value.asDouble();
                case "top_left", "topLeft" -> {
                    GeoPoint corner = GeoPoints.parseCorner(value, true, false);
                    top = corner.getLatitude();
                    left = corner.getLongitude();
                }
                case "bottom_right", "bottomRight" -> {
                    GeoPoint corner = GeoPoints.parseCorner(value, false, true);
                    bottom = corner.getLatitude();
                    right = corner.getLongitude();
                }
                case "top_right", "topRight" -> {
                    GeoPoint corner = GeoPoints.parseCorner(value, true, true);
                    top = corner.getLatitude();
                    right = corner.getLongitude();
                }
                case "bottom_left", "bottomLeft" -> {
                    GeoPoint corner = GeoPoints.parse(value);
                    bottom = corner.getLatitude();
                    left = corner.getLongitude();
                }
                case "wkt" -> {
                    Geometry shape = Wkt.parse(value, false);
                    if (shape == null || shape.getType() != Geometry.Type.ENVELOPE) {
                        throw value.malformed("failed to parse WKT bounding box. ["
                                + (shape == null ? "EMPTY" : shape.getType()) + "] found. expected [ENVELOPE]");
                    }
                    left = shape.getCoordinates(0);
                    top = shape.getCoordinates(1);
                    right = shape.getCoordinates(2);
                    bottom = shape.getCoordinates(3);
                }
                default ->
                    throw value.malformed("failed to parse bounding box. unexpected field [" + member.getKey() + "]");
            }
        }
        return new BoundingBox(top, left, bottom, right);
    }

    /** Whether all four sides are given. It does not validate their ranges or their order. */
    public boolean isComplete() {
        return !Double.isNaN(top + left + bottom + right);
    }
}
