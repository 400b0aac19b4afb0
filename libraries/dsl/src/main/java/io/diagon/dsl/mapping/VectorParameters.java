package io.diagon.dsl.mapping;

import com.google.protobuf.ByteString;
import io.diagon.dsl.SpaceTypes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldParameter;
import io.diagon.protocol.common.SpaceType;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.VectorMapping;
import io.diagon.protocol.mapping.VectorMapping.DataType;
import io.diagon.text.LowerCase;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Parses the parameters of a {@code knn_vector} field. The engine has one kind of index, so {@code engine},
 * {@code encoder}, {@code mode} and {@code compression_level} are only checked. The mapping keeps all parameters as the
 * user wrote them.
 */
final class VectorParameters {

    private static final int MAX_DIMENSION = 16_000;
    private static final int MAX_M = 512;
    private static final int MAX_EF = 10_000;

    private VectorParameters() {}

    static VectorMapping.Builder defaults(String field, int dimension) {
        if (dimension <= 0 || dimension > MAX_DIMENSION) {
            throw FieldParser.failure("Dimension value "
                    + (dimension <= 0 ? "must be greater than 0" : "cannot be greater than " + MAX_DIMENSION)
                    + " for vector: " + field);
        }
        return VectorMapping.newBuilder().setDimension(dimension).setM(16).setEfConstruction(100);
    }

    static void read(FieldMapping.Builder field, Json definition) {
        if (definition.find("model_id").isPresent()) {
            throw needsTraining("model_id");
        }
        int dimension = definition
                .find("dimension")
                .orElseThrow(() -> FieldParser.failure("Dimension value missing for vector: " + field.getName()))
                .asInt();
        VectorMapping.Builder vector = defaults(field.getName(), dimension);
        definition.find("data_type").ifPresent(type -> vector.setDataType(dataType(type)));
        Json method = definition.find("method").orElse(Json.EMPTY_OBJECT);
        if (definition.find("method").isPresent()) {
            readMethod(method, vector);
        }
        vector.setSpaceType(space(definition, method, vector.getDataType()));
        if (vector.getDataType() == DataType.BINARY && dimension % 8 != 0) {
            throw FieldParser.failure("Dimension should be multiply of 8 for binary vector data type");
        }
        checkChoice(definition, "mode", "in_memory", "on_disk");
        checkChoice(definition, "compression_level", "1x", "2x", "4x", "8x", "16x", "32x");
        field.setVector(vector);
        EnumSet.range(FieldParameter.DIMENSION, FieldParameter.COMPRESSION_LEVEL).stream()
                .map(FieldParameter::key)
                .forEach(name ->
                        definition.find(name).ifPresent(value -> field.putOtherParameters(name, value.toBytes())));
        field.putOtherParameters("dimension", ByteString.copyFromUtf8(Integer.toString(dimension)));
    }

    private static DataType dataType(Json name) {
        return switch (LowerCase.of(name.asText())) {
            case "float" -> DataType.FLOAT;
            case "byte" -> DataType.BYTE;
            case "binary" -> DataType.BINARY;
            default ->
                throw FieldParser.failure(
                        "Invalid value provided for [data_type] field. Supported values are [binary,byte,float]");
        };
    }

    private static SpaceType space(Json definition, Json method, DataType type) {
        List<String> names = Stream.of(method, definition)
                .flatMap(each -> each.find("space_type").stream())
                .map(Json::asText)
                .distinct()
                .toList();
        if (names.size() > 1) {
            throw FieldParser.failure("Cannot specify conflicting space types: " + names);
        }
        if (names.isEmpty()) {
            return type == DataType.BINARY ? SpaceType.HAMMING : SpaceType.L2;
        }
        SpaceType space = SpaceTypes.parse(names.getFirst(), ErrorCode.MAPPER_PARSING);
        if ((space == SpaceType.HAMMING) != (type == DataType.BINARY)) {
            throw FieldParser.failure(
                    "Space type " + names + " is not supported with [" + LowerCase.of(type.name()) + "] data type");
        }
        return space;
    }

    private static void readMethod(Json method, VectorMapping.Builder vector) {
        String name = method.find("name")
                .orElseThrow(() -> FieldParser.failure("name needs to be set"))
                .asText();
        if (!name.equals("hnsw")) {
            throw name.equals("ivf") ? needsTraining(name) : FieldParser.failure("Invalid method name: " + name);
        }
        method.allowOnly("method", "name", "engine", "space_type", "parameters");
        checkChoice(method, "engine", "faiss", "lucene", "nmslib");
        vector.setPositiveProduct(method.find("engine")
                .filter(engine -> engine.asText().equals("lucene"))
                .isPresent());
        method.find("parameters").orElse(Json.EMPTY_OBJECT).members().forEach((key, value) -> {
            switch (key) {
                case "m" -> vector.setM(number(key, value, MAX_M));
                case "ef_construction" -> vector.setEfConstruction(number(key, value, MAX_EF));
                case "ef_search" -> vector.setEfSearch(number(key, value, MAX_EF));
                case "encoder" -> checkChoice(value, "name", "flat", "sq", "binary");
                default -> throw FieldParser.failure("Unknown parameter '" + key + "' found");
            }
        });
    }

    private static int number(String name, Json value, int max) {
        if (value.asInt() < 1 || value.asInt() > max) {
            throw FieldParser.failure(
                    "parameter [" + name + "] must be between 1 and " + max + ", got [" + value.asInt() + "]");
        }
        return value.asInt();
    }

    private static void checkChoice(Json object, String name, String... choices) {
        object.find(name).ifPresent(value -> FieldParser.oneOf(name, value.asText(), List.of(choices)));
    }

    private static SearchException needsTraining(String what) {
        return FieldParser.failure(
                "[" + what + "] needs a trained index, which is not supported. Use the method [hnsw]");
    }
}
