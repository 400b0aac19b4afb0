package io.diagon.master.allocation;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.Setting;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The cluster settings that allocation uses. Transient settings override persistent ones, and both override the
 * masters' configuration.
 */
public final class AllocationSettings {
    private final Map<String, String> values;

    private AllocationSettings(Map<String, String> values) {
        this.values = values;
    }

    /** @param configured the settings in the masters' configuration */
    public static AllocationSettings of(ClusterState state, Map<String, String> configured) {
        Map<String, String> values = new HashMap<>(configured);
        values.putAll(state.settings());
        return new AllocationSettings(values);
    }

    /** The effective value; the default of the setting if it is set nowhere. */
    public <T> T get(Setting<T> setting) {
        return setting.in(values);
    }

    /** The index setting if the index has it, else the cluster setting. */
    <T> T get(IndexMetadata index, Setting<T> indexSetting, Setting<T> clusterSetting) {
        return index.containsSettings(indexSetting.name())
                ? indexSetting.in(index.getSettingsMap())
                : get(clusterSetting);
    }

    /** How many disk watermarks the disk exceeds: 0 none, 1 low, 2 high, 3 flood stage. */
    public int exceededWatermarks(DiskUsage disk) {
        return (int) Stream.of(ClusterSettings.DISK_LOW, ClusterSettings.DISK_HIGH, ClusterSettings.DISK_FLOOD)
                .filter(watermark -> disk.exceeds(get(watermark)))
                .count();
    }

    Map<String, String> all() {
        return values;
    }
}
