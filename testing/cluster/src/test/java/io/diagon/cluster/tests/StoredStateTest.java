package io.diagon.cluster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import io.diagon.testing.UsesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Restored masters adopt the state on the disks of the data nodes, so it must cover each acknowledged write. */
@UsesCluster(dataNodes = 1)
class StoredStateTest {
    @Test
    void aNodeThatCannotStoreTheStateAcknowledgesNoWrite(LocalCluster cluster) throws IOException {
        RestClient rest = cluster.rest();
        rest.put("/books", "{\"settings\": {\"number_of_replicas\": 0}}");
        Path file = cluster.data("data-node-0").resolve("cluster-state");
        Files.delete(file);
        Files.createDirectory(file);
        rest.put("/books/_settings", "{\"refresh_interval\": \"7s\"}");

        RestClient.Response refused = rest.send("PUT", "/books/_doc/1?timeout=1s", "{}");
        Files.delete(file);

        assertThat(refused.status()).as(refused.text()).isEqualTo(500);
        assertThat(refused.text()).contains("cannot store the cluster state");
        rest.put("/books/_doc/2", "{}");
        assertThat(file).isRegularFile();
    }
}
