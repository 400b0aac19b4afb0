package io.diagon.coordinator.core.index;

import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexDefinition;

/** Parses the body of a create index request: settings, mappings and aliases. */
public final class CreateIndexParser {
    private CreateIndexParser() {}

    public static CreateIndexCommand.Builder parse(String name, Json body) {
        IndexNames.check(name);
        if (!body.isObject()) {
            throw body.error(ErrorCode.PARSING, "expected the definition of an index, an object");
        }
        IndexDefinition.Builder definition = IndexDefinition.newBuilder();
        body.members().forEach((member, value) -> {
            if (!DefinitionParser.readMember(definition, member, value)) {
                throw value.error(ErrorCode.PARSING, "unknown key [" + member + "] for create index");
            }
        });
        DefinitionParser.checkFilters(definition);
        return CreateIndexCommand.newBuilder()
                .setName(name)
                .putAllSettings(definition.getSettingsMap())
                .setAnalysis(definition.getAnalysis())
                .setMapping(definition.getMapping())
                .putAllAliases(definition.getAliasesMap());
    }
}
