package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.Tools;
import io.diagon.testing.UnreliableS3;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects random faults into nodes and networks while clients write and read. The same seed gives the same faults. */
@Tag("full")
class RandomFaultTest {
    private static final int ROUNDS = 20;
    private static final int FAULTS = 4;
    private static final int BUCKET_ROUNDS = 100;
    private static final String INDEX = "registers";

    private FaultyCluster cluster;
    private RestClient rest;

    @BeforeEach
    void start() {
        cluster = new FaultyCluster();
        rest = cluster.rest();
        rest.put("/" + INDEX, """
                {"settings": {"number_of_shards": 4, "number_of_replicas": 1, "refresh_interval": "500ms", \
                "max_result_window": 200000,
                              "unassigned.node_left.delayed_timeout": "1s"},
                 "mappings": {"properties": {"value": {"type": "long"}}}}""");
        green();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void acknowledgedWritesSurviveAndHistoriesAreLinearizable() throws InterruptedException {
        long seed = Suite.seed();
        Random random = new Random(seed);
        Nemesis nemesis = new Nemesis(cluster, random);
        long acknowledged = 0;
        long failed = 0;
        long searches = 0;
        long failedSearches = 0;
        for (int round = 0; round < ROUNDS; round++) {
            DocumentClients clients = new DocumentClients(rest, INDEX, "r" + round + "-", 150, random.nextLong());
            SearchLoad load = new SearchLoad(rest, INDEX);
            try (clients;
                    load) {
                for (int fault = 0; fault < FAULTS; fault++) {
                    nemesis.injectFault();
                    Thread.sleep(random.nextInt(3000));
                }
            }
            green();
            clients.readAll();
            ReplicaComparison.expect(rest, INDEX);
            Histories.check(rest, INDEX, clients.histories());
            acknowledged += clients.acknowledged();
            failed += clients.failed();
            searches += load.answered();
            failedSearches += load.failed();
        }
        System.out.printf(
                "seed %d, %d rounds, faults %s: %d operations acknowledged, lost 0, "
                        + "%d failed; %d searches, %d failed or partial%n",
                seed, ROUNDS, nemesis.done(), acknowledged, failed, searches, failedSearches);
        assertThat(acknowledged).isPositive();
    }

    /**
     * In each round a node and the bucket fail, while shards upload, become idle and wake. Then the caches are emptied,
     * so a missing blob shows.
     */
    @Test
    void theSameHoldsWithAFaultyBucket(@TempDir Path disk) throws Exception {
        Tools.requirePrograms("minio");
        Random random = new Random(Suite.seed());
        Nemesis nemesis = new Nemesis(cluster, random);
        try (UnreliableS3 s3 = new UnreliableS3(disk)) {
            rest.put("/_snapshot/s3", """
    {"type": "s3", "settings": {"bucket": "%s", "endpoint": "%s", \
    "path_style_access": true}}""".formatted(UnreliableS3.BUCKET, s3.endpoint()));
            rest.put(
                    "/_cluster/settings",
                    "{\"persistent\": {\"cluster.remote_store.sweep_interval\": \"5s\", "
                            + "\"cluster.remote_store.sweep_grace_period\": \"0s\"}}");
            rest.put("/" + INDEX + "/_settings", """
    {"remote_store": {"repository": "s3", "upload_interval": "1s", "idle_after": "500ms"}, \
    "store.data_locality": "partial"}""");
            for (int round = 0; round < BUCKET_ROUNDS; round++) {
                DocumentClients clients = new DocumentClients(rest, INDEX, "b" + round + "-", 50, random.nextLong());
                try (clients) {
                    Thread.sleep(random.nextInt(1000));
                    s3.degrade(
                            Duration.ofMillis(List.of(0, 30, 500, 4000).get(random.nextInt(4))),
                            random.nextInt(4) == 0);
                    nemesis.injectFault();
                    s3.degrade(Duration.ZERO, false);
                }
                green();
                if (random.nextInt(3) == 0) {
                    Poll.until(
                            "idle",
                            () -> !rest.text("GET", "/_cat/shards?h=prirep", "").contains("r"));
                }
                rest.post("/_cache/clear?file=true", "");
                clients.readAll();
                rest.post("/" + INDEX + "/_refresh", "");
                Histories.check(rest, INDEX, clients.histories());
                System.out.printf(
                        "round %d: %d operations acknowledged, %d failed%n",
                        round, clients.acknowledged(), clients.failed());
            }
        }
    }

    private void green() {
        Poll.until(
                "green",
                () -> rest.send(
                                        "GET",
                                        "/_cluster/health/" + INDEX
                                                + "?wait_for_status=green&wait_for_no_relocating_shards=true&"
                                                + "timeout=30s",
                                        "")
                                .status()
                        == 200);
    }

    /** Searches all documents repeatedly and counts failures. */
    private static final class SearchLoad implements AutoCloseable {
        private static final String BODY = """
                {"size": 3, "track_total_hits": true, "aggs": {"highest": {"max": {"field": "value"}}}}""";

        private final RestClient rest;
        private final String path;
        private final AtomicLong answered = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();
        private final Thread thread;
        private volatile boolean stopped;

        SearchLoad(RestClient rest, String index) {
            this.rest = rest;
            this.path = "/" + index + "/_search";
            this.thread = Thread.ofPlatform().name("searches").start(this::run);
        }

        long answered() {
            return answered.get();
        }

        /** Searches that failed or missed a shard. */
        long failed() {
            return failed.get();
        }

        private void run() {
            while (!stopped) {
                try {
                    RestClient.Response response = rest.send("POST", path, BODY);
                    boolean whole = response.status() == 200
                            && response.json().at("/_shards/failed").asInt() == 0;
                    (whole ? answered : failed).incrementAndGet();
                    TimeUnit.MILLISECONDS.sleep(20);
                } catch (UncheckedIOException e) {
                    failed.incrementAndGet();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }

        @Override
        public void close() throws InterruptedException {
            stopped = true;
            thread.join();
        }
    }
}
