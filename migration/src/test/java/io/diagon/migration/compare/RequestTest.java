package io.diagon.migration.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTest {
    private static Request search(String path, String body) {
        return Request.parse("POST", path, body, "Basic c2VjcmV0").orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "POST,/a/_doc/1",
        "PUT,/a/_doc/_search",
        "POST,/a/_doc/_search",
        "POST,/a/_update/_count",
        "POST,/_bulk",
        "DELETE,/a/_search",
        "POST,/a/_delete_by_query",
        "POST,/_scripts/_search",
        "POST,/_search/scroll",
        "GET,/_cat/indices"
    })
    void onlyReadsAreRepeated(String method, String path) {
        assertThat(Request.parse(method, path, "", "")).isEmpty();
    }

    @Test
    void aShapeHasFieldsAndNoValues() {
        assertThat(search(
                                "/logs-2026.01.02/_search?size=5&scroll=1m",
                                "{\"query\": {\"terms\": {\"a\": [1, 2]}}, "
                                        + "\"aggs\": {\"x\": {\"max\": {\"field\": \"n\"}}}}")
                        .shape())
                .isEqualTo("POST /logs-#/_search?size {aggs: {x: {max: {field: n}}}, query: {terms: {a: [?]}}}");
        assertThat(search("/_search", "{\"query\": {\"term\": {\"path\": \"/chair\"}}}")
                        .shape())
                .isEqualTo("POST /_search {query: {term: {path: ?}}}");
    }

    @Test
    void bothClustersGetTheSameNow() {
        assertThat(search("/_search", "{\"query\": {\"range\": {\"t\": {\"gte\": \"now-1h/d\", \"lt\": \"now\"}}}}")
                        .at(Instant.EPOCH)
                        .body())
                .contains("\"1970-01-01T00:00:00Z||-1h/d\"", "\"1970-01-01T00:00:00Z||\"", "strict_date_optional_time");
    }

    @Test
    void anExampleHasNoLogin() {
        assertThat(search("/_search", "{\"a\": \"it's\"}").curl())
                .endsWith("'{\"a\":\"it'\\''s\"}'")
                .doesNotContain("c2VjcmV0");
    }
}
