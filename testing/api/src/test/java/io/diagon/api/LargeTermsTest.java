package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.RestClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Terms aggregations with many buckets on four data nodes, compared with expected counts. */
@Tag("full")
class LargeTermsTest extends SharedClusterTest {
    private static final int DOCUMENTS = 120_000;
    private static final int USERS = 110_000;

    private static final Map<String, Group> USER_GROUPS = new HashMap<>();
    private static final Map<String, Group> CITY_GROUPS = new HashMap<>();

    /** The expected values of a bucket. */
    private static final class Group {
        int count;
        long sum;
        int least = Integer.MAX_VALUE;

        void add(int amount) {
            count++;
            sum += amount;
            least = Math.min(least, amount);
        }
    }

    @BeforeAll
    static void start() {
        useDataNodes(4);
        rest.put("/sales", """
                {"settings": {"number_of_shards": 8, "number_of_replicas": 0, "refresh_interval": "-1"},
                 "mappings": {"properties": {"user": {"type": "keyword"}, "city": {"type": "keyword"}, \
                "amount": {"type": "integer"}}}}""");
        Random random = new Random(5);
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < DOCUMENTS; i++) {
            // Every user occurs at least once. The sizes of the thousand cities are skewed.
            String user = "u" + (i < USERS ? i : random.nextInt(100));
            String city = "c" + (int) (1000 * random.nextDouble() * random.nextDouble());
            int amount = random.nextInt(10_000);
            USER_GROUPS.computeIfAbsent(user, name -> new Group()).add(amount);
            CITY_GROUPS.computeIfAbsent(city, name -> new Group()).add(amount);
            bulk.append("{\"index\":{}}\n{\"user\":\"")
                    .append(user)
                    .append("\",\"city\":\"")
                    .append(city);
            bulk.append("\",\"amount\":").append(amount).append("}\n");
            if (bulk.length() > 1 << 20 || i == DOCUMENTS - 1) {
                rest.bulk("/sales/_bulk", bulk.toString());
                bulk.setLength(0);
            }
        }
        rest.post("/sales/_refresh", "");
    }

    @Test
    void aThousandBucketsWithSubAggregationsAreExact() {
        JsonNode response = search("city", 1000, 1000);
        check(response, CITY_GROUPS);
        assertThat(response.at("/aggregations/groups/buckets").size()).isEqualTo(CITY_GROUPS.size());
        assertThat(CITY_GROUPS).hasSizeGreaterThan(950);
    }

    @Test
    void theTopTermsOfAHundredThousandValuesAreExact() {
        JsonNode response = search("user", 100, USERS);
        List<JsonNode> buckets = check(response, USER_GROUPS);
        List<Integer> largest = USER_GROUPS.values().stream()
                .map(group -> group.count)
                .sorted(Comparator.reverseOrder())
                .limit(100)
                .toList();
        assertThat(buckets.stream().map(bucket -> bucket.get("doc_count").asInt()))
                .isEqualTo(largest);
        assertThat(response.at("/aggregations/groups/sum_other_doc_count").asLong())
                .isEqualTo(
                        DOCUMENTS - largest.stream().mapToInt(Integer::intValue).sum());
    }

    @Test
    void moreThanAHundredThousandBucketsAreReturnedWhenTheLimitAllowsIt() {
        RestClient.Response refused = rest.send("POST", "/sales/_search", body("user", USERS, USERS));
        assertThat(refused.status()).isBetween(400, 503);
        assertThat(refused.text()).contains("too_many_buckets_exception").contains("search.max_buckets");

        rest.put("/_cluster/settings", """
                {"persistent": {"search.max_buckets": 500000}}""");
        JsonNode response = search("user", USERS, USERS);
        check(response, USER_GROUPS);
        assertThat(response.at("/aggregations/groups/buckets").size()).isEqualTo(USERS);
        rest.put("/_cluster/settings", """
                {"persistent": {"search.max_buckets": null}}""");
    }

    /**
     * The data node chooses the first terms by its own estimates, and the coordinator writes those of its merged
     * sketches.
     */
    @Test
    void theFirstTermsAreThoseWithTheHighestReportedValues() throws Exception {
        Random random = new Random(42);
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 20_000; i++) {
            bulk.append("{\"index\":{}}\n{\"group\":%d,\"value\":%d}\n"
                    .formatted(random.nextInt(200), random.nextInt(120)));
        }
        send("POST", "/sketches/_bulk?refresh=true", bulk.toString());
        for (String order : List.of("distinct", "high.99")) {
            String all = buckets(order, 200);
            assertThat(all).startsWith(buckets(order, 7)).startsWith(buckets(order, 40));
        }
    }

    private static String buckets(String order, int size) throws Exception {
        String response = send("POST", "/sketches/_search?size=0", """
                {"aggs": {"groups": {"terms": {"field": "group", "size": %d, "shard_size": %1$d, \
                "order": {"%s": "desc"}}, "aggs": {
                  "distinct": {"cardinality": {"field": "value", "precision_threshold": 10}},
                  "high": {"percentiles": {"field": "value", "percents": [99], \
                "tdigest": {"compression": 20}}}}}}}""".formatted(size, order));
        return response.substring(response.indexOf("\"buckets\""), response.lastIndexOf("}]"));
    }

    private static JsonNode search(String field, int size, int shardSize) {
        return rest.search("sales", body(field, size, shardSize));
    }

    private static String body(String field, int size, int shardSize) {
        return """
                {"size":0, "timeout": "60s", "aggs": {"groups": {"terms": {"field": "%s", "size": %d, \
                "shard_size": %d}, "aggs": {
                  "sum": {"sum": {"field": "amount"}}, \
                "amount": {"stats": {"field": "amount"}}}}}}""".formatted(field, size, shardSize);
    }

    /** Compares the buckets with the expected ones, ordered by count and then by key. */
    private static List<JsonNode> check(JsonNode response, Map<String, Group> groups) {
        assertThat(response.at("/_shards/failed").asInt()).isZero();
        assertThat(response.get("timed_out").asBoolean()).isFalse();
        JsonNode found = response.at("/aggregations/groups");
        assertThat(found.get("doc_count_error_upper_bound").asLong()).isZero();
        List<JsonNode> buckets = new ArrayList<>();
        found.get("buckets").forEach(buckets::add);
        for (JsonNode bucket : buckets) {
            Group wanted = groups.get(bucket.get("key").asString());
            assertThat(bucket.get("doc_count").asInt()).isEqualTo(wanted.count);
            assertThat(bucket.at("/sum/value").asLong()).isEqualTo(wanted.sum);
            assertThat(bucket.at("/amount/min").asInt()).isEqualTo(wanted.least);
            assertThat(bucket.at("/amount/count").asInt()).isEqualTo(wanted.count);
        }
        Comparator<JsonNode> order = Comparator.<JsonNode>comparingInt(
                        bucket -> -bucket.get("doc_count").asInt())
                .thenComparing(bucket -> bucket.get("key").asString());
        assertThat(IntStream.range(1, buckets.size())
                        .allMatch(i -> order.compare(buckets.get(i - 1), buckets.get(i)) < 0))
                .isTrue();
        return buckets;
    }
}
