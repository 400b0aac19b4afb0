package io.diagon.datanode.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.error.SearchException;
import io.diagon.kubernetes.FakeApiServer;
import io.diagon.kubernetes.KubernetesApi;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatefulSetScaleTest {
    private static final String SET = "/apis/apps/v1/namespaces/search/statefulsets/diagon-data-a";

    private final FakeApiServer server = new FakeApiServer();
    private final KubernetesApi api = KubernetesApi.starting(server.url());

    StatefulSetScaleTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private ShutdownReason reason(String pod) {
        return new StatefulSetScale(api, "search", pod).shutdownReason();
    }

    private void set(String metadata, String spec) {
        server.put(
                SET,
                "{'kind': 'StatefulSet', 'apiVersion': 'apps/v1', 'metadata': {'name': 'diagon-data-a'" + metadata
                        + "}, 'spec': {'serviceName': 'd', 'selector': {}, 'template': {}" + spec + "}}");
    }

    @Test
    void podBeyondTheReplicasIsRemoved() {
        set("", ", 'replicas': 2");

        assertThat(reason("diagon-data-a-1")).isEqualTo(ShutdownReason.RESTART);
        assertThat(reason("diagon-data-a-2")).isEqualTo(ShutdownReason.REMOVAL);
    }

    @Test
    void ordinalsMayStartAboveZero() {
        set("", ", 'replicas': 2, 'ordinals': {'start': 5}");

        assertThat(reason("diagon-data-a-4")).isEqualTo(ShutdownReason.REMOVAL);
        assertThat(reason("diagon-data-a-6")).isEqualTo(ShutdownReason.RESTART);
        assertThat(reason("diagon-data-a-7")).isEqualTo(ShutdownReason.REMOVAL);
    }

    @Test
    void missingStatefulSetIsADeletion() {
        assertThat(reason("diagon-data-a-2")).isEqualTo(ShutdownReason.DELETION);
    }

    @Test
    void statefulSetBeingDeletedIsADeletion() {
        set(", 'deletionTimestamp': '2026-01-01T00:00:00Z'", ", 'replicas': 0");

        assertThat(reason("diagon-data-a-2")).isEqualTo(ShutdownReason.DELETION);
    }

    @Test
    void deletedServiceAccountIsADeletion() {
        server.revoke(SET);

        assertThat(reason("diagon-data-a-2")).isEqualTo(ShutdownReason.DELETION);
    }

    @Test
    void podWithoutAStatefulSetRestarts() {
        assertThat(reason("diagon")).isEqualTo(ShutdownReason.RESTART);
    }

    @Test
    void forbiddenReadFailsWithTheMissingPermission() {
        server.forbid(SET);

        assertThatThrownBy(() -> reason("diagon-data-a-2"))
                .isInstanceOf(SearchException.class)
                .hasMessageContaining("verb get")
                .hasMessageContaining("search/diagon-data-a");
    }
}
