package io.diagon.dsl.mapping;

import static io.diagon.dsl.json.JsonMembers.writeIfAny;
import static io.diagon.dsl.json.JsonMembers.writeObject;
import static io.diagon.dsl.json.JsonMembers.writeObjects;
import static io.diagon.dsl.json.JsonMembers.writeTexts;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.RawJson;
import io.diagon.index.FieldTypes;
import io.diagon.index.StoredSource;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.DynamicTemplate;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.mapping.JoinRelation;
import io.diagon.text.LowerCase;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/** Writes mappings in the form of OpenSearch: fields are sorted by name, and defaults are left out. */
public final class MappingWriter {
    private final JsonGenerator json;

    private MappingWriter(JsonGenerator json) {
        this.json = json;
    }

    /** Writes the mapping of an index as an object. */
    public static void write(IndexMapping mapping, JsonGenerator json) {
        new MappingWriter(json).mapping(mapping);
    }

    /** Writes the definition of one field, without its name. */
    public static void writeField(FieldMapping field, JsonGenerator json) {
        new MappingWriter(json).field(field);
    }

    private void mapping(IndexMapping mapping) {
        json.writeStartObject();
        dynamic(mapping.getDynamic());
        if (!mapping.getMeta().isEmpty()) {
            raw("_meta", mapping.getMeta());
        }
        if (mapping.getRoutingRequired()) {
            writeObject(json, "_routing", () -> json.writeBooleanProperty("required", true));
        }
        if (!mapping.getTimestampField().isEmpty()) {
            json.writeObjectPropertyStart("_data_stream_timestamp").writeBooleanProperty("enabled", true);
            if (!mapping.getTimestampField().equals("@timestamp")) {
                json.writeObjectPropertyStart("timestamp_field")
                        .writeStringProperty("name", mapping.getTimestampField())
                        .writeEndObject();
            }
            json.writeEndObject();
        }
        mapping.getOtherParametersMap().forEach(this::raw);
        flag("disable_objects", mapping.getDisableObjects(), true);
        flag("enabled", mapping.hasEnabled() && !mapping.getEnabled(), false);
        boolean withoutSource = !StoredSource.isEnabled(mapping);
        if (withoutSource || mapping.hasSourceFilter()) {
            json.writeObjectPropertyStart("_source");
            flag("enabled", withoutSource, false);
            texts("includes", mapping.getSourceFilter().getIncludesList(), true);
            texts("excludes", mapping.getSourceFilter().getExcludesList(), true);
            json.writeEndObject();
        }
        texts("dynamic_date_formats", mapping.getDynamicDateFormatsList(), true);
        if (mapping.getDynamicTemplatesCount() > 0) {
            writeObjects(json, "dynamic_templates", mapping.getDynamicTemplatesList(), this::template);
        }
        flag("date_detection", mapping.hasDateDetection(), mapping.getDateDetection());
        flag("numeric_detection", mapping.hasNumericDetection(), mapping.getNumericDetection());
        if (mapping.getDerivedCount() > 0) {
            json.writeObjectPropertyStart("derived");
            new TreeMap<>(mapping.getDerivedMap())
                    .forEach((name, field) -> DerivedFieldJson.write(field, json.writeName(name)));
            json.writeEndObject();
        }
        children("properties", mapping.getPropertiesList());
        json.writeEndObject();
    }

    private void children(String name, List<FieldMapping> fields) {
        if (fields.isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart(name);
        fields.stream().sorted(Comparator.comparing(FieldMapping::getName)).forEach(field -> {
            json.writeName(field.getName());
            field(field);
        });
        json.writeEndObject();
    }

    private void field(FieldMapping field) {
        json.writeStartObject();
        FieldType type = field.getType();
        if (FieldTypes.isObject(type)) {
            if (type == FieldType.NESTED || field.getPropertiesCount() == 0) {
                json.writeStringProperty("type", FieldTypes.name(type));
            }
            flag("include_in_parent", field.getIncludeInParent(), true);
            flag("include_in_root", field.getIncludeInRoot(), true);
            dynamic(field.getDynamic());
            flag(
                    "disable_objects",
                    field.getDisableObjects() || field.containsOtherParameters("disable_objects"),
                    field.getDisableObjects());
            flag("enabled", field.hasEnabled() && !field.getEnabled(), false);
            children("properties", field.getPropertiesList());
        } else {
            json.writeStringProperty("type", FieldTypes.typeName(field));
            parameters(field, type);
        }
        json.writeEndObject();
    }

    private void parameters(FieldMapping field, FieldType type) {
        writeIfAny(json, "path", field.getAliasPath());
        boolean isIndexed = !field.hasIndex() || field.getIndex();
        flag("index", !isIndexed || type == FieldType.VERSION, isIndexed);
        if (type == FieldType.WILDCARD) {
            json.writeBooleanProperty("doc_values", FieldTypes.hasDocValues(field));
        } else if (type == FieldType.SEARCH_AS_YOU_TYPE
                || (field.hasDocValues() && field.getDocValues() != FieldTypes.hasDocValuesByDefault(type))) {
            json.writeBooleanProperty("doc_values", field.getDocValues());
        }
        flag("store", field.getStore(), true);
        if (field.hasNorms() && field.getNorms() != FieldTypes.isFullText(type)) {
            json.writeBooleanProperty("norms", field.getNorms());
        }
        if (type == FieldType.JOIN && field.hasEagerGlobalOrdinals()) {
            join(field);
            return;
        }
        flag("eager_global_ordinals", field.getEagerGlobalOrdinals(), true);
        writeIfAny(json, "index_options", FieldTypes.ownIndexOptions(field));
        writeIfAny(json, "analyzer", field.getAnalyzer());
        writeIfAny(json, "search_analyzer", field.getSearchAnalyzer());
        writeIfAny(json, "normalizer", field.getNormalizer());
        writeIfAny(json, "format", field.getFormat());
        if (field.getScalingFactor() > 0) {
            json.writeNumberProperty("scaling_factor", field.getScalingFactor());
        }
        flag("ignore_malformed", field.hasIgnoreMalformed(), field.getIgnoreMalformed());
        flag("ignore_z_value", field.hasIgnoreZValue(), field.getIgnoreZValue());
        flag("coerce", field.hasCoerce(), field.getCoerce());
        if (field.hasClockwise()) {
            json.writeStringProperty("orientation", field.getClockwise() ? "LEFT" : "RIGHT");
        }
        flag("positive_score_impact", field.hasPositiveScoreImpact() && !field.getPositiveScoreImpact(), false);
        if (field.hasNullValue()) {
            json.writeName(type == FieldType.CONSTANT_KEYWORD ? "value" : "null_value");
            if (type == FieldType.GEO_POINT) {
                point(field.getNullValue().getStringValue());
            } else {
                value(field.getNullValue());
            }
        }
        if (field.getIgnoreAbove() > 0) {
            json.writeNumberProperty("ignore_above", field.getIgnoreAbove());
        }
        flag("preserve_separators", field.hasPreserveSeparators(), field.getPreserveSeparators());
        if (field.hasMaxInputLength()) {
            json.writeNumberProperty("max_input_length", field.getMaxInputLength());
        }
        CompletionContexts.write(field.getContextsList(), json);
        if (field.hasPositionIncrementGap()) {
            json.writeNumberProperty("position_increment_gap", field.getPositionIncrementGap());
        }
        if (field.hasBoost() && field.getBoost() != 1) {
            json.writeNumberProperty("boost", field.getBoost());
        }
        flag("use_similarity", field.getUseSimilarity(), true);
        flag("index_phrases", field.getIndexPhrases(), true);
        if (field.hasIndexPrefixes()) {
            json.writeObjectPropertyStart("index_prefixes")
                    .writeNumberProperty("min_chars", field.getIndexPrefixes().getMinChars())
                    .writeNumberProperty("max_chars", field.getIndexPrefixes().getMaxChars())
                    .writeEndObject();
        }
        flag("split_queries_on_whitespace", field.getSplitQueriesOnWhitespace(), true);
        if (field.hasSemantic()) {
            SemanticParameters.write(field, json);
        }
        field.getOtherParametersMap().forEach((name, value) -> {
            if (!name.equals("fielddata") || FieldTypes.hasFielddata(field)) {
                raw(name, value);
            }
        });
        texts("copy_to", field.getCopyToList(), true);
        flag("enable_position_increments", field.hasEnablePositionIncrements(), field.getEnablePositionIncrements());
        List<FieldMapping> named = field.getFieldsList().stream()
                .filter(other -> other.getShingleSize() == 0)
                .toList();
        if (type == FieldType.SEARCH_AS_YOU_TYPE) {
            json.writeNumberProperty("max_shingle_size", 1 + field.getFieldsCount() - named.size());
        }
        children("fields", named);
    }

    private void join(FieldMapping field) {
        json.writeBooleanProperty("eager_global_ordinals", field.getEagerGlobalOrdinals());
        json.writeObjectPropertyStart("relations");
        for (JoinRelation relation : field.getRelationsList()) {
            if (relation.getChildrenCount() == 0) {
                writeTexts(json, relation.getParent(), List.of());
            }
            texts(relation.getParent(), relation.getChildrenList(), false);
        }
        json.writeEndObject();
    }

    private void template(DynamicTemplate template) {
        json.writeObjectPropertyStart(template.getName());
        texts("match", template.getMatchList(), false);
        texts("unmatch", template.getUnmatchList(), false);
        texts("path_match", template.getPathMatchList(), false);
        texts("path_unmatch", template.getPathUnmatchList(), false);
        writeIfAny(json, "match_mapping_type", template.getMatchMappingType());
        if (template.getRegex()) {
            json.writeStringProperty("match_pattern", "regex");
        }
        raw("mapping", template.getMappingJson());
        json.writeEndObject();
    }

    private void dynamic(Dynamic dynamic) {
        if (dynamic != Dynamic.DYNAMIC_UNSPECIFIED) {
            json.writeStringProperty("dynamic", LowerCase.of(dynamic.name().substring("DYNAMIC_".length())));
        }
    }

    private void value(Value value) {
        switch (value.getKindCase()) {
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case LONG_VALUE -> json.writeNumber(value.getLongValue());
            case DOUBLE_VALUE -> json.writeNumber(value.getDoubleValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case UNSIGNED_LONG_VALUE -> json.writeNumber(Long.toUnsignedString(value.getUnsignedLongValue()));
            case KIND_NOT_SET -> json.writeNull();
        }
    }

    /** @param coordinates the latitude and the longitude, separated by a comma */
    private void point(String coordinates) {
        int comma = coordinates.indexOf(',');
        json.writeStartObject();
        json.writeNumberProperty("lat", Double.parseDouble(coordinates.substring(0, comma)));
        json.writeNumberProperty("lon", Double.parseDouble(coordinates.substring(comma + 1)));
        json.writeEndObject();
    }

    private void texts(String name, List<String> values, boolean alwaysList) {
        if (values.size() == 1 && !alwaysList) {
            json.writeStringProperty(name, values.getFirst());
        } else if (!values.isEmpty()) {
            writeTexts(json, name, values);
        }
    }

    private void flag(String name, boolean shown, boolean value) {
        if (shown) {
            json.writeBooleanProperty(name, value);
        }
    }

    private void raw(String name, ByteString value) {
        RawJson.write(json.writeName(name), value);
    }
}
