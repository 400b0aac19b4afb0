package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Splits of indices that are written to. {@code make test-full} begins with a million documents, and writes a thousand
 * a second.
 */
@UsesCluster(dataNodes = 2)
class SplitTest {
    private static final int DOCUMENTS = Suite.volume(10_000, 1_000_000);
    private static final int BULK = 10;
    private static final Duration BULK_INTERVAL = Duration.ofMillis(Suite.volume(100, 10));

    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
    }

    private static void create(String index, int documents) {
        rest.put("/" + index, "{\"settings\": {\"number_of_replicas\": 1}, \"mappings\": " + Corpus.MAPPING + "}");
        rest.get("/_cluster/health?wait_for_status=green&timeout=100s");
        for (int first = 0; first < documents; first += 5000) {
            rest.bulk("/" + index + "/_bulk", new Corpus(first).bulk(first, 5000));
        }
        rest.post("/" + index + "/_refresh", "");
    }

    private static int count(String index, String preference) {
        return rest.get("/" + index + "/_count?preference=" + preference)
                .get("count")
                .asInt();
    }

    @Test
    void noRequestFailsAtAConstantRateOfWrites() throws Exception {
        create("busy", DOCUMENTS);
        List<Future<Long>> writes = new CopyOnWriteArrayList<>();
        List<Future<Integer>> counts = new ArrayList<>();
        int beforeSplit;
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleAtFixedRate(
                    () -> {
                        int first = DOCUMENTS + BULK * writes.size();
                        writes.add(clients.submit(() -> write(first)));
                    },
                    0,
                    BULK_INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
            Poll.until("the nodes are warm", () -> writes.size() > Suite.volume(20, 500));
            beforeSplit = writes.size();
            Future<JsonNode> split = clients.submit(SplitTest::splitBusyIndex);
            Poll.until(
                    "the split has ended",
                    () -> counts.add(clients.submit(() -> count("busy", "any"))) && split.isDone());
            assertThat(split.get().get("shards_acknowledged").asBoolean()).isTrue();
            int afterSplit = writes.size();
            Poll.until("the new shards have taken writes", () -> writes.size() > afterSplit + Suite.volume(20, 100));
        }

        long longest = 0;
        for (int i = 0; i < writes.size(); i++) {
            long nanos = writes.get(i).get();
            longest = i < beforeSplit ? 0 : Math.max(longest, nanos);
        }
        System.out.printf(
                "%d writes since the split began, the slowest took %d ms%n",
                (writes.size() - beforeSplit) * BULK, longest / 1_000_000);
        for (Future<Integer> count : counts) {
            assertThat(count.get()).isGreaterThanOrEqualTo(DOCUMENTS);
        }
        assertThat(rest.post("/busy/_refresh", "").at("/_shards/successful").asInt())
                .isEqualTo(8);
        assertThat(List.of(count("busy", "_primary"), count("busy", "_replica")))
                .containsOnly(DOCUMENTS + writes.size() * BULK);
    }

    /**
     * A split gives up if it blocks writes for too long. That is allowed only in the short suite, where other tests
     * take the CPU.
     */
    private static JsonNode splitBusyIndex() {
        String body = "{\"settings\": {\"number_of_shards\": 4}}";
        for (int attempt = 0; attempt < Suite.volume(3, 0); attempt++) {
            RestClient.Response response = rest.send("POST", "/busy/_split", body);
            if (!response.text().contains("the handoff took too long")) {
                assertThat(response.status()).as(response.text()).isEqualTo(200);
                return response.json();
            }
        }
        return rest.post("/busy/_split", body);
    }

    /** Returns the nanoseconds that the request took. */
    private static long write(int first) {
        long start = System.nanoTime();
        rest.bulk("/busy/_bulk", new Corpus(first).bulk(first, BULK));
        return System.nanoTime() - start;
    }

    @Test
    @Tag("full")
    void theLossOfThePrimaryLosesNoWriteAndTheSplitCanBeRepeated() throws Exception {
        create("interrupted", 30_000);
        String primary = cluster.nodeOfPrimary("interrupted");
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "interrupted", "w", 1);
        try (writes) {
            writes.awaitMore(200);
            String task = rest.post(
                            "/interrupted/_split?wait_for_completion=false",
                            "{\"settings\": {\"number_of_shards\": 2}}")
                    .get("task")
                    .asString();
            cluster.killNode(primary);
            Poll.until(
                    "the split has ended",
                    () -> rest.get("/_tasks/" + task).get("completed").asBoolean());
            writes.awaitMore(200);
            cluster.startNodes(primary);
            rest.get("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=100s");
            rest.post("/interrupted/_split", "{\"settings\": {\"number_of_shards\": 4}}");
            writes.awaitMore(200);
        }
        writes.verify();
    }
}
