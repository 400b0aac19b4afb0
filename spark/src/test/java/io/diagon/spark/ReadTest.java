package io.diagon.spark;

import static io.diagon.spark.Clusters.call;
import static io.diagon.spark.Clusters.create;
import static io.diagon.spark.Clusters.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Test;

/** A read gives the rows of one point in time that its user may see, or fails. */
class ReadTest {
    private static void createNumbers(String index, int count) {
        create(index, "", IntStream.range(0, count).mapToObj(n -> "{'n': " + n + "}"));
    }

    @Test
    void readsListsAndTheTypesThatSparkLacks() {
        create(
                "kinds",
                "'at': {'type': 'date'}, 'ns': {'type': 'date_nanos'}, 'u': {'type': 'unsigned_long'}",
                Stream.of("""
                {'at': ['1969-12-31T23:59:59.999Z', null], 'ns': '2025-01-01T00:00:00.123456789Z', 'o': {'f': 0.1}, \
                'tags': ['b', 'a', 'b'], 'u': 18446744073709551615}"""));
        Dataset<Row> rows = read("kinds")
                .option("fields", "_index, *")
                .option("arrays", "at, tags")
                .load();
        assertThat(rows.selectExpr("string(struct(*))").first().getString(0)).isEqualTo("""
                {kinds, [1969-12-31 23:59:59.999, null], 2025-01-01 00:00:00.123456, 0.1, [b, a, b], \
                18446744073709551615}""");
        assertThat(rows.count()).isOne();
        assertThatThrownBy(read("kinds").load().select("tags")::collect).hasMessageContaining("arrays");
        assertThatThrownBy(read("kinds").schema("u int").load()::collect).hasMessageContaining("[INT] in the schema");
    }

    @Test
    void allSlicesReadOnePointInTimeAndTheNextQueryANewOne() throws IOException {
        createNumbers("changing", 100);
        try (Proxy proxy = new Proxy("\"slice\"", (call, number) -> {
            call("POST", "/changing/_delete_by_query?refresh=true&conflicts=proceed&q=*", "");
            return call.forward();
        })) {
            Dataset<Row> rows = read("changing")
                    .option("url", proxy.url())
                    .option("slices", 5)
                    .load();
            assertThat(rows.rdd().getNumPartitions()).isEqualTo(5);
            assertThat(rows.collectAsList()).hasSize(100).doesNotHaveDuplicates();
            assertThat(rows.count()).isZero();
        }
    }

    @Test
    void aBrokenStreamGoesOnOrFailsButIsNeverShort() throws IOException {
        String padding = "x".repeat(3000); // for two batches
        create("broken", "", IntStream.range(0, 1000).mapToObj(n -> "{'text': '" + n + padding + "'}"));
        AtomicInteger lastCut = new AtomicInteger(2);
        AtomicInteger calls = new AtomicInteger();
        try (Proxy proxy = new Proxy("match_all", (call, number) -> {
            calls.set(number);
            if (number == 1) {
                throw new StatusException(429, "busy");
            }
            byte[] response = call.forward();
            return number > lastCut.get() ? response : Arrays.copyOf(response, response.length - 100);
        })) {
            Dataset<Row> rows = read("broken")
                    .option("url", proxy.url())
                    .option("slices", 1)
                    .load();
            MapPartitionsFunction<Row, Row> onlyFirstAttempt =
                    all -> TaskContext.get().attemptNumber() == 0 ? all : Collections.emptyIterator();
            assertThat(rows.mapPartitions(onlyFirstAttempt, rows.encoder()).collectAsList())
                    .hasSize(1000)
                    .doesNotHaveDuplicates();
            assertThat(calls).hasValue(3);
            lastCut.set(Integer.MAX_VALUE);
            assertThatThrownBy(rows::collect).hasMessageContaining("of [1000] rows");
        }
    }

    @Test
    void finishedQueriesFreeTheirPointsInTime() {
        createNumbers("often", 10);
        call("DELETE", "/_search/point_in_time/_all", "");
        call("PUT", "/_cluster/settings", "{'persistent': {'search.max_open_pit_context': 5}}");
        try {
            Dataset<Row> rows = read("often").option("timeout_seconds", 60).load();
            var kept = rows.select("n").rdd();
            for (int query = 0; query < 12; query++) {
                assertThat(rows.count()).isEqualTo(10);
            }
            assertThat(kept.count()).isEqualTo(10);
        } finally {
            call("PUT", "/_cluster/settings", "{'persistent': {'search.max_open_pit_context': null}}");
        }
    }

    @Test
    void aRestrictedUserReadsOnlyWhatASearchShows() throws IOException {
        create(
                "staff",
                "'mail': {'type': 'keyword'}",
                IntStream.range(0, 30).mapToObj(n -> "{'mail': 'm%d', 'salary': 1, 'team': %d}".formatted(n, n % 3)));
        call("PUT", "/_plugins/_security/api/roles/team", """
                {'index_permissions': [{'index_patterns': ['staff'], 'allowed_actions': ['read'],
                  'dls': '{\\'term\\': {\\'team\\': 1}}', 'fls': ['~salary'], 'masked_fields': ['mail']}]}""");
        call(
                "PUT",
                "/_plugins/_security/api/internalusers/ann",
                "{'password': 'Long-secret-17!', 'opendistro_security_roles': ['team']}");
        Map<String, String> ann = new HashMap<>(Clusters.LOGIN);
        ann.putAll(Map.of("index", "staff", "user", "ann", "password", "Long-secret-17!"));
        List<JsonNode> shown = new Client(Options.parse(ann))
                .call("POST", "/staff/_search?size=30", "")
                .findValues("_source");

        Dataset<Row> rows = read("staff").options(ann).load();
        assertThat(rows.columns()).containsExactly("mail", "team");
        assertThat(rows.toJSON().collectAsList())
                .hasSize(10)
                .containsExactlyInAnyOrderElementsOf(
                        shown.stream().map(JsonNode::toString).toList());
        assertThat(rows.where("mail = 'm1' or team = 0").count()).isZero();
        assertThat(rows.where("mail = " + shown.get(0).get("mail")).count()).isOne();
        assertThat(rows.queryExecution().toString()).doesNotContain("Long-secret");
        assertThatThrownBy(Clusters.write(rows, "staff").options(ann)::save).hasStackTraceContaining("[403]");
    }

    @Test
    void wrongOptionsFailAtOnce() {
        assertThatThrownBy(read("none")::load).hasMessageContaining("index_not_found_exception");
        assertThatThrownBy(read("*").option("password", "wrong")::load).hasMessageContaining("[401]");
        assertThatThrownBy(read("*").option("ca", "")::load).hasMessageContaining("certification path");
        assertThatThrownBy(read("*").option("slice", 2)::load).hasMessage("unknown options [slice]");
        assertThatThrownBy(read("*").option("query", "{\"range\": {\"at\": {\"gt\": \"now-1d\"}}}")::load)
                .hasMessageContaining("[now]");
    }
}
