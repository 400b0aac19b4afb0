package io.diagon.coordinator.core.admin;

import com.google.common.collect.Multimaps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.settings.ShardRuleSettings;
import io.diagon.text.LowerCase;
import java.util.ArrayList;
import java.util.List;

/**
 * The health of some indices, computed from the routing table and the checks of their blobs.
 *
 * @param indices in the order of the request
 */
public record ClusterHealth(Status status, int nodes, int dataNodes, Counts counts, List<IndexHealth> indices) {
    /** The colors, from best to worst. */
    public enum Status {
        GREEN,
        YELLOW,
        RED;

        /** The value in metrics: 0 for green, 1 for yellow, 2 for red. */
        public int number() {
            return switch (this) {
                case GREEN -> 0;
                case YELLOW -> 1;
                case RED -> 2;
            };
        }

        /** The lowercase name, as in the REST API. */
        public String text() {
            return LowerCase.of(name());
        }

        /** Whether this status is equally healthy or healthier: green is at least yellow. */
        public boolean atLeast(Status minimum) {
            return compareTo(minimum) <= 0;
        }

        Status worse(Status other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /**
     * The number of shard copies in each state.
     *
     * @param delayed the unassigned copies that wait for their node to return
     */
    public record Counts(int activePrimary, int active, int relocating, int initializing, int unassigned, int delayed) {
        private static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    activePrimary + other.activePrimary,
                    active + other.active,
                    relocating + other.relocating,
                    initializing + other.initializing,
                    unassigned + other.unassigned,
                    delayed + other.delayed);
        }

        /** Adds up the counts of several indices. */
        public static Counts sum(List<IndexHealth> indices) {
            return indices.stream().map(IndexHealth::counts).reduce(NONE, Counts::plus);
        }

        /** From 0 to 100; 100 if there are no copies. */
        public double activePercent() {
            int all = active + initializing + unassigned;
            return all == 0 ? 100.0 : 100.0 * active / all;
        }
    }

    public record ShardHealth(int shard, Status status, Counts counts) {}

    public record IndexHealth(IndexMetadata index, Status status, Counts counts, List<ShardHealth> shards) {}

    /** The status is the worst among the indices; green for none. The node counts cover the whole cluster. */
    public static ClusterHealth of(ClusterState state, List<IndexMetadata> indices) {
        List<IndexHealth> healths =
                indices.stream().map(index -> index(state, index)).toList();
        Status status = healths.stream().map(IndexHealth::status).reduce(Status.GREEN, Status::worse);
        int dataNodes = state.nodesWith(NodeRole.DATA).size();
        return new ClusterHealth(status, state.nodes().size(), dataNodes, Counts.sum(healths), healths);
    }

    /** The status is the worst among the shards. The shards are in the order of their numbers. */
    public static IndexHealth index(ClusterState state, IndexMetadata index) {
        List<ShardHealth> shards = new ArrayList<>();
        Status status = Status.GREEN;
        Counts counts = Counts.NONE;
        var copies = Multimaps.index(ShardCopies.expected(state, index.getUuid()), ShardRouting::getShard);
        for (int number = 0; number < index.getNumberOfShards(); number++) {
            ShardHealth shard = shard(state, index, copies.get(number), number);
            shards.add(shard);
            status = status.worse(shard.status);
            counts = counts.plus(shard.counts);
        }
        return new IndexHealth(index, status, counts, shards);
    }

    private static ShardHealth shard(ClusterState state, IndexMetadata index, List<ShardRouting> copies, int number) {
        Counts counts = Counts.NONE;
        ShardUpload upload = Uploads.of(index, number);
        boolean missing = upload.hasCheck();
        boolean isFailingOver = false;
        for (ShardRouting copy : copies) {
            int primary = copy.getPrimary() ? 1 : 0;
            Counts copyCounts =
                    switch (copy.getState()) {
                        case STARTED -> new Counts(primary, 1, 0, 0, 0, 0);
                        case RELOCATING -> new Counts(primary, 1, 1, 0, 0, 0);
                        case INITIALIZING -> new Counts(0, 0, 0, 1, 0, 0);
                        case UNASSIGNED, UNRECOGNIZED ->
                            new Counts(0, 0, 0, 0, 1, isDelayed(state, index, copy) ? 1 : 0);
                    };
            counts = counts.plus(copyCounts);
            isFailingOver |= Uploads.isFailingOver(state, index, copy, System.currentTimeMillis());
            missing |= copyCounts.unassigned + copyCounts.initializing > 0;
        }
        Status status =
                counts.activePrimary == 0 && !isFailingOver ? Status.RED : missing ? Status.YELLOW : Status.GREEN;
        return new ShardHealth(number, upload.getCheck().getUnreadable() ? Status.RED : status, counts);
    }

    /** A replica whose node left is not allocated elsewhere for a while, since most nodes return soon. */
    private static boolean isDelayed(ClusterState state, IndexMetadata index, ShardRouting copy) {
        if (copy.getPrimary() || !copy.getUnassignedReason().equals(ShardCopies.NODE_LEFT)) {
            return false;
        }
        long delay = ShardRuleSettings.nodeLeftDelayMillis(index, state.settings());
        return System.currentTimeMillis() < copy.getUnassignedMillis() + delay;
    }
}
