package io.diagon.coordinator.api.index;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.index.AliasJson;
import io.diagon.coordinator.core.index.DefinitionParser;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.dsl.mapping.MappingWriter;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.IndexTemplate.Kind;
import tools.jackson.core.JsonGenerator;

/** Parses and writes the JSON definitions of templates. */
public final class TemplateJson {
    /**
     * Each pattern is compared with each pattern of the other templates, and each component is merged with those before
     * it.
     */
    private static final int MAX_NAMES = 1000;

    private static final int MAX_PATTERN_LENGTH = 1000;

    private TemplateJson() {}

    /** Rejects unknown keys. Only a component template may have no index patterns. */
    public static IndexTemplate parse(Kind kind, String name, Json body) {
        if (!body.isObject()) {
            throw body.malformed("expected the definition of a template, an object");
        }
        IndexTemplate.Builder template =
                IndexTemplate.newBuilder().setKind(kind).setName(name);
        IndexDefinition.Builder definition = IndexDefinition.newBuilder();
        body.members().forEach((member, value) -> {
            boolean isKnown = readMember(template, member, value)
                    || (kind == Kind.LEGACY
                            ? DefinitionParser.readMember(definition, member, value)
                            : member.equals("template") && readDefinition(definition, value));
            if (!isKnown) {
                throw value.malformed("unknown key [" + member + "] in the template [" + name + "]");
            }
        });
        DefinitionParser.checkFilters(definition);
        if (kind == Kind.LEGACY) { // its aliases have only filters and routing, as in OpenSearch
            ImmutableMap.copyOf(definition.getAliasesMap())
                    .forEach((alias, given) -> definition.putAliases(
                            alias,
                            given.toBuilder()
                                    .clearIsWriteIndex()
                                    .clearIsHidden()
                                    .build()));
        }
        Json mappings = (kind == Kind.LEGACY ? body : body.members().getOrDefault("template", body))
                .members()
                .get("mappings");
        if (mappings != null && mappings.isObject()) {
            template.setMappingsJson(
                    mappings.members().getOrDefault("_doc", mappings).toBytes());
        }
        if (kind != Kind.COMPONENT && template.getIndexPatternsCount() == 0) {
            throw SearchException.validation("index patterns are missing");
        }
        if (template.getIndexPatternsCount() > MAX_NAMES
                || template.getComposedOfCount() > MAX_NAMES
                || template.getIndexPatternsList().stream()
                        .anyMatch(pattern -> pattern.length() > MAX_PATTERN_LENGTH)) {
            throw SearchException.validation("a template has at most [" + MAX_NAMES + "] components and [" + MAX_NAMES
                    + "] index patterns of [" + MAX_PATTERN_LENGTH + "] characters");
        }
        if (kind == Kind.LEGACY || body.members().containsKey("template")) {
            template.setDefinition(definition);
        } else if (kind == Kind.COMPONENT) {
            throw body.invalid("Required [template]");
        }
        return template.build();
    }

    private static boolean readMember(IndexTemplate.Builder template, String name, Json value) {
        boolean isLegacy = template.getKind() == Kind.LEGACY;
        boolean isComposable = template.getKind() == Kind.COMPOSABLE;
        if (value.isNull()) {
            return !name.equals("template");
        }
        if (name.equals("index_patterns") && (isLegacy || isComposable)) {
            template.addAllIndexPatterns(value.asTexts());
        } else if (name.equals(isLegacy ? "order" : "priority") && (isLegacy || isComposable)) {
            template.setPriority(value.asLong());
        } else if (name.equals("composed_of") && isComposable) {
            template.addAllComposedOf(value.asTexts());
        } else if (name.equals("version")) {
            template.setVersion(value.asLong());
        } else if (name.equals("_meta") && !isLegacy) {
            template.setMeta(value.toBytes());
        } else if (name.equals("data_stream") && isComposable) {
            value.allowOnly("data_stream_template", "timestamp_field");
            template.setTimestampField(value.valuesAt("timestamp_field.name").stream()
                    .map(Json::asText)
                    .filter(field -> !field.isEmpty())
                    .findFirst()
                    .orElse("@timestamp"));
        } else {
            return false;
        }
        return true;
    }

    private static boolean readDefinition(IndexDefinition.Builder definition, Json value) {
        value.members().forEach((member, inner) -> {
            if (!DefinitionParser.readMember(definition, member, inner)) {
                throw inner.malformed("[template] unknown field [" + member + "]");
            }
        });
        return true;
    }

    /**
     * Writes the template without its name.
     *
     * @param flat whether settings are written flat
     */
    public static void write(IndexTemplate template, boolean flat, JsonGenerator json) {
        json.writeStartObject();
        boolean isLegacy = template.getKind() == Kind.LEGACY;
        if (isLegacy) {
            json.writeNumberProperty("order", template.getPriority());
            version(template, json);
        }
        if (template.getKind() != Kind.COMPONENT) {
            JsonMembers.writeTexts(json, "index_patterns", template.getIndexPatternsList());
        }
        if (isLegacy) {
            ByteString mappings = template.getMappingsJson();
            writeMembers(
                    template.getDefinition(),
                    mappings.isEmpty() ? ByteString.copyFromUtf8("{}") : mappings,
                    true,
                    flat,
                    json);
        } else if (template.hasDefinition()) {
            json.writeObjectPropertyStart("template");
            writeMembers(template.getDefinition(), template.getMappingsJson(), false, flat, json);
            json.writeEndObject();
        }
        if (template.getKind() == Kind.COMPOSABLE) {
            if (template.hasDefinition() || template.getComposedOfCount() > 0) {
                JsonMembers.writeTexts(json, "composed_of", template.getComposedOfList());
            }
            if (template.hasPriority()) {
                json.writeNumberProperty("priority", template.getPriority());
            }
        }
        if (!isLegacy) {
            version(template, json);
        }
        if (!template.getTimestampField().isEmpty()) {
            json.writeObjectPropertyStart("data_stream")
                    .writeObjectPropertyStart("timestamp_field")
                    .writeStringProperty("name", template.getTimestampField())
                    .writeEndObject()
                    .writeEndObject();
        }
        if (!template.getMeta().isEmpty()) {
            RawJson.write(json.writeName("_meta"), template.getMeta());
        }
        json.writeEndObject();
    }

    private static void version(IndexTemplate template, JsonGenerator json) {
        if (template.hasVersion()) {
            json.writeNumberProperty("version", template.getVersion());
        }
    }

    /**
     * @param mappings as the user wrote them; empty: those of the definition are written
     * @param all whether empty settings and aliases are written too
     */
    public static void writeMembers(
            IndexDefinition definition, ByteString mappings, boolean all, boolean flat, JsonGenerator json) {
        if (all || definition.getSettingsCount() + definition.getNullSettingsCount() > 0 || definition.hasAnalysis()) {
            json.writeName("settings");
            SettingsWriter.write(SettingsWriter.of(definition), flat, json);
        }
        if (!mappings.isEmpty()) {
            RawJson.write(json.writeName("mappings"), mappings);
        } else if (definition.hasMapping()) {
            MappingWriter.write(definition.getMapping(), json.writeName("mappings"));
        }
        if (all || definition.getAliasesCount() > 0) {
            AliasJson.writeAll(definition.getAliasesMap(), json);
        }
    }
}
