package io.diagon.coordinator.api.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.SettingLevels;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicyJobsTest {
    @Test
    void theOlderNameOfASettingWaitsForTheEndOfAnUpgrade() {
        String older = "opendistro.index_state_management.enabled";
        assertThat(SettingLevels.needingVersion11(
                        Map.of(older, "false", "plugins.index_state_management.enabled", "false")))
                .containsExactly(older);
    }

    @Test
    void theNamesOfAnAliasActionShareItsFilter() {
        Json actions = Json.parse(ByteString.copyFromUtf8("""
            [{"add": {"aliases": ["a", "b"], "filter": {"term": {"f": 1}}}}]"""));

        var changes = IndexActions.aliasChanges(actions);

        assertThat(changes).extracting(change -> change.getAlias()).containsExactly("a", "b");
        assertThat(changes.getFirst().getMetadata()).isSameAs(changes.getLast().getMetadata());
    }

    @Test
    void anAliasActionChecksItsFilter() {
        IndexAction action = IndexActions.parse("alias", Json.parse(ByteString.copyFromUtf8("""
            {"actions": [{"add": {"alias": "a",
              "filter": {"terms": {"f": {"index": "i", "id": "1", "path": "p"}}}}}]}""")));

        assertThatThrownBy(() -> action.run(IndexMetadata.getDefaultInstance(), null))
                .hasMessageContaining("failed to parse filter");
    }

    @Test
    void jitterSpreadsTheIndicesOverItsShareOfTheInterval() {
        Map<String, String> settings = Map.of(
                "plugins.index_state_management.jitter", "0.3", "opendistro.index_state_management.job_interval", "10");
        assertThat(IntStream.range(0, 100)
                        .mapToObj(i -> PolicyJobs.delay(settings, "index" + i).toMinutes()))
                .containsOnly(0L, 1L, 2L);
        assertThat(PolicyJobs.delay(Map.of(), "index")).isZero();
    }

    @Test
    void policiesCanWaitWhileTheClusterIsRed() {
        ClusterStateMessage.Builder red = ClusterStateMessage.newBuilder();
        red.addIndicesBuilder()
                .setName("lost")
                .setUuid("u")
                .setNumberOfShards(1)
                .getManagedBuilder()
                .getPolicyBuilder()
                .setName("p");
        assertThat(PolicyJobs.managed(ClusterState.of(red.build()))).containsExactly("lost");

        red.putPersistentSettings("plugins.index_state_management.allow_running_on_red_cluster", "false");
        assertThat(PolicyJobs.managed(ClusterState.of(red.build()))).isEmpty();
    }
}
