package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Snapshots;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.AllocationSettings;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.ReplicaBounds;
import io.diagon.settings.Setting;
import io.diagon.settings.SettingLevels;
import io.diagon.settings.ShardRuleSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks the new settings of a decision against the rules and the feature level of the cluster. It reads the records,
 * so it also covers templates, rollovers, resizes and restores. An index may keep a value that is older than a rule.
 */
final class SettingChanges {
    private SettingChanges() {}

    static void check(ClusterState state, AllocationSettings rules, Decision decision) {
        for (ClusterRecord record : decision.records()) {
            if (state.featureLevel() < FeatureLevels.VERSION_1_1) {
                checkLevel(state.featureLevel(), record);
            }
            if (record.hasIndexPut()) {
                checkIndex(state, rules, record.getIndexPut());
            }
        }
    }

    /** Programs create such indices for themselves. */
    static boolean isDotIndex(IndexMetadata index) {
        return index.getName().startsWith(".") && !index.hasBacking();
    }

    private static void checkLevel(int level, ClusterRecord record) {
        Stream.of(
                        record.getSettingsPut().getPersistentMap(),
                        record.getSettingsPut().getTransientMap(),
                        record.getIndexPut().getSettingsMap(),
                        record.getTemplatePut().getDefinition().getSettingsMap())
                .flatMap(settings -> SettingLevels.needingVersion11(settings).stream())
                .forEach(name -> FeatureLevels.requireReached(level, FeatureLevels.VERSION_1_1, name));
    }

    private static void checkIndex(ClusterState state, AllocationSettings rules, IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        // The new index of a split has the name of the old one.
        IndexMetadata before =
                state.indexByUuid(index.getUuid()).orElse(state.indices().get(index.getName()));
        Predicate<Setting<?>> isNew = setting -> before == null
                || !before.getSettingsOrDefault(setting.name(), "").equals(settings.getOrDefault(setting.name(), ""));
        if (isNew.test(IndexSettings.REFRESH_INTERVAL)) {
            checkRefresh(settings, rules.get(ShardRuleSettings.MIN_REFRESH));
        }
        if (rules.get(ShardRuleSettings.AWARENESS_BALANCE)
                && !isDotIndex(index)
                && !Snapshots.isRemote(index)
                && (isNew.test(IndexSettings.REPLICAS) || isNew.test(IndexSettings.AUTO_EXPAND_REPLICAS))) {
            checkBalance(index, rules);
        }
    }

    private static void checkRefresh(Map<String, String> settings, Duration least) {
        Duration interval = IndexSettings.REFRESH_INTERVAL.in(settings, least);
        if (!interval.isNegative() && interval.compareTo(least) < 0) {
            throw SearchException.invalid(
                    "invalid index.refresh_interval [" + interval.toMillis() + "ms]: cannot be smaller than "
                            + ShardRuleSettings.MIN_REFRESH.name() + " [" + least.toMillis() + "ms]");
        }
    }

    private static void checkBalance(IndexMetadata index, AllocationSettings rules) {
        int values = rules.get(ClusterSettings.AWARENESS).stream()
                .mapToInt(attribute ->
                        rules.get(ClusterSettings.forcedAwareness(attribute)).size())
                .reduce(1, Math::max);
        ReplicaBounds bounds = IndexSettings.AUTO_EXPAND_REPLICAS.in(index.getSettingsMap());
        int replicas = bounds.enabled() ? bounds.max() : index.getNumberOfReplicas();
        if (!bounds.isUnbounded() && (replicas + 1) % values != 0) {
            throw SearchException.validation(
                    ErrorCode.VALIDATION,
                    List.of("expected total copies needs to be a multiple of total awareness attributes [" + values
                            + "]"));
        }
    }
}
