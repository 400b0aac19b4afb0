package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.RestClient;
import io.diagon.testing.promises.FailedRequestException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Writes, reads and changes one index at random, and compares each answer with a model. A request may fail, but it must
 * say so. Not thread-safe.
 */
final class ModelIndex {
    private static final int DOCUMENTS = 300;
    private static final long ABSENT = 0;

    final String name;
    private final RestClient rest;
    private final Random random;
    private final List<Document> documents =
            Stream.generate(Document::new).limit(DOCUMENTS).toList();
    private long lastValue;
    private long answers;
    private long failures;

    /** Each write has a new value. */
    private static final class Document {
        long acknowledged = ABSENT;
        /** Of failed writes. A node that was paused may apply them even after later ones. */
        final Set<Long> uncertain = new HashSet<>();
    }

    /** @param settings JSON members */
    ModelIndex(RestClient rest, String name, String settings, long seed) {
        this.rest = rest;
        this.name = name;
        this.random = new Random(seed);
        rest.put("/" + name, """
                {"settings": {"number_of_shards": 2, "remote_store.upload_interval": "3s", %s},
                 "mappings": {"properties": {"n": {"type": "integer"}, "v": {"type": "long"}}}}""".formatted(settings));
        write(DOCUMENTS);
    }

    /** @throws AssertionError for a wrong answer */
    void step(boolean writes) {
        try {
            int choice = random.nextInt(20);
            if (choice == 0) {
                change();
            } else if (writes && choice == 1) {
                post("_update_by_query?conflicts=proceed&timeout=5s&max_docs=50", "");
            } else if (writes && choice < 12) {
                write(20);
            } else {
                check(read(random.nextInt(4)));
            }
            answers++;
        } catch (FailedRequestException | UncheckedIOException admitted) {
            failures++;
        }
    }

    /** Gives each shard a new segment. */
    void addSegments() {
        write(DOCUMENTS);
        post("_refresh", "");
    }

    private void write(int count) {
        Map<Integer, Long> values = new LinkedHashMap<>();
        random.ints(count, 0, DOCUMENTS).forEach(n -> values.put(n, random.nextInt(10) == 0 ? ABSENT : ++lastValue));
        StringBuilder bulk = new StringBuilder();
        values.forEach((n, value) -> bulk.append(
                value == ABSENT
                        ? "{\"delete\": {\"_id\": \"%d\"}}\n".formatted(n)
                        : "{\"index\": {\"_id\": \"%d\"}}\n{\"n\": %1$d, \"v\": %d}\n".formatted(n, value)));
        try {
            JsonNode response = rest.send("POST", "/" + name + "/_bulk?timeout=5s", bulk.toString())
                    .json();
            for (JsonNode item : response.findParents("result")) {
                int n = item.get("_id").asInt();
                documents.get(n).acknowledged = values.remove(n);
            }
        } finally {
            values.forEach((n, value) -> documents.get(n).uncertain.add(value));
        }
    }

    /** None of these changes a document. */
    private void change() {
        int node = random.nextInt(3);
        switch (random.nextInt(5)) {
            case 0 -> post("_forcemerge?max_num_segments=1", "");
            case 1 -> post("_flush", "");
            case 2 -> post("_cache/clear?file=true", "");
            case 3 -> send("PUT", "/" + name + "/_settings", """
                    {"routing.allocation.exclude._name": "data-node-%d"}""".formatted(node));
            default -> send("POST", "/_cluster/reroute", """
                    {"commands": [{"cancel": {"index": "%s", "shard": %d, "node": "data-node-%d",
                                              "allow_primary": true}}]}""".formatted(name, random.nextInt(2), node));
        }
    }

    private record Answer(String request, Stream<JsonNode> rows, String idPointer, String valuePointer) {
        static Answer ofSources(String request, List<JsonNode> sources) {
            return new Answer(request, sources.stream(), "/n", "/v");
        }
    }

    private Answer read(int way) {
        if (way == 0) {
            String ids = "{\"ids\": " + IntStream.range(0, DOCUMENTS).boxed().toList() + "}";
            return Answer.ofSources(
                    "get", post("_mget?preference=_primary", ids).findValues("_source"));
        }
        post("_refresh", "");
        return switch (way) {
            case 1 -> search(name, "");
            case 2 -> scroll();
            default -> {
                JsonNode table = send("POST", "/_plugins/_sql", "{\"query\": \"select n, v from " + name + "\"}");
                yield new Answer("SQL", table.get("datarows").valueStream(), "/0", "/1");
            }
        };
    }

    private Answer search(String index, String parameters) {
        String path = "/" + index + "/_search?size=" + 2 * DOCUMENTS + parameters;
        return Answer.ofSources(path, send("GET", path, "").findValues("_source"));
    }

    private Answer scroll() {
        List<JsonNode> sources = new ArrayList<>();
        JsonNode page = post("_search?scroll=20s&size=100", "");
        while (sources.addAll(page.findValues("_source"))) {
            page = send("POST", "/_search/scroll?scroll=20s", "{\"scroll_id\": " + page.get("_scroll_id") + "}");
        }
        return Answer.ofSources("scroll", sources);
    }

    private Map<Integer, Long> check(Answer answer) {
        Map<Integer, Long> found = new HashMap<>();
        answer.rows.forEach(row -> assertThat(found.put(
                        row.at(answer.idPointer).asInt(),
                        row.at(answer.valuePointer).asLong()))
                .as("%s of %s has %s twice", answer.request, name, row)
                .isNull());
        for (int n = 0; n < DOCUMENTS; n++) {
            long value = found.getOrDefault(n, ABSENT);
            if (!documents.get(n).uncertain.contains(value)) {
                assertThat(value)
                        .as("%s of %s, document %d", answer.request, name, n)
                        .isEqualTo(documents.get(n).acknowledged);
            }
        }
        return found;
    }

    /** Call on a healthy cluster. Reads must succeed, and they settle the outcomes of the failed writes. */
    void verify() {
        Map<Integer, Long> found = check(read(0));
        for (int n = 0; n < DOCUMENTS; n++) {
            documents.get(n).acknowledged = found.getOrDefault(n, ABSENT);
            documents.get(n).uncertain.clear();
        }
        post("_refresh", "");
        check(search(name, "&preference=_primary"));
        check(search(name, "&preference=_replica_first"));
    }

    /** Requires that the repository has all documents: a restore reads no disk. */
    void verifySnapshot(String repository) {
        String snapshot = "/_snapshot/" + repository + "/" + name;
        try {
            send("PUT", snapshot + "?wait_for_completion=true", "{\"indices\": \"" + name + "\"}");
            send("POST", snapshot + "/_restore?wait_for_completion=true", """
                    {"rename_pattern": ".+", "rename_replacement": "restored"}""");
            check(search("restored", ""));
        } finally {
            rest.send("DELETE", "/restored", "");
            rest.send("DELETE", snapshot, "");
        }
    }

    private JsonNode post(String endpoint, String body) {
        return send("POST", "/" + name + "/" + endpoint, body);
    }

    private JsonNode send(String method, String path, String body) {
        return FailedRequestException.send(rest, method, path, body);
    }

    @Override
    public String toString() {
        return "%s: %d answers, %d admitted failures".formatted(name, answers, failures);
    }
}
