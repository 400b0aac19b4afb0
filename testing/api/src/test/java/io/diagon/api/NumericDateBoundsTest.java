package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** opensearch-java sends the bounds of dates as doubles. Only {@code date_range} reads them by the format. */
class NumericDateBoundsTest extends SharedClusterTest {
    @Test
    void aggregationsOfDatesTakeDoubles() throws Exception {
        send("PUT", "/dated", """
                {"mappings": {"properties": {"d": {"type": "date", "format": "epoch_second"}}}}""");
        send("PUT", "/dated/_doc/1?refresh=true", "{\"d\": 1700000001}");
        JsonNode found = json("POST", "/dated/_search", """
                {"aggs": {"a": {"date_range": {"field": "d", "ranges": [{"from": 1.7E9}]}},
                  "b": {"range": {"field": "d", "ranges": [{"from": 1.7E12}]}},
                  "c": {"date_histogram": {"field": "d", "fixed_interval": "1s",
                    "extended_bounds": {"min": 1.7E12}}}}}""");
        assertThat(found.findValuesAsString("from_as_string")).containsExactly("1700000000", "1700000000");
        assertThat(found.findValuesAsString("doc_count")).containsExactly("1", "1", "0", "1");
    }
}
