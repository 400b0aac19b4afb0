package io.diagon.dsl.mapping;

import com.google.protobuf.ByteString;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.mapping.FieldMapping;
import java.util.Locale;

/**
 * Parses the parameters that only {@code geo_shape} fields have. Those of prefix trees are deprecated. They are stored
 * and returned, but shapes are always indexed exactly.
 */
final class GeoShapeParameters {
    private GeoShapeParameters() {}

    /** Returns false if other types have the parameter too. */
    static boolean read(FieldMapping.Builder field, String parameter, Json value) {
        switch (parameter) {
            case "index", "boost", "similarity" -> {} // accepted without effect, and not returned
            case "orientation" -> field.setClockwise(isClockwise(value));
            case "tree" -> {
                String tree = value.asText();
                if (!tree.equals("geohash") && !tree.equals("quadtree") && !tree.equals("legacyquadtree")) {
                    throw FieldParser.failure("Unknown prefix tree type [" + tree + "]");
                }
                putTree(field, parameter, tree.equals("quadtree") ? "" : '"' + tree + '"');
            }
            case "precision" -> putTree(field, parameter, "\"" + GeoPoints.distance(value, 1) + "m\"");
            case "tree_levels" -> putTree(field, parameter, Integer.toString(value.asInt()));
            case "distance_error_pct" -> putTree(field, parameter, Double.toString(value.asDouble()));
            case "points_only" -> putTree(field, parameter, Boolean.toString(value.asBoolean()));
            case "strategy" -> {
                field.removeOtherParameters(parameter);
                putTree(field, parameter, value.asText().equals("term") ? "\"term\"" : "");
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static boolean isClockwise(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "left", "clockwise", "cw" -> true;
            case "right", "counterclockwise", "ccw" -> false;
            default -> throw FieldParser.failure("Unknown orientation [" + value.asText() + "]");
        };
    }

    /** @param json empty: the default, which is not returned */
    private static void putTree(FieldMapping.Builder field, String parameter, String json) {
        if (!json.isEmpty()) {
            field.putOtherParameters(parameter, ByteString.copyFromUtf8(json));
        }
        if (!field.containsOtherParameters("strategy")) {
            field.putOtherParameters("strategy", ByteString.copyFromUtf8("\"recursive\""));
        }
    }
}
