package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Poll;
import io.diagon.testing.Suite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SqlPointInTimeTest extends SharedClusterTest {
    private static String rows(String language, String query) {
        JsonNode response = rest.send(
                        "POST", "/_plugins/_" + language, SqlTest.body(query).toString())
                .json();
        return (response.has("datarows") ? response.get("datarows") : response).toString();
    }

    private static int statistic(String index, String name) {
        return rest.send("GET", "/" + index + "/_stats", "")
                .json()
                .at("/_all/total/search/" + name)
                .asInt();
    }

    @Test
    void aJoinNeedsNoRoomForScrolls() throws Exception {
        index("joined", List.of("{\"n\": 1}"));
        send("PUT", "/_cluster/settings", "{\"transient\": {\"search.max_open_scroll_context\": 0}}");
        try {
            assertThat(rows("sql", "SELECT count(*) FROM joined a, joined b")).isEqualTo("[[1]]");
        } finally {
            send("PUT", "/_cluster/settings", "{\"transient\": {\"*\": null}}");
        }
    }

    @Test
    void scalarColumnsNeedOneSearchAndNoReader() throws Exception {
        index("plain", List.of("{\"a.b\": 1, \"c\": 1.50, \"tags\": [1, 2]}", "{\"a\": {\"b\": null}}"));
        assertThat(rows("sql", "SELECT a.b, c FROM plain")).isEqualTo("[[1,1.5],[null,null]]");
        assertThat(statistic("plain", "scroll_total")).isZero();
        assertThat(statistic("plain", "fetch_total")).isZero();
    }

    @Test
    @Tag("full")
    void aQueryStartsAgainWhenItLosesItsReaders() throws Exception {
        fill("slow", 0, 2000);
        CompletableFuture<String> answer = CompletableFuture.supplyAsync(() ->
                rows("sql", "SELECT count(*) FROM slow a, slow b WHERE a.n < b.n UNION ALL SELECT count(*) FROM slow"));
        Poll.until("the query has a reader", () -> answer.isDone() || statistic("slow", "scroll_current") > 0);
        rest.send("DELETE", "/_search/scroll/_all", "");
        assertThat(answer.join()).isEqualTo("[[1999000],[2000]]");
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
        assertThat(statistic("live", "scroll_current")).isZero();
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
