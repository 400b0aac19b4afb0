package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.standalone.StandaloneApplication;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandaloneApplicationTest {
    @Test
    void keepsDocumentsAfterARestart(@TempDir Path directory) throws Exception {
        StandaloneCluster addresses = StandaloneCluster.in(directory);
        String url = addresses.coordinator();
        try (StandaloneApplication cluster = StandaloneApplication.start(addresses.arguments())) {
            assertThat(cluster).isNotNull();
            StandaloneCluster.send("PUT", url + "/notes/_doc/1?refresh=true", "{\"text\":\"a quick brown fox\"}");
            assertThat(StandaloneCluster.get(url + "/notes/_search?q=text:fox")).contains("a quick brown fox");
            assertThat(directory.resolve("master")).isNotEmptyDirectory();
            assertThat(directory.resolve("indices")).isNotEmptyDirectory();
        }
        try (StandaloneApplication cluster = StandaloneApplication.start(addresses.arguments())) {
            assertThat(cluster).isNotNull();
            StandaloneCluster.get(url + "/_cluster/health/notes?wait_for_status=yellow&timeout=60s");
            assertThat(StandaloneCluster.get(url + "/notes/_search?q=text:fox")).contains("a quick brown fox");
        }
    }

    /** The data node chooses the first terms by its own estimates, and the coordinator writes those of its merged sketches. */
    @Test
    void theFirstTermsAreThoseWithTheHighestReportedValues(@TempDir Path directory) throws Exception {
        StandaloneCluster addresses = StandaloneCluster.in(directory);
        String url = addresses.coordinator();
        Random random = new Random(42);
        StringBuilder bulk = new StringBuilder();
        for (int i = 0; i < 20_000; i++) {
            bulk.append("{\"index\":{}}\n{\"group\":%d,\"value\":%d}\n"
                    .formatted(random.nextInt(200), random.nextInt(120)));
        }
        try (StandaloneApplication cluster = StandaloneApplication.start(addresses.arguments())) {
            assertThat(cluster).isNotNull();
            StandaloneCluster.send("POST", url + "/sketches/_bulk?refresh=true", bulk.toString());
            for (String order : List.of("distinct", "high.99")) {
                String all = buckets(url, order, 200);
                assertThat(all).startsWith(buckets(url, order, 7)).startsWith(buckets(url, order, 40));
            }
        }
    }

    private static String buckets(String url, String order, int size) throws Exception {
        String response = StandaloneCluster.send("POST", url + "/sketches/_search?size=0", """
                {"aggs": {"groups": {"terms": {"field": "group", "size": %d, "shard_size": %1$d, "order": {"%s": "desc"}}, "aggs": {
                  "distinct": {"cardinality": {"field": "value", "precision_threshold": 10}},
                  "high": {"percentiles": {"field": "value", "percents": [99], "tdigest": {"compression": 20}}}}}}}""".formatted(size, order));
        return response.substring(response.indexOf("\"buckets\""), response.lastIndexOf("}]"));
    }
}
