package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.UpdateClusterSettingsCommand;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides changes of the persistent and transient cluster settings. */
public final class ClusterSettingsChange {
    /** Of each scope. Every node parses the settings, and {@code cluster.max_state_size} does not count them. */
    private static final int MAX_SETTINGS = 2000;

    private static final int MAX_CHARACTERS = 1 << 20;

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
        settings.putAll(put);
        // Version 1.0 had no limits, and its settings must remain changeable.
        if (settings.size() > Math.max(MAX_SETTINGS, current.size())
                || Setting.characters(settings, "") > Math.max(MAX_CHARACTERS, Setting.characters(current, ""))) {
            throw new SearchException(
                    ErrorCode.SETTINGS,
                    "a cluster may have at most [" + MAX_SETTINGS + "] " + scope + " settings, with [" + MAX_CHARACTERS
                            + "] characters");
        }
        put.forEach((name, value) -> ClusterSettings.catalogue()
                .find(name)
                .orElseThrow(() ->
                        new SearchException(ErrorCode.SETTINGS, scope + " setting [" + name + "], not recognized"))
                .parse(value));
        return settings;
    }
}
