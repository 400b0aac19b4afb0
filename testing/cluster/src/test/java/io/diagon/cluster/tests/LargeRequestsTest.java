package io.diagon.cluster.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No large request of a reader or a writer ends a process, gets status 500, or keeps another user from searching. The
 * nodes stay within the memory limits of the chart. The file has over 400 lines because the generator and the fixed
 * cases share one cluster and its users.
 */
@Tag("full")
class LargeRequestsTest {
    private static final int REQUESTS = Integer.getInteger("large.requests", 2000);
    private static final long REQUESTS_PER_SEED = 1_000_000;
    private static final int CLIENTS = Integer.getInteger("large.clients", 64);
    private static final int MEBIBYTES = 1536;
    /** The texts of a body take several times its bytes in the heap of this test. */
    private static final Semaphore TEXT_BYTES = new Semaphore(48 << 20);

    private static final Queue<String> RUNNING = new ConcurrentLinkedQueue<>();
    private static final String PASSWORD = "a password for tests";
    private static final String API = "/_plugins/_security/api/";
    private static final Pattern CHOICE = Pattern.compile("<([^<>]*\\|[^<>]*)>");

    private static LocalCluster cluster;
    private static RestClient admin;
    private static RestClient reader;
    private static RestClient writer;
    private static RestClient other;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.startLikeTheChart(
                Boolean.getBoolean(PlantedFaults.NO_ACCOUNTS)
                        ? PlantedFaults.install(directory) + " -D" + PlantedFaults.NO_ACCOUNTS + "=true"
                        : "");
        admin = cluster.rest();
        // An endless sort takes minutes to fill the whole spill directory.
        admin.put("/_cluster/settings", "{\"persistent\": {\"plugins.query.spill_limit\": \"200mb\"}}");
        reader = user(
                "reader",
                "\"indices:data/read/*\"",
                "books*",
                "\"indices:data/read/*\", \"indices:admin/analyze\", \"indices:admin/validate/*\"");
        writer = user(
                "writer",
                "\"indices:*\", \"cluster:admin/ingest/pipeline/simulate\", \"cluster:monitor/*\", "
                        + "\"cluster:admin/opensearch/sql\", \"cluster:admin/opensearch/ppl\"",
                "books*",
                "\"*\"");
        other = user("other", "", "small", "\"read\", \"write\"");
        admin.bulk("/small/_bulk?refresh=true", new Corpus(1).bulk(0, 1000));
        fill();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static RestClient user(String name, String onCluster, String indices, String onIndices) {
        admin.put(API + "roles/" + name, """
            {"cluster_permissions": [%s], "index_permissions": [{"index_patterns": ["%s"], \
            "allowed_actions": [%s]}]}""".formatted(onCluster, indices, onIndices));
        admin.put(API + "internalusers/" + name, "{\"password\": \"" + PASSWORD + "\"}");
        admin.put(API + "rolesmapping/" + name, "{\"users\": [\"" + name + "\"]}");
        return new RestClient(admin.base(), new RestClient.Login(cluster.admin().tls(), name, PASSWORD));
    }

    /** The writer deletes, closes and clutters the index, so it is made anew from time to time. */
    private static void fill() {
        admin.send("DELETE", "/books*?expand_wildcards=all", "");
        requests("large-requests.txt").stream().limit(3).forEach(line -> send(admin, line));
    }

    private static List<String> requests(String file) {
        String module = file.equals("routes.txt")
                ? "api/src/test/resources/io/diagon/api/"
                : "cluster/src/test/resources/io/diagon/cluster/tests/";
        return Repository.read(Repository.ROOT.resolve("testing/" + module + file))
                .lines()
                .filter(line -> line.matches("(<|[A-Z]{3,}).* .*"))
                .toList();
    }

    private static RestClient.Response send(RestClient client, String line) {
        String[] parts = (line + " ").split(" ", 3);
        return client.send(parts[0], parts[1], parts[2].strip().replace("\\n", "\n"));
    }

    static LongStream seeds() {
        return LongStream.range(0, Integer.getInteger("large.seeds", 10)).map(number -> Suite.seed() + number);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void largeRequestsHarmNobodyElse(long seed) throws InterruptedException {
        List<String> routes = requests("routes.txt");
        List<String> bodies = requests("large-requests.txt");
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        Map<Integer, Integer> statuses = new ConcurrentSkipListMap<>();
        AtomicInteger next = new AtomicInteger();
        List<Thread> clients = IntStream.range(0, CLIENTS)
                .mapToObj(_ -> Thread.ofPlatform().start(() -> {
                    for (int n;
                            (n = next.getAndIncrement()) < REQUESTS
                                    && cluster.crashedNodes().isEmpty(); ) {
                        Random random = new Random(new SplittableRandom(seed * REQUESTS_PER_SEED + n).nextLong());
                        List<String> from = random.nextInt(3) == 0 ? routes : bodies;
                        statuses.merge(
                                sendEnlarged(n, from.get(random.nextInt(from.size())), random, failures),
                                1,
                                Integer::sum);
                    }
                }))
                .toList();
        List<Long> millis = new ArrayList<>();
        List<Long> writeMillis = new ArrayList<>();
        Map<String, Long> peakMebibytes = new TreeMap<>();
        while (clients.stream().anyMatch(Thread::isAlive)
                && (failures.isEmpty() || cluster.crashedNodes().isEmpty())) {
            long start = System.nanoTime();
            RestClient.Response small = other.send(
                    "POST", "/small/_search", "{\"query\": {\"match\": {\"body\": \"w" + millis.size() % 100 + "\"}}}");
            millis.add((System.nanoTime() - start) / 1_000_000);
            cluster.anonymousMemory().forEach((node, used) -> {
                if (used >= MEBIBYTES && used > peakMebibytes.getOrDefault(node, 0L)) {
                    System.out.printf("%s uses %d MiB during %s%n", node, used, RUNNING);
                }
                peakMebibytes.merge(node, used, Math::max);
            });
            if (millis.size() % 1000 == 0) {
                System.out.printf(
                        "%d requests; %d of the other user's %d searches took 100 ms or more%n",
                        next.get(), millis.stream().filter(each -> each >= 100).count(), millis.size());
            }
            if (small.status() != 200) {
                System.out.println("the other user got " + small);
                failures.add("the other user got " + small);
            }
            start = System.nanoTime();
            RestClient.Response write = other.send("PUT", "/small/_doc/" + millis.size() % 1000, "{\"body\": \"w1\"}");
            writeMillis.add((System.nanoTime() - start) / 1_000_000);
            if (write.status() >= 300) {
                failures.add("a write of the other user got " + write);
            }
            Thread.sleep(50);
        }
        Collections.sort(millis);
        Collections.sort(writeMillis);
        System.out.printf(
                "statuses %s; the other user's %d searches: p50 %d ms, p99 %d ms, max %d ms; "
                        + "writes: p99 %d ms; most MiB %s%n",
                statuses,
                millis.size(),
                millis.get(millis.size() / 2),
                millis.get(millis.size() * 99 / 100),
                millis.getLast(),
                writeMillis.get(writeMillis.size() * 99 / 100),
                peakMebibytes);

        assertThat(cluster.crashedNodes()).isEmpty();
        assertThat(failures).isEmpty();
        assertThat(peakMebibytes)
                .allSatisfy((node, used) -> assertThat(used).isLessThan(node.startsWith("master") ? 512 : MEBIBYTES));
    }

    /** Returns the status; 0 if the connection was closed, as for a body that is refused before its end. */
    private static int sendEnlarged(int number, String template, Random random, Queue<String> failures) {
        if (number % 100 == 99) {
            fill();
        }
        String line = CHOICE.matcher(template).replaceAll(choice -> {
            String[] options = choice.group(1).split("\\|", -1);
            return Matcher.quoteReplacement(options[random.nextInt(options.length)]);
        });
        String[] parts = (line + " ").split(" ", 3);
        String path = parts[1].replaceAll("[{}$]", "");
        String body = parts[2].strip().replace("\\n", "\n");
        // Each doubling of the size is equally likely up to 1 MB. One request in thirty has up to 32 MB.
        int bytes = 1 << (random.nextInt(30) == 0 ? random.nextInt(21, 26) : random.nextInt(10, 21));
        Enlarger enlarger = new Enlarger(random, bytes);
        if (body.isEmpty()) {
            String longer = URLEncoder.encode(new Enlarger(random, Math.min(bytes, 1000)).text("books"), UTF_8);
            path = path.replaceFirst("books", longer.replace("+", "%20"));
        }
        EncodedBody encoded;
        TEXT_BYTES.acquireUninterruptibly(bytes);
        try {
            if (body.contains("«")) {
                body = enlarger.query(body);
            } else if (!body.isEmpty()) {
                body = body.endsWith("\n") ? enlarger.lines(body) : enlarger.json(body);
            }
            encoded = EncodedBody.of(body, random);
            body = encoded.format() + ' ' + shorten(body);
        } finally {
            TEXT_BYTES.release(bytes);
        }
        boolean reads =
                path.matches(".*(search|count|get|explain|validate|analyze|termvectors).*") && random.nextBoolean();
        String shown = "request " + number + ": " + parts[0] + ' ' + shorten(path) + ' ' + body;
        long start = System.nanoTime();
        RUNNING.add(shown);
        try {
            RestClient.Response response =
                    (reads ? reader : writer).sendAndDiscard(parts[0], path, encoded.bytes(), encoded.headers());
            if (response.status() == 500) {
                System.out.println(shown + " got " + shorten(response.text()));
                failures.add("request " + number + " got status 500");
            }
            return response.status();
        } catch (UncheckedIOException closed) {
            System.out.println(shown + " failed: " + closed.getMessage());
            return 0;
        } finally {
            RUNNING.remove(shown);
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(CLIENTS / 2)) {
                System.out.println((System.nanoTime() - start) / 1_000_000_000 + " s for " + shown);
            }
        }
    }

    private static String shorten(String text) {
        return (text.length() <= 500
                        ? text
                        : text.substring(0, 350) + "…[" + text.length() + "]…" + text.substring(text.length() - 150))
                .replace("\n", "\\n");
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource
    void isRefused(String path, String body) {
        fill();

        RestClient.Response response = admin.send("POST", path, body);

        assertThat(response.status()).isIn(200, 400, 429); // a shard or a simulated document fails within a 200
        assertThat(response.text()).contains("\"reason\"");
        assertThat(cluster.crashedNodes()).isEmpty();
    }

    static Stream<Arguments> isRefused() {
        String search = "/books/_search";
        String simulate = "/_ingest/pipeline/_simulate";
        String pipeline = "{\"pipeline\": {\"processors\": [%s]}, \"docs\": [{\"_source\": {\"a\": %s}}]}";
        return Stream.of(
                arguments(search, """
                    {"script_fields": {"a": {"script": "String s='a';for(int i=0;i<20;i++){s+=s} def b=new \
                    DateTimeFormatterBuilder();\
                    for(int i=0;i<1000;i++){b.appendLiteral(s)} b.toFormatter().format(Instant.EPOCH).length()"}}}"""),
                arguments(search, """
                    {"aggs": {"h": {"histogram": {"field": "n", "interval": 1, "extended_bounds": {"min": 0, \
                    "max": 60000}}, "aggs": {%s}}}}\
                    """.formatted(repeated(300, "\"m%d\": {\"max\": {\"field\": \"n\"}}"))),
                arguments(
                        search,
                        "{\"query\": {\"simple_query_string\": {\"query\": \"%s\", \"fields\": [%s]}}}"
                                .formatted("a* ".repeat(5000), repeated(1000, "\"f%d\""))),
                arguments(
                        search,
                        "{\"query\": {\"geo_shape\": {\"area\": {\"shape\": \"LINESTRING(%s1 1)\"}}}}"
                                .formatted("1 1,".repeat(3_000_000))),
                arguments(
                        simulate,
                        pipeline.formatted(
                                "{\"split\": {\"field\": \"a\", \"separator\": \",\"}}",
                                '"' + "a,".repeat(9_000_000) + '"')),
                arguments(
                        simulate,
                        pipeline.formatted(
                                repeated(25, "{\"set\": {\"field\": \"a.b%d\", \"copy_from\": \"a\"}}"), "{}")),
                arguments(
                        simulate,
                        pipeline.formatted(
                                "{\"grok\": {\"field\": \"a\", \"patterns\": [\"%{P30}\"], "
                                        + "\"pattern_definitions\": {\"P0\": \"a\", "
                                        + IntStream.range(0, 30)
                                                .mapToObj(i ->
                                                        "\"P" + (i + 1) + "\": \"" + ("%{P" + i + "}").repeat(2) + '"')
                                                .collect(Collectors.joining(","))
                                        + "}}}",
                                "\"a\"")),
                arguments(
                        search,
                        "{\"query\": {\"simple_query_string\": {\"query\": \"%s\"}}}".formatted("a ".repeat(1 << 20))),
                arguments(
                        search,
                        "{\"query\": {\"simple_query_string\": {\"query\": \"%s\", \"fields\": [\"%s\"]}}}"
                                .formatted("a ".repeat(1000), "f".repeat(65_000))),
                arguments(simulate, pipeline.formatted(repeated(200_000, "{\"unknown%d\": {}}"), "{}")),
                arguments(
                        simulate,
                        pipeline.formatted(
                                repeated(
                                        30_000,
                                        "{\"grok\": {\"field\": \"a\", \"patterns\": [\"%%{COMBINEDAPACHELOG}\"]}}"),
                                "{}")),
                arguments(search, "{\"sort\": [" + repeated(200_000, "\"n\"") + "]}"),
                arguments(
                        search,
                        "{\"query\": {\"match_phrase\": {\"title\": {\"query\": \"%s\", \"slop\": 2}}}}"
                                .formatted("fox ".repeat(500_000))),
                arguments(search, "{\"sort\": \"" + "a".repeat(95_000_000) + "\"}"),
                arguments(search, "{\"query\": {\"script\": {\"script\": \"" + "a".repeat(30 << 20) + "\"}}}"),
                arguments("/books/_doc", "{\"day\": \"" + "(".repeat(32 << 20) + "\"}"),
                arguments("/books/_termvectors", "{\"doc\": {\"title\": \"" + "a ".repeat(5_000_000) + "\"}}"),
                arguments(
                        "/books/_analyze",
                        "{\"tokenizer\": \"keyword\", \"text\": \"a\", \"char_filter\": [%s]}"
                                .formatted(repeated(40, "{\"type\": \"mapping\", \"mappings\": [\"a=>aaaa\"]}"))),
                arguments(
                        "/books/_mapping",
                        "{\"properties\": {" + repeated(500_000, "\"f%d\": {\"type\": \"long\"}") + "}}"));
    }

    private static String repeated(int times, String format) {
        return IntStream.range(0, times).mapToObj(format::formatted).collect(Collectors.joining(","));
    }

    /** Each flood is more than the memory or the queue for its kind of request. */
    @ParameterizedTest(name = "{0} clients: {1} {2}")
    @CsvSource(delimiter = '|', textBlock = """
        60  | /books-large/_search  | {"size": 20}
        600 | /books-large/_search  | {"_source": false, \
        "script_fields": {"a": {"script": "int n; for (int i = 0; i < 900000; i++) n += i; n"}}}
        600 | /books-large/_update/1 | {"script": "ctx._source.n = 1"}
        """)
    void clientsThatNeverReadLeaveAShareToAnotherUser(int clients, String path, String body) throws IOException {
        fill();
        writer.put("/books-large", "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {\"dynamic\": false}}");
        IntStream.range(0, 20)
                .forEach(id -> writer.put(
                        "/books-large/_doc/" + id + "?refresh=true", "{\"a\": \"" + "x".repeat(1 << 19) + "\"}"));
        RestClient.Login login = new RestClient.Login(cluster.admin().tls(), "writer", PASSWORD);
        URI address = URI.create(admin.base());
        String request = ("POST %s HTTP/1.1\r\nHost: a\r\nAuthorization: %s\r\nContent-Type: application/json\r\n"
                        + "Content-Length: %d\r\n\r\n%s")
                .formatted(path, login.header(), body.length(), body);
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < clients) {
                SSLSocket socket =
                        (SSLSocket) login.tls().getSocketFactory().createSocket(address.getHost(), address.getPort());
                sockets.add(socket);
                socket.startHandshake();
            }
            for (Socket socket : sockets) {
                socket.getOutputStream().write(request.getBytes(UTF_8));
            }
            for (int round = 0; round < 20; round++) {
                assertThat(other.search(
                                        "small",
                                        "{\"size\": 1000, \"script_fields\": {\"a\": {\"script\": "
                                                + "\"1\"}}, \"_source\": true}")
                                .at("/hits/hits"))
                        .hasSize(1000);
                other.post("/small/_update/1", "{\"script\": \"ctx._source.round = 1\"}");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        assertThat(cluster.crashedNodes()).isEmpty();
    }

    @Test
    void smallRequestsThatExpandAreRefusedOrDoneInParts() {
        fill();
        String zeros = "0,".repeat(4_000_000) + "0";
        assertThat(other.send("POST", "/_msearch", "{\"routing\": [" + zeros + "]}\n{}\n")
                        .status())
                .isIn(403, 429);
        assertThat(reader.send("POST", "/_msearch", "{\"routing\": [" + zeros + "]}\n{}\n")
                        .status())
                .isIn(200, 429);
        String wrapped =
                Base64.getEncoder().encodeToString(("{\"terms\": {\"tag\": [" + zeros + "]}}").getBytes(UTF_8));
        assertThat(reader.send("POST", "/books/_search", "{\"query\": {\"wrapper\": {\"query\": \"" + wrapped + "\"}}}")
                        .status())
                .isEqualTo(429);
        assertThat(writer.send("POST", "/books/_bulk", "{\"index\":{}}\n{}\n".repeat(1_500_000))
                        .status())
                .isEqualTo(429);

        writer.put("/books-large", "{\"settings\": {\"number_of_replicas\": 0}, \"mappings\": {\"dynamic\": false}}");
        writer.put("/books-large/_doc/zeros", "{\"a\": [" + zeros + "]}");
        assertThat(reader.send("POST", "/books/_search", """
            {"query": {"terms": {"tag": {"index": "books-large", "id": "zeros", \
            "path": "a"}}}}""").status()).isEqualTo(429);
        writer.put("/books-large/_doc/names", "{" + repeated(1000, "\"" + "a".repeat(1000) + "%d\": 1") + "}");
        assertThat(writer.send(
                                "POST",
                                "/books-large/_update/names",
                                "{\"doc\": {}, \"_source\": [" + repeated(1000, "\"*" + "a".repeat(500) + "b%d\"")
                                        + "]}")
                        .text())
                .contains("too many or too long");
        writer.put("/books-large/_doc/1", "{\"a\": \"" + "x".repeat(1 << 20) + "\"}");
        writer.bulk(
                "/books-large/_bulk",
                IntStream.range(0, 500)
                        .mapToObj("{\"update\": {\"_id\": \"1\"}}\n{\"doc\": {\"n\": %d}}\n"::formatted)
                        .collect(Collectors.joining()));
        assertThat(reader.get("/books-large/_doc/1?_source=n").at("/_source/n").asInt())
                .isEqualTo(499);
        assertThat(writer.send("PUT", "/books-large/_doc/2", "{\"a\": \"" + "x".repeat(60 << 20) + "\"}")
                        .status())
                .isIn(201, 429);
        writer.put("/books-large/_doc/2", "{\"a\": \"" + "x".repeat(30 << 20) + "\"}");
        assertThat(writer.send("POST", "/books-large/_update/2", "{\"doc\": {\"n\": 1}}")
                        .status())
                .isEqualTo(429);
        writer.put("/books-large/_doc/2?refresh=true", "{\"a\": \"" + "x".repeat(20 << 20) + "\"}");
        writer.put("/books/_doc/large", "{\"flat\": {\"a\": \"b\"}" + " ".repeat(8 << 20) + "}");
        assertThat(writer.sendAndDiscard(
                                "POST",
                                "/books/_bulk",
                                "{\"update\": {\"_id\": \"large\", \"_source\": true}}\n{\"doc\": {}}\n".repeat(100))
                        .status())
                .isEqualTo(200);
        String searches = "{}\n{\"query\": {\"ids\": {\"values\": [2]}}}\n".repeat(50);
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 8)
                    .forEach(_ ->
                            clients.execute(() -> reader.sendAndDiscard("POST", "/books-large/_msearch", searches)));
        }

        assertThat(cluster.crashedNodes()).isEmpty();
    }
}
