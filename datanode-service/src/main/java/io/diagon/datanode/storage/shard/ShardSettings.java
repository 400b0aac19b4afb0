package io.diagon.datanode.storage.shard;

import io.diagon.cluster.Replacements;
import io.diagon.datanode.storage.translog.RetainedLog;
import io.diagon.engine.NativeGroups;
import io.diagon.index.IndexSortSettings;
import io.diagon.memory.Sender;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.mapping.SchemaSettings;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.SimilaritySettings;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The index settings that an open shard follows.
 *
 * @param refreshInterval negative: refreshes only on request; null: the default of the cluster
 * @param syncEveryRequest whether a write waits for a sync of the log (index.translog.durability "request")
 * @param syncInterval interval of syncs otherwise
 * @param flushThresholdBytes size of the uncommitted log that triggers a commit
 * @param retentionBytes size of the log that a primary keeps for a split
 * @param history how long each copy keeps its log for the change feed
 * @param minInSync in-sync copies that a write needs, including the primary
 * @param maxFields limit of fields that documents may add to the mapping
 * @param maxDepth limit of levels of objects in documents
 * @param maxNestedObjects limit of nested documents in one document
 * @param gcDeletesMillis how long the version of a deleted document counts
 * @param slowLog from when operations are logged
 * @param isPartial whether uploaded segments leave the disk
 */
public record ShardSettings(
        @Nullable Duration refreshInterval,
        boolean syncEveryRequest,
        Duration syncInterval,
        long flushThresholdBytes,
        boolean requestCache,
        int maxRefreshListeners,
        long retentionBytes,
        RetainedLog.Limits history,
        int minInSync,
        int maxFields,
        int maxDepth,
        int maxNestedObjects,
        long gcDeletesMillis,
        SlowLog.Settings slowLog,
        boolean isPartial) {

    /** The log starts a new file when the current one is larger than this. */
    static final long GENERATION_THRESHOLD_BYTES = 64L << 20;

    /** Only its size limits the log that a rebuild follows. */
    private static final Duration REBUILD_RETENTION = Duration.ofDays(365);

    /** A split fails if its new shards fall behind by more than this. */
    private static final long SPLIT_RETENTION_BYTES = 8L << 30;

    /**
     * The lowest zstd level with large blocks. On log lines, level 9 saved 4 % of the records and took 13 times as
     * long.
     */
    private static final int DENSE_LEVEL = 4;

    /** Each segment takes heap and a memory map. With a lower limit, tiny ones would never merge. */
    private static final long MIN_MERGED_BYTES = 32 << 20;

    static ShardSettings of(IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        return new ShardSettings(
                settings.containsKey(IndexSettings.REFRESH_INTERVAL.name())
                        ? IndexSettings.REFRESH_INTERVAL.in(settings)
                        : null,
                IndexSettings.TRANSLOG_DURABILITY.in(settings).equals("request"),
                IndexSettings.TRANSLOG_SYNC_INTERVAL.in(settings),
                IndexSettings.TRANSLOG_FLUSH_THRESHOLD.in(settings),
                IndexSettings.REQUESTS_CACHE.in(settings),
                IndexSettings.MAX_REFRESH_LISTENERS.in(settings),
                retentionBytes(index),
                new RetainedLog.Limits(
                        Replacements.runningRebuild(index).isPresent()
                                ? REBUILD_RETENTION
                                : IndexSettings.HISTORY_RETENTION.in(settings),
                        IndexSettings.HISTORY_MAX_SIZE.in(settings)),
                IndexSettings.MIN_IN_SYNC.in(settings),
                IndexSettings.TOTAL_FIELDS_LIMIT.in(settings),
                IndexSettings.DEPTH_LIMIT.in(settings),
                IndexSettings.NESTED_OBJECTS_LIMIT.in(settings),
                Math.clamp(IndexSettings.GC_DELETES.in(settings).toMillis(), 0, Long.MAX_VALUE / 2),
                SlowLog.Settings.of(settings),
                IndexSettings.DATA_LOCALITY.in(settings).equals("partial"));
    }

    private static long retentionBytes(IndexMetadata index) {
        Split.Phase phase = index.getSplit().getPhase();
        return index.hasSplit()
                        && !index.getSplit().hasRebuild()
                        && (phase == Split.Phase.FILLING || phase == Split.Phase.HANDOFF)
                ? SPLIT_RETENTION_BYTES
                : 0;
    }

    /**
     * Fails if a shard of the index could not be opened. The master has a data node check this before it stores the
     * index.
     */
    public static void check(CheckDefinitionRequest definition, EngineProvider engines) {
        Map<String, String> settings = definition.getSettingsMap();
        IndexMetadata index = IndexMetadata.newBuilder()
                .setName(definition.getIndexName())
                .putAllSettings(settings)
                .setAnalysis(definition.getAnalysis())
                .setMapping(definition.getMapping())
                .build();
        ShardConfig.Builder config = engineConfig(index, 0).toBuilder();
        if (!definition.getKeepsAnalysis()) {
            config.getAnalysisBuilder()
                    .setMaxNgramDiff(IndexSettings.MAX_NGRAM_DIFF.in(settings))
                    .setMaxShingleDiff(IndexSettings.MAX_SHINGLE_DIFF.in(settings));
        }
        engines.check(config.build());
    }

    /** The configuration of the engine. It does not change while the shard is open. */
    static ShardConfig engineConfig(IndexMetadata index, int shard) {
        Map<String, String> settings = index.getSettingsMap();
        return ShardConfig.newBuilder()
                .setMapping(engineMapping(index))
                .setAnalysis(index.getAnalysis())
                .setIndexName(index.getName())
                .setShardNumber(shard)
                .setOwner(NativeGroups.keyOf(Sender.of(index.getOwner()).group()))
                .setMaxResultWindow(IndexSettings.MAX_RESULT_WINDOW.in(settings))
                .setMaxMergedSegmentBytes(Math.max(MIN_MERGED_BYTES, IndexSettings.MAX_MERGED_SEGMENT.in(settings)))
                .setThrottleMerges(IndexSettings.MERGE_THROTTLE.in(settings))
                .addAllIndexSort(IndexSortSettings.parse(settings))
                .setCompressionLevel(compressionLevel(settings))
                .setCachesQueries(IndexSettings.QUERIES_CACHE.in(settings))
                .setReorder(IndexSettings.REORDER.in(settings))
                .build();
    }

    private static int compressionLevel(Map<String, String> settings) {
        return switch (IndexSettings.CODEC.in(settings)) {
            case "best_compression", "zlib" -> DENSE_LEVEL;
            case "zstd", "zstd_no_dict" -> IndexSettings.COMPRESSION_LEVEL.in(settings);
            default -> 0;
        };
    }

    /** Most changes of an index are those of its routing. So this first compares the inputs, without parsing. */
    static boolean haveSameEngineMapping(IndexMetadata one, IndexMetadata other) {
        return one.equals(other)
                || (one.getMapping().equals(other.getMapping())
                        && one.getSettingsMap().equals(other.getSettingsMap())
                        && one.getAliasesMap().equals(other.getAliasesMap())
                        && one.getBacking().equals(other.getBacking()))
                || engineMapping(one).equals(engineMapping(other));
    }

    /** The mapping with the settings and names that the engine needs. They can change while the shard is open. */
    static IndexMapping engineMapping(IndexMetadata index) {
        Map<String, String> settings = index.getSettingsMap();
        SchemaSettings.Builder schema = SchemaSettings.newBuilder()
                .putAllSimilarities(SimilaritySettings.parse(settings))
                .setIgnoreMalformed(IndexSettings.IGNORE_MALFORMED.in(settings))
                .setUnmappedPercolatorFieldsAsText(IndexSettings.UNMAPPED_PERCOLATOR_FIELDS_AS_TEXT.in(settings))
                .setRefusesUnmappedFields(!IndexSettings.ALLOWS_UNMAPPED_FIELDS.in(settings))
                .setIsRollup(IndexSettings.IS_ROLLUP.in(settings))
                .addAllAliases(index.getAliasesMap().keySet());
        if (settings.containsKey(IndexSettings.DEFAULT_FIELDS.name())) {
            schema.addAllDefaultFields(IndexSettings.DEFAULT_FIELDS.in(settings));
        }
        if (settings.containsKey(IndexSettings.COERCE.name())) {
            schema.setCoerce(IndexSettings.COERCE.in(settings));
        }
        if (index.hasBacking()) {
            schema.addAliases(index.getBacking().getDataStream());
        }
        IndexMapping.Builder mapping = index.getMapping().toBuilder().setSettings(schema);
        return (IndexSettings.DERIVED_FIELDS.in(settings) ? mapping : mapping.clearDerived()).build();
    }
}
