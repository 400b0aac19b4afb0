package io.diagon.dsl.query;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.GeoShapeQuery;
import io.diagon.protocol.query.GeoShapeQuery.Relation;
import io.diagon.protocol.query.Geometry;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses {@code geo_shape} queries. Their shape is in the query, or in a document of any index. */
final class GeoShapeQueries {
    private GeoShapeQueries() {}

    static Query shape(Json body, QueryContext context) {
        // The score is 0 by default, as in OpenSearch.
        Query.Builder query = Query.newBuilder().setBoost(0);
        GeoShapeQuery.Builder shape = GeoShapeQuery.newBuilder();
        body.members().forEach((key, value) -> {
            if (value.isObject()) {
                if (!shape.getField().isEmpty()) {
                    throw value.error(ErrorCode.PARSING, "point specified twice. [" + key + "]");
                }
                shape.setField(key);
                readShape(shape, value, context);
            } else if (key.equals("ignore_unmapped")) {
                shape.setIgnoreUnmapped(value.asBoolean());
            } else if (!QueryParameters.readBoostOrName(key, value, query)) {
                throw unsupported(key, value);
            }
        });
        if (shape.getField().isEmpty()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "fieldName is required");
        }
        return query.setGeoShape(shape).build();
    }

    private static void readShape(GeoShapeQuery.Builder query, Json body, QueryContext context) {
        Geometry shape = null;
        Json indexed = null;
        boolean isTermStrategy = false;
        for (Map.Entry<String, Json> member : body.members().entrySet()) {
            Json value = member.getValue();
            switch (member.getKey()) {
                case "shape" -> shape = ShapeParser.parse(value, false);
                case "indexed_shape" -> indexed = value;
                case "relation" -> query.setRelation(relation(value));
                case "strategy" -> {
                    String strategy = value.asText();
                    if (!List.of("term", "recursive").contains(strategy)) {
                        throw value.error(ErrorCode.PARSING, "Unknown strategy [" + strategy + " ]");
                    }
                    isTermStrategy = strategy.equals("term");
                }
                default -> throw unsupported(member.getKey(), value);
            }
        }
        if (shape == null && indexed != null) {
            shape = indexedShape(indexed, context);
        }
        if (shape == null) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "either shape or indexedShapeId is required");
        }
        if (isTermStrategy && query.getRelation() != Relation.INTERSECTS) {
            throw body.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "strategy [term] only supports relation [intersects] found relation ["
                            + query.getRelation().name().toLowerCase(Locale.ROOT) + "]");
        }
        query.setShape(shape);
    }

    private static Relation relation(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "intersects" -> Relation.INTERSECTS;
            case "disjoint" -> Relation.DISJOINT;
            case "within" -> Relation.WITHIN;
            case "contains" -> Relation.CONTAINS;
            default -> throw value.error(ErrorCode.PARSING, "Unknown shape operation [" + value.asText() + " ]");
        };
    }

    /** Reads the shape from a document. Returns null if the query names none. */
    private static @Nullable Geometry indexedShape(Json indexed, QueryContext context) {
        indexed.members().forEach((key, value) -> {
            if (!value.isScalar()) {
                throw value.error(
                        ErrorCode.PARSING, "unknown token [" + value.kind().token() + "] after [" + key + "]");
            }
        });
        String id = parameter(indexed, "id", "");
        if (id.isEmpty()) {
            return null;
        }
        String path = parameter(indexed, "path", "shape");
        ByteString source = context.documents()
                .read(new IndexedDocuments.Reference(
                        parameter(indexed, "index", "shapes"), id, parameter(indexed, "routing", ""), "", null));
        if (source == null) {
            throw indexed.error(ErrorCode.ILLEGAL_ARGUMENT, "Shape with ID [" + id + "] not found");
        }
        Json value = Json.parse(source, context.memory());
        for (String name : path.split("\\.", -1)) {
            value = value.members().get(name);
            if (value == null) {
                throw indexed.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "Shape with name [" + id + "] found but missing " + path + " field");
            }
        }
        return ShapeParser.parse(value, true);
    }

    private static String parameter(Json indexed, String name, String byDefault) {
        Json value = indexed.members().get(name);
        return value == null || value.isNull() ? byDefault : value.asText();
    }

    private static SearchException unsupported(String key, Json value) {
        return value.error(ErrorCode.PARSING, "query does not support [" + key + "]");
    }
}
