package io.diagon.datanode.snapshot;

import io.diagon.datanode.remote.Uploader;
import io.diagon.datanode.scrub.ScrubbedCopy;
import io.diagon.datanode.shard.EngineProvider;
import io.diagon.datanode.shard.IndexShard;
import io.diagon.datanode.shard.ShardState;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Chooses between the commit and the last upload for one salvage. A segment is dropped only if no disk and no blob has
 * it intact. So the salvage fails while a source does not answer. Needs a platform thread.
 *
 * @param openUpload opens the engine with a view from the repository
 */
record SalvageSources(
        IndexShard shard,
        ScrubbedCopy copy,
        EngineProvider engines,
        Function<ShardView, ShardEngine> openUpload,
        Supplier<Uploader> uploader) {
    private static final Duration STATE_POLL = Duration.ofMillis(10);

    /** See {@link io.diagon.datanode.shard.ShardSource#salvage}. */
    void run(ShardConfig config, BiConsumer<ShardEngine, List<String>> replay) {
        Path directory = shard.store().engine(shard.key());
        ShardView commit = NativeShardEngine.describeCommit(directory);
        shard.store().keepSpare(shard.key());
        copy.repairFiles();
        String manifest = shard.remote().recorded().getManifest();
        Optional<ShardView> upload = manifest.isEmpty() ? Optional.empty() : copy.readView(manifest);
        Set<String> lostInUpload = upload.map(copy::findLost).orElse(Set.of());
        Set<String> lostInCommit = copy.findLost(commit);
        // The log may have the operations of a segment that only the upload has lost.
        boolean losesMore = commit.getGeneration() > 0
                && lostInUpload.containsAll(lostInCommit)
                && !lostInUpload.equals(lostInCommit);
        Optional<ShardView> start = upload.filter(view -> view.getCheckpoint() >= commit.getCheckpoint()
                && !losesMore
                && !lostInUpload.contains(view.getDeletions().getName()));
        boolean isUploadDamaged = !manifest.isEmpty() && (upload.isEmpty() || !lostInUpload.isEmpty());
        List<String> losses = new ArrayList<>();
        if (isUploadDamaged
                && start.isEmpty()
                && commit.getCheckpoint()
                        < shard.remote().recorded().getSummary().getCheckpoint()) {
            losses.add("the operations after sequence number [" + commit.getCheckpoint()
                    + "] that the translog lacks: the last upload is damaged");
        }
        ShardConfig ofCommit = config.toBuilder()
                .addAllLostSegments(lostInCommit)
                .setCommitted(config.getCommitted() || !manifest.isEmpty())
                .build();
        try (ShardEngine engine = start.isPresent()
                ? openUpload.apply(without(start.get(), lostInUpload, losses))
                : engines.open(directory, ofCommit)) {
            replay.accept(engine, losses);
            if (isUploadDamaged) {
                uploader.get().uploadAnew(engine);
                awaitSuccessorOf(manifest);
            }
        }
    }

    private static ShardView without(ShardView view, Set<String> lost, List<String> losses) {
        ShardView.Builder rest = view.toBuilder().clearSegments();
        for (ViewFile file : view.getSegmentsList()) {
            if (lost.contains(file.getName())) {
                losses.add(
                        "[" + file.getLiveDocs() + "] documents of segment [" + file.getName() + "]: its blob is lost");
            } else {
                rest.addSegments(file);
            }
        }
        return rest.build();
    }

    /** The node has the new state already. Without it, the shard would open from the damaged upload again. */
    private void awaitSuccessorOf(String manifest) {
        while (shard.remote().recorded().getManifest().equals(manifest)) {
            if (shard.state() != ShardState.RECOVERING) {
                throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard was closed during its salvage");
            }
            LockSupport.parkNanos(STATE_POLL.toNanos());
        }
    }
}
