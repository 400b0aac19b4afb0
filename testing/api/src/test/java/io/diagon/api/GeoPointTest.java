package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Points in all notations, and the queries, sorts and aggregations on them. The expected answers are those of
 * OpenSearch 3.8.0.
 */
class GeoPointTest extends SharedClusterTest {
    private static final List<String> POINTS = List.of(
            "{\"lat\": 40.7128, \"lon\": -74.0060}",
            "\"34.0522,-118.2437\"",
            "[-87.6298, 41.8781]",
            "\"POINT (52.371667 4.914722)\"",
            "\"t0v5zsq1gpzf\"",
            "{\"type\": \"Point\", \"coordinates\": [52.3, 4.9]}",
            "[[1, 2], [3, 4]]",
            "{\"geohash\": \"t0v5\"}",
            "[1, 2, 3]",
            "null");

    @BeforeAll
    static void index() throws Exception {
        send("PUT", "/places", """
                {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {
                  "p": {"type": "geo_point"}, "lenient": {"type": "geo_point", "ignore_malformed": true},
                  "flat": {"type": "geo_point", "ignore_z_value": false, "null_value": [5, 6]},
                  "k": {"type": "keyword"}}}}""");
        for (int i = 0; i < POINTS.size(); i++) {
            send("PUT", "/places/_doc/" + i, "{\"p\": " + POINTS.get(i) + "}");
        }
        send("PUT", "/places/_doc/other?refresh=true", "{\"lenient\": \"a!\", \"flat\": null}");
    }

    private static String search(String body) throws Exception {
        return send("GET", "/places/_search?size=20", body);
    }

    /** The ids of the hits, in their order. */
    private static List<String> ids(String body) throws Exception {
        return ids("/places/_search?size=20", body);
    }

    private static List<String> ids(String path, String body) throws Exception {
        return Pattern.compile("\"_id\":\"(\\w+)\"")
                .matcher(send("GET", path, body))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<String> found(String query) throws Exception {
        return ids("{\"query\": " + query + "}").stream().sorted().toList();
    }

    /** The distances of points that are farther than the hits so far are not computed. */
    @Test
    void theNearestPointsAreTheFirstOfAll() throws Exception {
        send("PUT", "/many", """
            {"settings": {"number_of_replicas": 0}, "mappings": {"properties": {"p": {"type": "geo_point"}}}}""");
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 2_000; i++) {
            bulk.append("""
                {"index": {"_id": "%d"}}
                {"p": [[%d, %d], [%d, %d]]}
                """.formatted(i, i * 7 % 360 - 180, i * 13 % 180 - 90, i * 11 % 360 - 180, i * 17 % 180 - 90));
        }
        send("POST", "/many/_bulk?refresh=true", bulk.toString());
        for (String options : List.of("", ", \"mode\": \"max\"", ", \"order\": \"desc\"")) {
            for (String origin : List.of("[179, 5]", "[0, 89]", "[[10, 50], [-60, -30]]")) {
                String search = """
                    {"size": %d, "sort": [{"_geo_distance": {"p": """ + origin + options + "}}, \"_doc\"]}";
                List<String> all = ids("/many/_search", search.formatted(2_000));
                assertThat(ids("/many/_search", search.formatted(30))).isEqualTo(all.subList(0, 30));
            }
        }
    }

    @Test
    void docValuesAreLatitudeAndLongitude() throws Exception {
        assertThat(search("{\"docvalue_fields\": [\"p\"], \"sort\": \"_doc\"}"))
                .contains(
                        "[\"40.712799984030426, -74.00600004941225\"]",
                        "[\"4.901617951691151, 52.3692187294364\"]",
                        "[\"1.9999999646097422, 0.9999999403953552\",\"3.999999971129, 2.999999988824129\"]",
                        "[\"4.74609375, 52.03125\"]");
        assertThat(search("{\"docvalue_fields\": [\"flat\"], \"query\": {\"exists\": {\"field\": \"flat\"}}}"))
                .contains("[\"5.999999977648258, 4.999999953433871\"]");
        assertThat(send("GET", "/places/_mapping", "")).contains("\"null_value\":{\"lat\":6.0,\"lon\":5.0}");
    }

    @Test
    void malformedPointsAreRejected() {
        for (String point : List.of(
                "91",
                "{\"lat\": 91, \"lon\": 0}",
                "{\"lat\": 0, \"lon\": 181}",
                "{\"lat\": 1}",
                "{\"lat\": 1, \"lon\": 2, \"x\": 3}",
                "\"abc!\"",
                "\"1,b\"",
                "[1]",
                "true",
                "\"POINT (1 2\"",
                "{\"type\": \"LineString\", \"coordinates\": [[1, 2], [3, 4]]}",
                "[1, 2, 3, 4]",
                "\"\"")) {
            assertThatThrownBy(() -> send("POST", "/places/_doc", "{\"p\": " + point + "}"))
                    .as(point)
                    .hasMessageContaining("mapper_parsing_exception");
        }
        assertThatThrownBy(() -> send("POST", "/places/_doc", "{\"flat\": [1, 2, 3]}"))
                .hasMessageContaining("found Z value [3");
    }

    @Test
    void queriesFindPointsInTheirRegion() throws Exception {
        assertThat(found("{\"exists\": {\"field\": \"p\"}}")).hasSize(9);
        assertThat(found("""
                        {"geo_bounding_box": {"p": {"top_left": {"lat": 42, "lon": -88}, \
                        "bottom_right": "40,-70"}}}""")).containsExactly("0", "2");
        assertThat(found("{\"geo_bounding_box\": {\"p\": {\"wkt\": \"BBOX (-88, -70, 42, 40)\"}}}"))
                .containsExactly("0", "2");
        assertThat(found(
                        "{\"geo_bounding_box\": {\"p\": {\"top\": 42, \"left\": 170, \"bottom\": 0, \"right\": -70}}}"))
                .containsExactly("0", "1", "2");
        assertThat(found("{\"geo_distance\": {\"distance\": \"200 miles\", \"p\": \"dr5r\"}}"))
                .containsExactly("0");
        assertThat(found("{\"geo_polygon\": {\"p\": {\"points\": [[-90, 30], [-70, 30], [-70, 45], [-90, 45]]}}}"))
                .containsExactly("0", "2");
        assertThat(found("{\"geo_shape\": {\"p\": {\"shape\": \"POLYGON ((-90 30, -70 30, -70 45, "
                        + "-90 45, -90 30))\"}}}"))
                .containsExactly("0", "2");
        assertThat(found("""
                        {"geo_shape": {"p": {"shape": {"type": "circle", "radius": "100km", "coordinates": [1, \
                        2]}}}}""")).containsExactly("6", "8");
        assertThat(found("{\"geo_shape\": {\"p\": {\"shape\": {\"type\": \"geometrycollection\", "
                        + "\"geometries\": []}}}}"))
                .isEmpty();
        assertThat(search("{\"query\": {\"geo_shape\": {\"p\": {\"shape\": \"BBOX (-90, -70, 45, 30)\"}}}}"))
                .contains("\"max_score\":0.0");
        assertThat(found("{\"geo_distance\": {\"distance\": \"1km\", \"none\": [1, 2], \"ignore_unmapped\": true}}"))
                .isEmpty();
    }

    @Test
    void invalidQueriesAreRejected() {
        for (String query : List.of(
                "{\"term\": {\"p\": \"1,2\"}}",
                "{\"range\": {\"p\": {\"gte\": 1}}}",
                "{\"geo_distance\": {\"p\": [1, 2]}}",
                "{\"geo_distance\": {\"distance\": \"1foo\", \"p\": [1, 2]}}",
                "{\"geo_distance\": {\"distance\": \"1km\", \"p\": [200, 100]}}",
                "{\"geo_distance\": {\"distance\": \"1km\", \"none\": [1, 2]}}",
                "{\"geo_distance\": {\"distance\": \"1km\", \"k\": [1, 2]}}",
                "{\"geo_bounding_box\": {\"p\": {\"top\": 1, \"left\": 0, \"bottom\": 2, \"right\": 1}}}",
                "{\"geo_polygon\": {\"p\": {\"points\": [[1, 2], [3, 4]]}}}",
                "{\"geo_shape\": {\"p\": {\"relation\": \"within\", \"shape\": \"BBOX (0, 1, 1, 0)\"}}}",
                "{\"geo_shape\": {\"p\": {\"shape\": {\"type\": \"point\", \"coordinates\": [1, 2]}}}}")) {
            assertThatThrownBy(() -> search("{\"query\": " + query + "}"))
                    .as(query)
                    .hasMessageContaining("\"status\":400");
        }
        assertThatThrownBy(() -> search("{\"sort\": \"p\"}")).hasMessageContaining("\"status\":400");
        assertThatThrownBy(() -> search("{\"aggs\": {\"a\": {\"terms\": {\"field\": \"p\"}}}}"))
                .hasMessageContaining("\"status\":400");
    }

    @Test
    void sortsByDistance() throws Exception {
        String sort = "{\"sort\": [{\"_geo_distance\": {\"p\": [-74, 40], \"unit\": \"km\"}}]}";

        assertThat(ids(sort).subList(0, 3)).containsExactly("0", "2", "1");
        List<Double> distances = Pattern.compile("\"sort\":\\[([\\d.E]+)]")
                .matcher(search(sort))
                .results()
                .map((MatchResult match) -> Double.valueOf(match.group(1)))
                .toList();
        assertThat(distances).hasSize(9);
        assertThat(distances.get(0)).isCloseTo(79.26148155949532, within(1e-6));
        assertThat(distances.get(1)).isCloseTo(1162.4527636784183, within(1e-6));
        assertThat(search("{\"sort\": [{\"_geo_distance\": {\"p\": [-74, 40], \"order\": \"desc\"}}], \"size\": 1}"))
                .contains("\"sort\":[\"Infinity\"]");
    }

    @Test
    void aggregatesByDistance() throws Exception {
        assertThat(search("""
                        {"size": 0, "aggs": {"d": {"geo_distance": {"field": "p", "origin": "35.7796, -78.6382",
                          "ranges": [{"to": 1000000}, {"from": 1000000, "to": 5000000}, {"from": 5000000}]}}}}"""))
                .contains(
                        "{\"key\":\"*-1000000.0\",\"from\":0.0,\"to\":1000000.0,\"doc_count\":1}",
                        "{\"key\":\"1000000.0-5000000.0\",\"from\":1000000.0,\"to\":5000000.0,\"doc_count\":2}",
                        "{\"key\":\"5000000.0-*\",\"from\":5000000.0,\"doc_count\":6}");
        assertThat(search("{\"size\": 0, \"aggs\": {\"c\": {\"value_count\": {\"field\": \"p\"}}}}"))
                .contains("\"value\":10");
    }
}
