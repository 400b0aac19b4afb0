package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.WebhookReceiver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No period of a monitor and no message is missing, whichever process fails. */
@Tag("full")
class MonitorFaultsTest {
    private static final int MONITORS = 8;
    private static final int SECONDS = 3;

    @AutoClose
    private final LocalCluster cluster = LocalCluster.start(List.of("--data-nodes", "2", "--coordinators", "2"));

    @AutoClose
    private final WebhookReceiver receiver = new WebhookReceiver();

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
        RestClient rest = cluster.rest();
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
        rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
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

    @Test
    void killsPausesAndAFailingReceiverLoseNothing() {
        RestClient rest = cluster.rest();
        rest.put("/_cluster/settings", WebhookReceiver.ALLOW);
        rest.put("/logs?wait_for_active_shards=2", "");
        rest.post("/_plugins/_notifications/configs", receiver.channel("ops", "webhook"));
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

        Random random = new Random(Suite.seed());
        List<String> nodes = List.of("coordinator-0", "coordinator-1", "data-node-0", "data-node-1", "master-0");
        for (int round = 0; round < Integer.getInteger("monitor.rounds", 15); round++) {
            receiver.answerWith(_ -> ThreadLocalRandom.current().nextBoolean() ? 200 : 503);
            String node = nodes.get(round % nodes.size());
            Duration pause = Duration.ofMillis(random.nextInt(12_000));
            int fault = random.nextInt(node.startsWith("coordinator") ? 3 : 2);
            System.out.printf("round %d: fault %d of %s for %s%n", round, fault, node, pause);
            switch (fault) {
                case 0 -> cluster.killNode(node);
                case 1 -> cluster.freezeNode(node);
                default -> cluster.workers(node).forEach(ProcessHandle::destroyForcibly);
            }
            Uninterruptibles.sleepUninterruptibly(pause); // the length of the fault
            if (fault == 0) {
                cluster.startNodes(node);
            } else if (fault == 1) {
                cluster.thawNode(node);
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
        System.out.printf(
                "%d messages, %d accepted twice%n",
                receiver.accepted("ops").stream().distinct().count(),
                receiver.accepted("ops").size()
                        - receiver.accepted("ops").stream().distinct().count());
    }
}
