package io.diagon.cluster;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Lists;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Replacement;
import java.util.List;
import java.util.Optional;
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

    /** The shards of a split continue the sequence numbers of their parent, so each inherits its position. A view. */
    public static <T> List<T> inherited(List<T> ofParents, Replacement split) {
        return Lists.transform(
                ContiguousSet.closedOpen(0, split.getTargetShards()).asList(),
                shard -> ofParents.get((int) ((long) shard * ofParents.size() / split.getTargetShards())));
    }
}
