package io.diagon.dsl.query;

import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.Geometry;
import io.diagon.text.LowerCase;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses the shapes of queries: GeoJSON, or well-known text. */
final class ShapeParser {
    /** A protobuf reader accepts a hundred nested messages, and queries nest too. */
    private static final int MAX_DEPTH = 5;

    /** Whether rings that are open are closed instead of rejected. */
    private final boolean coerce;

    private ShapeParser(boolean coerce) {
        this.coerce = coerce;
    }

    /** Returns null for a null, or for text such as {@code POINT EMPTY}. */
    static @Nullable Geometry parse(Json shape, boolean coerce) {
        if (shape.isNull()) {
            return null;
        }
        return shape.isString() ? Wkt.parse(shape, coerce) : new ShapeParser(coerce).object(shape, 0);
    }

    static Geometry.Type type(Json at, String name) {
        String type = LowerCase.of(name);
        for (Geometry.Type known : Geometry.Type.values()) {
            if (name(known).equals(type) && known != Geometry.Type.UNRECOGNIZED) {
                return known;
            }
        }
        if (type.equals("bbox")) {
            return Geometry.Type.ENVELOPE;
        }
        throw at.invalid("unknown geo_shape [" + name + "]");
    }

    static void checkDepth(Json at, int depth) {
        if (depth > MAX_DEPTH) {
            throw at.invalid("geometry collections are nested more than [" + MAX_DEPTH + "] levels deep");
        }
    }

    private Geometry object(Json shape, int depth) {
        checkDepth(shape, depth);
        if (!shape.isObject()) {
            throw shape.malformed("shape must be an object consisting of type and coordinates");
        }
        Map<String, Json> members = shape.members();
        Json coordinates = members.get("coordinates");
        Json geometries = members.get("geometries");
        Json radius = members.get("radius");
        Json name = members.get("type");
        Geometry.Type type;
        if (name != null) {
            type = type(name, name.asText());
        } else if (geometries != null) {
            type = Geometry.Type.GEOMETRYCOLLECTION;
        } else if (radius != null) {
            type = Geometry.Type.CIRCLE;
        } else {
            throw shape.malformed("shape type not included");
        }
        requireType(members, "geometries", type, Geometry.Type.GEOMETRYCOLLECTION);
        requireType(members, "radius", type, Geometry.Type.CIRCLE);
        requireType(members, "orientation", type, Geometry.Type.POLYGON, Geometry.Type.MULTIPOLYGON);
        checkOrientation(members.get("orientation"));
        Geometry.Builder geometry = Geometry.newBuilder().setType(type);
        if (type == Geometry.Type.GEOMETRYCOLLECTION) {
            if (geometries == null) {
                throw shape.malformed("geometries not included");
            }
            if (!geometries.isArray()) {
                throw geometries.malformed("geometries must be an array of geojson objects");
            }
            for (Json each : geometries.elements()) {
                Geometry part = each.isString() ? Wkt.parse(each, coerce) : object(each, depth + 1);
                if (part != null) {
                    geometry.addGeometries(part);
                }
            }
            return geometry.build();
        }
        if (coordinates == null) {
            throw shape.malformed("coordinates not included");
        }
        if (coordinates.isObject()) {
            throw coordinates.malformed("coordinates cannot be specified as objects");
        }
        if (type == Geometry.Type.CIRCLE) {
            if (radius == null) {
                throw shape.malformed("radius is not specified");
            }
            geometry.setRadiusMeters(radius(radius));
        }
        addCoordinates(geometry, coordinates);
        return geometry.build();
    }

    private static void requireType(
            Map<String, Json> members, String parameter, Geometry.Type type, Geometry.Type... allowed) {
        Json value = members.get(parameter);
        if (value != null && !List.of(allowed).contains(type)) {
            throw value.malformed("cannot have [" + parameter + "] with type set to [" + name(type) + "]");
        }
    }

    /** Lucene ignores the orientation of query shapes. */
    private static void checkOrientation(@Nullable Json orientation) {
        if (orientation != null
                && !List.of("right", "counterclockwise", "ccw", "left", "clockwise", "cw")
                        .contains(LowerCase.of(orientation.asText()))) {
            throw orientation.invalid("Unknown orientation [" + orientation.asText() + "]");
        }
    }

    private static double radius(Json value) {
        double meters = GeoPoints.distance(value, 1);
        if (!(meters >= 0)) {
            throw value.invalid("Circle radius [" + meters + "] cannot be negative");
        }
        return meters;
    }

    private void addCoordinates(Geometry.Builder geometry, Json coordinates) {
        List<Json> elements = coordinates.elements();
        boolean isPosition = !elements.isEmpty() && !elements.getFirst().isArray();
        switch (geometry.getType()) {
            case POINT, CIRCLE -> {
                if (!isPosition) {
                    throw coordinates.malformed(
                            elements.isEmpty()
                                    ? "invalid number of points (0) provided when expecting a single coordinate "
                                            + "([lat, lng])"
                                    : "multipoint data provided when single point data expected.");
                }
                addPosition(geometry, coordinates);
            }
            case MULTIPOINT -> {
                if (isPosition) {
                    throw coordinates.malformed("single coordinate found when expecting an array of coordinates. "
                            + "change type to point or change data to an array of >0 coordinates");
                }
                if (elements.isEmpty()) {
                    throw coordinates.malformed(
                            "no data provided for multipoint object when expecting >0 points (e.g., [[lat, "
                                    + "lng]] or [[lat, lng], ...])");
                }
                elements.forEach(each -> addPosition(geometry, each));
            }
            case ENVELOPE -> {
                if (elements.size() != 2 || isPosition) {
                    throw coordinates.malformed("invalid number of points [" + elements.size()
                            + "] provided for geo_shape [envelope] when expecting an array of 2 coordinates");
                }
                elements.forEach(each -> addPosition(geometry, each));
                checkEnvelope(coordinates, geometry);
            }
            case LINESTRING -> {
                if (isPosition || elements.size() < 2) {
                    throw coordinates.malformed("invalid number of points in LineString (found ["
                            + (isPosition ? 1 : elements.size()) + "] - must be >= 2)");
                }
                elements.forEach(each -> addPosition(geometry, each));
            }
            case MULTILINESTRING -> {
                if (elements.isEmpty() || isPosition) {
                    throw coordinates.malformed(
                            "invalid number of lines in MultiLineString (found [0] - must be >= 1)");
                }
                elements.forEach(each ->
                        addCoordinates(geometry.addGeometriesBuilder().setType(Geometry.Type.LINESTRING), each));
            }
            case POLYGON -> {
                if (elements.isEmpty() || isPosition) {
                    throw coordinates.malformed(
                            "invalid LinearRing provided for type polygon. Linear ring must be an array "
                                    + "of coordinates");
                }
                elements.forEach(each -> addRing(geometry, each));
            }
            default ->
                elements.forEach(
                        each -> addCoordinates(geometry.addGeometriesBuilder().setType(Geometry.Type.POLYGON), each));
        }
    }

    private void addRing(Geometry.Builder polygon, Json ring) {
        if (ring.elements().isEmpty() || !ring.elements().getFirst().isArray()) {
            throw ring.malformed("Invalid LinearRing found. "
                    + (ring.elements().isEmpty()
                            ? "No coordinate array provided"
                            : "Found a single coordinate when expecting a coordinate array"));
        }
        Geometry.Builder line = polygon.addGeometriesBuilder().setType(Geometry.Type.LINESTRING);
        ring.elements().forEach(each -> addPosition(line, each));
        closeRing(ring, line);
    }

    /** Closes a ring, or checks that it is closed. */
    private void closeRing(Json at, Geometry.Builder ring) {
        int points = ring.getCoordinatesCount() / 2;
        if (points < (coerce ? 3 : 4)) {
            throw at.malformed("invalid number of points in LinearRing (found [" + points + "] - must be >= [4])");
        }
        double longitude = ring.getCoordinates(0);
        double latitude = ring.getCoordinates(1);
        if (longitude != ring.getCoordinates(2 * points - 2) || latitude != ring.getCoordinates(2 * points - 1)) {
            if (!coerce) {
                throw at.malformed("invalid LinearRing found (coordinates are not closed)");
            }
            ring.addCoordinates(longitude).addCoordinates(latitude);
        }
    }

    private static void checkEnvelope(Json at, Geometry.Builder envelope) {
        if (envelope.getCoordinates(1) < envelope.getCoordinates(3)) {
            throw at.invalid("max y cannot be less than min x");
        }
    }

    /** Adds a longitude and a latitude. A height is ignored. */
    private static void addPosition(Geometry.Builder geometry, Json position) {
        List<Json> numbers = position.elements();
        for (Json number : numbers) {
            if (number.isNull()) {
                throw number.invalid("coordinates cannot contain NULL values)");
            }
            if (!number.isNumber()) {
                throw number.malformed("geo coordinates must be numbers");
            }
        }
        if (numbers.size() < 2) {
            throw position.malformed("geo coordinates must be numbers");
        }
        if (numbers.size() > 3) {
            throw position.malformed("geo coordinates greater than 3 dimensions are not supported");
        }
        geometry.addCoordinates(numbers.get(0).asDouble())
                .addCoordinates(numbers.get(1).asDouble());
    }

    static String name(Geometry.Type type) {
        return LowerCase.of(type.name());
    }
}
