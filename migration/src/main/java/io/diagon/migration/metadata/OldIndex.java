package io.diagon.migration.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An index of the old cluster.
 *
 * @param definition without aliases and blocks
 * @param settings flat, as the old cluster has them
 * @param policy the body of {@code _ism/add}; a missing node if the index has no policy
 */
public record OldIndex(Definition definition, JsonNode settings, JsonNode aliases, boolean isOpen, JsonNode policy) {
    private static final int DEFAULT_RESULT_WINDOW = 10_000;

    /** The name of the concrete index, also if it backs a data stream. */
    public String name() {
        return definition.name();
    }

    /** Its own name, and that of its data stream. */
    Stream<String> names() {
        return Stream.of(name(), dataStream()).filter(name -> !name.isEmpty());
    }

    /** Empty: none. */
    public String dataStream() {
        return definition.body().at("/history/data_stream/name").asString("");
    }

    /** The old cluster's value for a full name such as {@code index.uuid}; empty if it is not set. */
    public String setting(String name) {
        return settings.path(name).asString("");
    }

    /** The uuid in the old cluster. Use {@link #identity} to detect a restore too. */
    public String uuid() {
        return setting("index.uuid");
    }

    /** Changes when the index is created again or restored. Its sequence numbers then mean other operations. */
    public String identity() {
        return uuid() + "/" + setting("index.history.uuid");
    }

    /** The number of primary shards. */
    public int shards() {
        return settings.path("index.number_of_shards").asInt();
    }

    /** The most hits that one search may return: {@code index.max_result_window}, by default 10,000. */
    public int resultWindow() {
        return settings.path("index.max_result_window").asInt(DEFAULT_RESULT_WINDOW);
    }

    /** The mappings without a type name around them. The node belongs to the definition, and is no copy. */
    public JsonNode mappings() {
        return definition.body().path("mappings");
    }

    /** The settings of the definition, and the blocks of writes. */
    public ObjectNode wantedSettings() {
        ObjectNode wanted = Definition.settingsOf(definition.body()).asObject().deepCopy();
        OldSettings.WRITE_BLOCKS.stream().filter(settings::has).forEach(name -> wanted.set(name, settings.get(name)));
        return wanted;
    }

    /** Names the parts of the documents that the old cluster has not kept. */
    Optional<Finding> findMissingSource(Selection selection) {
        JsonNode source = mappings().path("_source");
        if (!source.path("enabled").asBoolean(true)) {
            return Optional.of(Finding.blocks(
                    Kind.INDEX,
                    name(),
                    "_source is disabled, so its documents cannot be read. Index them again from their origin"));
        }
        if (!source.path("excludes").isEmpty() || !source.path("includes").isEmpty()) {
            String loss = "_source is filtered by " + source + ", so the other fields are lost";
            return Optional.of(
                    selection.allowsPartial(this)
                            ? Finding.accepted(Kind.INDEX, name(), List.of(loss))
                            : Finding.blocks(Kind.INDEX, name(), loss + ". copy --allow-partial moves the rest"));
        }
        return setting("index.derived_source.enabled").equals("true")
                ? Optional.of(Finding.accepted(
                        Kind.INDEX, name(), List.of("the old cluster rebuilds each _source from the fields")))
                : Optional.empty();
    }
}
