package io.diagon.migration.metadata;

import io.diagon.client.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the metadata of a cluster. {@code _cluster/state/metadata} and the blobs of a snapshot have nearly the same
 * form.
 *
 * @param global the scripts, pipelines, templates and data streams
 */
public record ClusterMetadata(JsonNode global) {
    private static final Pattern GENERATION = Pattern.compile(".*-(\\d{6,18})");

    /** The cluster uuid; empty for a snapshot without the global state. */
    public String uuid() {
        return global.path("cluster_uuid").asString("");
    }

    /** A new mutable list of the stored scripts, the ingest and search pipelines, and all templates. */
    public List<Definition> definitions() {
        List<Definition> all = new ArrayList<>();
        global.path("stored_scripts")
                .forEachEntry((name, script) -> all.add(new Definition(
                        Kind.SCRIPT, name, Response.JSON.createObjectNode().set("script", script))));
        for (Kind kind : List.of(Kind.PIPELINE, Kind.SEARCH_PIPELINE)) {
            global.at(kind == Kind.PIPELINE ? "/ingest/pipeline" : "/search_pipeline/pipeline")
                    .forEach(
                            each -> all.add(new Definition(kind, each.path("id").asString(), each.path("config"))));
        }
        Map.of(
                        Kind.COMPONENT_TEMPLATE, "/component_template/component_template",
                        Kind.INDEX_TEMPLATE, "/index_template/index_template",
                        Kind.TEMPLATE, "/templates")
                .forEach((kind, place) ->
                        global.at(place).forEachEntry((name, template) -> all.add(template(kind, name, template))));
        return all;
    }

    private static Definition template(Kind kind, String name, JsonNode stored) {
        ObjectNode body = stored.asObject().deepCopy();
        List<String> changes = new ArrayList<>();
        if ((kind == Kind.TEMPLATE ? body : body.path("template")) instanceof ObjectNode template) {
            if (template.has("settings")) {
                template.set("settings", OldSettings.adapt(template.path("settings"), changes));
            }
            if (template.has("mappings")) {
                template.set("mappings", withoutType(template.path("mappings")));
            }
        }
        return new Definition(kind, name, body, changes);
    }

    /** Stored mappings are inside an object with the name of their type, and in a snapshot also inside an array. */
    private static JsonNode withoutType(JsonNode mappings) {
        JsonNode typed = mappings.isArray() ? mappings.path(0) : mappings;
        if (typed.size() == 1) {
            String type = typed.propertyNames().iterator().next();
            JsonNode inner = typed.path(type);
            if (type.equals("_doc")
                    || (!type.equals("properties") && !type.startsWith("_") && inner.has("properties"))) {
                return inner;
            }
        }
        return typed.isObject() ? typed : Response.JSON.createObjectNode();
    }

    /** @param stored the metadata of the index */
    public OldIndex index(String name, JsonNode stored, JsonNode aliases, JsonNode policy) {
        ObjectNode settings = OldSettings.flatten(stored.path("settings"));
        List<String> changes = new ArrayList<>();
        ObjectNode adapted = OldSettings.adapt(settings, changes).remove(OldSettings.WRITE_BLOCKS);
        int routingShards = stored.path("routing_num_shards").asInt();
        if (routingShards
                != defaultRoutingShards(settings.path("index.number_of_shards").asInt())) {
            adapted.put("index.number_of_routing_shards", routingShards); // a shrink or a split keeps the old number
        }
        ObjectNode body = Response.JSON.createObjectNode();
        body.set("settings", adapted).set("mappings", withoutType(stored.path("mappings")));
        ObjectNode history = body.putObject("history");
        history.put("creation_date", settings.path("index.creation_date").asLong());
        if (settings.path("index.provided_name").asString("").startsWith("<")) {
            history.set("provided_name", settings.path("index.provided_name"));
        }
        history.set("rollover_info", stored.path("rollover_info").asOptional().orElseGet(body::objectNode));
        addDataStream(name, history);
        return new OldIndex(
                new Definition(Kind.INDEX, name, body, changes),
                settings,
                aliases,
                stored.path("state").asString("").equals("open"),
                policy);
    }

    /** As OpenSearch chooses it: the shards double up to 1,024, and at least once. */
    private static int defaultRoutingShards(int shards) {
        return shards << Math.max(1, 10 - (Integer.SIZE - Integer.numberOfLeadingZeros(shards - 1)));
    }

    /** A snapshot without the global state has no data streams, and then the name of the index tells. */
    private void addDataStream(String index, ObjectNode history) {
        Optional<String> stream = global.at("/data_stream/data_stream")
                .valueStream()
                .filter(each ->
                        each.path("indices").findValuesAsString("index_name").contains(index))
                .map(each -> each.path("name").asString())
                .findFirst();
        Matcher numbered = GENERATION.matcher(index);
        if (numbered.matches() && (stream.isPresent() || (uuid().isEmpty() && index.startsWith(".ds-")))) {
            history.putObject("data_stream")
                    .put("name", stream.orElse(index.replaceAll("^\\.ds-|(-\\d{4}\\.\\d\\d\\.\\d\\d)?-\\d+$", "")))
                    .put("generation", Long.parseLong(numbered.group(1)));
        }
    }
}
