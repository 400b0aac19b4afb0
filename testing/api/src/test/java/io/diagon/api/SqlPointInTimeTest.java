package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Suite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SqlPointInTimeTest extends SharedClusterTest {
    private static String rows(String language, String query) {
        JsonNode response = rest.send(
                        "POST", "/_plugins/_" + language, SqlTest.body(query).toString())
                .json();
        return (response.has("datarows") ? response.get("datarows") : response).toString();
    }

    @Test
    void allSearchesOfAQuerySeeTheSameWrites() throws Exception {
        send("PUT", "/live", "{\"settings\": {\"number_of_replicas\": 0}, \"aliases\": {\"same\": {}}}");
        index("live", List.of("{\"n\": 0, \"k\": \"a\"}"));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int n = 1; !isDone.get(); n++) {
                rest.text("PUT", "/live/_doc/0?refresh", "{\"n\": " + n + ", \"k\": \"a\"}");
            }
        });
        try {
            for (int i = 0; i < Suite.volume(5, 100); i++) {
                assertThat(rows("sql", "SELECT count(*) FROM live a JOIN same b ON a.n = b.n"))
                        .isEqualTo("[[1]]");
                assertThat(rows("ppl", "source=live | chart count() over k by n"))
                        .startsWith("[[\"a\"")
                        .doesNotContain("OTHER");
            }
        } finally {
            isDone.set(true);
            writer.join();
        }
        assertThat(json("GET", "/live/_stats", "")
                        .at("/_all/total/search/scroll_current")
                        .asInt())
                .isZero();
    }

    @Test
    void pinnedSearchesKeepTheFiltersOfAliasesAndPipelines() throws Exception {
        send("PUT", "/_search/pipeline/small", """
            {"request_processors": [{"filter_query": {"query": {"range": {"n": {"lt": 5}}}}}]}""");
        send("PUT", "/piped", """
            {"settings": {"number_of_replicas": 0, "index.search.default_pipeline": "small"},
             "aliases": {"upper": {"filter": {"range": {"n": {"gt": 2}}}}}}""");
        fill("piped", 0, 9);
        assertThat(rows("sql", "SELECT count(*) FROM upper UNION ALL SELECT count(*) FROM piped"))
                .isEqualTo("[[2],[5]]");
    }
}
