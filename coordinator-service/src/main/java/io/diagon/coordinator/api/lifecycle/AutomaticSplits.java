package io.diagon.coordinator.api.lifecycle;

import io.diagon.cluster.ClusterBlocks;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.jobs.Jobs;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Splits an index in place when one of its shards has passed {@code index.auto_shard.max_size}. Thread-safe. */
@Component
final class AutomaticSplits implements Jobs.Source {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticSplits.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** After a split that has failed, or that a user has cancelled. */
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(10);

    /**
     * No split divides the documents of one routing value. So the mean size of the new shards must reach such a part
     * of the limit, or one large value would lead to the most shards.
     */
    private static final int MAX_SKEW = 8;

    private final IndexCommands commands;
    private final StatsCollector stats;

    AutomaticSplits(IndexCommands commands, StatsCollector stats) {
        this.commands = commands;
        this.stats = stats;
    }

    @Override
    public void schedule(Jobs jobs) {
        jobs.schedule(
                "automatic split",
                _ -> INTERVAL,
                state -> state.indices().values().stream()
                        .filter(AutomaticSplits::mayGrow)
                        .map(IndexMetadata::getUuid),
                uuid -> commands.state().indexByUuid(uuid).ifPresent(this::splitIfLarge));
    }

    /** An index that takes no writes stays as it is, so a policy can shrink it. */
    private static boolean mayGrow(IndexMetadata index) {
        Split last = index.getSplit();
        return IndexSettings.AUTO_SHARD_MAX_SIZE.in(index.getSettingsMap()) > 0
                && IndexSettings.ROUTING_PARTITION_SIZE.in(index.getSettingsMap()) == 1
                && index.getState() == IndexMetadata.State.OPEN
                && !index.hasRecoverySource()
                && !ClusterBlocks.forbidsWrites(index)
                && !IntStream.range(0, index.getNumberOfShards()).allMatch(shard -> Uploads.isIdle(index, shard))
                && (!index.hasSplit()
                        || (last.getPhase() == Split.Phase.FAILED
                                && System.currentTimeMillis() - last.getPhaseMillis() > RETRY_PAUSE.toMillis()));
    }

    private void splitIfLarge(IndexMetadata index) {
        LongSummaryStatistics sizes = StatsCollector.primaries(stats.ofIndex(commands.state(), index)).stream()
                .mapToLong(shard -> liveBytes(shard.getEngine()))
                .summaryStatistics();
        int shards = shardsFor(index, sizes.getMax(), sizes.getSum());
        if (sizes.getCount() == index.getNumberOfShards() && shards > index.getNumberOfShards()) {
            commands.execute(ResizeEndpoint.splitInPlace(index, Integer.toString(shards)), INTERVAL);
            LOG.info("index [{}] splits into [{}] shards, largest [{}] bytes", index.getName(), shards, sizes.getMax());
        }
    }

    /** The shards of a split begin with all segments of their parent, in which the other documents are deleted. */
    private static long liveBytes(EngineStats shard) {
        return (long) ((double) shard.getStoreBytes()
                * shard.getDocs()
                / Math.max(1, shard.getDocs() + shard.getDeletedDocs()));
    }

    /** The fewest shards at which the largest one fits, or else the most that the routing allows. */
    static int shardsFor(IndexMetadata index, long largestBytes, long totalBytes) {
        long limit = IndexSettings.AUTO_SHARD_MAX_SIZE.in(index.getSettingsMap());
        int present = index.getNumberOfShards();
        int slots = DocumentRouter.routingShards(index);
        int shards = present;
        for (int next = 2 * present;
                next <= slots && limit > 0 && largestBytes / (shards / present) > limit;
                next += present) {
            if (slots % next == 0 && totalBytes / next >= limit / MAX_SKEW) {
                shards = next;
            }
        }
        return shards;
    }
}
