package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Invalid requests return a clear 4xx error and do not harm the cluster. */
@UsesCluster(dataNodes = 2)
class BadInputTest {
    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
        rest.put("/good", """
                {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, "mappings": {"properties": {
                  "text": {"type": "text"}, "tag": {"type": "keyword"}, "number": {"type": "integer"}, \
                "day": {"type": "date"},
                  "alias": {"type": "alias", "path": "tag"}}}}""");
        rest.bulk("/good/_bulk?refresh=true", """
                {"index": {"_id": "1"}}
                {"text": "one good document", "tag": "a", "number": 1, "day": "2026-01-01"}
                {"index": {"_id": "2"}}
                {"text": "another good document", "tag": "b", "number": 2, "day": "2026-01-02"}
                """);
    }

    static Stream<Arguments> requests() {
        String deep = "{\"bool\":{\"must\":".repeat(2000) + "{\"match_all\":{}}" + "}}".repeat(2000);
        String aggregations =
                "{\"aggs\":{\"a\":{\"terms\":{\"field\":\"tag\"},".repeat(500) + "\"aggs\":{}" + "}}}".repeat(500);
        return Stream.of(
                request("POST", "/good/_search", "{\"query\": {\"match\": {\"text\": ", 400),
                request("POST", "/good/_search", "{\"query\": {\"match_all\": {}}} and more", 400),
                request("POST", "/good/_search", "[]", 400),
                request("POST", "/good/_search", "{\"query\": {\"nonsense\": {\"text\": \"x\"}}}", 400),
                request(
                        "POST",
                        "/good/_search",
                        "{\"query\": {\"match\": {\"text\": {\"query\": \"x\", \"nonsense\": 1}}}}",
                        400),
                request("POST", "/good/_search", "{\"nonsense\": 1}", 400),
                request("POST", "/good/_search", "{\"size\": \"many\"}", 400),
                request("POST", "/good/_search", "{\"size\": -1}", 400),
                request("POST", "/good/_search", "{\"query\": {\"range\": {\"number\": {\"gte\": \"abc\"}}}}", 400),
                request("POST", "/good/_search", "{\"query\": {\"range\": {\"day\": {\"gte\": \"yesterday\"}}}}", 400),
                request("POST", "/good/_search", "{\"query\": {\"regexp\": {\"tag\": \"(((\"}}}", 400),
                request("POST", "/good/_search", "{\"aggs\": {\"a\": {\"nonsense\": {}}}}", 400),
                request("POST", "/good/_search", "{\"aggs\": {\"a\": {\"terms\": {\"field\": \"text\"}}}}", 400),
                request("POST", "/good/_search", "{\"aggs\": {\"a\": {\"avg\": {\"field\": \"tag\"}}}}", 400),
                request("POST", "/good/_search", "{\"sort\": [{\"text\": \"asc\"}]}", 400),
                request("POST", "/good/_search", "{\"query\": " + deep + "}", 400),
                request("POST", "/good/_search", aggregations, 400),
                request("POST", "/good/_search", "{\"from\": 9999, \"size\": 2}", 400),
                request("POST", "/good/_search", "{\"size\": 2147483648}", 400),
                request("POST", "/good/_search?nonsense=1", "{}", 400),
                request("POST", "/good/_search?timeout=soon", "{}", 400),
                request("POST", "/good/_nonsense", "{}", 400),
                request("POST", "/_search/scroll", "{\"scroll_id\": \"nonsense\", \"scroll\": \"1m\"}", 400),
                request("POST", "/_search", "{\"pit\": {\"id\": \"nonsense\"}}", 400),
                request("POST", "/_msearch", "{\"index\": \"good\"}", 400),
                request("POST", "/missing/_search", "{}", 404),
                request("GET", "/missing/_doc/1", "", 404),
                request("PUT", "/good/_doc/3", "{\"text\": \"no end", 400),
                request("PUT", "/good/_doc/3", "\"a string\"", 400),
                request("PUT", "/good/_doc/3", "", 400),
                request("PUT", "/good/_doc/3", "{\"number\": \"many\"}", 400),
                request("PUT", "/good/_doc/3", "{\"number\": 99999999999}", 400),
                request("PUT", "/good/_doc/3", "{\"number\": {\"an\": \"object\"}}", 400),
                request("PUT", "/good/_doc/3", "{\"tag\": {\"an\": \"object\"}}", 400),
                request("PUT", "/good/_doc/3", "{\"day\": \"the first of May\"}", 400),
                request("PUT", "/good/_doc/3", "{\"a\":".repeat(5000) + "1" + "}".repeat(5000), 400),
                request("PUT", "/good/_doc/3", "{\"" + "a.".repeat(100_000) + "a\": 1}", 400),
                request("PUT", "/good/_doc/3", "{\".a\": {\"c\": 1}}", 400),
                request("PUT", "/good/_doc/3", "{\"a..b\": 1}", 400),
                request("PUT", "/good/_doc/3", "{\"\": 1}", 400),
                request("PUT", "/good/_doc/3", "{\"_id\": 1}", 400),
                request("PUT", "/good/_doc/3", "{\"a\": 1, \"a.b\": 1}", 400),
                request("PUT", "/good/_doc/3", "{\"alias\": 1}", 400),
                request(
                        "PUT",
                        "/good/_mapping",
                        "{\"properties\": {\"x\": {\"type\": \"alias\", \"path\": \"y\"}}}",
                        400),
                request("PUT", "/good/_alias/filtered", "{\"filter\": {\"nonsense\": {}}}", 400),
                request("PUT", "/good/_doc/" + "i".repeat(513), "{}", 400),
                request("PUT", "/good/_doc/3?version=-3&version_type=external", "{}", 400),
                request("PUT", "/good/_doc/3?if_seq_no=1", "{}", 400),
                request("POST", "/good/_update/1", "{\"nonsense\": {}}", 400),
                request("POST", "/good/_update/none", "{\"doc\": {}}", 404),
                request("POST", "/_bulk", "{\"index\": {\"_index\": \"good\"}}\n{\"text\": \"no newline\"}", 400),
                request("POST", "/_bulk", "{\"nonsense\": {\"_index\": \"good\"}}\n{}\n", 400),
                request("POST", "/_bulk", "{\"index\": {\"_index\": \"good\"\n{}\n", 400),
                request("POST", "/_bulk", "", 400),
                request("PUT", "/Upper", "", 400),
                request("PUT", "/_under", "", 400),
                request("PUT", "/-minus", "", 400),
                request("PUT", "/with%20space", "", 400),
                request("PUT", "/with%2Ccomma", "", 400),
                request("PUT", "/" + "n".repeat(256), "", 400),
                request("PUT", "/good", "", 400),
                request("PUT", "/new", "{\"mappings\": {\"properties\": {\"a\": {\"type\": \"nonsense\"}}}}", 400),
                request("PUT", "/new", "{\"settings\": {\"number_of_shards\": 0}}", 400),
                request("PUT", "/new", "{\"settings\": {\"number_of_shards\": 100000}}", 400),
                request("PUT", "/new", "{\"settings\": {\"index.nonsense\": 1}}", 400),
                request("PUT", "/good/_mapping", "{\"properties\": {\"number\": {\"type\": \"keyword\"}}}", 400),
                request("PUT", "/good/_settings", "{\"index\": {\"number_of_shards\": 3}}", 400),
                request("PUT", "/_cluster/settings", "{\"persistent\": {\"search.max_buckets\": \"many\"}}", 400),
                request("PUT", "/_cluster/settings", "{\"persistent\": {\"nonsense\": 1}}", 400),
                request("GET", "/_cluster/health?wait_for_status=blue", "", 400),
                request("DELETE", "/missing", "", 404));
    }

    private static Arguments request(String method, String path, String body, Integer... statuses) {
        return Arguments.of(method, path, body, Arrays.asList(statuses));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("requests")
    void returnsAClearError(String method, String path, String body, List<Integer> statuses) {
        RestClient.Response response = rest.send(method, path, body);
        assertThat(response.status()).as(response.text()).isIn(statuses);
        if (path.endsWith("_nonsense")) {
            assertThat(response.text()).contains("no handler found for uri [/good/_nonsense] and method [POST]");
            return;
        }
        JsonNode json = response.json();
        assertThat(json.get("status").asInt()).isEqualTo(response.status());
        assertThat(json.at("/error/type").asString()).isNotEmpty();
        assertThat(json.at("/error/reason").asString()).isNotEmpty();
        assertThat(json.at("/error/root_cause").isArray()).isTrue();
        assertThat(response.text()).doesNotContain("Exception:").doesNotContain("\tat ");
    }

    @Test
    void invalidBulkItemsFailAndTheOthersAreWritten() {
        JsonNode response = rest.post("/_bulk?refresh=true", """
                {"index": {"_index": "good", "_id": "b1"}}
                {"text": "fine", "number": 1}
                {"index": {"_index": "good", "_id": "b2"}}
                {"number": "many"}
                {"index": {"_index": "good", "_id": "b3"}}
                {"text": "cut off
                {"index": {"_index": "Not A Name", "_id": "b4"}}
                {"text": "nowhere"}
                {"create": {"_index": "good", "_id": "1"}}
                {"text": "is there already"}
                {"index": {"_index": "good", "_id": "b6", "if_seq_no": 12345, "if_primary_term": 1}}
                {"text": "somebody else's"}
                {"delete": {"_index": "good", "_id": "b7"}}
                {"index": {"_index": "good", "_id": "b8"}}
                {"text": "fine as well"}
                """);
        assertThat(response.get("errors").asBoolean()).isTrue();
        List<Integer> statuses = Stream.iterate(0, i -> i + 1)
                .limit(8)
                .map(i -> response.get("items")
                        .get(i)
                        .iterator()
                        .next()
                        .get("status")
                        .asInt())
                .toList();
        assertThat(statuses).containsExactly(201, 400, 400, 400, 409, 409, 404, 201);
        assertThat(rest.get("/good/_doc/b1").get("found").asBoolean()).isTrue();
        assertThat(rest.get("/good/_doc/b8").get("found").asBoolean()).isTrue();
    }

    @Test
    void fieldNamesAndIdsMayHaveSpecialCharacters() {
        for (String name : List.of("clnt/finagle.version", "a/terms", "/", "%", "\u00e9", "\\u0000", "\\n", "i/a")) {
            rest.post("/names/_doc?refresh=true", "{\"" + name + "\": \"" + name + "\"}");
        }
        rest.put("/names/_doc/a%2Fb%0A%00?refresh=true", "{\"clnt/finagle.version\": \"6.45.0\"}");
        assertThat(rest.get("/names/_doc/a%2Fb%0A%00").get("found").asBoolean()).isTrue();
        rest.post("/names/_flush", "");
        rest.post("/names/_forcemerge?max_num_segments=1", "");
        JsonNode found = rest.search("names", """
                {"query": {"term": {"clnt/finagle.version.keyword": "6.45.0"}}, \
                "aggs": {"versions": {"terms": {"field": "clnt/finagle.version.keyword"}}}}""");
        assertThat(found.at("/hits/total/value").asInt()).isEqualTo(1);
        assertThat(found.at("/aggregations/versions/buckets/0/key").asString()).isEqualTo("6.45.0");
        assertThat(rest.search("names", "{}").at("/hits/total/value").asInt()).isEqualTo(9);
        rest.ok("DELETE", "/names", "");
    }

    @Test
    void aDocumentOfAHundredMegabytesIsRejectedBeforeItIsRead() throws Exception {
        Path document = Files.createTempFile("large", ".json");
        try {
            Files.writeString(document, "{\"text\": \"" + "long ".repeat(21 << 20) + "\"}");
            HttpRequest request = HttpRequest.newBuilder(URI.create(rest.base() + "/good/_doc/large"))
                    .timeout(Duration.ofSeconds(60))
                    .header("Content-Type", "application/json")
                    .PUT(HttpRequest.BodyPublishers.ofFile(document))
                    .build();
            try (HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
                assertThat(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .statusCode())
                        .isEqualTo(413);
            } catch (IOException e) {
                // The server may close the connection before the client has read the response.
                assertThat(e).isNotInstanceOf(java.net.http.HttpTimeoutException.class);
            }
        } finally {
            Files.delete(document);
        }
        assertThat(rest.send("GET", "/good/_doc/large", "").status()).isEqualTo(404);
    }

    @Test
    void badRequestsLeakNoMemoryAndChangeNoDocuments() throws IOException {
        List<Object[]> bad = requests().map(Arguments::get).toList();
        int rounds = Suite.volume(5, 25);
        sendAll(bad, rounds / 5);
        long coordinator = resident("coordinator-0");
        long node = resident("data-node-0");
        sendAll(bad, rounds);
        long more = resident("coordinator-0") - coordinator;
        long moreOnNode = resident("data-node-0") - node;
        System.out.printf(
                "%d bad requests: coordinator %+d MB resident, data node %+d MB%n",
                bad.size() * rounds, more, moreOnNode);
        // The heaps of 512 and 256 MB may grow before they are collected. A leak per request would exceed these limits.
        assertThat(more).isLessThan(256);
        assertThat(moreOnNode).isLessThan(128);
        JsonNode found = rest.search("good", "{\"query\": {\"match\": {\"text\": \"good\"}}}");
        assertThat(found.at("/hits/total/value").asInt()).isEqualTo(2);
        assertThat(rest.get("/_cluster/health").get("status").asString()).isEqualTo("green");
    }

    private static void sendAll(List<Object[]> requests, int times) {
        for (int i = 0; i < times; i++) {
            for (Object[] request : requests) {
                int status = rest.send((String) request[0], (String) request[1], (String) request[2])
                        .status();
                assertThat(status).isBetween(400, 499);
            }
        }
    }

    /** Resident memory in megabytes. */
    private static long resident(String node) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + cluster.pid(node) + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
                .findFirst()
                .orElseThrow();
    }
}
