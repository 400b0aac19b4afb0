package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Aggregations of points. The expected answers are those of OpenSearch 3.8.0. */
class GeoAggregationTest extends SharedClusterTest {
    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/g", """
                {"settings": {"number_of_shards": 2}, "mappings": {"properties": {
                  "p": {"type": "geo_point"}, "k": {"type": "keyword"}, "n": {"type": "integer"}}}}""");
        List<String> documents = List.of(
                "{\"p\": \"52.37,4.89\", \"k\": \"a\", \"n\": 1}",
                "{\"p\": \"52.38,4.91\", \"k\": \"a\", \"n\": 2}",
                "{\"p\": [\"51.2,4.4\", \"52.37,4.89\"], \"k\": \"b\", \"n\": 3}",
                "{\"p\": \"48.86,2.33\", \"k\": \"b\", \"n\": 4}",
                "{\"k\": \"c\", \"n\": 5}",
                "{\"p\": \"-33.9,179.5\", \"k\": \"c\"}",
                "{\"p\": \"-34.9,-179.5\", \"k\": \"c\"}",
                "{\"p\": \"90,180\", \"k\": \"d\"}",
                "{\"p\": \"-90,-180\", \"k\": \"d\"}");
        index("g", documents);
    }

    private static String aggregate(String aggregation) throws Exception {
        return send(
                "GET",
                "/g/_search?size=0&filter_path=aggregations&typed_keys=true",
                "{\"aggs\": {\"a\": " + aggregation + "}}");
    }

    private static void assertRejected(String aggregation, String reason) {
        assertThatThrownBy(() -> send("GET", "/g/_search", "{\"aggs\": {\"a\": " + aggregation + "}}"))
                .hasMessageContaining(reason);
    }

    @Test
    void geohashGridCountsDocumentsByCell() throws Exception {
        assertThat(aggregate("{\"geohash_grid\": {\"field\": \"p\"}}"))
                .isEqualTo("{\"aggregations\":{\"geohash_grid#a\":{\"buckets\":[{\"key\":\"u173z\",\"doc_count\":3},"
                        + "{\"key\":\"zzzzz\",\"doc_count\":1},{\"key\":\"u155k\",\"doc_count\":1},"
                        + "{\"key\":\"u09tv\",\"doc_count\":1},{\"key\":\"rczxh\",\"doc_count\":1},"
                        + "{\"key\":\"21b37\",\"doc_count\":1},{\"key\":\"00000\",\"doc_count\":1}]}}}");
        assertThat(aggregate("""
                {"geohash_grid": {"field": "p", "precision": "100km", "size": 1}, \
                "aggs": {"s": {"sum": {"field": "n"}}}}\
                """)).contains("[{\"key\":\"u173\",\"doc_count\":3,\"sum#s\":{\"value\":6.0}}]");
        assertThat(aggregate("{\"geohash_grid\": {\"field\": \"p\", \"precision\": 12}}"))
                .contains("[{\"key\":\"u173zm8v3786\",\"doc_count\":2},{\"key\":\"21b37qshfb7n\",\"doc_count\":1}");
        assertThat(aggregate("""
                {"geohash_grid": {"field": "p", "precision": 3, "bounds": {"top_left": "-30,179", \
                "bottom_right": "-40,-179"}}}\
                """)).contains("[{\"key\":\"rcz\",\"doc_count\":1},{\"key\":\"21b\",\"doc_count\":1}]");
        assertRejected("{\"geohash_grid\": {\"field\": \"p\", \"precision\": 13}}", "Must be between 1 and 12");
        assertRejected("{\"geohash_grid\": {\"field\": \"n\"}}", "is not supported for aggregation [geohash_grid]");
    }

    @Test
    void geotileGridCountsDocumentsByTile() throws Exception {
        assertThat(aggregate("{\"geotile_grid\": {\"field\": \"p\"}}"))
                .isEqualTo("{\"aggregations\":{\"geotile_grid#a\":{\"buckets\":[{\"key\":\"7/65/42\",\"doc_count\":3},"
                        + "{\"key\":\"7/127/76\",\"doc_count\":1},{\"key\":\"7/127/0\",\"doc_count\":1},"
                        + "{\"key\":\"7/64/44\",\"doc_count\":1},{\"key\":\"7/0/127\",\"doc_count\":1},"
                        + "{\"key\":\"7/0/77\",\"doc_count\":1}]}}}");
        assertThat(aggregate("{\"geotile_grid\": {\"field\": \"p\", \"precision\": 29}}"))
                .contains("{\"key\":\"29/275727952/176436589\",\"doc_count\":2}")
                .contains("{\"key\":\"29/536870911/0\",\"doc_count\":1}");
        assertRejected("{\"geotile_grid\": {\"field\": \"p\", \"precision\": 30}}", "Must be between 0 and 29");
    }

    @Test
    void boundsCrossTheDateLineIfTheyAreSmallerThen() throws Exception {
        assertThat(aggregate("{\"geo_bounds\": {\"field\": \"p\"}}"))
                .isEqualTo("{\"aggregations\":{\"geo_bounds#a\":{\"bounds\":{"
                        + "\"top_left\":{\"lat\":89.99999995809048,\"lon\":2.3299999348819256},"
                        + "\"bottom_right\":{\"lat\":-90.0,\"lon\":-179.50000002980232}}}}}");
        assertThat(aggregate("{\"geo_bounds\": {\"field\": \"p\", \"wrap_longitude\": false}}"))
                .contains("\"lon\":-180.0}")
                .contains("\"lon\":179.99999991618097}");
        assertThat(aggregate("{\"geo_bounds\": {\"field\": \"none\"}}"))
                .isEqualTo("{\"aggregations\":{\"geo_bounds#a\":{}}}");
    }

    @Test
    void centroidIsTheMeanOfAllPoints() throws Exception {
        assertThat(aggregate("""
                {"terms": {"field": "k", "include": "a"}, "aggs": {"c": {"geo_centroid": {"field": "p"}}}}"""))
                .containsPattern("\"geo_centroid#c\":\\{\"location\":\\{\"lat\":52.37499997951\\d*,"
                        + "\"lon\":4.8999999510124\\d*},\"count\":2}");
        assertThat(aggregate("{\"geo_centroid\": {\"field\": \"none\"}}"))
                .isEqualTo("{\"aggregations\":{\"geo_centroid#a\":{\"count\":0}}}");
    }
}
