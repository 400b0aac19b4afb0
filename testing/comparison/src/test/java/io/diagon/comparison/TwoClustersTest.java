package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.comparison.generators.RandomDocuments;
import io.diagon.comparison.generators.RandomInnerHits;
import io.diagon.comparison.generators.RandomJoinSearches;
import io.diagon.comparison.generators.RandomScriptSearches;
import io.diagon.comparison.generators.RandomSearches;
import io.diagon.comparison.generators.RandomSource;
import io.diagon.comparison.generators.RandomTermsSearches;
import io.diagon.testing.LocalCluster;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import io.diagon.testing.Suite;
import io.diagon.testing.TcpProxy;
import io.diagon.testing.UsesCluster;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A search over two clusters equals one over the same shards in one cluster. The caller has both indices for that. */
@UsesCluster(dataNodes = 1)
@Tag("full")
class TwoClustersTest {
    private static final int DOCUMENTS = 300;
    private static final int SEARCHES = Integer.getInteger("diagon.searches", 2000);
    private static final String BOTH = "/random1,west:random3/_search";
    /** Each part of {@link #BOTH} has one index, and so skips no shard. */
    private static final String LOCAL = "/random1,random3/_search?pre_filter_shard_size=6";

    private static final String TASKS = "/_tasks?actions=indices:data/read/search";
    private static final RandomSource random = RandomSource.avoidingDifferences(Suite.seed());
    private static LocalCluster west;
    private static TcpProxy link;
    private static RestClient east;

    @BeforeAll
    static void start(LocalCluster cluster) {
        west = LocalCluster.start(1, 1);
        link = new TcpProxy();
        link.forwardTo(URI.create(west.rest().base()).getPort());
        link.delayResponses(Duration.ofMillis(50));
        east = cluster.rest();
        east.put("/_cluster/settings", """
            {"persistent": {"cluster.remote.west": {"seeds": ["127.0.0.1:%d", "localhost:%1$d"]}}}
            """.formatted(link.port()));
        create(east, "/random1", new RandomDocuments(random).bulk(0, DOCUMENTS));
        String documents = new RandomDocuments(random).bulk(0, DOCUMENTS);
        create(east, "/random3", documents);
        create(west.rest(), "/random3", documents);
    }

    private static void create(RestClient cluster, String index, String bulk) {
        cluster.put(index, """
            {"settings": {"number_of_shards": 3, "refresh_interval": -1}, "mappings": %s}
            """.formatted(RandomDocuments.MAPPING));
        cluster.bulk(index + "/_bulk?refresh=true", bulk);
    }

    @AfterAll
    static void stop() {
        link.close();
        west.close();
    }

    @Test
    void randomSearchesEqualThoseOfOneClusterAndTakeOneRoundTrip() {
        RandomSearches searches = new RandomSearches(random);
        List<Supplier<String>> kinds = List.of(
                searches::next,
                searches::next,
                searches::next,
                new RandomScriptSearches(random)::next,
                new RandomJoinSearches(random)::next,
                new RandomInnerHits(random)::next,
                new RandomTermsSearches(random)::next);
        DifferenceReport report = new DifferenceReport();
        Stream.generate(() -> kinds.get(random.nextInt(kinds.size())).get())
                .filter(search -> !search.matches(".*\\b_index\\b.*")) // the remote index has another name
                .limit(SEARCHES)
                .forEach(search -> {
                    long before = remoteCalls();
                    RestClient.Response expected = east.send("POST", LOCAL, search);
                    RestClient.Response actual = east.send("POST", BOTH, search);
                    String difference = RandomRolesTest.difference("", comparable(expected), comparable(actual));
                    if (difference != null) {
                        report.add("%s: %s%n  Expected %s%n  Actual   %s"
                                .formatted(difference, search, expected.text(), actual.text()));
                    } else if (actual.status() == 200 && !search.matches(".*collapse.*inner_hits.*")) {
                        assertThat(remoteCalls() - before).as(search).isEqualTo(1);
                    }
                });
        report.verify("two-clusters");
    }

    private static JsonNode comparable(RestClient.Response response) {
        ObjectNode json =
                (ObjectNode) JsonMapper.shared().readTree(response.text().replace("west:", ""));
        return json.put("profile", json.at("/profile/shards").size()).without("_clusters");
    }

    private static long remoteCalls() {
        return west.rest().get("/_nodes/usage").findPath("remote_read_action").asLong(0);
    }

    @Test
    void onlyOneSearchWaitsForASilentCluster() {
        west.freezeNode("coordinator-0");
        try {
            assertThat(east.send("GET", BOTH, "").json().at("/error/reason").asString())
                    .containsOnlyOnce("timed out");
            assertThat(east.send("GET", BOTH, "").text())
                    .contains("answers no pings")
                    .doesNotContain("timed out");
        } finally {
            west.thawNode("coordinator-0");
        }
        Poll.until(
                "both addresses are back",
                () -> east.get("/_remote/info").at("/west/num_nodes_connected").asInt() == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongSearchRunsUntilItEndsOrIsCancelled(boolean isCancelled) {
        String node = west.nodeOfPrimary("random3");
        west.freezeNode(node);
        var search = CompletableFuture.supplyAsync(() -> east.send("GET", BOTH, ""), Thread::startVirtualThread);
        try {
            long nanos = Duration.ofSeconds(isCancelled ? 0 : 6).toNanos();
            Poll.until(
                    "the remote search runs",
                    () -> west.rest()
                                    .get(TASKS)
                                    .findPath("running_time_in_nanos")
                                    .asLong(0)
                            > nanos);
            if (isCancelled) {
                east.post(TASKS.replace("?", "/_cancel?"), "");
                Poll.until(
                        "the remote search has ended",
                        () -> west.rest().get(TASKS).findPath("action").isMissingNode());
            }
        } finally {
            west.thawNode(node);
        }
        assertThat(search.join().text()).contains(isCancelled ? "task_cancelled_exception" : "\"successful\":6");
    }
}
