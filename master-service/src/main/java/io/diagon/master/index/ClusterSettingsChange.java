package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides changes of the persistent and transient cluster settings. */
public final class ClusterSettingsChange {
    private ClusterSettingsChange() {}

    /** Validates the changes together with the other settings. Returns a record even if nothing changes. */
    public static Decision update(ClusterState state, UpdateClusterSettingsCommand command) {
        Map<String, String> persistent = withChanges(
                "persistent",
                state.persistentSettings(),
                command.getPersistentMap(),
                command.getRemovedPersistentList());
        Map<String, String> transientSettings = withChanges(
                "transient", state.transientSettings(), command.getTransientMap(), command.getRemovedTransientList());
        Map<String, String> all = new HashMap<>(persistent);
        all.putAll(transientSettings);
        ClusterSettings.checkTogether(command.getPersistentMap().keySet(), all);
        ClusterSettings.checkTogether(command.getTransientMap().keySet(), all);
        String repository = ClusterSettings.DEFAULT_REPOSITORY.in(all);
        if (!repository.isEmpty()) {
            UploadChanges.requireWritable(state, ClusterSettings.DEFAULT_REPOSITORY, repository);
        }
        return Decision.of(ClusterRecord.newBuilder()
                .setSettingsPut(io.diagon.protocol.record.ClusterSettings.newBuilder()
                        .putAllPersistent(persistent)
                        .putAllTransient(transientSettings))
                .build());
    }

    private static Map<String, String> withChanges(
            String scope, Map<String, String> current, Map<String, String> put, List<String> removed) {
        Map<String, String> settings = new HashMap<>(current);
        removed.forEach(settings::remove);
        put.forEach((name, value) -> {
            ClusterSettings.catalogue()
                    .find(name)
                    .orElseThrow(() ->
                            new SearchException(ErrorCode.SETTINGS, scope + " setting [" + name + "], not recognized"))
                    .parse(value);
            settings.put(name, value);
        });
        return settings;
    }
}
