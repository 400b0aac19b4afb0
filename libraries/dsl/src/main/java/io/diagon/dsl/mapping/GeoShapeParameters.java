package io.diagon.dsl.mapping;

import com.google.protobuf.ByteString;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.index.FieldParameter;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.text.LowerCase;

/**
 * Parses the parameters that only {@code geo_shape} fields have. Those of prefix trees are deprecated. They are stored
 * and returned, but shapes are always indexed exactly.
 */
final class GeoShapeParameters {
    private GeoShapeParameters() {}

    /** Returns false if other types have the parameter too. */
    static boolean read(FieldMapping.Builder field, FieldParameter parameter, Json value) {
        switch (parameter) {
            case INDEX, BOOST, SIMILARITY -> {} // accepted without effect, and not returned
            case ORIENTATION -> field.setClockwise(isClockwise(value));
            case TREE -> {
                String tree = value.asText();
                if (!tree.equals("geohash") && !tree.equals("quadtree") && !tree.equals("legacyquadtree")) {
                    throw FieldParser.failure("Unknown prefix tree type [" + tree + "]");
                }
                putTree(field, parameter, tree.equals("quadtree") ? "" : '"' + tree + '"');
            }
            case PRECISION -> putTree(field, parameter, "\"" + GeoPoints.distance(value, 1) + "m\"");
            case TREE_LEVELS -> putTree(field, parameter, Integer.toString(value.asInt()));
            case DISTANCE_ERROR_PCT -> putTree(field, parameter, Double.toString(value.asDouble()));
            case POINTS_ONLY -> putTree(field, parameter, Boolean.toString(value.asBoolean()));
            case STRATEGY -> {
                field.removeOtherParameters(parameter.key());
                putTree(field, parameter, value.asText().equals("term") ? "\"term\"" : "");
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static boolean isClockwise(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "left", "clockwise", "cw" -> true;
            case "right", "counterclockwise", "ccw" -> false;
            default -> throw FieldParser.failure("Unknown orientation [" + value.asText() + "]");
        };
    }

    /** @param json empty: the default, which is not returned */
    private static void putTree(FieldMapping.Builder field, FieldParameter parameter, String json) {
        if (!json.isEmpty()) {
            field.putOtherParameters(parameter.key(), ByteString.copyFromUtf8(json));
        }
        if (!field.containsOtherParameters("strategy")) {
            field.putOtherParameters("strategy", ByteString.copyFromUtf8("\"recursive\""));
        }
    }
}
