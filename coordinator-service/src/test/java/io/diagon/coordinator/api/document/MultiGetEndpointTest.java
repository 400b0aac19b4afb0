package io.diagon.coordinator.api.document;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.coordinator.core.write.FakeCluster;
import io.diagon.coordinator.http.RestCalls;
import io.diagon.coordinator.http.RestMethod;
import org.junit.jupiter.api.Test;

class MultiGetEndpointTest {
    @Test
    void namesEachDocumentWithoutIndexOrId() {
        try (FakeCluster cluster = new FakeCluster()) {
            RestCalls rest = new RestCalls(new MultiGetEndpoint(cluster.reads(), cluster.watcher));
            assertThatThrownBy(() -> rest.json(RestMethod.POST, "/_mget", """
                            {"docs": [{"_index": "a", "_id": "1"}, {"_id": "2"}, {"_index": "a"}]}"""))
                    .hasMessage("Validation Failed: 1: index is missing for doc 1;2: id is missing for doc 2;");
        }
    }
}
