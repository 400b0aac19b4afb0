package io.diagon.comparison;

import io.diagon.testing.RestClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Open, closed and hidden indices, aliases and a data stream on one server. Each has a document of each tenant. */
final class NamedIndices {
    private static final String BACKING = ".ds-logs-stream-000001";
    private static final Map<String, String> ALIASES = Map.of(
            "logs-1",
            "\"both\": {}, " + tenant("north") + ", " + tenant("south"),
            "logs-2",
            "\"both\": {}, " + tenant("north") + ", " + tenant("east"),
            "other",
            "\"with-shut\": {}, \"unseen\": {\"is_hidden\": true}",
            "logs-shut",
            "\"with-shut\": {}",
            "logs-hid",
            "\"seen\": {}",
            ".dot",
            "",
            BACKING,
            "");

    private final RestClient server;
    private Map<String, String> contents;

    NamedIndices(RestClient server) {
        this.server = server;
        server.put("/_index_template/stream", """
                {"index_patterns": "logs-stream", "data_stream": {},
                 "template": {"settings": {"number_of_replicas": 0}}}""");
        server.put("/_snapshot/names", "{\"type\": \"fs\", \"settings\": {\"location\": \"names\"}}");
        ALIASES.keySet().forEach(this::create);
        server.put("/_snapshot/names/all?wait_for_completion=true", "{\"indices\": \"logs-1,logs-2,other\"}");
        contents = read();
    }

    private static String tenant(String name) {
        return "\"of-%s\": {\"filter\": {\"term\": {\"tenant\": \"%1$s\"}}}".formatted(name);
    }

    private void create(String index) {
        if (index.equals(BACKING)) {
            server.put("/_data_stream/logs-stream", "");
        } else {
            server.put(
                    "/" + index, """
                    {"settings": {"number_of_replicas": 0, "hidden": %s}, "aliases": {%s},
                     "mappings": {"properties": {"tenant": {"type": "keyword"}, "@timestamp": {"type": "date"}}}}\
                    """.formatted(index.equals("logs-hid") || index.equals(".dot"), ALIASES.get(index)));
        }
        server.bulk(
                "/" + (index.equals(BACKING) ? "logs-stream" : index) + "/_bulk?refresh=true",
                Stream.of("north", "south", "east")
                        .map(tenant -> """
                    {"create": {"_id": "%s@%s"}}
                    {"tenant": "%1$s", "@timestamp": 0}
                    """.formatted(tenant, index))
                        .collect(Collectors.joining()));
        if (index.equals("logs-shut")) {
            server.post("/logs-shut/_close?wait_for_active_shards=1", "");
        }
    }

    /** The definitions by index, and the versions by document. */
    private Map<String, String> read() {
        Map<String, String> found = new HashMap<>();
        server.get("/_cluster/state/metadata")
                .at("/metadata/indices")
                .forEachEntry((name, index) -> found.put(
                        name,
                        Stream.of("state", "settings", "mappings", "aliases")
                                .map(index::path)
                                .toList()
                                .toString()));
        server.get("/_search?expand_wildcards=open,hidden&size=100&version=true")
                .at("/hits/hits")
                .forEach(hit -> found.put(
                        hit.path("_id").asString() + "@" + hit.path("_index").asString(),
                        hit.path("_version").toString()));
        return found;
    }

    /** Returns the indices and documents that have changed since the last call. */
    Set<String> undoChanges() {
        Map<String, String> now = read();
        Set<String> changed = new TreeSet<>(now.keySet());
        changed.addAll(contents.keySet());
        changed.removeIf(name -> Objects.equals(now.get(name), contents.get(name)));
        changed.stream()
                .map(name -> name.substring(name.lastIndexOf('@') + 1))
                .distinct()
                .forEach(index -> {
                    delete(index);
                    if (ALIASES.containsKey(index)) {
                        create(index);
                    }
                });
        contents = changed.isEmpty() ? now : read();
        return changed;
    }

    private void delete(String index) {
        server.send("DELETE", index.equals(BACKING) ? "/_data_stream/logs-stream" : "/" + index, "");
    }

    void delete() {
        ALIASES.keySet().forEach(this::delete);
        Stream.of("/_index_template/stream", "/_snapshot/names/*", "/_snapshot/names")
                .forEach(path -> server.ok("DELETE", path, ""));
    }
}
