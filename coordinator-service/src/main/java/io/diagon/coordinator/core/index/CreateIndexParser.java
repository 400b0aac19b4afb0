package io.diagon.coordinator.core.index;

import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.Json;
import io.diagon.index.IndexNames;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexHistory;

/** Parses the body of a create index request: settings, mappings and aliases. */
public final class CreateIndexParser {
    /** Each change of a shard copies them. */
    private static final int MAX_ROLLOVERS = 100;

    private CreateIndexParser() {}

    /** Also checks the index name and the alias filters. Does not apply templates. */
    public static CreateIndexCommand.Builder parse(String name, Json body) {
        IndexNames.check(name);
        if (!body.isObject()) {
            throw body.malformed("expected the definition of an index, an object");
        }
        IndexDefinition.Builder definition = IndexDefinition.newBuilder();
        body.members().forEach((member, value) -> {
            if (!DefinitionParser.readMember(definition, member, value)) {
                throw value.malformed("unknown key [" + member + "] for create index");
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

    /** Also reads the member {@code history}, which gives an index of another cluster its age and its data stream. */
    public static CreateIndexCommand.Builder parseWithHistory(String name, Json body) {
        Json history = body.find("history").orElse(null);
        if (history == null) {
            return parse(name, body);
        }
        history.allowOnly("history", "creation_date", "provided_name", "rollover_info", "data_stream");
        CreateIndexCommand.Builder command = parse(name, body.with("history", null));
        IndexHistory.Builder past = command.getHistoryBuilder();
        history.find("creation_date").ifPresent(date -> past.setCreationMillis(positive(date)));
        history.find("provided_name")
                .ifPresent(provided -> command.setProvidedName(DateMathNames.requireShort(provided.asText())));
        history.find("rollover_info")
                .orElse(Json.EMPTY_OBJECT)
                .members()
                .forEach((target, rollover) -> past.putRolloverMillis(
                        DateMathNames.requireShort(target), positive(rollover.required("time"))));
        if (past.getRolloverMillisCount() > MAX_ROLLOVERS) {
            throw history.invalid("[rollover_info] may have at most [" + MAX_ROLLOVERS + "] entries");
        }
        history.find("data_stream").ifPresent(stream -> {
            stream.allowOnly("data_stream", "name", "generation");
            IndexNames.check(stream.required("name").asText());
            past.getBackingBuilder()
                    .setDataStream(stream.required("name").asText())
                    .setGeneration(positive(stream.required("generation")));
        });
        return command;
    }

    private static long positive(Json number) {
        if (number.asLong() <= 0) {
            throw number.invalid("a number of [history] must be positive");
        }
        return number.asLong();
    }
}
