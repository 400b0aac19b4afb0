package io.diagon.dsl.mapping;

import io.diagon.dsl.ScriptParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.mapping.DynamicTemplate;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import java.util.List;
import java.util.Map;

/** Parses {@code mappings}: the fields, the metadata fields and the dynamic templates of an index. */
public final class MappingParser {
    private MappingParser() {}

    /** Also accepts mappings that are wrapped in the type name {@code _doc}. */
    public static IndexMapping parse(Json mappings) {
        if (!mappings.isObject()) {
            throw FieldParser.failure("Failed to parse mapping: expected an object");
        }
        IndexMapping.Builder mapping = IndexMapping.newBuilder();
        Map<String, Json> members = mappings.members();
        Json typed = members.size() == 1 ? members.get("_doc") : null;
        Json root = typed == null ? mappings : typed;
        mapping.setDisableObjects(root.flag("disable_objects", false));
        root.members().forEach((name, value) -> readMember(mapping, name, value));
        return mapping.build();
    }

    private static void readMember(IndexMapping.Builder mapping, String name, Json value) {
        switch (name) {
            case "properties" ->
                mapping.addAllProperties(FieldParser.parseProperties(value, 1, mapping.getDisableObjects()));
            case "disable_objects" -> {}
            case "_data_stream_timestamp" -> mapping.setTimestampField(timestampField(value));
            // A star-tree index only makes aggregations faster, and field names are always indexed.
            case "composite", "_field_names" -> mapping.putOtherParameters(name, value.toBytes());
            case "derived" -> mapping.putAllDerived(DerivedFieldJson.parse(value, ScriptParser::script));
            case "dynamic" -> mapping.setDynamic(FieldParser.parseDynamic(value));
            case "date_detection" -> mapping.setDateDetection(value.asBoolean());
            case "numeric_detection" -> mapping.setNumericDetection(value.asBoolean());
            case "dynamic_date_formats", "date_formats" -> mapping.addAllDynamicDateFormats(value.asTexts());
            case "dynamic_templates" ->
                value.asList().forEach(template -> mapping.addDynamicTemplates(parseTemplate(template)));
            case "_meta" -> mapping.setMeta(value.toBytes());
            case "_source" -> source(mapping, value);
            case "enabled" -> mapping.setEnabled(value.asBoolean());
            case "_routing" -> mapping.setRoutingRequired(routingRequired(value));
            default ->
                throw FieldParser.failure("Root mapping definition has unsupported parameters:  [" + name + " : "
                        + value.asTextOrJson() + "]");
        }
    }

    private static void source(IndexMapping.Builder mapping, Json value) {
        SourceFilter.Builder filter = SourceFilter.newBuilder();
        value.members().forEach((name, member) -> {
            switch (name) {
                case "enabled" -> mapping.setSourceEnabled(member.asBoolean());
                case "includes" -> filter.addAllIncludes(member.asTexts());
                case "excludes" -> filter.addAllExcludes(member.asTexts());
                default -> throw FieldParser.failure("unknown parameter [" + name + "] on metadata field [_source]");
            }
        });
        if (filter.getIncludesCount() + filter.getExcludesCount() > 0) {
            mapping.setSourceFilter(filter);
        }
    }

    private static String timestampField(Json value) {
        value.allowOnly("_data_stream_timestamp", "enabled", "timestamp_field");
        return value.flag("enabled", false)
                ? value.valuesAt("timestamp_field.name").stream()
                        .map(Json::asText)
                        .findFirst()
                        .orElse("@timestamp")
                : "";
    }

    private static boolean routingRequired(Json value) {
        boolean required = false;
        for (Map.Entry<String, Json> member : value.members().entrySet()) {
            if (!member.getKey().equals("required")) {
                throw FieldParser.failure("unknown parameter [" + member.getKey() + "] on metadata field [_routing]");
            }
            required = member.getValue().asBoolean();
        }
        return required;
    }

    private static DynamicTemplate parseTemplate(Json namedTemplate) {
        if (namedTemplate.members().size() != 1) {
            throw FieldParser.failure("A dynamic template must be defined with a name");
        }
        Map.Entry<String, Json> entry =
                namedTemplate.members().entrySet().iterator().next();
        DynamicTemplate.Builder template = DynamicTemplate.newBuilder().setName(entry.getKey());
        entry.getValue().members().forEach((name, value) -> {
            switch (name) {
                case "match" -> template.addAllMatch(value.asTexts());
                case "unmatch" -> template.addAllUnmatch(value.asTexts());
                case "path_match" -> template.addAllPathMatch(value.asTexts());
                case "path_unmatch" -> template.addAllPathUnmatch(value.asTexts());
                case "match_mapping_type" -> template.setMatchMappingType(value.asText());
                case "match_pattern" -> template.setRegex(value.asText().equals("regex"));
                case "mapping" -> parseTemplateMapping(template, value);
                default ->
                    throw FieldParser.failure(
                            "Illegal dynamic template parameter: [" + name + "] in [" + entry.getKey() + "]");
            }
        });
        if (!template.hasMapping()) {
            throw FieldParser.failure("template [" + entry.getKey() + "] must have a [mapping]");
        }
        return template.build();
    }

    /**
     * A template can leave the type open, so that each value determines it. Its parameters are then parsed with the
     * first of some types that accepts them.
     */
    private static void parseTemplateMapping(DynamicTemplate.Builder template, Json mapping) {
        if (!mapping.isObject()) {
            throw FieldParser.failure("the [mapping] of a dynamic template must be an object");
        }
        Json type = mapping.members().get("type");
        boolean hasOpenType = type == null
                ? !FieldParser.hasObjectParameter(mapping)
                : type.asText().startsWith("{");
        template.setTypeFromValue(hasOpenType).setMappingJson(mapping.toBytes());
        if (!hasOpenType) {
            template.setMapping(parseUnnamedField(mapping));
            return;
        }
        SearchException last = null;
        for (String candidate : List.of("keyword", "text", "double", "date")) {
            try {
                Json typed = mapping.with("type", Json.scalar(Json.Kind.STRING, candidate));
                template.setMapping(parseUnnamedField(typed).toBuilder().clearType());
                return;
            } catch (SearchException refused) {
                last = refused;
            }
        }
        throw last;
    }

    private static FieldMapping parseUnnamedField(Json mapping) {
        return FieldParser.parseProperties(mapping.under("template"), 1, false).getFirst().toBuilder()
                .clearName()
                .build();
    }
}
