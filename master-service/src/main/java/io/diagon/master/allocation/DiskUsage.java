package io.diagon.master.allocation;

import io.diagon.settings.DiskWatermark;

/**
 * The size and the free space of a data node's disk, in bytes.
 *
 * @param total 0 if the node has not reported it yet
 */
public record DiskUsage(long total, long free) {
    public static final DiskUsage UNKNOWN = new DiskUsage(0, 0);

    boolean known() {
        return total > 0;
    }

    /** The usage after {@code bytes} more are written, between an empty and a full disk. */
    DiskUsage after(long bytes) {
        return new DiskUsage(total, Math.clamp(free - bytes, 0, total));
    }

    /** False if the usage is unknown. */
    boolean exceeds(DiskWatermark watermark) {
        return known() && watermark.excessBytes(total, free) > 0;
    }

    double usedPercent() {
        return known() ? 100 - 100.0 * free / total : 0;
    }
}
