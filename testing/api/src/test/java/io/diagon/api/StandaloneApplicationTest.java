package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.RestClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandaloneApplicationTest {
    @Test
    @Tag("full")
    void keepsDocumentsAfterARestart(@TempDir Path directory) throws Exception {
        StandaloneCluster addresses = StandaloneCluster.in(directory);
        RestClient rest = new RestClient(addresses.coordinator());
        try (StandaloneApplication cluster = StandaloneApplication.start(addresses.arguments())) {
            assertThat(cluster).isNotNull();
            rest.text("PUT", "/notes/_doc/1?refresh=true", "{\"text\":\"a quick brown fox\"}");
            assertThat(rest.text("GET", "/notes/_search?q=text:fox", "")).contains("a quick brown fox");
            assertThat(directory.resolve("master")).isNotEmptyDirectory();
            assertThat(directory.resolve("indices")).isNotEmptyDirectory();
        }
        try (StandaloneApplication cluster = StandaloneApplication.start(addresses.arguments())) {
            assertThat(cluster).isNotNull();
            rest.text("GET", "/_cluster/health/notes?wait_for_status=yellow&timeout=60s", "");
            assertThat(rest.text("GET", "/notes/_search?q=text:fox", "")).contains("a quick brown fox");
        }
    }
}
