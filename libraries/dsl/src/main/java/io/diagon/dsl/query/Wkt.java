package io.diagon.dsl.query;

import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.query.Geometry;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.opensearch.geometry.GeometryCollection;
import org.opensearch.geometry.Line;
import org.opensearch.geometry.MultiPoint;
import org.opensearch.geometry.Point;
import org.opensearch.geometry.Polygon;
import org.opensearch.geometry.Rectangle;
import org.opensearch.geometry.utils.WellKnownText;

/** Reads well-known text, such as {@code POLYGON ((30 10, 40 40, 20 40, 30 10))}, with OpenSearch's library. */
final class Wkt {
    /** A shape takes ten times the memory of its text. */
    private static final int MAX_POINTS = 333_333;

    /** The depth of the parentheses of a multipolygon. Only collections have more. */
    private static final int DEEPEST_SHAPE = 3;

    /** Queries accept two forms that the library lacks: parentheses around the points of a multipoint, and ENVELOPE. */
    private static final Pattern INNER_POINT = Pattern.compile("(?<=[(,])\\s*+\\(([^(),]++)\\)");

    private Wkt() {}

    /** Returns null for an empty shape, such as {@code POINT EMPTY}. */
    static @Nullable Geometry parse(Json text, boolean coerce) {
        RequestScope.current().preferWorker();
        checkBounds(text);
        String plain = INNER_POINT.matcher(text.text()).replaceAll(" $1").replaceAll("(?i)envelope", "BBOX");
        try {
            var shape = new WellKnownText(coerce, _ -> {}).fromWKT(plain);
            return shape.isEmpty() ? null : convert(shape, text, 0).build();
        } catch (IOException | ParseException malformed) {
            throw text.malformed(String.valueOf(malformed.getMessage()));
        } catch (IllegalArgumentException invalid) {
            throw text.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    /** The library has no limits, and ignores comments and all text after the shape. */
    private static void checkBounds(Json source) {
        String text = source.text().strip();
        for (int at = 0, depth = 0, points = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next == '(') {
                ShapeParser.checkDepth(source, ++depth - DEEPEST_SHAPE);
            } else if (next == '#' || (next == ')' && --depth <= 0 && at + 1 < text.length())) {
                throw source.malformed("expected end of WKT string but found additional text");
            } else if (next == ',' && ++points >= MAX_POINTS) {
                throw source.invalid("the WKT string has more than [" + MAX_POINTS + "] points");
            }
        }
    }

    private static Geometry.Builder convert(org.opensearch.geometry.Geometry shape, Json source, int depth) {
        Geometry.Type type = shape instanceof Line
                ? Geometry.Type.LINESTRING
                : ShapeParser.type(source, shape.type().name());
        Geometry.Builder out = Geometry.newBuilder().setType(type);
        switch (shape) {
            case Point point -> out.addCoordinates(point.getX()).addCoordinates(point.getY());
            case MultiPoint points ->
                points.forEach(point -> out.addCoordinates(point.getX()).addCoordinates(point.getY()));
            case Line line ->
                IntStream.range(0, line.length())
                        .forEach(i -> out.addCoordinates(line.getX(i)).addCoordinates(line.getY(i)));
            case Rectangle box ->
                out.addAllCoordinates(List.of(box.getMinX(), box.getMaxY(), box.getMaxX(), box.getMinY()));
            case Polygon polygon -> {
                for (int hole = -1; hole < polygon.getNumberOfHoles(); hole++) {
                    out.addGeometries(convert(hole < 0 ? polygon.getPolygon() : polygon.getHole(hole), source, depth));
                }
            }
            case GeometryCollection<?> parts -> {
                ShapeParser.checkDepth(source, type == Geometry.Type.GEOMETRYCOLLECTION ? depth + 1 : depth);
                for (var part : parts) {
                    if (!part.isEmpty()) {
                        out.addGeometries(convert(part, source, depth + 1));
                    }
                }
            }
            default -> throw new IllegalArgumentException("Unknown geometry type: " + ShapeParser.name(type));
        }
        return out;
    }
}
