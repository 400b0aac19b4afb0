package io.diagon.dsl.mapping;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import io.diagon.date.DateFormat;
import io.diagon.dsl.GeoPoints;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldParameter;
import io.diagon.index.FieldTypes;
import io.diagon.index.SemanticFields;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.JoinRelation;
import io.diagon.protocol.mapping.PrefixLengths;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the fields of a mapping. Unknown parameters are rejected. The file has over 400 lines because one switch lists
 * all parameters.
 */
final class FieldParser {
    private static final int MAX_DEPTH = 50;

    private FieldParser() {}

    /**
     * @param depth the depth of these fields in the mapping, from 1
     * @param isFlat whether their object has {@code disable_objects}, so that their names keep their dots
     */
    static List<FieldMapping> parseProperties(Json properties, int depth, boolean isFlat) {
        if (!properties.isObject()
                && !(properties.isArray() && properties.elements().isEmpty())) { // PHP writes {} as []
            throw failure("Expected map for property [properties] but got a value");
        }
        checkDepth(depth);
        List<FieldMapping> fields = new ArrayList<>();
        properties.members().forEach((name, definition) -> fields.add(parseField(name, definition, depth)));
        for (FieldMapping field : List.copyOf(fields)) {
            // A mapping that the API has returned names the object too.
            if (field.hasSemantic() && !properties.members().containsKey(field.getName() + SemanticFields.SUFFIX)) {
                fields.add(SemanticParameters.embeddingsOf(field));
            }
        }
        return isFlat ? fields : DottedNames.expand(fields, depth);
    }

    static void checkDepth(int depth) {
        if (depth > MAX_DEPTH) {
            throw failure("fields are nested more than [" + MAX_DEPTH + "] deep");
        }
    }

    private static FieldMapping parseField(String name, Json definition, int depth) {
        if (name.isEmpty()) {
            throw SearchException.invalid("name cannot be empty string");
        }
        if (!definition.isObject()) {
            throw failure("Expected map for property [fields] on field [" + name + "] but got a value");
        }
        FieldType type = type(name, definition);
        FieldMapping.Builder field = FieldMapping.newBuilder().setName(name).setType(type);
        field.setDisableObjects(definition.flag("disable_objects", false));
        definition.members().forEach((key, value) -> {
            FieldParameter parameter = FieldDeclarations.get(type).parameters().get(key);
            if (parameter == null) {
                throw unknown(name, type, key, value);
            }
            if (!FieldDeclarations.get(type).ignored().contains(parameter)) {
                readParameter(field, parameter, value, depth);
            }
        });
        checkParameters(field);
        if (FieldTypes.hasPrefixTree(field)) {
            field.setDocValues(false); // as in OpenSearch, so a document may have several shapes
        }
        if (type == FieldType.KNN_VECTOR) {
            VectorParameters.read(field, definition);
        }
        if (type == FieldType.SEMANTIC) {
            SemanticParameters.read(field, definition);
        }
        if (type == FieldType.COMPLETION) {
            addCompletionDefaults(field);
        }
        if (type == FieldType.JOIN) {
            field.setEagerGlobalOrdinals(!field.hasEagerGlobalOrdinals() || field.getEagerGlobalOrdinals());
        }
        if (type == FieldType.RANK_FEATURE) {
            field.setPositiveScoreImpact(!field.hasPositiveScoreImpact() || field.getPositiveScoreImpact());
        }
        if (type == FieldType.SEARCH_AS_YOU_TYPE) {
            addShingles(field, definition.members().get("max_shingle_size"));
        }
        return field.build();
    }

    /** Adds the multi-fields {@code _2gram}, {@code _3gram} and so on. */
    private static void addShingles(FieldMapping.Builder field, @Nullable Json maxSize) {
        int max = maxSize == null ? 3 : maxSize.asInt();
        if (max < 2 || max > 4) {
            throw failure("[max_shingle_size] must be at least [2] and at most [4], got [" + max + "]");
        }
        for (int size = 2; size <= max; size++) {
            field.addFields(FieldMapping.newBuilder()
                    .setName("_" + size + "gram")
                    .setType(FieldType.TEXT)
                    .setAnalyzer(field.getAnalyzer())
                    .setSearchAnalyzer(field.getSearchAnalyzer())
                    .setIndexOptions(field.getIndexOptions())
                    .setNorms(!field.hasNorms() || field.getNorms())
                    .putAllOtherParameters(field.getOtherParametersMap())
                    .setShingleSize(size));
        }
    }

    /** Completion fields are returned with all of their parameters. */
    private static void addCompletionDefaults(FieldMapping.Builder field) {
        if (field.getAnalyzer().isEmpty()) {
            field.setAnalyzer("simple");
        }
        field.setPreserveSeparators(!field.hasPreserveSeparators() || field.getPreserveSeparators());
        field.setMaxInputLength(field.hasMaxInputLength() ? field.getMaxInputLength() : 50);
        if (!field.containsOtherParameters("preserve_position_increments")) {
            field.putOtherParameters("preserve_position_increments", ByteString.copyFromUtf8("true"));
        }
    }

    private static SearchException unknown(String name, FieldType type, String parameter, Json value) {
        if (FieldTypes.isObject(type)
                || type == FieldType.GEO_POINT
                || type == FieldType.GEO_SHAPE
                || type == FieldType.FLAT_OBJECT
                || type == FieldType.JOIN
                || type == FieldType.PERCOLATOR) {
            return unsupported(name, parameter, value);
        }
        return failure("unknown parameter [" + parameter + "] on mapper [" + name + "] of type ["
                + FieldTypes.name(type) + "]");
    }

    static SearchException unsupported(String name, String parameter, Json value) {
        return failure("Mapping definition for [" + name + "] has unsupported parameters:  [" + parameter + " : "
                + value.asTextOrJson() + "]");
    }

    static boolean hasObjectParameter(Json definition) {
        return Stream.of("properties", "dynamic", "enabled", "disable_objects")
                .anyMatch(definition.members()::containsKey);
    }

    private static FieldType type(String name, Json definition) {
        Json type = definition.members().get("type");
        if (type == null) {
            if (hasObjectParameter(definition) || definition.members().isEmpty()) {
                return FieldType.OBJECT;
            }
            throw failure("No type specified for field [" + name + "]");
        }
        return FieldDeclarations.find(type.asText())
                .map(FieldDeclaration::type)
                .orElseThrow(
                        () -> failure("No handler for type [" + type.asText() + "] declared on field [" + name + "]"));
    }

    private static void readParameter(FieldMapping.Builder field, FieldParameter parameter, Json value, int depth) {
        if (field.getType() == FieldType.GEO_SHAPE && GeoShapeParameters.read(field, parameter, value)) {
            return;
        }

        switch (parameter) {
            case TYPE -> {}
            case DISABLE_OBJECTS -> field.putOtherParameters(parameter.key(), value.toBytes()); // false is returned too
            case PROPERTIES -> field.addAllProperties(parseProperties(value, depth + 1, field.getDisableObjects()));
            case BOOST -> field.setBoost(value.asFloat());
            case USE_SIMILARITY -> field.setUseSimilarity(value.asBoolean());
            case INDEX_PHRASES -> field.setIndexPhrases(value.asBoolean());
            case INDEX_PREFIXES -> {
                if (!value.isNull()) {
                    field.setIndexPrefixes(prefixLengths(value));
                }
            }
            case FIELDS ->
                value.members()
                        .forEach((name, sub) -> field.addFields(parseMultiField(field.getName(), name, sub, depth)));
            case DYNAMIC -> field.setDynamic(parseDynamic(value));
            case INCLUDE_IN_PARENT -> field.setIncludeInParent(value.asBoolean());
            case INCLUDE_IN_ROOT -> field.setIncludeInRoot(value.asBoolean());
            case ENABLED -> field.setEnabled(value.asBoolean());
            case PATH -> field.setAliasPath(value.asText());
            case COPY_TO -> field.addAllCopyTo(value.asTexts());
            case INDEX -> field.setIndex(value.asBoolean());
            case DOC_VALUES -> field.setDocValues(value.asBoolean());
            case STORE -> field.setStore(value.asBoolean());
            case NORMS -> field.setNorms(value.asBoolean());
            case COERCE -> field.setCoerce(value.asBoolean());
            case IGNORE_Z_VALUE -> field.setIgnoreZValue(value.asBoolean());
            case IGNORE_MALFORMED -> field.setIgnoreMalformed(value.asBoolean());
            case EAGER_GLOBAL_ORDINALS -> field.setEagerGlobalOrdinals(value.asBoolean());
            case SPLIT_QUERIES_ON_WHITESPACE -> field.setSplitQueriesOnWhitespace(value.asBoolean());
            case IGNORE_ABOVE -> {
                if (value.asInt() == 0) { // the message reads it as no limit
                    throw failure("[ignore_above] of 0 is not supported, on field [" + field.getName() + "]");
                }
                field.setIgnoreAbove(nonNegative(field, parameter.key(), value));
            }
            case PRESERVE_SEPARATORS -> field.setPreserveSeparators(value.asBoolean());
            case MAX_INPUT_LENGTH -> field.setMaxInputLength(nonNegative(field, parameter.key(), value));
            case CONTEXTS -> field.addAllContexts(CompletionContexts.parse(value));
            case POSITION_INCREMENT_GAP -> field.setPositionIncrementGap(nonNegative(field, parameter.key(), value));
            case NULL_VALUE -> {
                if (!value.isNull()) {
                    field.setNullValue(
                            field.getType() == FieldType.GEO_POINT ? GeoPoints.parseAsValue(value) : value.asValue());
                }
            }
            case RELATIONS -> addRelations(field, value);
            case POSITIVE_SCORE_IMPACT -> {
                boolean isPositive = value.asBoolean();
                if (field.getType() == FieldType.RANK_FEATURE || !isPositive) {
                    field.setPositiveScoreImpact(isPositive);
                }
            }
            case ENABLE_POSITION_INCREMENTS -> field.setEnablePositionIncrements(value.asBoolean());
            case MAX_SHINGLE_SIZE -> {} // read with the shingles
            case VALUE -> field.setNullValue(Value.newBuilder().setStringValue(value.asText()));
            case ANALYZER -> field.setAnalyzer(value.asText());
            case SEARCH_ANALYZER -> field.setSearchAnalyzer(value.asText());
            case NORMALIZER -> field.setNormalizer(value.isNull() ? "" : value.asText());
            case FORMAT -> field.setFormat(value.asText());
            case SCALING_FACTOR -> field.setScalingFactor(value.asDouble());
            case INDEX_OPTIONS -> field.setIndexOptions(indexOptions(field, value.asText()));
            case MODEL_ID, DIMENSION, DATA_TYPE, SPACE_TYPE, METHOD, MODE, COMPRESSION_LEVEL -> {} // VectorParameters
            case SEARCH_MODEL_ID, CHUNKING, RAW_FIELD_TYPE -> {} // SemanticParameters
            case FIELDDATA -> field.putOtherParameters("fielddata", ByteString.copyFromUtf8("" + value.asBoolean()));
            case FIELDDATA_FREQUENCY_FILTER -> field.putOtherParameters(parameter.key(), frequencyFilter(value));
            case LOCALE -> {
                checkLocale(field.getName(), value.asText());
                field.putOtherParameters("locale", value.toBytes());
            }
            default -> field.putOtherParameters(parameter.key(), value.toBytes()); // the engine reads some of them
        }
    }

    private static ByteString frequencyFilter(Json value) {
        value.allowOnly("fielddata_frequency_filter", "min", "max", "min_segment_size");
        double min = value.find("min").map(Json::asDouble).orElse(0.0);
        double max = value.find("max").map(Json::asDouble).orElse((double) Integer.MAX_VALUE);
        int size = value.find("min_segment_size").map(Json::asInt).orElse(0);
        if (!Double.isFinite(min) || !Double.isFinite(max)) {
            throw failure("[min] and [max] of [fielddata_frequency_filter] must be finite");
        }
        return ByteString.copyFromUtf8("{\"min\":%s,\"max\":%s,\"min_segment_size\":%s}".formatted(min, max, size));
    }

    private static PrefixLengths prefixLengths(Json value) {
        value.allowOnly("index_prefixes", "min_chars", "max_chars");
        int min = value.find("min_chars").map(Json::asInt).orElse(2);
        int max = value.find("max_chars").map(Json::asInt).orElse(5);
        if (min < 1 || min > max || max >= 20) {
            throw failure("min_chars [" + min + "] and max_chars [" + max + "] must be in this order, from 1 to 19");
        }
        return PrefixLengths.newBuilder().setMinChars(min).setMaxChars(max).build();
    }

    private static void addRelations(FieldMapping.Builder field, Json relations) {
        if (!relations.isObject()) {
            throw failure("relations should be a hash but was of type: "
                    + relations.kind().token());
        }
        relations
                .members()
                .forEach((parent, children) -> field.addRelations(JoinRelation.newBuilder()
                        .setParent(parent)
                        .addAllChildren(new LinkedHashSet<>(children.asTexts()))));
    }

    private static void checkLocale(String field, String value) {
        try {
            DateFormat.of("", value);
        } catch (SearchException invalid) {
            throw failure("Error parsing [locale] on field [" + field + "]: " + invalid.getMessage());
        }
    }

    private static FieldMapping parseMultiField(String parent, String name, Json definition, int depth) {
        if (name.indexOf('.') >= 0) {
            throw failure("Field name [" + name + "] which is a multi field of [" + parent + "] cannot contain '.'");
        }
        FieldMapping field = parseField(name, definition, depth + 1);
        if (FieldTypes.isObject(field.getType())
                || field.getType() == FieldType.ALIAS
                || field.getType() == FieldType.SEMANTIC
                || field.getType() == FieldType.PERCOLATOR) {
            throw failure("Type [" + FieldTypes.name(field.getType()) + "] cannot be used in multi field");
        }
        return field;
    }

    private static String indexOptions(FieldMapping.Builder field, String value) {
        List<String> accepted =
                switch (field.getType()) {
                    case MATCH_ONLY_TEXT -> List.of("docs");
                    case KEYWORD -> List.of("docs", "freqs");
                    default -> List.of("positions", "docs", "freqs", "offsets");
                };
        return oneOf("index_options", value, accepted);
    }

    /** Returns the value of a parameter, or fails if it is not accepted. */
    static String oneOf(String name, String value, List<String> accepted) {
        if (!accepted.contains(value)) {
            throw failure("Unknown value [" + value + "] for field [" + name + "] - accepted values are " + accepted);
        }
        return value;
    }

    private static int nonNegative(FieldMapping.Builder field, String parameter, Json value) {
        int number = value.asInt();
        if (number < 0) {
            throw failure("[" + parameter + "] of field [" + field.getName() + "] must not be negative, got [" + number
                    + "]");
        }
        return number;
    }

    static Dynamic parseDynamic(Json value) {
        return switch (value.asText()) {
            case "true" -> Dynamic.DYNAMIC_TRUE;
            case "false" -> Dynamic.DYNAMIC_FALSE;
            case "strict" -> Dynamic.DYNAMIC_STRICT;
            case "strict_allow_templates" -> Dynamic.DYNAMIC_STRICT_ALLOW_TEMPLATES;
            case "false_allow_templates" -> Dynamic.DYNAMIC_FALSE_ALLOW_TEMPLATES;
            default -> throw failure("[dynamic] does not take the value [" + value.asText() + "]");
        };
    }

    private static void checkParameters(FieldMapping.Builder field) {
        if (field.getType() == FieldType.SCALED_FLOAT && !(field.getScalingFactor() > 0)) {
            throw failure(
                    "Field [scaling_factor] is required and has to be positive for field [" + field.getName() + "]");
        }
        if (field.getType() == FieldType.TOKEN_COUNT && field.getAnalyzer().isEmpty()) {
            throw failure("Analyzer must be set for field [" + field.getName() + "] but wasn't.");
        }
        if (field.getType() == FieldType.CONSTANT_KEYWORD && !field.hasNullValue()) {
            throw failure("Field [" + field.getName() + "] is missing required parameter [value]");
        }
        if (field.getType() == FieldType.ALIAS && field.getAliasPath().isEmpty()) {
            throw failure("The [path] property must be specified for field [" + field.getName() + "].");
        }
        if (field.getType() == FieldType.SEARCH_AS_YOU_TYPE && field.getDocValues()) {
            throw failure("Cannot set [doc_values] on field of type [search_as_you_type]");
        }
        boolean lacksPositions = Set.of("docs", "freqs").contains(field.getIndexOptions());
        boolean isIndexed = !field.hasIndex() || field.getIndex();
        boolean refusesGap = (field.getType() == FieldType.TEXT && (lacksPositions || !isIndexed))
                || (field.getType() == FieldType.MATCH_ONLY_TEXT && !isIndexed);
        if (field.hasPositionIncrementGap() && refusesGap) {
            throw failure(
                    "Cannot set position_increment_gap on field [" + field.getName() + "] without positions enabled");
        }
        if (!isIndexed && FieldTypes.hasFielddata(field.build())) {
            throw failure("Cannot enable fielddata on a [text] field that is not indexed: [" + field.getName() + "]");
        }
        if (field.getType() == FieldType.MATCH_ONLY_TEXT && field.getNorms()) {
            throw failure("Norms cannot be enabled on for match_only_text field");
        }
        if ((field.getIndexPhrases() && (lacksPositions || !isIndexed)) || (field.hasIndexPrefixes() && !isIndexed)) {
            throw failure("Cannot set index_phrases or index_prefixes on field [" + field.getName()
                    + "] without its positions or terms");
        }
    }

    static SearchException failure(String reason) {
        return new SearchException(ErrorCode.MAPPER_PARSING, reason);
    }

    /**
     * Expands field names with dots into objects: {@code {"a.b": …}} becomes {@code {"a": {"properties": {"b": …}}}}.
     */
    private static final class DottedNames {
        static List<FieldMapping> expand(List<FieldMapping> fields, int depth) {
            return fields.stream().anyMatch(field -> field.getName().indexOf('.') >= 0) ? merge(fields, depth) : fields;
        }

        private static List<FieldMapping> merge(List<FieldMapping> fields, int depth) {
            checkDepth(depth);
            Map<String, FieldMapping.Builder> merged = new LinkedHashMap<>();
            for (FieldMapping field : fields) {
                String name = withoutTrailingDots(field.getName());
                int dot = name.indexOf('.');
                if (dot < 0) {
                    add(merged, field.toBuilder().setName(name));
                } else if (dot == 0) {
                    throw failure("name cannot be empty string");
                } else {
                    FieldMapping child =
                            field.toBuilder().setName(name.substring(dot + 1)).build();
                    add(
                            merged,
                            FieldMapping.newBuilder()
                                    .setName(name.substring(0, dot))
                                    .setType(FieldType.OBJECT)
                                    .addProperties(child));
                }
            }
            return merged.values().stream()
                    .map(field -> {
                        List<FieldMapping> children = List.copyOf(field.getPropertiesList());
                        return children.isEmpty() || field.getDisableObjects()
                                ? field.build()
                                : field.clearProperties()
                                        .addAllProperties(merge(children, depth + 1))
                                        .build();
                    })
                    .toList();
        }

        private static void add(Map<String, FieldMapping.Builder> merged, FieldMapping.Builder field) {
            FieldMapping.Builder existing = merged.putIfAbsent(field.getName(), field);
            if (existing == null) {
                return;
            }
            if (!FieldTypes.isObject(existing.getType()) || !FieldTypes.isObject(field.getType())) {
                throw failure("can't merge a non object mapping [" + field.getName() + "] with an object mapping");
            }
            boolean isNested = existing.getType() == FieldType.NESTED;
            existing.mergeFrom(field.build());
            if (isNested) {
                existing.setType(FieldType.NESTED);
            }
        }

        /** Dots at the end of a name have no meaning. */
        private static String withoutTrailingDots(String name) {
            String trimmed = CharMatcher.is('.').trimTrailingFrom(name);
            if (trimmed.isEmpty()) {
                throw failure("Invalid field name " + name);
            }
            return trimmed;
        }
    }
}
