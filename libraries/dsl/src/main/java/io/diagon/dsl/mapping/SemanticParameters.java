package io.diagon.dsl.mapping;

import static io.diagon.dsl.json.JsonMembers.writeIfAny;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.index.SemanticFields;
import io.diagon.protocol.common.SpaceType;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.SemanticMapping;
import tools.jackson.core.JsonGenerator;

/** Parses the parameters of a {@code semantic} field, and maps the object with its embeddings. */
final class SemanticParameters {

    private SemanticParameters() {}

    static void read(FieldMapping.Builder field, Json definition) {
        if (definition
                .find("raw_field_type")
                .filter(type -> !type.asText().equals("text"))
                .isPresent()) {
            throw FieldParser.failure("[raw_field_type] must be [text] for field [" + field.getName() + "]");
        }
        String model = definition.textOr("model_id", SemanticFields.BUILT_IN_MODEL);
        // Coordinators may have different models, and templates are older than models. So the mapping does not ask the
        // model.
        if (!model.equals(SemanticFields.BUILT_IN_MODEL)
                && definition.find("dimension").isEmpty()) {
            throw FieldParser.failure(
                    "field [" + field.getName() + "] needs the [dimension] of its model [" + model + "]");
        }
        int dimension = definition.find("dimension").map(Json::asInt).orElse(SemanticFields.BUILT_IN_DIMENSION);
        field.setVector(VectorParameters.defaults(field.getName(), dimension).setSpaceType(SpaceType.COSINESIMIL));
        field.getSemanticBuilder()
                .setModelId(model)
                .setSearchModelId(definition.textOr("search_model_id", ""))
                .setChunking(definition.flag("chunking", false));
    }

    static void write(FieldMapping field, JsonGenerator json) {
        SemanticMapping semantic = field.getSemantic();
        json.writeStringProperty("model_id", semantic.getModelId());
        writeIfAny(json, "search_model_id", semantic.getSearchModelId());
        json.writeNumberProperty("dimension", field.getVector().getDimension());
        json.writeBooleanProperty("chunking", semantic.getChunking());
    }

    /** The object beside the field. */
    static FieldMapping embeddingsOf(FieldMapping field) {
        FieldMapping.Builder object = FieldMapping.newBuilder()
                .setName(field.getName() + SemanticFields.SUFFIX)
                .setType(FieldType.OBJECT);
        object.addPropertiesBuilder()
                .setName(SemanticFields.MODEL)
                .setType(FieldType.OBJECT)
                .setEnabled(false);
        FieldMapping.Builder parent = object;
        if (field.getSemantic().getChunking()) {
            parent =
                    object.addPropertiesBuilder().setName(SemanticFields.CHUNKS).setType(FieldType.NESTED);
            parent.addPropertiesBuilder()
                    .setName(SemanticFields.TEXT)
                    .setType(FieldType.TEXT)
                    .setIndex(false);
        }
        parent.addPropertiesBuilder()
                .setName(SemanticFields.EMBEDDING)
                .setType(FieldType.KNN_VECTOR)
                .setVector(field.getVector())
                .putOtherParameters(
                        "dimension",
                        ByteString.copyFromUtf8("" + field.getVector().getDimension()))
                .putOtherParameters("space_type", ByteString.copyFromUtf8("\"cosinesimil\""));
        return object.build();
    }
}
