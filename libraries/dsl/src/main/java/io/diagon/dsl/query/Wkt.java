package io.diagon.dsl.query;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.Geometry;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses shapes in well-known text, such as {@code POLYGON ((30 10, 40 40, 20 40, 30 10))}. */
final class Wkt {
    private static final Pattern TOKEN = Pattern.compile("\\s*([(),]|[^\\s(),]+)");

    /** About 300,000 points. A shape takes ten times the memory of its text. */
    private static final int MAX_TOKENS = 1_000_000;

    private final Json source;
    private final boolean coerce;
    private final Matcher tokens;
    /** The next token; null: the text has ended. */
    private @Nullable String ahead;

    private int count;

    private Wkt(Json source, boolean coerce) {
        this.source = source;
        this.coerce = coerce;
        this.tokens = TOKEN.matcher(source.text());
        advance();
    }

    private void advance() {
        if (++count > MAX_TOKENS) {
            throw source.error(ErrorCode.ILLEGAL_ARGUMENT, "the WKT string has more than [" + MAX_TOKENS + "] tokens");
        }
        ahead = tokens.lookingAt() ? tokens.group(1) : null;
        if (ahead != null) {
            tokens.region(tokens.end(), tokens.regionEnd());
        }
    }

    /** Returns null for an empty shape, such as {@code POINT EMPTY}. */
    static @Nullable Geometry parse(Json text, boolean coerce) {
        Wkt wkt = new Wkt(text, coerce);
        Geometry shape = wkt.tagged(0);
        if (wkt.ahead != null) {
            throw wkt.parsing("expected end of WKT string but found additional text: " + wkt.next("word"));
        }
        return shape;
    }

    /** Reads the name of a type and its coordinates. */
    private @Nullable Geometry tagged(int depth) {
        ShapeParser.checkDepth(source, depth);
        Geometry.Type type = ShapeParser.type(source, next("word"));
        if (type == Geometry.Type.CIRCLE) {
            throw source.error(ErrorCode.ILLEGAL_ARGUMENT, "Unknown geometry type: circle");
        }
        Geometry.Builder shape = Geometry.newBuilder().setType(type);
        return read(shape, depth) ? shape.build() : null;
    }

    /** Returns false if the shape is empty. */
    private boolean read(Geometry.Builder shape, int depth) {
        String open = next("word");
        if (open.equalsIgnoreCase("EMPTY")) {
            return false;
        }
        if (!open.equals("(")) {
            throw parsing("expected EMPTY or ( but found: " + open);
        }
        switch (shape.getType()) {
            case POINT -> {
                position(shape);
                expect(")");
            }
            case ENVELOPE -> envelope(shape);
            case MULTIPOINT, LINESTRING -> {
                do {
                    boolean hasParentheses = !isAtNumber() && next("number").equals("(");
                    position(shape);
                    if (hasParentheses) {
                        expect(")");
                    }
                } while (hasNext());
                if (shape.getType() == Geometry.Type.LINESTRING && shape.getCoordinatesCount() < 4) {
                    throw source.error(
                            ErrorCode.ILLEGAL_ARGUMENT,
                            "invalid number of points in LineString (found [1] - must be >= 2)");
                }
            }
            case GEOMETRYCOLLECTION -> {
                do {
                    Geometry part = tagged(depth + 1);
                    if (part != null) {
                        shape.addGeometries(part);
                    }
                } while (hasNext());
            }
            default -> {
                Geometry.Type part = shape.getType() == Geometry.Type.MULTIPOLYGON
                        ? Geometry.Type.POLYGON
                        : Geometry.Type.LINESTRING;
                do {
                    Geometry.Builder one = Geometry.newBuilder().setType(part);
                    if (read(one, depth)) {
                        if (shape.getType() == Geometry.Type.POLYGON) {
                            ShapeParser.closeRing(source, one, coerce, "4");
                        }
                        shape.addGeometries(one);
                    }
                } while (hasNext());
            }
        }
        return true;
    }

    /** Reads {@code west, east, north, south)}. */
    private void envelope(Geometry.Builder shape) {
        double[] sides = new double[4];
        for (int i = 0; i < 4; i++) {
            sides[i] = number();
            expect(i == 3 ? ")" : ",");
        }
        shape.addAllCoordinates(List.of(sides[0], sides[2], sides[1], sides[3]));
        ShapeParser.checkEnvelope(source, shape);
    }

    /** Reads a longitude, a latitude, and maybe a height. */
    private void position(Geometry.Builder shape) {
        shape.addCoordinates(number()).addCoordinates(number());
        if (isAtNumber()) {
            number();
        }
    }

    private double number() {
        String word = next("number");
        if ("(),".contains(word)) {
            throw parsing("expected number but found: '" + word + "'");
        }
        try {
            return Double.parseDouble(word);
        } catch (NumberFormatException malformed) {
            throw parsing("invalid number found: " + word);
        }
    }

    private boolean isAtNumber() {
        return ahead != null && !"(),".contains(ahead);
    }

    private boolean hasNext() {
        String word = next("word");
        if (!word.equals(",") && !word.equals(")")) {
            throw parsing("expected , or ) but found: " + word);
        }
        return word.equals(",");
    }

    private void expect(String wanted) {
        String word = next("word");
        if (!word.equals(wanted)) {
            throw parsing("expected " + wanted + " but found: " + ("(),".contains(word) ? "'" + word + "'" : word));
        }
    }

    private String next(String wanted) {
        String token = ahead;
        if (token == null) {
            throw parsing("expected " + wanted + " but found: END-OF-STREAM");
        }
        advance();
        return token;
    }

    private SearchException parsing(String reason) {
        return source.error(ErrorCode.PARSING, reason);
    }
}
