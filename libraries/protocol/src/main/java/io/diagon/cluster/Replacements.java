package io.diagon.cluster;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Lists;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildReport;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.settings.IndexSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Relates an index to the earlier ones that it has replaced under the same name. */
public final class Replacements {
    /** A reader that has missed more of them starts again. Ten splits lead from one shard to the most. */
    private static final int MAX_KEPT = 16;

    private Replacements() {}

    /** The replacements of the target, after it has taken the place of the source. */
    public static List<Replacement> with(IndexMetadata source, Replacement next) {
        return Stream.concat(source.getReplacementsList().stream(), Stream.of(next))
                .skip(Math.max(0, source.getReplacementsCount() + 1 - MAX_KEPT))
                .toList();
    }

    /**
     * The steps from the index with the uuid to this one, the oldest first. The list is empty for the same index.
     * Missing if the index does not continue that one, as after a restore.
     */
    public static Optional<List<Replacement>> since(String uuid, IndexMetadata index) {
        List<Replacement> all = index.getReplacementsList();
        int first = all.size();
        for (String reached = index.getUuid();
                !reached.equals(uuid);
                reached = all.get(first).getSourceUuid()) {
            if (--first < 0 || !all.get(first).getTargetUuid().equals(reached)) {
                return Optional.empty();
            }
        }
        return Optional.of(all.subList(first, all.size()));
    }

    /** Whether a split or a rebuild has replaced the index. The master assigns none of its copies any more. */
    public static boolean isReplaced(IndexMetadata index) {
        return index.getSplit().getPhase() == Split.Phase.RETIRED && index.getState() == IndexMetadata.State.OPEN;
    }

    /** The rebuild that is replacing the index. */
    public static Optional<Rebuild> runningRebuild(IndexMetadata source) {
        Split split = source.getSplit();
        boolean isRunning = split.getPhase() == Split.Phase.FILLING || split.getPhase() == Split.Phase.HANDOFF;
        return split.hasRebuild() && isRunning ? Optional.of(split.getRebuild()) : Optional.empty();
    }

    /** The index that the running rebuild of the source fills. */
    public static Optional<IndexMetadata> rebuildTarget(ClusterState state, IndexMetadata source) {
        return runningRebuild(source)
                .flatMap(_ -> state.indexByUuid(source.getSplit().getPartnerUuid()));
    }

    /** Whether a document is in the shard with the same number in both indices. */
    public static boolean haveSameShards(IndexMetadata one, IndexMetadata other) {
        return one.getNumberOfShards() == other.getNumberOfShards()
                && DocumentRouter.routingShards(one) == DocumentRouter.routingShards(other)
                && IndexSettings.ROUTING_PARTITION_SIZE
                        .in(one.getSettingsMap())
                        .equals(IndexSettings.ROUTING_PARTITION_SIZE.in(other.getSettingsMap()));
    }

    /**
     * Where a reader of new documents continues after the steps. A rebuild writes the last operations of its source
     * last. So the reader goes back from the switch by as many as it has not read, and may find some documents again.
     *
     * @param positions by shard of the first source: the first sequence number that the reader lacks
     */
    public static List<Long> resumed(List<Long> positions, List<Replacement> steps) {
        List<Long> reached = positions;
        for (Replacement step : steps) {
            reached = after(step, reached);
        }
        return reached;
    }

    private static List<Long> after(Replacement step, List<Long> positions) {
        RebuildReport.Switch at = step.getRebuilt();
        if (positions.size() != at.getSourceEndsCount()) {
            return inherited(positions, step);
        }
        long[] unread = IntStream.range(0, positions.size())
                .mapToLong(shard -> Math.max(0, at.getSourceEnds(shard).getNextSeqNo() - positions.get(shard)))
                .toArray();
        long total = LongStream.of(unread).sum();
        return IntStream.range(0, step.getTargetShards())
                .mapToObj(shard -> Math.max(
                        0,
                        at.getTargetStarts(shard).getNextSeqNo()
                                - (unread.length == step.getTargetShards() ? unread[shard] : total)))
                .toList();
    }

    /** The shards of a split continue the sequence numbers of their parent, so each inherits its position. A view. */
    public static <T> List<T> inherited(List<T> ofParents, Replacement split) {
        return Lists.transform(
                ContiguousSet.closedOpen(0, split.getTargetShards()).asList(),
                shard -> ofParents.get((int) ((long) shard * ofParents.size() / split.getTargetShards())));
    }
}
