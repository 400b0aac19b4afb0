package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class PplTest extends SharedClusterTest {
    private static JsonNode post(JsonNode body) {
        return rest.send("POST", "/_plugins/_ppl", body.toString()).json();
    }

    private static JsonNode query(String text) {
        return post(SqlTest.body(text.startsWith("|") ? "source=calls | sort id " + text : text));
    }

    @BeforeAll
    static void fillIndices() throws Exception {
        send("PUT", "/calls", """
            {"settings": {"number_of_shards": 2, "number_of_replicas": 0}, \
            "mappings": {"properties": {"host": {"type": "keyword"},
             "ms": {"type": "integer"}, "tags": {"type": "keyword"}, "client": {"type": "ip"}, \
            "steps": {"type": "nested"}}}}""");
        index("calls", """
            {"id": 1, "@timestamp": "2024-03-01T10:00:00Z", "host": "a", "ms": 10, "line": "GET /cart took 10ms", \
            "tags": ["x", "y"], \
            "client": "10.0.0.1", "user": {"name": "ann"}, "steps": [{"name": "find", "n": 1}, {"name": "pay", "n": 2}]}
            {"id": 2, "@timestamp": "2024-03-01T10:30:00Z", "host": "a", "ms": 20, "line": "timeout after 20ms", \
            "tags": "y", "client": "9.0.0.1"}
            {"id": 3, "@timestamp": "2024-03-01T11:00:00Z", "host": "b", "ms": 30, "line": "GET /home took 30ms"}
            {"id": 4, "@timestamp": "2024-03-02T10:00:00Z", "line": "started"}
            {"id": 5, "@timestamp": "2024-03-02T11:00:00Z", "host": "c", "ms": 100, "line": "{\\"a\\": [{\\"b\\": 1}, \
            {\\"b\\": 2}]}"}
            """.lines().toList());
        index("hosts", """
            {"host": "a", "rack": 1}
            {"host": "a", "rack": 2}
            {"host": "d", "rack": 4}
            """.lines().toList());
    }

    @ParameterizedTest
    @CsvFileSource(resources = "ppl-rows.txt", delimiterString = " => ", quoteCharacter = '~')
    void aQueryHasTheseRows(String text, String rows) {
        JsonNode response = query(text);
        assertThat(response.path("datarows").toString())
                .as("%s gives %s", text, response)
                .isEqualTo(rows);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '~', textBlock = """
        source=calls | stat count() => unknown command [stat] did you mean [stats]? (line 1, column 16
        source=calls | fields hoste => unknown field [hoste] did you mean [host]? (line 1, column 23
        | eval a = mvjoi(tags, '') => unknown function [mvjoi] did you mean [mvjoin]?
        | stats cont() => unknown aggregate [cont] did you mean [count]?
        | dedup host keepemty=true => unknown option [keepemty] did you mean [keepempty]?
        | fields id | where ms > 1 => unknown field [ms]
        | stats count(eval(ms)) => must be a boolean
        | head 1 2 => expected | or the end of the query
        | kmeans centroids=3 => the command [kmeans] is not supported
        source=prometheus.query_range('up', 1, 2, 3) => external data sources are not supported
        | stats count() by span(ms, 1h) => that of a number has none
        | parse line '(?<a>' => the regular expression is not valid
        | eval a = repeat('a', 60) | regex a='(.*a){30}b' => steps for one value
        """)
    void aMistakeIsNamed(String text, String details) {
        JsonNode response = query(text);
        assertThat(response.at("/error/details").asString(""))
                .as(response.toString())
                .contains(details);
        assertThat(response.path("status").asInt()).isEqualTo(400);
    }

    @Test
    void deepQueriesAreRefused() {
        for (String text : List.of(
                "| head".repeat(5000),
                "| eval a = 1" + ", a = a".repeat(5000),
                "source=[".repeat(5000),
                "search " + "(".repeat(5000))) {
            assertThat(query(text).at("/error/details").asString()).contains("at most");
        }
    }

    @Test
    void theSchemaHasTheTypesOfPplAndParametersKeepTheirOrder() {
        assertThat(post(JsonMapper.shared().readTree("""
            {"query": "source=calls | where id in [ source=hosts | where rack = ? | fields rack ] and host = ? \
            | eval a = array(ms) | fields id, host, user, a",
             "parameters": [{"type": "long", "value": 1}, \
            {"type": "string", "value": "a"}]}""")).toString()).isEqualTo("""
            {"schema":[{"name":"id","type":"bigint"},{"name":"host","type":"string"},{"name":"user","type":"struct"},\
            {"name":"a","type":"array"}],\
            "datarows":[[1,"a",{"name":"ann"},[10]]],"total":1,"size":1,"status":200}""");
    }

    @Test
    void aResultComesAsCsvOrInPages() throws Exception {
        ObjectNode body = SqlTest.body("source=hosts | sort rack | fields rack");
        assertThat(send("POST", "/_plugins/_ppl?format=csv", body.toString())).isEqualTo("rack\n1\n2\n4");
        assertThat(post(post(body.put("fetch_size", 2)).asObject().retain("cursor"))
                        .path("datarows"))
                .hasToString("[[4]]");
    }

    @Test
    void theEngineFiltersAndGroupsAndReadsOnlyTheNeededFields() throws Exception {
        assertThat(send(
                        "POST",
                        "/_plugins/_ppl/_explain",
                        SqlTest.body("source=calls took | where ms > 1 | stats sum(ms) by host")
                                .toString()))
                .contains("GroupSearch")
                .doesNotContain("HashAggregate", "\"Filter\"");
        assertThat(query("explain source=calls | sort ms | head 3 | expand tags | fields id")
                        .toString())
                .contains("size: 3", "source_filter")
                .doesNotContain("\"Sort\"", "host");
    }

    @Test
    void discoverGetsHighlightsAndNoMoreRowsThanItShows() {
        JsonNode response = post(JsonMapper.shared().readTree("""
            {"query": "source=calls took | sort id | dedup host | fields id", "fetch_size": 1,
             "highlight": {"pre_tags": ["("], "post_tags": [")"], "fields": {"*": {}}, \
            "fragment_size": 2147483647}}"""));
        assertThat(response.path("datarows"))
                .as(response.toString())
                .hasToString("[[1,{\"line\":[\"GET /cart (took) 10ms\"]}]]");
        assertThat(response.path("truncated").asBoolean()).isTrue();
    }

    /** Begins a query with five billion rows. */
    private static String endless() {
        return "| eval a = split(space(999), ''), b = a, c = a | expand a | expand b | expand c";
    }

    @Test
    void commandsThatKeepValuesCountTheirMemory() throws Exception {
        send(
                "PUT",
                "/_cluster/settings",
                "{\"transient\": {\"indices.breaker.request.limit\": \"5mb\", \"plugins.query.spill_limit\": \"0b\"}}");
        try {
            for (String command : List.of("dedup n | stats count()", "stats values(n)", "eventstats count()")) {
                assertThat(query(endless() + " | streamstats count() as n | " + command)
                                .path("status")
                                .asInt())
                        .as(command)
                        .isEqualTo(429);
            }
        } finally {
            send("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
        }
    }

    @Test
    void aQueryIsCancelledByTheIdThatDiscoverGivesIt() throws Exception {
        CompletableFuture<JsonNode> running = CompletableFuture.supplyAsync(() -> post(
                SqlTest.body("source=calls " + endless() + " | stats count()").put("queryId", "q7")));
        Poll.until(
                "the query is a task",
                () -> rest.text("GET", "/_tasks?detailed&actions=*ppl*", "").contains("queryId=q7"));
        send("POST", "/_tasks/_cancel?actions=*ppl*", "");
        assertThat(running.join().at("/error/type").asString()).isEqualTo("task_cancelled_exception");
    }
}
