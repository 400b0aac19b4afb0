package io.diagon.dsl;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.GeoPoint;
import io.diagon.protocol.common.Value;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.opensearch.common.unit.DistanceUnit;
import org.opensearch.geometry.Rectangle;
import org.opensearch.geometry.utils.Geohash;

/** Parses geographic points and distances. */
public final class GeoPoints {
    private static final double EQUATOR_METERS = 2 * Math.PI * 6_378_137.0;
    private static final double POLAR_METERS = Math.PI * 6_356_752.314245;
    private static final Pattern WKT = Pattern.compile("\\s*POINT\\s*\\((.*)\\)\\s*", Pattern.CASE_INSENSITIVE);
    private static final Pattern DISTANCE = Pattern.compile("\\s*+(\\S*?[\\d.])\\s*+([a-zA-Z]*+)\\s*+");

    private GeoPoints() {}

    /**
     * Parses an object with {@code lat} and {@code lon}, {@code [lon, lat]}, {@code "lat,lon"}, a WKT point or a
     * geohash.
     */
    public static GeoPoint parse(Json value) {
        return switch (value.kind()) {
            case STRING -> parseText(value);
            case ARRAY -> position(value, value.elements());
            case OBJECT -> parseObject(value);
            case INTEGER, DECIMAL, BOOLEAN, NULL -> throw value.malformed("geo_point expected");
        };
    }

    /** Parses a point into a string with its latitude and longitude, separated by a comma. */
    public static Value parseAsValue(Json value) {
        GeoPoint point = parse(value);
        return Value.newBuilder()
                .setStringValue(point.getLatitude() + "," + point.getLongitude())
                .build();
    }

    /** Parses one point, or an array of points. */
    public static List<GeoPoint> parseAll(Json value) {
        boolean isArrayOfPoints = value.isArray()
                && !value.elements().isEmpty()
                && !value.elements().getFirst().isNumber();
        return isArrayOfPoints ? value.elements().stream().map(GeoPoints::parse).toList() : List.of(parse(value));
    }

    private static GeoPoint position(Json at, List<Json> coordinates) {
        if (coordinates.size() < 2 || coordinates.size() > 3) {
            throw at.malformed("geo_point expected");
        }
        return point(coordinates.get(1).asDouble(), coordinates.get(0).asDouble());
    }

    private static GeoPoint parseObject(Json value) {
        Map<String, Json> members = value.members();
        Json latitude = members.get("lat");
        Json longitude = members.get("lon");
        Json geohash = members.get("geohash");
        Json coordinates = members.get("coordinates");
        if (latitude != null && longitude != null && members.size() == 2) {
            return point(latitude.asDouble(), longitude.asDouble());
        }
        if (geohash != null && members.size() == 1) {
            return parseGeohash(geohash, geohash.asText(), false, false);
        }
        if (coordinates != null && members.containsKey("type") && members.size() == 2) {
            return position(coordinates, coordinates.elements());
        }
        throw value.malformed(
                latitude != null && members.size() == 1
                        ? "field [lon] missing"
                        : longitude != null && members.size() == 1
                                ? "field [lat] missing"
                                : "field must be either [lon|lat], [type|coordinates], or [geohash]");
    }

    private static GeoPoint parseText(Json value) {
        String text = value.text();
        Matcher wkt = WKT.matcher(text);
        if (wkt.matches()) {
            List<Json> coordinates = new ArrayList<>();
            for (String coordinate : wkt.group(1).trim().split("\\s+", -1)) {
                coordinates.add(Json.scalar(Json.Kind.DECIMAL, coordinate));
            }
            return position(value, coordinates);
        }
        if (text.indexOf(',') < 0) {
            return parseGeohash(value, text, false, false);
        }
        String[] parts = text.split(",", -1);
        if (parts.length > 3) {
            throw value.malformed(
                    "failed to parse [" + text + "], expected 2 or 3 coordinates but found: [" + parts.length + "]");
        }
        return point(coordinate(value, parts[0], "latitude"), coordinate(value, parts[1], "longitude"));
    }

    private static double coordinate(Json value, String text, String name) {
        try {
            return Double.parseDouble(text.trim());
        } catch (NumberFormatException malformed) {
            throw value.malformed(name + " must be a number");
        }
    }

    /** The same as {@link #parse}, but a geohash stands for the given corner of its cell. */
    public static GeoPoint parseCorner(Json value, boolean isNorth, boolean isEast) {
        boolean isGeohash = value.isString()
                && value.text().indexOf(',') < 0
                && !WKT.matcher(value.text()).matches();
        return isGeohash ? parseGeohash(value, value.text(), isNorth, isEast) : parse(value);
    }

    private static GeoPoint parseGeohash(Json value, String text, boolean isNorth, boolean isEast) {
        try {
            Rectangle cell = Geohash.toBoundingBox(text.substring(0, Math.min(text.length(), Geohash.PRECISION)));
            return point(isNorth ? cell.getMaxY() : cell.getMinY(), isEast ? cell.getMaxX() : cell.getMinX());
        } catch (IllegalArgumentException malformed) {
            throw value.malformed(String.valueOf(malformed.getMessage()));
        }
    }

    /** Reads a {@code distance_type}. Fails with ILLEGAL_ARGUMENT unless it is {@code arc} or {@code plane}. */
    public static boolean isPlane(Json type) {
        return switch (LowerCase.of(type.asText())) {
            case "plane" -> true;
            case "arc" -> false;
            default -> throw type.invalid("No geo distance for [" + type.text() + "]");
        };
    }

    /** Takes degrees, and does not validate their ranges; see {@link #check}. */
    public static GeoPoint point(double latitude, double longitude) {
        return GeoPoint.newBuilder()
                .setLatitude(latitude)
                .setLongitude(longitude)
                .build();
    }

    /**
     * Checks the coordinates of a query.
     *
     * @param coerce moves coordinates into their ranges instead of rejecting them
     */
    public static GeoPoint check(GeoPoint point, String query, boolean coerce) {
        double latitude = point.getLatitude();
        double longitude = point.getLongitude();
        boolean isValid = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
        if (isValid) {
            return point;
        }
        if (!coerce || !Double.isFinite(latitude) || !Double.isFinite(longitude)) {
            throw new SearchException(
                    ErrorCode.QUERY_SHARD,
                    "couldn't validate latitude/ longitude values of [" + query + "]: [" + latitude + ", " + longitude
                            + "]");
        }
        // A latitude beyond a pole is one on the other side of it.
        double turned = Math.IEEEremainder(latitude, 360);
        boolean isBeyondPole = Math.abs(turned) > 90;
        return point(
                isBeyondPole ? Math.copySign(180, turned) - turned : turned,
                Math.IEEEremainder(isBeyondPole ? longitude + 180 : longitude, 360));
    }

    /** Returns the length of the geohashes whose cells are about as large as a distance, as OpenSearch computes it. */
    public static int geohashLength(double meters) {
        if (meters == 0) {
            return Geohash.PRECISION;
        }
        double width = meters / (1 + POLAR_METERS / EQUATOR_METERS);
        long cells = Math.round(Math.ceil(EQUATOR_METERS / width));
        int bits = Long.SIZE - Long.numberOfLeadingZeros(cells - 1); // of a longitude; two characters have five
        return 2 * (bits / 5) + (bits % 5 > 3 ? 2 : bits % 5 > 0 ? 1 : 0);
    }

    /** Returns the length of the diagonal of a cell in meters. */
    public static double cellMeters(int geohashLength) {
        int longer = (geohashLength + 1) / 2;
        int shorter = geohashLength / 2;
        return Math.hypot(
                EQUATOR_METERS / (1L << (longer * 3 + shorter * 2)), POLAR_METERS / (1L << (longer * 2 + shorter * 3)));
    }

    /** Reads and checks the length of a geohash: a number, or a distance such as {@code 5km}. */
    public static int geohashLength(Json value) {
        String text = value.asText();
        boolean isNumber = text.matches("[+-]?\\d{1,9}");
        int length = isNumber ? Integer.parseInt(text) : geohashLength(distance(value, 1));
        if (length < 1 || length > Geohash.PRECISION) {
            throw value.invalid(
                    value.isString() && !isNumber
                            ? "precision too high [" + text + "]"
                            : "Invalid geohash aggregation precision of " + length + ". Must be between 1 and 12.");
        }
        return length;
    }

    /** @param unit in lower case. The library has only one name in upper case */
    private static @Nullable Double metersOf(String unit) {
        try {
            return DistanceUnit.fromString(unit.equals("nm") ? "NM" : unit).toMeters(1);
        } catch (IllegalArgumentException unknown) {
            return null;
        }
    }

    /** The length of a unit in meters. */
    public static double unit(Json value) {
        Double meters = metersOf(LowerCase.of(value.asText()));
        if (meters == null) {
            throw value.invalid("No distance unit match [" + value.asText() + "]");
        }
        return meters;
    }

    /**
     * Parses a distance such as {@code 200km}. Returns meters.
     *
     * @param unitMeters the length of the unit if the distance has none
     */
    public static double distance(Json value, double unitMeters) {
        Matcher distance = DISTANCE.matcher(value.asText());
        if (distance.matches()) {
            String name = LowerCase.of(distance.group(2));
            Double unit = name.isEmpty() ? Double.valueOf(unitMeters) : metersOf(name);
            if (unit != null) {
                try {
                    return Double.parseDouble(distance.group(1)) * unit;
                } catch (NumberFormatException malformed) {
                    // reported below
                }
            }
        }
        throw value.error(ErrorCode.NUMBER_FORMAT, "For input string: \"" + value.asText() + "\"");
    }
}
