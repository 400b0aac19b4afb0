package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.WebhookReceiver;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No period of a monitor, no message, no finding and no group is missing, whichever process or link fails. */
@Tag("full")
class MonitorFaultsTest {
    private static final int MONITORS = 8;
    private static final int SECONDS = 3;

    private static final int QUERIES = 1000;
    private static final Duration LONGEST_FAULT = Duration.ofSeconds(12);
    private static final List<String> NODES =
            List.of("master-0", "data-node-0", "data-node-1", "coordinator-0", "coordinator-1");

    private final Random random = new Random(Suite.seed());
    private Namespaces network;
    private LocalCluster cluster;
    private RestClient rest;
    private WebhookReceiver receiver;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(Namespaces.areAvailable(), "network namespaces need root, iproute2 and iptables");
        network = new Namespaces(NODES);
        cluster = LocalCluster.startInNamespaces(
                network.hosts(), Map.of(), List.of("--masters", "1", "--data-nodes", "2", "--coordinators", "2"));
        rest = cluster.rest();
        receiver = new WebhookReceiver(Namespaces.OUTSIDE);
        rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {receiver, cluster, network}) {
            if (each != null) {
                each.close();
            }
        }
    }

    /** The ends of the periods of a monitor, in the order in which the receiver has accepted them. */
    private List<Instant> periods(int monitor) {
        return receiver.accepted("ops").stream()
                .filter(body -> body.startsWith(monitor + " "))
                .map(body -> Instant.parse(body.substring(2)))
                .toList();
    }

    private void awaitPeriodsAfter(Instant time) {
        for (int monitor : IntStream.range(0, MONITORS).toArray()) {
            Poll.until(
                    "monitor " + monitor + " has caught up",
                    () -> periods(monitor).stream().anyMatch(time::isBefore));
        }
    }

    @Test
    void aClusterWithoutDataNodesSendsItsAlerts() {

        int monitors = 200;
        for (int monitor = 0; monitor < monitors; monitor++) {
            rest.post("/_plugins/_alerting/monitors", """
                {"name": "%d", "schedule": {"period": {"interval": 10, "unit": "SECONDS"}}, "inputs": [{"uri":
                  {"path": "_cluster/health"}}],
                 "triggers": [{"name": "t", "severity": "1", "condition": {"script": {"source":
                   "ctx.results[0].number_of_data_nodes == 0"}},
                   "actions": [{"name": "a", "destination_id": "ops", "message_template": {"source":
                     "{{ctx.monitor.name}}"}}]}]}""".formatted(monitor));
        }
        Poll.until(
                "the state has its index",
                () -> rest.send("GET", "/.diagon-jobs/_count", "").status() == 200);
        cluster.killNode("data-node-0");
        cluster.killNode("data-node-1");
        long start = System.nanoTime();

        Poll.until(
                "each monitor has sent",
                () -> Set.copyOf(receiver.accepted("ops")).size() == monitors);
        System.out.printf(
                "the last alert took %d s%n",
                Duration.ofNanos(System.nanoTime() - start).toSeconds());
    }

    private void log() {
        rest.bulk(
                "/logs/_bulk?refresh",
                random.ints(50, 0, QUERIES)
                        .mapToObj(n ->
                                "{\"index\": {}}\n{\"at\": \"2026-01-%02d\", \"n\": %d}\n".formatted(1 + n % 28, n))
                        .collect(Collectors.joining()));
    }

    /** Each document matches one query. The small pages let faults hit the middle of a pass. */
    private void createReadersOfNewDocuments() {
        String queries = IntStream.range(0, QUERIES)
                .mapToObj("{\"id\": \"%1$d\", \"name\": \"q%1$d\", \"query\": \"n:%1$d\"}"::formatted)
                .collect(Collectors.joining(","));
        rest.post("/_plugins/_alerting/monitors", """
            {"name": "documents", "monitor_type": "doc_level_monitor",
             "schedule": {"period": {"interval": 3, "unit": "SECONDS"}},
             "inputs": [{"doc_level_input": {"indices": ["logs"], "queries": [%s]}}]}""".formatted(queries));
        String job = """
            "continuous": true, "schedule": {"interval": {"period": 1, "unit": "Seconds"}}, "source_index": "logs",
            "page_size": 3""";
        rest.put("/_plugins/_rollup/jobs/days", """
            {"rollup": {%s, "target_index": "days", "metrics": [{"source_field": "n", "metrics": [{"sum": {}}]}],
              "dimensions": [{"date_histogram": {"source_field": "at", "fixed_interval": "1d"}}]}}""".formatted(job));
        rest.put("/_plugins/_transform/sums", """
            {"transform": {%s, "target_index": "sums", "aggregations": {"n": {"sum": {"field": "n"}}},
              "groups": [{"date_histogram": {"source_field": "at", "fixed_interval": "1d"}}]}}""".formatted(job));
    }

    private List<String> sumsOfDays(String index) {
        rest.post("/" + index + "/_refresh", "");
        return rest.search(index, """
            {"size": 0, "aggs": {"days": {"date_histogram": {"field": "at", "fixed_interval": "1d"},
              "aggs": {"n": {"sum": {"field": "n"}}}}}}""").path("aggregations").findValuesAsString("value");
    }

    private void awaitNewDocuments() {
        List<String> documents = rest.search("logs", "{\"size\": 10000}")
                .at("/hits/hits")
                .valueStream()
                .map(hit -> hit.at("/_source/n").asInt() + " " + hit.path("_id").asString())
                .toList();
        Poll.until("the jobs have read all documents", () -> {
            assertThat(sumsOfDays("days")).isEqualTo(sumsOfDays("logs")).isEqualTo(sumsOfDays("sums"));
            rest.post("/.diagon-findings/_refresh", "");
            assertThat(rest.search(".diagon-findings", "{\"size\": 10000}").findValues("_source"))
                    .map(finding -> finding.at("/queries/0/id").asString() + " "
                            + finding.at("/related_doc_ids/0").asString())
                    .containsExactlyInAnyOrderElementsOf(documents);
            return true;
        });
    }

    /** The nemesis spares coordinators, because its clients need them. */
    private void failCoordinator(String node, int fault) throws InterruptedException {
        System.out.printf("fault %d of %s%n", fault, node);
        switch (fault) {
            case 0 -> cluster.killNode(node);
            case 1 -> cluster.freezeNode(node);
            default -> cluster.workers(node).forEach(ProcessHandle::destroyForcibly);
        }
        Thread.sleep(random.nextLong(LONGEST_FAULT.toMillis())); // the length of the fault
        if (fault == 0) {
            cluster.startNodes(node);
        } else if (fault == 1) {
            cluster.thawNode(node);
        }
    }

    @Test
    void killsPausesPartitionsAndAFailingReceiverLoseNothing() throws InterruptedException {
        rest.put("/logs?wait_for_active_shards=2", """
            {"settings": {"number_of_shards": 2},
             "mappings": {"properties": {"at": {"type": "date"}, "n": {"type": "long"}}}}""");
        createReadersOfNewDocuments();
        for (int monitor = 0; monitor < MONITORS; monitor++) {
            rest.post("/_plugins/_alerting/monitors", """
                {"name": "%d", "schedule": {"period": {"interval": %d, "unit": "SECONDS"}},
                 "inputs": [{"search": {"indices": ["logs"], "query": {"size": 0}}}],
                 "triggers": [{"name": "t", "severity": "1", "condition": {"script": {"source": "true"}},
                   "actions": [{"name": "a",
                   "destination_id": "ops", "message_template": {"source":
                     "{{ctx.monitor.name}} {{ctx.periodEnd}}"}}]}]}""".formatted(monitor, SECONDS));
        }
        awaitPeriodsAfter(Instant.now().plusSeconds(3 * SECONDS));
        assertThat(receiver.accepted("ops")).doesNotHaveDuplicates();

        NetworkNemesis nemesis = new NetworkNemesis(cluster, network, Set.of(), random);
        for (int round = 0; round < Integer.getInteger("monitor.rounds", 15); round++) {
            receiver.answerWith(_ -> ThreadLocalRandom.current().nextBoolean() ? 200 : 503);
            log();
            if (round % 3 == 0) {
                failCoordinator("coordinator-" + random.nextInt(2), round / 3 % 3);
            } else {
                nemesis.injectFault(LONGEST_FAULT);
            }
            receiver.answerWith(_ -> 200);
            awaitPeriodsAfter(Instant.now());
            Poll.until(
                    "all copies are back",
                    () -> rest.send("GET", "/_cluster/health", "")
                            .text()
                            .matches(".*\"green\".*\"number_of_data_nodes\":2.*"));
        }

        for (int monitor = 0; monitor < MONITORS; monitor++) {
            List<Instant> firsts = periods(monitor).stream().distinct().toList();
            assertThat(firsts)
                    .isEqualTo(IntStream.range(0, firsts.size())
                            .mapToObj(n -> firsts.getFirst().plusSeconds((long) n * SECONDS))
                            .toList());
        }
        List<WebhookReceiver.Call> calls = receiver.calls("ops");
        assertThat(calls.stream().map(WebhookReceiver.Call::key).distinct().count())
                .isEqualTo(calls.stream()
                        .map(WebhookReceiver.Call::body)
                        .distinct()
                        .count());
        assertThat(rest.get("/_plugins/_alerting/monitors/alerts").findValuesAsString("state"))
                .hasSize(MONITORS)
                .containsOnly("ACTIVE");
        awaitNewDocuments();
        System.out.printf(
                "%d messages, %d accepted twice%n",
                receiver.accepted("ops").stream().distinct().count(),
                receiver.accepted("ops").size()
                        - receiver.accepted("ops").stream().distinct().count());
    }
}
