package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.uber.h3core.H3Core;
import io.diagon.testing.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class GeoHexGridTest extends SharedClusterTest {
    /** The cells and their order are those that OpenSearch documents for these points. */
    @Test
    void equalCountsHaveTheOrderOfOpenSearch() throws Exception {
        create("/parks", List.of("\"44.42,-110.59\"", "\"37.87,-119.53\"", "\"36.53,-116.93\""));

        assertThat(cells("/parks", "\"precision\": 6").keySet())
                .containsExactly("8629ab6dfffffff", "8629857a7ffffff", "862896017ffffff");
        assertThatThrownBy(() -> cells("/parks", "\"precision\": 16")).hasMessageContaining("between 0 and 15");
    }

    @Test
    void aDocumentCountsOnceInEachOfItsCellsWithinTheBounds() throws Exception {
        Random random = new Random(Suite.seed());
        H3Core h3 = H3Core.newInstance();
        Map<String, Integer> expected = new HashMap<>();
        List<String> values = new ArrayList<>();
        for (int document = 0; document < 1000; document++) {
            Set<String> cells = new HashSet<>();
            List<List<Double>> points = new ArrayList<>();
            for (int left = random.nextInt(50); left > 0; left--) {
                // A column holds these coordinates exactly.
                double latitude = random.nextInt(-512, 512) * 90.0 / 512;
                double longitude = random.nextInt(-512, 512) * 180.0 / 512;
                points.add(List.of(longitude, latitude));
                if (latitude <= 50) {
                    cells.add(h3.latLngToCellAddress(latitude, longitude, 1));
                }
            }
            cells.forEach(cell -> expected.merge(cell, 1, Integer::sum));
            values.add(points.toString());
        }
        create("/scattered", values);

        assertThat(cells("/scattered", """
                "precision": 1, "bounds": {"top": 50, "bottom": -90, "left": -180, \
                "right": 180}""")).isEqualTo(expected);
    }

    private static void create(String index, List<String> values) throws Exception {
        send("PUT", index, """
                {"settings": {"number_of_shards": 2}, "mappings": {"properties": {"p": {"type": "geo_point"}}}}""");
        send(
                "POST",
                index + "/_bulk?refresh",
                values.stream().map("{\"index\": {}}\n{\"p\": %s}\n"::formatted).collect(Collectors.joining()));
    }

    private static Map<String, Integer> cells(String index, String members) throws Exception {
        String answer = send("POST", index + "/_search?size=0&typed_keys", """
                {"aggs": {"a": {"geohex_grid": {"field": "p", %s}}}}""".formatted(members));
        Map<String, Integer> counts = new LinkedHashMap<>();
        JsonMapper.shared()
                .readTree(answer)
                .at("/aggregations/geohex_grid#a/buckets")
                .forEach(bucket -> counts.put(
                        bucket.get("key").asString(), bucket.get("doc_count").asInt()));
        return counts;
    }
}
