package io.diagon.testing.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Directories;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** An index with two shards and a replica, and a model of its documents. Only reads may run concurrently. */
final class TableIndex implements AutoCloseable {
    /** @param n is also the id */
    record Document(int n, int stock) {
        boolean isNorth() {
            return n % 2 == 0;
        }

        Document next() {
            return new Document(n, stock + 1);
        }

        ObjectNode source() {
            return (ObjectNode)
                    JsonMapper.shared().readTree("""
                {"@timestamp": "%d-01-01", "born": "1980-06-01", "n": %d, "stock": %d, "tenant": "%s", "text": "%4$s",
                 "parts": [{"size": %2$d}, {"size": \
                -1}]}""".formatted(2000 + n, n, stock, isNorth() ? "north" : "south"));
        }
    }

    final TableCluster cluster;
    /** Sees only the documents of the tenant north, without the field {@code born}. */
    final RestClient restricted;

    final IndexState state;
    /** Begins the name of everything that belongs to this index. */
    final String prefix = "table-" + UUID.randomUUID().toString().substring(0, 8);

    final NavigableMap<Integer, Document> model = new TreeMap<>();
    final Shards shards = new Shards(this);
    /** Searches use this name. */
    String name = prefix;
    /** Requests by id use this name. It differs in a data stream. */
    String concreteName = prefix;

    TableIndex(TableCluster cluster, RestClient restricted, IndexState state) {
        this.cluster = cluster;
        this.restricted = restricted;
        this.state = state;
    }

    /** @param settings JSON members, each followed by a comma */
    String definition(String settings) {
        writeSynonyms("up => north");
        // A move for balance would fail a split, and hide which copy was promoted.
        return """
            {"settings": {%s "number_of_shards": 2, "number_of_routing_shards": 4, "number_of_replicas": 1,
               "routing.rebalance.enable": "none", "history.retention": "1h", "analysis": {
               "filter": {"synonyms": {"type": "synonym_graph", "synonyms_path": "%s", "updateable": true}},
               "analyzer": {"with_synonyms": {"tokenizer": "standard", "filter": ["synonyms"]}}}},
             "mappings": {"properties": {
               "@timestamp": {"type": "date"}, "born": {"type": "date"}, "n": {"type": "long"},
               "stock": {"type": "long"},
               "tenant": {"type": "keyword"}, "parts": {"type": "nested", "properties": {"size": {"type": "long"}}},
               "text": {"type": "text", "analyzer": "standard",
                "search_analyzer": "with_synonyms"}}}}""".formatted(settings, prefix);
    }

    void writeSynonyms(String rules) {
        try {
            Path next = Files.createDirectories(cluster.dictionaries()).resolve(prefix + ".next");
            Files.move(Files.writeString(next, rules), next.resolveSibling(prefix), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds 30 documents and deletes one of them, without a refresh. */
    void addDocuments() {
        int first = model.isEmpty() ? 0 : model.lastKey() + 1;
        StringBuilder bulk = new StringBuilder();
        for (int n = first; n < first + 30; n++) {
            model.put(n, new Document(n, 0));
            bulk.append("{\"create\": {\"_id\": \"%d\"}}\n%s\n"
                    .formatted(n, document(n).source()));
        }
        post("_bulk", bulk.toString());
        send("DELETE", path(first), "");
        model.remove(first);
    }

    Document document(int n) {
        return Objects.requireNonNull(model.get(n));
    }

    String path(int n) {
        return "/" + concreteName + "/_doc/" + n;
    }

    /** In the order of {@code n}. */
    List<ObjectNode> sources(Predicate<Document> filter) {
        return model.values().stream().filter(filter).map(Document::source).toList();
    }

    /** Requires exactly these hits, in this order. */
    static void assertHits(JsonNode response, List<ObjectNode> sources) {
        assertThat(response.findValues("_source")).containsExactlyElementsOf(sources);
    }

    /** Requires that an index or alias has exactly these documents of the model. */
    void assertDocuments(String target, Predicate<Document> filter) {
        assertHits(send("GET", "/" + target + "/_search?size=1000&sort=n", ""), sources(filter));
    }

    JsonNode send(String method, String path, String body, int... otherStatuses) {
        return FailedRequestException.send(cluster.rest(), method, path, body, otherStatuses);
    }

    JsonNode post(String endpoint, String body) {
        return send("POST", "/" + name + "/" + endpoint, body);
    }

    void set(String setting, Object value) {
        send("PUT", "/" + name + "/_settings", "{\"%s\": \"%s\"}".formatted(setting, value));
    }

    /** Returns the path of a new snapshot. */
    String snapshot() {
        String path = "/_snapshot/" + cluster.repository() + "/" + prefix + "-" + UUID.randomUUID();
        send("PUT", path + "?wait_for_completion=true", "{\"indices\": \"" + name + "\"}");
        return path;
    }

    /** @param options JSON members */
    void restore(String snapshot, String target, String options) {
        send(
                "POST",
                snapshot + "/_restore?wait_for_completion=true",
                "{\"rename_pattern\": \".+\", \"rename_replacement\": \"%s\", %s}".formatted(target, options));
    }

    /** From now on the promises concern another index with the same documents. */
    void continueAs(String other) {
        name = other;
        concreteName = other;
    }

    /** Waits until the index is in its state. A request may have ended that, as a write to an idle shard does. */
    void awaitState() {
        Poll.until(name + " is " + state, () -> state.isReached(this));
    }

    /** Deletes the indices and data streams whose names begin with this. */
    void delete(String start) {
        send("DELETE", "/_data_stream/" + start + "*", "");
        send("DELETE", "/" + start + "*", "");
    }

    @Override
    public void close() {
        delete(prefix);
        send("DELETE", "/_index_template/" + prefix, "", 404);
        send("DELETE", "/_snapshot/" + cluster.repository() + "/" + prefix + "*", "");
        Directories.remove(cluster.dictionaries().resolve(prefix));
    }
}
