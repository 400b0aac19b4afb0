package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.RestClient;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Short requests that cause a lot of work or use extreme numbers do not harm the cluster. */
class ExtremeSearchesTest extends SharedClusterTest {
    private static final String FOUR = "\"ranges\": [{\"to\": 1}, {\"from\": 1}, {\"to\": 2}, {\"from\": 2}]";

    @BeforeAll
    static void start() {
        rest.put("/empty", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"n": {"type": "long"}}}}""");
        rest.put("/here", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "where": {"type": "ip"}, "big": {"type": "unsigned_long"}, "price": {"type": "double"}, \
                "day": {"type": "date"}}}}""");
        rest.put("/there", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"where": {"type": "keyword"}}}}""");
        rest.bulk("/_bulk?refresh=true", """
                {"index": {"_index": "here", "_id": "1"}}
                {"where": "10.0.0.1", "big": 5, "price": 1.7e308, "day": "2026-01-01", "text": "aaa"}
                {"index": {"_index": "here", "_id": "2"}}
                {"where": "10.0.0.2", "big": 6, "price": -1.7e308, "day": "2026-02-01"}
                {"index": {"_index": "there", "_id": "3"}}
                {"where": "hello"}
                """);
    }

    static Stream<Arguments> searches() {
        return Stream.of(
                Arguments.of("empty", nested(11, "\"range\": {\"field\": \"n\", " + FOUR + "}"), 503),
                Arguments.of("empty", nested(20, "\"range\": {\"field\": \"n\", " + FOUR + "}"), 503),
                Arguments.of("here", nested(11, "\"range\": {\"field\": \"big\", " + FOUR + "}"), 503),
                Arguments.of("no*", nested(20, "\"range\": {\"field\": \"n\", " + FOUR + "}"), 503),
                Arguments.of("here", "{\"query\": {\"regexp\": {\"text\": \"((a{1000}){100}){2}\"}}}", 200),
                Arguments.of(
                        "here", "{\"aggs\": {\"a\": {\"terms\": {\"field\": \"none\", \"missing\": \"x\"}}}}", 200),
                Arguments.of("here", "{\"sort\": [\"big\"], \"search_after\": [\"x\"]}", 400),
                Arguments.of("here", "{\"aggs\": {\"a\": {\"percentiles\": {\"field\": \"price\"}}}}", 200),
                Arguments.of("here", "{\"aggs\": {\"a\": {\"extended_stats\": {\"field\": \"price\"}}}}", 200),
                Arguments.of("empty", bounds("histogram", "n", "\"interval\": 1"), 503),
                Arguments.of("here", bounds("date_histogram", "day", "\"calendar_interval\": \"year\""), 400),
                Arguments.of("here", bounds("date_histogram", "day", "\"fixed_interval\": \"1d\""), 400));
    }

    private static String nested(int levels, String kind) {
        return "{\"size\": 0, " + ("\"aggs\": {\"a\": {" + kind + ", ").repeat(levels - 1) + "\"aggs\": {\"a\": {"
                + kind + "}" + "}}".repeat(levels);
    }

    private static String bounds(String kind, String field, String interval) {
        return "{\"aggs\": {\"a\": {\"" + kind + "\": {\"field\": \"" + field + "\", " + interval
                + ", \"extended_bounds\": {\"min\": -9223372036854775808, \"max\": 9223372036854775807}}}}}";
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("searches")
    void returnTheExpectedStatus(String index, String body, int status) {
        RestClient.Response response = rest.send("POST", "/" + index + "/_search", body);

        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.json().at("/_shards/failed").asInt(0)).isZero();
        assertThat(rest.send("GET", "/_cluster/health", "").json().get("status").asString())
                .isEqualTo("green");
    }

    @Test
    void sortsByAFieldWithDifferentTypesInTwoIndices() {
        JsonNode hits = rest.send("POST", "/here,there/_search", "{\"sort\": [\"where\"]}")
                .json()
                .at("/hits/hits");

        assertThat(hits.valueStream().map(hit -> hit.at("/sort/0").asString()))
                .containsExactly("10.0.0.1", "10.0.0.2", "hello");
    }
}
