package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Corpus;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.UsesCluster;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** Kills the elected master under load, and then all masters. */
@TestMethodOrder(OrderAnnotation.class)
@UsesCluster(masters = 3, dataNodes = 2)
class MasterFaultTest {
    private static LocalCluster cluster;
    private static RestClient rest;

    @BeforeAll
    static void start(LocalCluster lent) {
        cluster = lent;
        rest = cluster.rest();
        rest.put("/steady", """
                {"settings": {"number_of_shards": 4, "number_of_replicas": 0}}""");
        rest.bulk("/steady/_bulk?refresh=true", new Corpus(13).bulk(0, 1000));
    }

    @Test
    @Order(1)
    void searchesAndWritesContinueWhenTheLeaderIsKilled() throws InterruptedException {
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "steady", "w", 14);
        Searches searches = new Searches();
        try (writes;
                searches) {
            writes.awaitMore(200);
            String leader = rest.send("GET", "/_cat/master?h=node", "").text().strip();
            cluster.killNode(leader);
            long start = System.nanoTime();
            int attempts = 0;
            RestClient.Response response = create("after-" + leader);
            // A request that timed out may have been applied.
            while (response.status() != 200
                    && !(attempts > 0 && response.text().contains("resource_already_exists_exception"))) {
                assertThat(System.nanoTime() - start)
                        .as("no new leader: " + response.text())
                        .isLessThan(TimeUnit.SECONDS.toNanos(30));
                attempts++;
                response = create("after-" + leader);
            }
            System.out.printf(
                    "an index is created %d ms after the kill of %s, at attempt %d%n",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), leader, attempts);
            writes.awaitMore(200);
            cluster.startNodes(leader);
        }
        writes.verify();
        System.out.println(searches.answered.get() + " searches, " + searches.failed.get() + " failed");
        assertThat(searches.answered.get()).isPositive();
        assertThat(searches.failed.get()).isZero();
    }

    private static RestClient.Response create(String index) {
        return rest.send("PUT", "/" + index + "?timeout=1s&master_timeout=1s", "");
    }

    @Test
    @Tag("full")
    @Order(2)
    void searchesAndWritesWorkWithoutMasters() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            cluster.killNode("master-" + i);
        }
        AcknowledgedWrites writes = new AcknowledgedWrites(rest, "steady", "alone", 15);
        Searches searches = new Searches();
        try (writes;
                searches) {
            writes.awaitMore(500);
            searches.awaitMore(50);
        }
        assertThat(searches.failed.get()).isZero();
        writes.verify();

        cluster.startNodes("master-0", "master-1", "master-2");
        rest.get("/_cluster/health?wait_for_status=green&timeout=60s");
        rest.put("/again/_doc/1?refresh=true", "{\"text\": \"new fields need a master\"}");
        assertThat(rest.search("again", "{}").at("/hits/total/value").asInt()).isEqualTo(1);
        writes.verify();
    }

    /** Searches in a separate thread. All shards must respond. */
    private static final class Searches implements AutoCloseable {
        final AtomicInteger answered = new AtomicInteger();
        final AtomicInteger failed = new AtomicInteger();
        private final Thread thread = Thread.ofPlatform().name("searcher").start(this::run);
        private volatile boolean stopped;

        private void run() {
            while (!stopped) {
                RestClient.Response response = rest.send("POST", "/steady/_search", """
                        {"query": {"match": {"text": "w1"}}, \
                        "aggs": {"category": {"terms": {"field": "category.keyword"}}}}""");
                boolean whole = response.status() == 200 && complete(response.json());
                (whole ? answered : failed).incrementAndGet();
                if (!whole) {
                    System.out.println("a search failed: " + response.text());
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Suite.volume(60, 0)));
            }
        }

        private static boolean complete(JsonNode response) {
            return response.at("/_shards/failed").asInt() == 0
                    && !response.get("timed_out").asBoolean();
        }

        void awaitMore(int more) throws InterruptedException {
            int wanted = answered.get() + more;
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (answered.get() < wanted) {
                assertThat(System.nanoTime()).as("waited for searches").isLessThan(deadline);
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }

        @Override
        public void close() {
            stopped = true;
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
