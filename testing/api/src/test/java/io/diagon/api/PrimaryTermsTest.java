package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** An index that takes the documents of another one continues its terms, so a stale compare-and-set fails. */
class PrimaryTermsTest extends SharedClusterTest {
    @Test
    void aRestoreUsesNoTermAgain() {
        rest.put("/_snapshot/terms", "{\"type\": \"fs\", \"settings\": {\"location\": \"terms\"}}");
        rest.put("/restored/_doc/1", "{}");
        rest.put("/_snapshot/terms/one?wait_for_completion=true", "{\"indices\": \"restored\"}");
        JsonNode lost = rest.put("/restored/_doc/1", "{}");

        for (boolean closes : List.of(true, true, false)) {
            rest.ok(closes ? "POST" : "DELETE", closes ? "/restored/_close" : "/restored", "");
            rest.post("/_snapshot/terms/one/_restore?wait_for_completion=true", "");
            JsonNode written = rest.put("/restored/_doc/1", "{}");

            assertThat(replace("restored", lost)).isEqualTo(409);
            lost = written;
        }
    }

    @ParameterizedTest
    @CsvSource({"a, _clone/a2, a2, 2", "b, _shrink/b2, b2, 1", "c, _split/c2, c2, 4", "d, _split, d, 4"})
    void aResizeContinuesTheTerms(String source, String resize, String target, int shards) {
        rest.put("/" + source, "{\"settings\": {\"number_of_shards\": 2, \"number_of_replicas\": 0}}");
        JsonNode written = rest.put("/" + source + "/_doc/1", "{}");
        rest.put("/" + source + "/_block/write", "");

        rest.post("/" + source + "/" + resize, "{\"settings\": {\"index.number_of_shards\": " + shards + "}}");
        await("/" + target + "/_settings", "/" + target + "/settings/index/number_of_shards", "" + shards);
        rest.put("/" + target + "/_settings", "{\"blocks.write\": false}");

        assertThat(replace(target, written)).isEqualTo(200);
        assertThat(rest.get("/" + target + "/_doc/1").path("_primary_term").asLong())
                .isGreaterThan(written.path("_primary_term").asLong());
    }

    private static int replace(String index, JsonNode read) {
        String condition = "if_seq_no=" + read.path("_seq_no") + "&if_primary_term=" + read.path("_primary_term");
        return rest.send("PUT", "/" + index + "/_doc/1?" + condition, "{}").status();
    }
}
