package io.diagon.datanode.storage.shard;

import io.diagon.cluster.FeatureLevels;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.engine.EngineView;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewFiles;
import io.diagon.engine.ViewTransfer;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.shard.SegmentStats;
import io.diagon.protocol.upload.ViewSummary;
import io.diagon.protocol.view.ViewFile;
import java.util.List;

/** A view of a primary for a repository. Every in-sync copy has its operations, so no later primary undoes them. */
public record SharedView(ViewTransfer files, ViewSummary summary) implements AutoCloseable {
    /** The current view. Its statistics are read again if a refresh comes in between. */
    public static SharedView of(ShardEngine engine) {
        while (true) {
            try (EngineView view = engine.acquireView()) {
                EngineStats stats = engine.stats();
                try (EngineView later = engine.acquireView()) {
                    if (later.generation() == view.generation()) {
                        return new SharedView(engine.transfer(view, null), summary(view, stats));
                    }
                }
            }
        }
    }

    /** With the nested ones, as a summary counts them. */
    private static long allDocs(EngineStats stats) {
        return stats.getDocs()
                + stats.getSearchableSegmentsList().stream()
                        .mapToLong(SegmentStats::getNestedDocs)
                        .sum();
    }

    private static ViewSummary summary(EngineView view, EngineStats stats) {
        return ViewSummary.newBuilder()
                .setCheckpoint(view.checkpoint())
                .setDocs(allDocs(stats))
                .setDeletedDocs(stats.getDeletedDocs())
                .setSegments(stats.getSegments())
                .setBytes(stats.getStoreBytes())
                .addAllTimeRanges(stats.getTimeRangesList())
                .build();
    }

    /** A manifest in which only the files that need no upload have a location. */
    public ShardManifest.Builder draft(List<ViewFile> uploaded) {
        return ShardManifest.newBuilder()
                .setView(ViewFiles.withLocations(ViewFiles.withoutLocations(files.description()), uploaded))
                .setSummary(summary)
                .setFeatureLevel(FeatureLevels.inBlob(FileFormat.featureLevel()));
    }

    @Override
    public void close() {
        files.close();
    }
}
