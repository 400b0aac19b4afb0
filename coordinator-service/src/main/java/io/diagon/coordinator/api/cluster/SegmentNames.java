package io.diagon.coordinator.api.cluster;

import io.diagon.protocol.shard.SegmentStats;

/** The names of segments in responses. */
public final class SegmentNames {
    private SegmentNames() {}

    /** An underscore and the generation in base 36, as Lucene names segments. */
    public static String of(SegmentStats segment) {
        return "_" + Long.toString(segment.getGeneration(), Character.MAX_RADIX);
    }
}
