package io.diagon.coordinator.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.RestCalls;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.ClusterStateMessage;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResourceEndpointTest {
    /** A coordinator of version 1.0 cannot read such a configuration. */
    @ParameterizedTest
    @ValueSource(strings = {"{\"type\": \"clientcert\"}", """
        {"type": "saml", "config": {"idp": {"entity_id": "a", "metadata_url": "https://idp.test"},
          "sp": {"entity_id": "b"}, "kibana_url": "https://dashboards.test"}}"""})
    void newLoginsNeedAFinishedUpgrade(String authenticator) {
        ClusterState state = ClusterState.of(ClusterStateMessage.newBuilder()
                .setVersion(1)
                .setFeatureLevel(FeatureLevels.OLDEST)
                .build());
        var watcher = new ClusterStateWatcher((_, _) -> Optional.of(state), Duration.ofSeconds(1), false);
        var calls =
                new RestCalls(new ResourceEndpoint(new SecurityStore(new SecuritySource(_ -> null), watcher, null)));
        String config = """
            {"dynamic": {"authc": {"old": {"http_authenticator": {"type": "basic"}},
              "new": {"http_authenticator": %s, "authentication_backend": {"type": "noop"}}}}}""";

        Json answer = calls.json(
                RestMethod.PUT, "/_plugins/_security/api/securityconfig/config", config.formatted(authenticator));

        assertThat(answer.at("message").text())
                .contains("finish the upgrade first: the cluster has the feature level [1]");
    }
}
