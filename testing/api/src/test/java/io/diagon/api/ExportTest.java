package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class ExportTest extends SharedClusterTest {
    private static final int DOCUMENTS = Suite.volume(3000, 100_000);
    private static final String FIELDS = "\"n\", \"k\", \"o.d\", \"at\", \"ip\", \"text\"";

    /** The rows of {@link #FIELDS} in the index {@code many}, by {@code n}. */
    private static final Map<Integer, String> model = new TreeMap<>();

    @BeforeAll
    static void fillIndex() {
        rest.put("/many", """
            {"settings": {"number_of_shards": 2}, "aliases": {"low": {"filter": {"range": {"n": {"lt": 500}}}}},
             "mappings": {"properties": {"k": {"type": "keyword"}, "at": {"type": "date"}, "ip": {"type": "ip"},
               "o.d": {"type": "double"}, "parts": {"type": "nested"}}}}""");
        Random random = new Random(Suite.seed());
        StringBuilder bulk = new StringBuilder();
        for (int n = 0; n < DOCUMENTS; n++) {
            String k = random.nextInt(5) == 0 ? null : "ü".repeat(random.nextInt(200));
            Double d = random.nextInt(5) == 0 ? null : random.nextGaussian();
            long at = random.nextLong(1L << 40, 1L << 41);
            bulk.append("""
                {"index": {"_id": %d}}
                {"n": %s, "k": %s, "o": {"d": %s}, "at": %d, "ip": "::ffff:1.2.3.%d", "text": "w %1$d", "parts": [{}]}
                """.formatted(
                            n, n == DOCUMENTS / 3 ? List.of(n) : n, k == null ? null : '"' + k + '"', d, at, n % 9));
            model.put(n, Arrays.asList(n, k, d, at, "1.2.3." + n % 9, "w " + n).toString());
            if (n % 1000 == 999) {
                int deleted = n - random.nextInt(999);
                model.remove(deleted);
                rest.bulk("/many/_bulk?refresh", bulk + "{\"delete\": {\"_id\": " + deleted + "}}\n");
                bulk.setLength(0);
            }
        }
    }

    private static InputStream open(String path, String body) throws IOException {
        HttpURLConnection call =
                (HttpURLConnection) URI.create(rest.base() + path).toURL().openConnection();
        call.setRequestProperty("Content-Type", "application/json");
        call.setRequestProperty("Accept-Encoding", "gzip");
        call.setDoOutput(true);
        call.getOutputStream().write(body.getBytes(UTF_8));
        if (call.getResponseCode() != 200) {
            throw new AssertionError(new String(call.getErrorStream().readAllBytes(), UTF_8));
        }
        return call.getInputStream();
    }

    private record Table(String schema, List<String> rows) {}

    private static Table read(InputStream in) throws IOException {
        try (BufferAllocator allocator = new RootAllocator();
                ArrowStreamReader reader = new ArrowStreamReader(in, allocator)) {
            VectorSchemaRoot batch = reader.getVectorSchemaRoot();
            List<String> rows = new ArrayList<>();
            while (reader.loadNextBatch()) {
                IntStream.range(0, batch.getRowCount())
                        .forEach(row -> rows.add(batch.getFieldVectors().stream()
                                .map(vector -> vector.getObject(row))
                                .toList()
                                .toString()));
            }
            assertThat(batch.getSchema().getCustomMetadata()).containsEntry("diagon.rows", "" + rows.size());
            return new Table(batch.getSchema().getFields().toString(), rows);
        }
    }

    private static Table export(String indices, String body) throws IOException {
        return read(open(indices + "/_export", body));
    }

    private static String pointInTime(String indices) {
        return "\"pit\": {\"id\": "
                + rest.post(indices + "/_search/point_in_time?keep_alive=1m", "")
                        .get("pit_id") + "}";
    }

    private static void assertRows(List<String> rows, Predicate<Integer> filter) {
        assertThat(rows.stream().sorted().toList())
                .isEqualTo(model.keySet().stream()
                        .filter(filter)
                        .map(model::get)
                        .sorted()
                        .toList());
    }

    @Test
    void slicesOfSmallPagesHaveEachMatchOfTheirPointInTimeOnce() throws Exception {
        String pit = pointInTime("/many");
        rest.put("/many/_doc/late?refresh", "{\"n\": 77}");
        rest.put("/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": \"6mb\"}}");
        try {
            for (int max : List.of(1, 2, 5)) {
                List<String> rows = new ArrayList<>();
                for (int id = 0; id < max; id++) {
                    rows.addAll(export("", """
                        {%s, "slice": {"id": %d, "max": %d}, "fields": [%s], "query": {"range": {"n": {"gt": 9}}}}
                        """.formatted(pit, id, max, FIELDS)).rows);
                }
                assertRows(rows, n -> n > 9);
            }
        } finally {
            rest.put("/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": null}}");
            send("DELETE", "/many/_doc/late?refresh", "");
        }
    }

    @Test
    void anAliasAndASizeLimitTheRows() throws Exception {
        assertRows(export("/low", "{\"fields\": [" + FIELDS + "]}").rows, n -> n < 500);
        assertRows(export("", "{" + pointInTime("/low") + ", \"fields\": [" + FIELDS + "]}").rows, n -> n < 500);
        assertThat(export("/many", "{\"fields\": []}").rows).hasSize(model.size());
        for (int size : List.of(0, 7, 2000)) {
            for (String field : List.of("_id", "at")) {
                assertThat(Set.copyOf(
                                export("/many", "{\"fields\": \"%s\", \"size\": %d}".formatted(field, size)).rows))
                        .hasSize(size);
            }
        }
        assertThat(export("/none*", "").rows).isEmpty();
    }

    @Test
    void fieldsHaveTheValuesOfTheirSourcesInATypeForAllIndices() throws Exception {
        rest.put("/types-1", """
            {"mappings": {"dynamic": false, "properties": {"a": {"type": "keyword", "ignore_above": 1},
              "b": {"type": "byte"}, "c": {"type": "date", "format": "yyyy-MM-dd"}, "d": {"type": "unsigned_long"},
              "e": {"type": "float"}, "f": {"type": "knn_vector", "dimension": 2}, "g": {"type": "nested"},
              "h": {"type": "boolean"}, "same": {"type": "alias", "path": "b"}}}}""");
        rest.put("/types-2", """
            {"mappings": {"properties": {"b": {"type": "keyword"}, "c": {"type": "date_nanos"}}}}""");
        index("types-1", List.of("""
            {"a": ["zz", null, "b", "b"], "b": "7", "c": "1970-01-02", "d": 18446744073709551615, "e": 4.99,
             "f": [1, 0.5], "g": {"x": 1}, "h": [true], "late": 1.10 /* unmapped */}"""));
        index("types-2", List.of("""
            {"b": "x", "c": "1970-01-01T00:00:00.000000001Z", "d": -1, "e": 9007199254740993, "g": "text"}"""));

        Table one = export("/types-1", "{\"fields\": [\"*\", \"-_source\", \"same\"], \"arrays\": \"a\"}");
        assertThat(one.schema).isEqualTo("""
            [a: List<item: Utf8>, b: Int(32, true), c: Timestamp(MILLISECOND, UTC), d: Decimal(20, 0, 128), \
            e: FloatingPoint(SINGLE), f: List<item: FloatingPoint(SINGLE)>, g: Utf8, h: Bool, same: Int(32, true)]""");
        assertThat(one.rows).containsExactly("""
            [["zz",null,"b","b"], 7, 86400000, 18446744073709551615, 4.99, [1.0,0.5], [{"x":1}], true, 7]""");
        assertThat(export("/types-*", "{\"fields\": [\"_index\", \"b\", \"c\", \"d\", \"g\", \"h\"]}").rows)
                .containsExactly(
                        "[types-1, 7, 86400000000000, 18446744073709551615, [{\"x\":1}], true]",
                        "[types-2, x, 1, -1, \"text\", null]");
        assertThat(send("GET", "/types-1/_export?format=ndjson", ""))
                .startsWith("{\"_index\":\"types-1\",\"_id\":\"0\",\"_source\":{\"a\":")
                .endsWith("\"late\":1.10}}\n")
                .hasLineCount(1);
        assertThat(send("POST", "/types-1/_export?format=ndjson", "{\"fields\": [\"c\", \"e\", \"h\"]}"))
                .isEqualTo("{\"c\":\"1970-01-02T00:00:00Z\",\"e\":4.99,\"h\":[true]}\n");
        assertBadRequest("GET", "/types-1/_export", "", "[arrays] must name it [a]");
        assertBadRequest("POST", "/types-*/_export", "{\"fields\": \"e\"}", "exactly [e: 9007199254740993]");

        rest.put("/types-1/_mapping", "{\"properties\": {\"late\": {\"type\": \"double\"}}}");
        assertThat(export("/types-1", "{\"fields\": \"late\"}").rows).containsExactly("[1.1]");
    }

    @Test
    void columnsEqualTheValuesOfHits() throws Exception {
        Random random = new Random(Suite.seed());
        Map<String, Supplier<Object>> types = new TreeMap<>(Map.of(
                "boolean",
                random::nextBoolean,
                "integer",
                random::nextInt,
                "long",
                random::nextLong,
                "float",
                () -> (float) random.nextGaussian(),
                "double",
                random::nextGaussian,
                "date",
                () -> Instant.ofEpochMilli(random.nextLong(-1L << 40, 1L << 40)),
                "date_nanos",
                () -> Instant.EPOCH.plusNanos(random.nextLong(1L << 60)),
                "keyword",
                () -> "é".repeat(random.nextInt(3) * random.nextInt(9))));
        ObjectNode index = JsonMapper.shared().createObjectNode();
        types.keySet()
                .forEach(
                        type -> index.withObject("/mappings/properties/" + type).put("type", type));
        rest.put("/plain", index.toString());
        for (int percent : List.of(100, 0, 70)) { // of the documents of a segment have each field
            StringBuilder bulk = new StringBuilder();
            for (int i = 0; i < 101; i++) {
                ObjectNode source = index.objectNode();
                types.keySet().stream()
                        .filter(_ -> random.nextInt(100) < percent)
                        .forEach(type -> source.put(type, types.get(type).get().toString()));
                bulk.append("{\"index\": {}}\n" + source + "\n");
            }
            rest.bulk("/plain/_bulk?refresh", bulk.toString());
        }
        for (String arrays : List.of("[]", "[\"*\"]")) {
            String body = "{\"fields\": [%s\"_index\", \"*\"], \"arrays\": " + arrays + "}";
            assertThat(export("/plain", body.formatted("")).rows.stream().map(row -> "[null, " + row.substring(1)))
                    .hasSize(303)
                    .containsExactlyInAnyOrderElementsOf(export("/plain", body.formatted("\"_routing\", ")).rows);
        }
    }

    @Test
    void aLongTextInManyRowsTakesSeveralBatches() throws Exception {
        createLarge("/long");
        try (BufferAllocator allocator = new RootAllocator(8 << 20);
                ArrowStreamReader reader =
                        new ArrowStreamReader(open("/long/_export", "{\"fields\": \"k\"}"), allocator)) {
            int rows = 0;
            while (reader.loadNextBatch()) {
                rows += reader.getVectorSchemaRoot().getRowCount();
            }
            assertThat(rows).isEqualTo(701);
        }
    }

    @Test
    void aBadRequestHasAStatus() {
        assertBadRequest("POST", "/many/_export", "{\"fields\": [\"nn\"]}", "no index maps the field [nn]");
        assertBadRequest("POST", "/many/_export", "{\"sort\": \"n\"}", "sort");
        assertBadRequest("POST", "/many/_export", "{\"slice\": {\"id\": 0, \"max\": 2}}", "needs a [pit]");
        assertBadRequest("POST", "/many/_export", "{\"query\": {\"term\": {\"n\": \"x\"}}}", "x");
        assertBadRequest("POST", "/many/_export?format=csv", "", "must be arrow or ndjson");
    }

    /** Its export is larger than the buffers of the sockets. The last document has several values. */
    private static void createLarge(String name) {
        String value = "x".repeat(30_000);
        rest.put(name, """
            {"mappings": {"properties": {"k": {"type": "constant_keyword", "value": "%s"}}}}""".formatted(value));
        rest.bulk(
                name + "/_bulk?refresh",
                "{\"index\": {}}\n{\"n\": 1}\n".repeat(700) + "{\"index\": {}}\n{\"n\": [1, 2]}\n");
    }

    @Test
    void aLateFailureBreaksTheResponseAndASavedCopy() throws Exception {
        createLarge("/broken");
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        try (InputStream in = open("/broken/_export", "")) {
            assertThatThrownBy(() -> in.transferTo(saved)).isInstanceOf(IOException.class);
        }
        byte[] bytes = saved.toByteArray();
        assertThatThrownBy(() -> read(new ByteArrayInputStream(bytes))).isInstanceOf(IOException.class);
        assertThat(new String(bytes, bytes.length - 200, 200, UTF_8))
                .contains("\nexport failed: ")
                .endsWith("[n]");
    }

    @Test
    void anExportWaitsForItsReaderUntilItIsCancelled() throws Exception {
        createLarge("/stalled");
        try (InputStream in = open("/stalled/_export?format=ndjson", "{\"fields\": \"*\"}")) {
            assertThat(send("POST", "/_tasks/_cancel?actions=*export", "")).contains("indices:data/read/export");
            assertThatThrownBy(in::readAllBytes).isInstanceOf(IOException.class);
        }
        await("/stalled/_stats/search", "/_all/total/search/open_contexts", "0");
        Poll.until("the task ends", () -> !rest.text("GET", "/_tasks", "").contains("export"));
    }

    @Test
    void aQueryReturnsAllItsRowsAsArrow() throws Exception {
        rest.put("/_cluster/settings", "{\"transient\": {\"plugins.query.size_limit\": 5}}");
        Table table = read(open(
                "/_plugins/_sql?format=arrow",
                SqlTest.body("SELECT ip, COUNT(*) c, MAX(at) t, DATE('1970-01-03') d FROM many GROUP BY ip")
                        .toString()));
        assertThat(table.schema)
                .isEqualTo("[ip: Utf8, c: Int(64, true), t: Timestamp(MICROSECOND, UTC), d: Date(DAY)]");
        assertThat(table.rows).hasSize(9).allMatch(row -> row.matches("\\[1.2.3.\\d, \\d+, \\d{13}000, 2]"));
        assertThat(read(open(
                                "/_plugins/_ppl?format=arrow",
                                SqlTest.body("source=many | fields n").toString()))
                        .rows)
                .hasSize(model.size())
                .contains("[[0]]");
    }

    /** Only the real command shows that Parquet works without Hadoop. */
    @Test
    @Tag("full")
    void theCommandLeavesACompleteFileOrNone(@TempDir Path directory) throws Exception {
        createLarge("/odd");
        assertThat(command(1, "odd", directory.resolve("odd.parquet"))).contains("[arrays] must name it [n]");
        assertThat(directory).isEmptyDirectory();
        command(0, "many", directory.resolve("many.ndjson"));
        assertThat(Files.readAllLines(directory.resolve("many.ndjson"))).hasSize(model.size());
        command(0, "many", directory.resolve("many.parquet"));
        assertThat(Files.readAllBytes(directory.resolve("many.parquet"))).endsWith("PAR1".getBytes(UTF_8));
    }

    private static String command(int status, String indices, Path file) throws Exception {
        Process process = new ProcessBuilder(
                        Repository.ROOT + "/bin/diagon", "export", "--url", rest.base(), indices, file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }
}
