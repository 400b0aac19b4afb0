package io.diagon.migration.metadata;

import io.diagon.client.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prepares the index settings of the old cluster for Diagon. It drops only those that Diagon would accept with a bad
 * result. Diagon's own validation decides about all others.
 */
public final class OldSettings {
    /** They apply after the documents have arrived. */
    public static final List<String> WRITE_BLOCKS = List.of("index.blocks.write", "index.blocks.read_only");

    private static final Pattern ASSIGNED =
            Pattern.compile("index\\.(uuid|creation_date|provided_name|history\\.uuid|verified_before_close"
                    + "|(version|resize|shrink|routing\\.allocation\\.initial_recovery)\\..*)");

    private static final Map<Pattern, String> HARMFUL = Map.of(
            Pattern.compile("index\\.routing\\.allocation\\.(include|exclude|require)\\..*"),
            "it selects nodes of the old cluster",
            Pattern.compile("index\\.blocks\\.(read|metadata|read_only_allow_delete)"),
            "the block would stop the migration",
            Pattern.compile("index\\.append_only\\.enabled"),
            "the documents keep their ids");

    private OldSettings() {}

    static ObjectNode flatten(JsonNode settings) {
        ObjectNode flat = Response.JSON.createObjectNode();
        flatten("", settings, flat);
        return flat;
    }

    private static void flatten(String prefix, JsonNode settings, ObjectNode flat) {
        settings.forEachEntry((name, value) -> {
            if (value.isObject()) {
                flatten(prefix + name + ".", value, flat);
            } else {
                flat.set(prefix + name, value);
            }
        });
    }

    /** @param changes gets a sentence for each change that the user should know */
    static ObjectNode adapt(JsonNode settings, List<String> changes) {
        ObjectNode adapted = Response.JSON.createObjectNode();
        flatten(settings).forEachEntry((name, value) -> {
            Optional<String> harm = HARMFUL.entrySet().stream()
                    .filter(rule -> rule.getKey().matcher(name).matches())
                    .map(Map.Entry::getValue)
                    .findFirst();
            if (harm.isPresent() && !value.isNull() && !value.asString("").equals("false")) {
                changes.add("drops " + name + ", because " + harm.get());
            } else if (harm.isEmpty() && !ASSIGNED.matcher(name).matches()) {
                adapted.set(name.replace("index.opendistro.", "index.plugins."), value);
            }
        });
        return adapted;
    }

    /** Whether the terms, the scores or the shard of a document depend on the setting. */
    public static boolean isEssential(String name) {
        return name.matches(
                "index\\.((analysis|similarity|sort|mapping)\\..*|number_of_(routing_)?shards|routing_partition_size)");
    }
}
