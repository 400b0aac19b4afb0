package io.diagon.datanode.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.kubernetes.FakeApiServer;
import io.diagon.kubernetes.KubernetesApi;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PodAttributesTest {
    private static final String POD = "/api/v1/namespaces/search/pods/diagon-data-a-1";
    private static final String NODE = "/api/v1/nodes/worker-3";

    private final FakeApiServer server = new FakeApiServer();
    private final KubernetesApi api = KubernetesApi.starting(server.url());
    private final PodAttributes attributes = new PodAttributes(api, "search", "diagon-data-a-1", Duration.ofMillis(10));
    private final CompletableFuture<Map<String, String>> late = new CompletableFuture<>();

    PodAttributesTest() throws IOException {}

    @AfterEach
    void stop() {
        attributes.close();
        server.close();
    }

    private Map<String, String> read() {
        return attributes.read(Duration.ZERO, late::complete);
    }

    private void pod(String labels) {
        server.put(
                POD,
                "{'kind': 'Pod', 'apiVersion': 'v1', 'metadata': {'name': 'diagon-data-a-1', 'labels': {" + labels
                        + "}}, 'spec': {'nodeName': 'worker-3', 'containers': []}}");
    }

    private void node(String labels) {
        server.put(
                NODE,
                "{'kind': 'Node', 'apiVersion': 'v1', 'metadata': {'name': 'worker-3', 'labels': {" + labels + "}}}");
    }

    @Test
    void labelsOfThePodBecomeAttributes() {
        pod("'topology.kubernetes.io/zone': 'b', 'topology.kubernetes.io/region': 'north', "
                + "'diagon.io/attribute.rack': '7',"
                + " 'app.kubernetes.io/component': 'data-node'");

        assertThat(read())
                .containsOnlyKeys("zone", "region", "rack")
                .containsEntry("zone", "b")
                .containsEntry("region", "north")
                .containsEntry("rack", "7");
    }

    @Test
    void podWithoutAZoneHasTheZoneOfItsNode() {
        pod("'diagon.io/attribute.rack': '7'");
        node("'topology.kubernetes.io/zone': 'c'");

        assertThat(read()).containsEntry("zone", "c").containsEntry("rack", "7");
    }

    @Test
    void zoneOfThePodOverridesTheZoneOfItsNode() {
        pod("'topology.kubernetes.io/zone': 'b'");
        node("'topology.kubernetes.io/zone': 'c'");

        assertThat(read()).containsEntry("zone", "b");
    }

    @Test
    void zoneIsUnknownIfTheNodeMayNotBeRead() {
        pod("'diagon.io/attribute.rack': '7'");
        server.forbid(NODE);

        assertThat(read()).containsOnlyKeys("rack");
    }

    @Test
    void attributesAreEmptyIfThePodMayNotBeRead() {
        server.forbid(POD);

        assertThat(read()).isEmpty();
    }

    @Test
    void unavailableApiDoesNotPreventTheStart() {
        server.close();

        assertThat(read()).isEmpty();
    }

    @Test
    void zoneIsReadWhenTheApiIsAvailableAgain() throws Exception {
        server.fail(POD);
        assertThat(read()).isEmpty();
        assertThat(late).isNotDone();

        pod("'topology.kubernetes.io/zone': 'b'");
        assertThat(late.get(1, TimeUnit.MINUTES)).containsEntry("zone", "b");
    }

    @Test
    void zoneOfTheNodeIsRetried() throws Exception {
        pod("'diagon.io/attribute.rack': '7'");
        server.fail(NODE);
        assertThat(read()).isEmpty();

        node("'topology.kubernetes.io/zone': 'c'");
        assertThat(late.get(1, TimeUnit.MINUTES)).containsEntry("zone", "c").containsEntry("rack", "7");
    }

    @Test
    void readWaitsUpToItsTimeout() {
        server.fail(POD);
        Thread.ofVirtual().start(() -> pod("'topology.kubernetes.io/zone': 'b'"));

        assertThat(attributes.read(Duration.ofMinutes(1), late::complete)).containsEntry("zone", "b");
        assertThat(late).isNotDone();
    }
}
