package io.diagon.migration.metadata;

import io.diagon.client.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the channels, monitors, workflows, transforms and rollups of a running cluster.
 *
 * <p>A job arrives disabled. Otherwise both clusters would send each alert, and a monitor would find the copied
 * documents as new ones. The price is one more command after the switch.
 */
final class JobDefinitions {
    /** The change of a job that runs in the old cluster. */
    static final String DISABLED = "waits for diagon migrate enable";

    /** The most hits that a search of the old cluster returns. */
    private static final int MAX_OBJECTS = 10_000;

    private JobDefinitions() {}

    static List<Definition> read(PluginApi plugins) {
        List<Definition> definitions = new ArrayList<>();
        for (JsonNode each :
                list(plugins, Kind.CHANNEL, "?max_items=" + MAX_OBJECTS, null, "/config_list", "/total_hits")) {
            definitions.add(new Definition(
                    Kind.CHANNEL,
                    each.path("config_id").asString(),
                    each.asObject().retain("config")));
        }
        Object all = Map.of("query", Map.of("match_all", Map.of()), "size", MAX_OBJECTS, "track_total_hits", true);
        for (JsonNode hit : list(plugins, Kind.MONITOR, "/_search", all, "/hits/hits", "/hits/total/value")) {
            // Some versions wrap the definition in a member with its type.
            JsonNode source = hit.path("_source");
            JsonNode job = source.optional("monitor")
                    .or(() -> source.optional("workflow"))
                    .orElse(source);
            Kind kind = job.has("workflow_type") ? Kind.WORKFLOW : Kind.MONITOR;
            String id = hit.path("_id").asString();
            if (job.path("owner").asString("alerting").equals("security_analytics")) {
                plugins.findings().add(Finding.skipped(kind, id, "it belongs to a plugin"));
            } else {
                // Otherwise the monitor would get the backend roles of the user who copies it.
                if (!job.at("/user/backend_roles").isEmpty()) {
                    job.asObject().set("rbac_roles", job.at("/user/backend_roles"));
                }
                definitions.add(disabled(kind, id, job.asObject(), job.asObject()));
            }
        }
        for (Kind kind : List.of(Kind.TRANSFORM, Kind.ROLLUP)) {
            for (JsonNode each :
                    list(plugins, kind, "?size=" + MAX_OBJECTS, null, "/" + kind + "s", "/total_" + kind + "s")) {
                String id = each.path("_id").asString();
                ObjectNode job = each.path(kind.toString()).asObject().without("metadata_id");
                definitions.add(
                        disabled(kind, id, Response.JSON.createObjectNode().set(kind.toString(), job), job));
            }
        }
        return definitions;
    }

    /** @param items points to the list in the response, and {@code total} to its full length */
    private static JsonNode list(
            PluginApi plugins, Kind kind, String suffix, @Nullable Object body, String items, String total) {
        JsonNode response = plugins.get(kind, kind.path() + suffix, body);
        if (response.at(total).asInt(0) > response.at(items).size()) {
            plugins.findings()
                    .add(Finding.blocks(
                            kind, kind.path(), "the old cluster lists only some of its " + response.at(total)));
        }
        return response.at(items);
    }

    /** @param job is the body, or a part of it */
    private static Definition disabled(Kind kind, String id, ObjectNode body, ObjectNode job) {
        boolean isEnabled = job.path("enabled").asBoolean(true);
        job.put("enabled", false);
        return new Definition(kind, id, body, isEnabled ? List.of(DISABLED) : List.of());
    }

    /** Diagon gives the results of a job other ids. So it would add each group to a copied target a second time. */
    static Optional<Finding> findCopiedTarget(Definition job, List<OldIndex> copied) {
        return copied.stream()
                .filter(index ->
                        index.name().equals(job.target()) || index.aliases().has(job.target()))
                .findFirst()
                .map(index -> Finding.blocks(
                        job.kind(),
                        job.name(),
                        ("Diagon cannot continue its target. --exclude index:%s computes that again from the sources, "
                                        + "and --exclude %s:%s copies it as it is")
                                .formatted(index.name(), job.kind(), job.name())));
    }
}
