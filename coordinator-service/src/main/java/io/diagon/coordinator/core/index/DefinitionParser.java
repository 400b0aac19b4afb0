package io.diagon.coordinator.core.index;

import io.diagon.dsl.json.Json;
import io.diagon.dsl.mapping.MappingParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.settings.IndexSettings;

/** Parses settings, mappings and aliases, which new indices and all kinds of templates have in common. */
public final class DefinitionParser {
    private DefinitionParser() {}

    /** Reads a member of the definition. Returns false for an unknown member. */
    public static boolean readMember(IndexDefinition.Builder definition, String name, Json value) {
        switch (name) {
            case "settings" -> {
                SettingsParser.Parsed settings = SettingsParser.parse(value);
                definition.putAllSettings(settings.values()).addAllNullSettings(settings.removed());
                IndexSettings.PRIVATE.forEach(definition::removeSettings);
                if (settings.analysis().getSerializedSize() > 0) {
                    definition.setAnalysis(settings.analysis());
                }
            }
            case "mappings" -> parseMapping(definition, value);
            case "aliases" ->
                value.members().forEach((alias, metadata) -> {
                    IndexNames.checkAlias(alias.replace("{index}", "index"));
                    definition.putAliases(alias, AliasJson.parse(metadata));
                });
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void parseMapping(IndexDefinition.Builder definition, Json value) {
        try {
            definition.setMapping(MappingParser.parse(value));
        } catch (SearchException failure) {
            throw new SearchException(
                    ErrorCode.MAPPER_PARSING, "Failed to parse mapping [_doc]: " + failure.getMessage(), failure);
        }
    }

    /** Fails with {@code ILLEGAL_ARGUMENT} if an alias filter is not a valid query for the definition's mapping. */
    public static void checkFilters(IndexDefinition.Builder definition) {
        definition
                .getAliasesMap()
                .forEach((alias, metadata) -> AliasJson.checkFilter(alias, metadata, definition.getMapping()));
    }
}
