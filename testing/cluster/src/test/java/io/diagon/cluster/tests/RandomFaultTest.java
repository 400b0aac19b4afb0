package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import java.io.UncheckedIOException;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Injects random faults into nodes and networks while clients write and read. The same seed gives the same faults. */
@Tag("full")
class RandomFaultTest {
    private static final int ROUNDS = 20;
    private static final int FAULTS = 4;
    private static final String INDEX = "registers";

    private static FaultyCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start() {
        cluster = new FaultyCluster();
        rest = cluster.rest();
        rest.put("/" + INDEX, """
                {"settings": {"number_of_shards": 4, "number_of_replicas": 1, "refresh_interval": "500ms", "max_result_window": 200000,
                              "unassigned.node_left.delayed_timeout": "1s"},
                 "mappings": {"properties": {"value": {"type": "long"}}}}""");
        green();
    }

    @AfterAll
    static void stop() {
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
                "seed %d, %d rounds, faults %s: %d operations acknowledged, lost 0, %d failed; %d searches, %d failed or partial%n",
                seed, ROUNDS, nemesis.done(), acknowledged, failed, searches, failedSearches);
        assertThat(acknowledged).isPositive();
    }

    private static void green() {
        Poll.until(
                "green",
                () -> rest.send(
                                        "GET",
                                        "/_cluster/health/" + INDEX
                                                + "?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=30s",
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
