package io.diagon.master.allocation;

import io.diagon.cluster.ClusterState;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.DiskWatermark;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Sets {@code index.blocks.read_only_allow_delete} on indices with a copy on a disk above the flood stage watermark.
 * Removes it when all disks with copies of the index are below the high watermark.
 */
public final class FloodStage {
    private static final Setting<Boolean> BLOCK = IndexSettings.READ_ONLY_ALLOW_DELETE_BLOCK;

    private final Supplier<Map<String, String>> configured;

    /** @param configured the current settings of the masters' configuration */
    public FloodStage(Supplier<Map<String, String>> configured) {
        this.configured = configured;
    }

    /** Neither sets nor removes blocks while the disk thresholds are disabled. */
    public Decision decide(ClusterState state, ClusterReports reports) {
        AllocationSettings settings = AllocationSettings.of(state, configured.get());
        if (!settings.get(ClusterSettings.DISK_ENABLED)) {
            return Decision.NOTHING;
        }
        Set<String> flooded = nodesAbove(settings.get(ClusterSettings.DISK_FLOOD), reports);
        Set<String> high = nodesAbove(settings.get(ClusterSettings.DISK_HIGH), reports);
        return Decision.forEachIndex("flood stage", state, index -> updateBlock(state, index, flooded, high, reports));
    }

    private static List<ClusterRecord> updateBlock(
            ClusterState state, IndexMetadata index, Set<String> flooded, Set<String> high, ClusterReports reports) {
        Set<String> nodes = state.shards(index.getUuid()).stream()
                .filter(copy -> !copy.getSearchOnly())
                .flatMap(copy -> List.of(copy.getNodeId(), copy.getRelocatingNodeId()).stream())
                .collect(Collectors.toCollection(TreeSet::new));
        boolean blocked = BLOCK.in(index.getSettingsMap());
        if (!blocked && nodes.stream().anyMatch(flooded::contains)) {
            return List.of(Decision.put(withNextSettingsVersion(index)
                    .putSettings(BLOCK.name(), "true")
                    .build()));
        }
        if (blocked && nodes.stream().noneMatch(high::contains) && allDisksKnown(nodes, reports)) {
            return List.of(Decision.put(
                    withNextSettingsVersion(index).removeSettings(BLOCK.name()).build()));
        }
        return List.of();
    }

    private static IndexMetadata.Builder withNextSettingsVersion(IndexMetadata index) {
        return index.toBuilder().setSettingsVersion(index.getSettingsVersion() + 1);
    }

    private static Set<String> nodesAbove(DiskWatermark watermark, ClusterReports reports) {
        return reports.disks().entrySet().stream()
                .filter(disk -> disk.getValue().exceeds(watermark))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static boolean allDisksKnown(Set<String> nodes, ClusterReports reports) {
        return nodes.stream()
                .filter(node -> !node.isEmpty())
                .allMatch(node -> reports.disk(node).known());
    }
}
