package io.diagon.comparison;

import io.diagon.client.Response;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes random documents of all the kinds that a migration could get wrong: with every encoding of ids, routings,
 * nested objects, updates and deletions.
 */
final class OddDocuments {
    private static final String MAPPINGS = """
        {"properties": {"n": {"type": "long"}, "text": {"type": "text"}, "tag": {"type": "keyword"}, \
        "suggest": {"type": "completion"},
         "parts": {"type": "nested", "properties": {"k": {"type": "keyword"}}}}}""";

    private final RestClient cluster;
    private final Random random = new Random(Suite.seed());
    private final Map<String, List<ObjectNode>> written = new HashMap<>();

    OddDocuments(RestClient cluster) {
        this.cluster = cluster;
    }

    /** Creates {@code odd}, {@code odd-sorted}, {@code odd-wide} and its shrunk copy {@code odd-shrunk}. */
    void fill() {
        // Without its tombstone, a document that is created again has the version 1.
        cluster.put("/odd", """
            {"settings": {"number_of_shards": 3, "number_of_replicas": 0, "codec": "best_compression", \
            "gc_deletes": "0s"}, "mappings": %s,
             "aliases": {"some": {"filter": {"term": {"tag": "t1"}}, \
            "index_routing": "a", "search_routing": "a"}}}""".formatted(MAPPINGS));
        cluster.put("/odd-sorted", """
            {"settings": {"number_of_replicas": 0, "sort.field": ["n"], "sort.order": ["desc"], \
            "max_result_window": 300},
             "mappings": {"properties": {"n": {"type": "long"}}}}""");
        cluster.put("/odd-wide", "{\"settings\": {\"number_of_shards\": 6, \"number_of_replicas\": 0}}");
        for (int round = 0; round < Suite.volume(3, 12); round++) {
            for (String index : List.of("odd", "odd-sorted", "odd-wide")) {
                write(index, 300);
                cluster.post("/" + index + "/_flush", "");
            }
        }
        cluster.put(
                "/odd-sorted/_doc/lines",
                " {\n  \"n\" : 1, // a comment\r\n \"exact\": 1.000000000000000000001e2, \"s\": \"a\\nb\"\n}\n");
        cluster.put("/odd-wide/_settings", "{\"index.blocks.write\": true}");
        cluster.post(
                "/odd-wide/_shrink/odd-shrunk", "{\"settings\": {\"number_of_shards\": 2, \"number_of_replicas\": 0}}");
        cluster.get("/_cluster/health/odd-shrunk?wait_for_status=green");
    }

    /** Creates, updates and deletes documents. */
    void write(String index, int operations) {
        List<ObjectNode> known = written.computeIfAbsent(index, _ -> new ArrayList<>());
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < operations; i++) {
            int choice = known.isEmpty() ? 0 : random.nextInt(10);
            ObjectNode target = choice < 6 ? newId(known.size()) : known.get(random.nextInt(known.size()));
            if (choice < 6) {
                known.add(target);
            }
            if (choice == 9 || choice == 8) {
                bulk.append("{\"delete\":").append(target).append("}\n");
                continue;
            }
            ObjectNode action = choice == 4 ? target.objectNode() : target.deepCopy();
            if (choice == 5) {
                action.put("version", random.nextLong(1L << 40)).put("version_type", "external");
            }
            int n = random.nextInt(100_000);
            bulk.append("""
                {"index":%s}
                {"n":%d, "text":"word%d é\\u00e9", "tag":"t%d", "f":1.10, "suggest":"s", "parts":[%s]}
                """.formatted(
                            action, n, n % 50, n % 7, String.join(",", Collections.nCopies(n % 3, "{\"k\":\"a\"}"))));
        }
        cluster.post("/" + index + "/_bulk", bulk.toString());
    }

    private ObjectNode newId(int number) {
        byte[] bytes = new byte[3 * random.nextInt(2, 6)];
        random.nextBytes(bytes);
        bytes[0] = (byte) random.nextInt(0xfb, 0x100);
        String id = List.of(
                        "" + number,
                        "0" + number,
                        "id " + number,
                        "é😀/\"\\" + number,
                        Base64.getUrlEncoder().encodeToString(bytes))
                .get(random.nextInt(5));
        ObjectNode target = Response.JSON.createObjectNode().put("_id", id);
        return random.nextInt(3) == 0 ? target.put("routing", "aé\"b".substring(random.nextInt(4))) : target;
    }

    /** The shard, id, routing, version and source of each document. It shares no code with the migration. */
    static List<String> read(RestClient cluster, String index) {
        cluster.post("/" + index + "/_refresh", "");
        List<String> documents = new ArrayList<>();
        JsonNode page = Response.JSON.readTree(cluster.text(
                "POST", "/" + index + "/_search?scroll=1m", "{\"size\": 300, \"version\": true, \"explain\": true}"));
        while (!page.at("/hits/hits").isEmpty()) {
            page.at("/hits/hits")
                    .forEach(hit -> documents.add(Stream.of("_shard", "_id", "_routing", "_version", "_source")
                            .map(member -> hit.path(member).toString())
                            .collect(Collectors.joining(" "))));
            page = Response.JSON.readTree(cluster.text(
                    "POST", "/_search/scroll", "{\"scroll\": \"1m\", \"scroll_id\": " + page.path("_scroll_id") + "}"));
        }
        cluster.send("DELETE", "/_search/scroll/_all", "");
        return documents.stream().sorted().toList();
    }
}
