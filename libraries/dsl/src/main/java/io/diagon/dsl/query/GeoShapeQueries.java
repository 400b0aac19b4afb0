package io.diagon.dsl.query;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.error.ErrorCode.ILLEGAL_ARGUMENT;
import static io.diagon.error.ErrorCode.PARSING;

import com.google.protobuf.ByteString;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.declaration.QueryType;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.query.GeoShapeQuery;
import io.diagon.protocol.query.GeoShapeQuery.Relation;
import io.diagon.protocol.query.Geometry;
import io.diagon.text.LowerCase;
import org.jspecify.annotations.Nullable;

/** Parses {@code geo_shape} queries. Their shape is in the query, or in a document of any index. */
final class GeoShapeQueries {

    private static final String UNSUPPORTED = "query does not support [<key>]";

    private static final Members<GeoShapeQuery.Builder> OF_FIELD = new Members<GeoShapeQuery.Builder>()
            .deferred("shape", MemberType.json("GeoJSON or WKT"))
            .deferred("indexed_shape", MemberType.json("object"))
            .optional(
                    "relation",
                    MemberType.constant(Relation.values(), "", PARSING, "Unknown shape operation [%s ]"),
                    GeoShapeQuery.Builder::setRelation)
            .deferred(
                    "strategy",
                    MemberType.text("choice")
                            .unless(
                                    value -> !value.asText().matches("term|recursive"),
                                    PARSING,
                                    "Unknown strategy [<value> ]"))
            .refusing(UNSUPPORTED)
            .then(GeoShapeQueries::readShape);

    /** The score is 0 by default, as in OpenSearch. */
    static final QueryType TYPE = QueryType.of(
            "geo_shape",
            "{'place': {'shape': 'BBOX (0, 9, 2, 0)', 'relation': 'intersects'}}",
            query -> query.setBoost(0).getGeoShapeBuilder(),
            new Members<GeoShapeQuery.Builder>()
                    .optional("ignore_unmapped", BOOLEAN, GeoShapeQuery.Builder::setIgnoreUnmapped)
                    .others(GeoShapeQueries::readField)
                    .check(shape -> !shape.getField().isEmpty(), ILLEGAL_ARGUMENT, "fieldName is required"));

    private GeoShapeQueries() {}

    private static void readField(GeoShapeQuery.Builder query, Json value, Place place) {
        if (!value.isObject() || !query.getField().isEmpty()) {
            throw value.malformed(place.describe(value.isObject() ? "point specified twice. [<key>]" : UNSUPPORTED));
        }
        OF_FIELD.read(query.setField(place.key()), value, place);
    }

    private static void readShape(GeoShapeQuery.Builder query, Json body, Place place) {
        query.setShape(body.find("shape")
                .map(shape -> ShapeParser.parse(shape, false))
                .or(() -> body.find("indexed_shape").map(indexed -> indexedShape(indexed, place.context())))
                .orElseThrow(() -> body.invalid("either shape or indexedShapeId is required")));
        if (body.textOr("strategy", "").equals("term") && query.getRelation() != Relation.INTERSECTS) {
            throw body.invalid("strategy [term] only supports relation [intersects] found relation ["
                    + LowerCase.of(query.getRelation().name()) + "]");
        }
    }

    /** Reads the shape from a document. Returns null if the query names none. */
    private static @Nullable Geometry indexedShape(Json indexed, QueryContext context) {
        indexed.members().forEach((key, value) -> {
            if (!value.isScalar()) {
                throw value.malformed("unknown token [" + value.kind().token() + "] after [" + key + "]");
            }
        });
        String id = indexed.textOr("id", "");
        if (id.isEmpty()) {
            return null;
        }
        String path = indexed.textOr("path", "shape");
        ByteString source = context.documents()
                .read(new IndexedDocuments.Reference(
                        indexed.textOr("index", "shapes"), id, indexed.textOr("routing", ""), "", null));
        if (source == null) {
            throw indexed.invalid("Shape with ID [" + id + "] not found");
        }
        Json value = Json.parse(source);
        for (String name : path.split("\\.", -1)) {
            value = value.members().get(name);
            if (value == null) {
                throw indexed.invalid("Shape with name [" + id + "] found but missing " + path + " field");
            }
        }
        return ShapeParser.parse(value, true);
    }
}
