package io.diagon.master.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.cluster.ClusterState;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingsChangeTest {
    private final ClusterState state = ClusterState.UNKNOWN;

    @Test
    void rejectsUnknownClusterSettings() {
        assertThatThrownBy(() -> ClusterSettingsChange.update(
                        state,
                        UpdateClusterSettingsCommand.newBuilder()
                                .putTransient("no.such", "1")
                                .build()))
                .hasMessage("transient setting [no.such], not recognized");
        assertThatThrownBy(() -> ClusterSettingsChange.update(
                        state,
                        UpdateClusterSettingsCommand.newBuilder()
                                .putPersistent("no.such", "1")
                                .build()))
                .hasMessage("persistent setting [no.such], not recognized");
    }

    @ParameterizedTest
    @CsvSource({"3000, 1", "2, 600000"})
    void boundsAllSettingsTogether(int count, int length) {
        var command = UpdateClusterSettingsCommand.newBuilder();
        for (int i = 0; i < count; i++) {
            command.putTransient("cluster.metadata.m" + i, "x".repeat(length));
        }

        assertThatThrownBy(() -> ClusterSettingsChange.update(state, command.build()))
                .hasMessageContaining("at most");
    }

    @Test
    void rejectsDiskWatermarksInTheWrongOrder() {
        assertThatThrownBy(() -> watermarks("96%", "90%", "95%"))
                .hasMessage("low disk watermark [96%] more than high disk watermark [90%]");
        assertThatThrownBy(() -> watermarks("10gb", "90%", "95%"))
                .hasMessageStartingWith("unable to consistently parse");
        assertThat(watermarks("10gb", "5gb", "1gb").records()).hasSize(1);
    }

    private Decision watermarks(String low, String high, String flood) {
        String prefix = "cluster.routing.allocation.disk.watermark.";
        return ClusterSettingsChange.update(
                state,
                UpdateClusterSettingsCommand.newBuilder()
                        .putTransient(prefix + "low", low)
                        .putTransient(prefix + "high", high)
                        .putTransient(prefix + "flood_stage", flood)
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
        "search.max_open_scroll_context,500,501",
        "search.phase_took_enabled,false,true",
        "cluster.request.timeout,10m,1m"
    })
    void aValueThatOlderNodesWouldIgnoreWaitsForTheEndOfTheUpgrade(String name, String usual, String other) {
        StateLimits limits = new StateLimits(Map::of, 1 << 30);
        ClusterState old = ClusterState.of(
                ClusterStateMessage.newBuilder().setFeatureLevel(1).build());
        Consumer<String> set = value -> limits.check(
                old,
                ClusterSettingsChange.update(
                        old,
                        UpdateClusterSettingsCommand.newBuilder()
                                .putPersistent(name, value)
                                .build()),
                false);

        set.accept(usual);
        assertThatThrownBy(() -> set.accept(other)).hasMessageContaining("finish the upgrade");
    }
}
