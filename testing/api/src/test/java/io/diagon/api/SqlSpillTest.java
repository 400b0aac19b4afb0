package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Compares queries that spill with the same queries in the heap. */
class SqlSpillTest extends SharedClusterTest {
    private static final int ROWS = Suite.volume(600, 4000);
    private static final String WRITTEN = "diagon_sql_spill_written_bytes_total";

    /** Wide rows spill early. */
    private static final String TABLE = "WITH t AS (SELECT id, k, i1, concat(id, space(300)) AS wide,"
            + " if(id % 3 > 0, 7, nullif(id, 9)) AS skewed FROM spilled ORDER BY id DESC LIMIT 9999) ";

    @BeforeAll
    static void fillIndex() {
        RandomSql random = new RandomSql();
        rest.put("/spilled", "{\"mappings\": " + RandomSql.MAPPINGS + "}");
        rest.bulk(
                "/spilled/_bulk?refresh",
                IntStream.range(0, ROWS)
                        .mapToObj(
                                id -> "{\"index\": {}}\n" + random.document(id).putPOJO("o", Map.of("n", id)) + "\n")
                        .collect(Collectors.joining()));
    }

    @AfterEach
    void resetLimits() {
        rest.put("/_cluster/settings", "{\"transient\": {\"*\": null}}");
        Poll.until("the disk space is free", () -> rest.metric("diagon_sql_spill_bytes") == 0);
    }

    private static void set(String limit, String value) {
        rest.put("/_cluster/settings", "{\"transient\": {\"plugins.query.%s\": \"%s\"}}".formatted(limit, value));
    }

    private static JsonNode post(String query) {
        return rest.send(
                        "POST",
                        query.startsWith("source") ? "/_plugins/_ppl" : "/_plugins/_sql",
                        SqlTest.body(query).toString())
                .json();
    }

    /** Of the column {@code v}, in any order. The response is small, so only operators spill. */
    private static String checksum(String select) {
        return TABLE + "SELECT count(*), sum(crc32(json_array(v))) FROM (" + select + ") x";
    }

    /** This checksum depends on the order too. */
    private static String checksumInOrder(String commands) {
        return "source=spilled | eval wide = concat(id, space(300)) | " + commands
                + " | streamstats count() as place | stats count(), sum(place * crc32(json_array(v, wide)))";
    }

    static Stream<String> queries() {
        String pairs = "SELECT json_array(a.wide, b.wide) AS v FROM t a ";
        Stream<String> joins = Stream.of(
                        "FULL JOIN t b ON a.id = b.skewed AND b.id % 5 > 0",
                        "JOIN t b ON a.wide = b.wide AND a.i1 IS NOT DISTINCT FROM b.i1",
                        "LEFT JOIN t b ON a.id = b.skewed AND a.id + 300 < b.id",
                        "RIGHT JOIN t b ON a.skewed = b.id + 1",
                        "LEFT JOIN t b ON a.id > b.id + 9 WHERE a.id < 20")
                .limit(Suite.volume(1, 5))
                .map(pairs::concat);
        Stream<String> windows = Stream.of(
                        "sum(id) OVER (ORDER BY i1 ROWS BETWEEN 3 PRECEDING AND 2 FOLLOWING)",
                        "count(DISTINCT wide) OVER (PARTITION BY skewed)",
                        "lag(id, id * 7 % 400 - 200) OVER (ORDER BY id)",
                        "percentile(wide, 30) OVER ()",
                        "rank() OVER (PARTITION BY k ORDER BY i1)",
                        "ntile(7) OVER (ORDER BY i1)",
                        "first_value(id) OVER (PARTITION BY skewed ORDER BY i1)",
                        "last_value(id) OVER (ORDER BY i1)")
                .limit(Suite.volume(2, 8))
                .map("SELECT json_array(wide, %s) AS v FROM t"::formatted);
        Stream<String> sets = Stream.of("EXCEPT", "INTERSECT", "UNION")
                .limit(Suite.volume(1, 3))
                .map("SELECT wide AS v FROM t WHERE id %% 4 > 0 %s SELECT wide FROM t WHERE id %% 3 > 0"::formatted);
        Stream<String> groups = Stream.of(
                "SELECT json_array(k, count(DISTINCT wide), percentile(wide, 70), first(id)) AS v FROM t GROUP BY k");
        Stream<String> ordered = Stream.of(
                "head 9999 | sort k1 | eval v = id",
                "eval half = concat(id / 2, space(600)) | dedup half | eval v = id",
                "eventstats sum(id) as v by i1",
                "head 9999 | stats take(k1, 2) as v by wide, k",
                "sort - i1, id | left join left=a right=b on a.id = b.next"
                        + " [source=spilled | eval next = id / 2, v = concat(id, space(300)) | fields next, v]");
        return Streams.concat(
                Stream.of("SELECT *, date(t1), time(nanos1), 18446744073709551615 FROM spilled"),
                Stream.of(joins, windows, sets, groups).flatMap(some -> some.map(SqlSpillTest::checksum)),
                ordered.map(SqlSpillTest::checksumInOrder));
    }

    @Test
    void spillsChangeNoResult() {
        Map<String, JsonNode> expected = queries().collect(Collectors.toMap(query -> query, SqlSpillTest::post));
        set("memory_limit", "350kb");
        double[] written = {rest.metric(WRITTEN)};
        expected.forEach((query, response) -> {
            assertThat(post(query).toString())
                    .as(query)
                    .isEqualTo(response.toString())
                    .contains("datarows");
            double before = written[0];
            written[0] = rest.metric(WRITTEN);
            assertThat(written[0]).as(query).isGreaterThan(before);
        });
    }

    @Test
    void aQueryAboveItsDiskSpaceIsRejected() {
        set("memory_limit", "500kb");
        set("spill_limit", "50kb");
        assertThat(post(checksum("SELECT DISTINCT wide AS v FROM t")).toString())
                .contains("spill_limit", "\"status\":429");
    }

    @Test
    @Tag("full")
    void stateThatCannotSpillIsRejectedAboveTheHeap() {
        rest.put("/_cluster/settings", "{\"transient\": {\"indices.breaker.request.limit\": \"4mb\"}}");
        String rows = "source=spilled | eval v = concat(id, space(9000)) | ";
        for (String commands : List.of(
                "fields v",
                "stats values(v) as v | eval v = array_length(v)",
                "head 9999 | streamstats dc(v) as n | stats max(n)")) {
            assertThat(rest.send(
                                    "POST",
                                    "/_plugins/_ppl?format=csv",
                                    SqlTest.body(rows + commands).toString())
                            .status())
                    .as(commands)
                    .isEqualTo(429);
        }
    }

    @Test
    void groupsOfTheEngineThatDoNotFitAreMadeFromRows() {
        set("memory_limit", "500kb");
        assertThat(post("SELECT count(*) FROM (SELECT DISTINCT upper(lower(reverse(concat(space(999), id)))) v,"
                                + " ascii(upper(lower(concat(id, 'x')))) FROM spilled) t")
                        .toString())
                .contains("[[" + ROWS + "]]");
    }

    /** The planner exchanges the inputs of this join. */
    @Test
    void aJoinWithALargeInputKeepsTheOrderOfASort() {
        String query = """
            source=spilled | where id < 3 | sort - id | left join left=a right=b on a.id = b.next
            [source=spilled | eval next = id | fields next | cross join on true [source=spilled | head 99 | fields i1]]
            | dedup id | fields id""";
        assertThat(post(query).path("datarows")).hasToString("[[2],[1],[0]]");
    }
}
