package io.diagon.chart;

import static io.diagon.chart.NodeConfigurationTest.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The default repository of indices, and search nodes. */
@NeedsHelm
class RemoteStoreTest {
    private static final String NEWEST = Render.KUBERNETES.getLast();
    private static final String MASTER = "search-diagon-master";
    private static final String DATA = "search-diagon-data-default";
    private static final String SEARCH = "search-diagon-search";
    private static final String BUCKET =
            "remoteStore: {enabled: true, existingSecret: keys, repository: {settings: {bucket: a, endpoint: b}}}";

    @Test
    void bothAreOffByDefault() {
        assertThat(Render.of(null, NEWEST).text()).doesNotContain("remote-store", "search-node");
    }

    @Test
    void mastersRegisterTheBucketAndOnlyNodesWithShardsHaveItsCredentials() {
        Render render = Render.with(NEWEST, BUCKET, "searchNodes: {enabled: true}");
        assertThat(configuration(render, MASTER, "diagon.remote-store.settings"))
                .isEqualTo(Map.of("[bucket]", "a", "[endpoint]", "b"));
        assertThat(render.workloads().filter(pods -> pods.text("spec").contains("secretRef={name=keys}")))
                .extracting(KubernetesObject::name)
                .containsExactlyInAnyOrder(DATA, SEARCH);
        for (String nodes : List.of(DATA, SEARCH)) {
            assertThat(configuration(render, nodes, "diagon.path.s3-endpoints")).isEqualTo("b");
        }
    }

    @Test
    void azureGetsItsSecretAsVariablesAndGoogleAsAFile() {
        Render render = Render.with(
                NEWEST,
                "remoteStore: {enabled: true, existingSecret: a, repository: {type: azure, settings: {container: c}}}",
                "snapshots: {enabled: true, existingSecret: g, repository: {type: gcs, settings: {bucket: b}}}");
        assertThat(render.workloads().filter(pods -> pods.name().equals(DATA)).map(pods -> pods.text("spec")))
                .singleElement()
                .asString()
                .contains("secretRef={name=a}", "secretName=g}", "GOOGLE_APPLICATION_CREDENTIALS")
                .doesNotContain("secretRef={name=g}");
    }

    @Test
    void eachRepositoryIsInItsOwnVolume() {
        Render render = Render.with(
                NEWEST,
                "remoteStore: {enabled: true, existingClaim: a, repository: {type: fs}}",
                "snapshots: {enabled: true, existingClaim: b, repository: {type: fs}}");
        assertThat(configuration(render, MASTER, "diagon.remote-store.settings"))
                .isEqualTo(Map.of("[location]", "/var/lib/diagon-remote-store"));
        assertThat(configuration(render, DATA, "diagon.path.repo"))
                .isEqualTo("/var/lib/diagon-snapshots,/var/lib/diagon-remote-store");
    }

    @Test
    void snapshotsWithTheNameOfTheRemoteStoreUseItsRepository() {
        Render render = Render.with(NEWEST, BUCKET, "snapshots: {enabled: true, name: remote-store}");
        assertThat(configuration(render, "search-diagon-coordinator", "diagon.snapshots.repository"))
                .asString()
                .contains("\"bucket\":\"a\"");
    }

    @Test
    void searchNodesAreDataNodesWithoutAClaim() {
        Render render = Render.with(NEWEST, BUCKET, "searchNodes: {enabled: true, fileCacheSize: 3GB}");
        assertThat(configuration(render, SEARCH, "diagon.node.role")).isEqualTo("search");
        assertThat(configuration(render, SEARCH, "diagon.search")).isEqualTo(Map.of("file-cache-size", "3GB"));
        assertThat(configuration(render, DATA, "diagon.node.role")).isNull();
        assertThat(render.one("Deployment", SEARCH).text("spec.template.spec"))
                .contains("diagon-datanode", "secretName=search-diagon-data-tls", "{name=data, emptyDir={}}");
        assertThat(render.one("NetworkPolicy", SEARCH).list("spec.ingress"))
                .isEqualTo(render.one("NetworkPolicy", "search-diagon-data").list("spec.ingress"));
    }

    @Test
    void theAutoscalerSetsTheNumberOfSearchNodes() {
        Render render = Render.with(NEWEST, BUCKET, "searchNodes: {enabled: true, autoscaling: {enabled: true}}");
        assertThat(render.one("Deployment", SEARCH).at("spec.replicas")).isNull();
        assertThat(render.one("HorizontalPodAutoscaler", SEARCH).text("spec.scaleTargetRef.name"))
                .isEqualTo(SEARCH);
    }
}
