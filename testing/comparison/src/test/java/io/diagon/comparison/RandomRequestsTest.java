package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.generators.HostileRequests;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;

/**
 * Sends hostile requests to a cluster. Every response must have a 2xx or 4xx status, no process may crash, and every
 * index must open again after {@code kill -9}. {@code make test-full} also checks for memory leaks.
 * {@code -Ddiagon.requests=n} sets the number of requests.
 */
@UsesCluster(dataNodes = 1)
class RandomRequestsTest {
    private static final int REQUESTS = Integer.getInteger("diagon.requests", Suite.volume(150, 100_000));
    private static final int ROUNDS = Suite.volume(1, 10);
    /** The last rounds, without restarts. The first of them is a warm-up. */
    private static final int ROUNDS_FOR_MEMORY = Suite.volume(0, 3);

    private static final int CLIENTS = 4;
    /** Makes the whole heap resident at the start, so that heap growth does not look like a leak. */
    private static final Map<String, String> ENVIRONMENT =
            Suite.isFull() ? Map.of("JDK_JAVA_OPTIONS", "-XX:+AlwaysPreTouch") : Map.of();

    /**
     * Errors for which OpenSearch also returns a 5xx status: too many buckets, and timeouts of searches that do not
     * allow partial results.
     */
    private static final Pattern ASKED_FOR = Pattern.compile("too_many_buckets_exception|shard did not answer in time");

    @BeforeAll
    static void applyEnvironment(LocalCluster cluster) {
        if (!ENVIRONMENT.isEmpty()) {
            cluster.nodes().forEach(cluster::killNode);
            cluster.startNodes(ENVIRONMENT, cluster.nodes().toArray(String[]::new));
        }
    }

    static IntStream sizes() {
        return Suite.isFull() ? IntStream.of(1, 3) : IntStream.of(2);
    }

    /** The second run adds two nodes to the cluster of the first. */
    @ParameterizedTest(name = "{0} data nodes")
    @MethodSource("sizes")
    void randomRequestsCauseNeitherServerErrorsNorCrashes(int dataNodes, LocalCluster cluster) throws Exception {
        cluster.startNodes(ENVIRONMENT, names(dataNodes));
        cluster.awaitNodes(dataNodes);
        long seed = Suite.seed() + (long) dataNodes * CLIENTS;
        Map<String, String> failures = new ConcurrentHashMap<>();
        List<HostileRequests> drawn = IntStream.range(0, CLIENTS)
                .mapToObj(client -> new HostileRequests(seed + client, String.valueOf((char) ('a' + client))))
                .toList();
        drawn.forEach(requests -> requests.first().forEach(request -> send(cluster.rest(), request, failures)));
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            Map<String, Long> resident = Map.of();
            for (int round = 1; round <= ROUNDS; round++) {
                sendAll(cluster, clients, drawn, failures);
                assertThat(cluster.crashedNodes())
                        .as("failures before: %s", failures)
                        .isEmpty();
                if (round <= ROUNDS - ROUNDS_FOR_MEMORY) {
                    restart(cluster, dataNodes);
                } else if (round == ROUNDS - ROUNDS_FOR_MEMORY + 1) {
                    resident = residentOnceEmpty(cluster);
                } else if (round == ROUNDS) {
                    awaitMemory(cluster, resident);
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    private static String[] names(int dataNodes) {
        return IntStream.range(0, dataNodes)
                .mapToObj(node -> "data-node-" + node)
                .toArray(String[]::new);
    }

    /** Sends the requests of one round with all clients. */
    private static void sendAll(
            LocalCluster cluster, ExecutorService clients, List<HostileRequests> drawn, Map<String, String> failures)
            throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (HostileRequests requests : drawn) {
            sent.add(clients.submit(() -> {
                for (int i = 0; i < REQUESTS / ROUNDS / CLIENTS; i++) {
                    send(cluster.rest(), requests.next(), failures);
                    if (!failures.isEmpty() && !cluster.crashedNodes().isEmpty()) {
                        return; // each further write would wait a minute for its shard
                    }
                }
            }));
        }
        for (Future<?> client : sent) {
            client.get();
        }
    }

    /** Deletes all indices and open searches, and returns the resident memory of each node in KiB. */
    private static Map<String, Long> residentOnceEmpty(LocalCluster cluster) {
        cluster.rest().send("DELETE", "/_search/scroll/_all", "");
        cluster.rest().send("DELETE", "/_search/point_in_time/_all", "");
        cluster.rest().ok("DELETE", "/*?expand_wildcards=all", "");
        return cluster.processes().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, node -> resident(node.getValue())));
    }

    /** Waits until the memory is free again. Nodes free it when they have closed the shards of deleted indices. */
    private static void awaitMemory(LocalCluster cluster, Map<String, Long> before) {
        Poll.until("memory comes back, in KiB " + before, () -> {
            Map<String, Long> after = residentOnceEmpty(cluster);
            return after.entrySet().stream().allMatch(node -> node.getValue() < before.get(node.getKey()) * 11 / 10);
        });
    }

    private static long resident(long pid) {
        try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void send(RestClient rest, HostileRequests.Request request, Map<String, String> failures) {
        long start = System.nanoTime();
        RestClient.Response response;
        try {
            response = rest.send(request.method(), request.path(), request.body());
        } catch (UncheckedIOException e) {
            throw new AssertionError("no response to " + request, e);
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
        if (seconds >= 5) {
            System.out.println(Instant.now() + " answered after " + seconds + " s: " + request);
        }
        if (response.status() >= 500 && !ASKED_FOR.matcher(response.text()).find()) {
            String text = response.text();
            if (failures.putIfAbsent(
                            kind(response), request + "\n  " + text.substring(0, Math.min(2_000, text.length())))
                    == null) {
                System.out.println(response.status() + " " + request + "\n  " + text);
            }
        }
    }

    /** The error without its values. Each kind of error is reported once. */
    private static String kind(RestClient.Response response) {
        try {
            String reason = response.json().at("/error/root_cause/0/reason").asString("");
            return response.status() + " " + reason.replaceAll("\\[[^\\]]*\\]|\\d+", "…");
        } catch (JacksonException notJson) {
            return response.status() + " " + response.text();
        }
    }

    /**
     * Restarts all data nodes with kill -9 and waits for green. Sets the number of replicas to 0, because there may be
     * too few nodes for them.
     */
    private static void restart(LocalCluster cluster, int dataNodes) {
        String[] nodes = names(dataNodes);
        Stream.of(nodes).forEach(cluster::killNode);
        cluster.startNodes(ENVIRONMENT, nodes);
        RestClient rest = cluster.rest();
        rest.send(
                "PUT",
                "/_all/_settings?expand_wildcards=all",
                "{\"auto_expand_replicas\": false, \"number_of_replicas\": 0}");
        Poll.until(
                "every index is green after a restart",
                () -> rest.ok("GET", "/_cluster/health", "")
                        .get("status")
                        .asString()
                        .equals("green"));
    }
}
