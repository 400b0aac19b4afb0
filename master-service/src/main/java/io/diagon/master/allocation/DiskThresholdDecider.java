package io.diagon.master.allocation;

import io.diagon.protocol.cluster.AllocationDecision;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.DiskWatermark;
import java.util.Locale;

/**
 * A node above the low watermark gets no copies except new primaries. Copies move away from a node above the high
 * watermark. The rule does not apply to a cluster with a single data node.
 */
final class DiskThresholdDecider extends AllocationDecider {
    DiskThresholdDecider() {
        super("disk_threshold");
    }

    @Override
    AllocationDecision canAllocate(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        if (!applies(round)) {
            return yes();
        }
        DiskWatermark low = round.settings().get(ClusterSettings.DISK_LOW);
        DiskWatermark high = round.settings().get(ClusterSettings.DISK_HIGH);
        DiskUsage now = round.expectedDisk(node.getId());
        if (!index.isNewPrimary(copy) && now.exceeds(low)) {
            return no("the node is above the low watermark cluster setting [" + ClusterSettings.DISK_LOW.name() + "="
                    + low.text() + "], " + describe(now));
        }
        DiskUsage after = now.after(round.reports().size(index.uuid(), copy.getShard()));
        if (after.exceeds(high)) {
            return no("allocating the shard to this node will bring the node above the high watermark cluster setting ["
                    + ClusterSettings.DISK_HIGH.name() + "=" + high.text() + "], " + describe(after));
        }
        return yes();
    }

    @Override
    AllocationDecision canRemain(AllocationRound round, MutableIndexRouting index, ShardRouting copy, Node node) {
        DiskUsage disk = round.reports().disk(node.getId());
        DiskWatermark high = round.settings().get(ClusterSettings.DISK_HIGH);
        if (!applies(round)
                || !disk.exceeds(high)
                || !disk.after(-relocatingBytes(round, node)).exceeds(high)) {
            return yes();
        }
        return no("the shard cannot remain on this node because it is above the high watermark cluster setting ["
                + ClusterSettings.DISK_HIGH.name() + "=" + high.text() + "], " + describe(disk));
    }

    /** The bytes that current relocations will free on the node. */
    private static long relocatingBytes(AllocationRound round, Node node) {
        return round.indices().values().stream()
                .flatMap(index -> index.shards().stream()
                        .filter(copy -> copy.getState() == ShardRouting.State.RELOCATING
                                && copy.getNodeId().equals(node.getId()))
                        .map(copy -> round.reports().size(index.uuid(), copy.getShard())))
                .mapToLong(Long::longValue)
                .sum();
    }

    private static boolean applies(AllocationRound round) {
        return round.settings().get(ClusterSettings.DISK_ENABLED)
                && round.nodes().size() > 1;
    }

    private static String describe(DiskUsage disk) {
        return String.format(Locale.ROOT, "used [%.1f%%], free [%d bytes]", disk.usedPercent(), disk.free());
    }
}
