package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SqlPushdownTest extends SharedClusterTest {
    private static List<List<String>> answers(List<String> queries, boolean pushesDown) throws Exception {
        send(
                "PUT",
                "/_cluster/settings",
                "{\"transient\": {\"plugins.calcite.pushdown.enabled\": " + pushesDown + "}}");
        return queries.stream()
                .map(query -> RandomSql.rows(
                        query,
                        rest.send(
                                        "POST",
                                        query.startsWith("source") ? "/_plugins/_ppl" : "/_plugins/_sql",
                                        SqlTest.body(query).toString())
                                .json()))
                .toList();
    }

    @Test
    void theEngineAndTheOperatorsGiveTheSameRows() throws Exception {
        RandomSql random = new RandomSql();
        send(
                "PUT",
                "/rows",
                "{\"settings\": {\"number_of_shards\": 3, \"number_of_replicas\": 0}, \"mappings\": "
                        + RandomSql.MAPPINGS + "}");
        for (int first : List.of(0, 20, 38)) { // several segments, and the last one replaces two documents
            rest.bulk(
                    "/rows/_bulk?refresh",
                    IntStream.range(first, first + 20)
                            .mapToObj(id -> "{\"index\": {\"_id\": \"" + id + "\"}}\n" + random.document(id) + "\n")
                            .collect(Collectors.joining()));
        }
        List<String> queries = IntStream.range(0, Integer.getInteger("diagon.searches", Suite.volume(90, 20_000)))
                .mapToObj(i -> i % 8 == 0 ? random.dedup("rows") : random.query("rows"))
                .toList();
        assertSameRows(queries);
    }

    static IntStream numbersOfShards() {
        return IntStream.rangeClosed(Suite.volume(2, 1), 2);
    }

    /**
     * A small limit of memory makes partitions and pages of these rows. The frequent values of {@code routed} are each
     * in one shard. An array in a late page makes the rest come as hits. A few values of {@code wide}
     * repeat, and {@code three} makes several batches of groups.
     */
    @ParameterizedTest
    @MethodSource("numbersOfShards")
    void largeResultsAndTopGroupsAreExact(int shards) throws Exception {
        send(
                "PUT",
                "/large" + shards,
                "{\"settings\": {\"number_of_shards\": " + shards + ", \"number_of_replicas\": 0}}");
        int size = 8000;
        rest.bulk(
                "/large" + shards + "/_bulk?refresh",
                IntStream.range(0, size)
                        .mapToObj(n -> """
            {"index": {"routing": "%d"}}
            {"n": %s, "wide": "%s", "skewed": %d, "routed": %d, "three": [1, 2, 3]}
            """.formatted(
                                        n % 11,
                                        n == size - 99 ? List.of(n) : n,
                                        (n % (size - 9)) + "x".repeat(200),
                                        n % 4 == 0 ? n % 7 : n,
                                        n % 4 == 0 ? n % 11 : n))
                        .collect(Collectors.joining()));
        send("PUT", "/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": \"4mb\"}}");
        assertSameRows(Stream.of(
                        "SELECT count(*), sum(s) FROM (SELECT wide, sum(n) AS s FROM large GROUP BY wide) t",
                        "SELECT wide, max(n) FROM large GROUP BY wide ORDER BY 2 DESC LIMIT 3",
                        "SELECT n % 3, count(DISTINCT wide), count(*), percentile(n, 90) FROM large GROUP BY 1",
                        "SELECT left(wide, 1), avg(n), min(wide) FROM large GROUP BY 1",
                        "SELECT sum(crc32(wide) + n) FROM large WHERE n > 100",
                        "SELECT skewed, count(*), sum(n) FROM large GROUP BY 1 ORDER BY 2 DESC LIMIT 3",
                        "SELECT routed, count(DISTINCT n) FROM large GROUP BY 1 ORDER BY 2 DESC LIMIT 3",
                        "SELECT sum(c), count(*) FROM (SELECT count(DISTINCT wide) c FROM large GROUP BY three, n) t",
                        "SELECT three, n % 7001, count(*) FROM large GROUP BY 1, 2 ORDER BY 3 DESC, 2, 1 LIMIT 9",
                        "source=large | sort - n | dedup wide | stats count(), sum(n)",
                        "source=large | sort - n | eval k = n % 5 | dedup 2 k | fields n",
                        "SELECT n / 1000, count(*) FROM large GROUP BY 1")
                .map(query -> query.replace("large", "large" + shards))
                .toList());
    }

    /** So many texts come as hashes although they would fit. */
    @Test
    void textsThatTwoShardsShareCountOnce() {
        for (int first : List.of(0, 59_000)) {
            rest.put("/texts" + first, "{\"mappings\": {\"properties\": {\"k\": {\"type\": \"keyword\"}}}}");
            rest.put(
                    "/texts" + first + "/_doc/1?refresh",
                    "{\"k\": " + IntStream.range(first, first + 60_000).boxed().toList() + "}");
        }
        String query =
                SqlTest.body("SELECT count(DISTINCT k), count(*) FROM texts*").toString();
        assertThat(rest.post("/_plugins/_sql", query).path("datarows")).hasToString("[[119000,2]]");
    }

    @Test
    void onlyTheFirstRowsOfEachGroupLeaveTheEngine() throws Exception {
        fill("firsts", 0, 3);
        Map.of(
                        "sql", "SELECT * FROM (SELECT row_number() OVER (PARTITION BY n) r FROM firsts) x WHERE r = 1",
                        "ppl", "source=firsts | sort - n | dedup 2 n keepempty=true")
                .forEach((language, query) -> assertThat(rest.post(
                                        "/_plugins/_" + language + "/_explain",
                                        SqlTest.body(query).toString())
                                .toString())
                        .contains("FirstRowsScan"));
    }

    private static void assertSameRows(List<String> queries) throws Exception {
        List<List<String>> pushed = answers(queries, true);
        send("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
        List<List<String>> computed = answers(queries, false);
        send("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
        assertThat(IntStream.range(0, queries.size())
                        .filter(i -> !RandomSql.areEqual(pushed.get(i), computed.get(i)))
                        .limit(10)
                        .mapToObj(i ->
                                "%s%n  %.200s%n  %.200s%n".formatted(queries.get(i), pushed.get(i), computed.get(i))))
                .isEmpty();
    }
}
