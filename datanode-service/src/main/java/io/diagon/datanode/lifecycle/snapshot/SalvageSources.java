package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.datanode.lifecycle.remote.Uploader;
import io.diagon.datanode.lifecycle.scrub.ScrubbedCopy;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.Salvage;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts one salvage from the commit or from the last upload, whichever loses fewer documents and operations. A segment
 * is dropped only if no disk and no blob has it intact. So the salvage fails while a source does not answer. Needs a
 * platform thread.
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
    /** The shard gets no new state after its term has changed. */
    private static final int MAX_POLLS = 3000;

    /**
     * @param lost the names of its files that are beyond repair
     * @param missing how many later operations the log lacks
     */
    private record Start(ShardView view, Set<String> lost, long missing) {
        List<ViewFile> lostSegments() {
            return view.getSegmentsList().stream()
                    .filter(file -> lost.contains(file.getName()))
                    .toList();
        }

        long loss() {
            return lostSegments().stream().mapToLong(ViewFile::getLiveDocs).sum() + missing;
        }

        /** With equal losses a missing operation weighs more, because it may be a deletion. */
        boolean isAsGoodAs(Start other) {
            return loss() == other.loss() ? missing <= other.missing : loss() < other.loss();
        }
    }

    /** See {@link io.diagon.datanode.storage.shard.ShardSource#salvage}. */
    void run(ShardConfig config, Consumer<String> lose, Consumer<ShardEngine> replay) {
        Path directory = shard.store().engine(shard.key());
        shard.store().keepSpare(shard.key());
        Set<String> damaged = copy.repairFiles();
        ShardView committed = NativeShardEngine.describeCommit(directory);
        ShardUpload recorded = shard.remote().recorded();
        boolean hasUpload = !recorded.getManifest().isEmpty();
        long newest = Math.max(
                committed.getCheckpoint(), hasUpload ? recorded.getSummary().getCheckpoint() : -1);
        Start commit = start(committed, damaged, newest);
        Optional<Start> upload = Optional.of(recorded.getManifest())
                .filter(name -> !name.isEmpty())
                .flatMap(copy::readView)
                .map(view -> start(view, Set.of(), newest))
                .filter(start -> !start.lost.contains(start.view.getDeletions().getName()));

        boolean isUploadDamaged =
                hasUpload && upload.filter(start -> start.lost.isEmpty()).isEmpty();
        if (isUploadDamaged) {
            uploader.get().requireOwnership();
        }

        Optional<Start> better = upload.filter(start -> commit.view.getGeneration() == 0 || start.isAsGoodAs(commit));
        long missing = better.orElse(commit).missing;
        if (missing > 0) {
            lose.accept("[" + missing + "] operations up to the sequence number [" + newest + "]");
        }
        ShardConfig ofCommit = config.toBuilder()
                .addAllLostSegments(commit.lost)
                .setCommitted(config.getCommitted() || hasUpload)
                .build();
        try (ShardEngine engine = better.isPresent()
                ? openUpload.apply(intactPart(better.get(), lose))
                : engines.open(directory, ofCommit)) {
            replay.accept(engine);
            if (isUploadDamaged) {
                uploader.get().uploadAnew(engine);
                awaitSuccessorOf(recorded.getManifest());
            }
        }
    }

    private Start start(ShardView view, Set<String> damaged, long newest) {
        Set<String> lost = new HashSet<>(damaged);
        lost.addAll(copy.findLost(view));
        return new Start(view, lost, Salvage.countMissing(shard, view.getCheckpoint(), newest));
    }

    private static ShardView intactPart(Start upload, Consumer<String> lose) {
        List<ViewFile> intact = new ArrayList<>(upload.view.getSegmentsList());
        for (ViewFile file : upload.lostSegments()) {
            intact.remove(file);
            lose.accept(
                    "[" + file.getLiveDocs() + "] documents of segment [" + file.getName() + "]: it is beyond repair");
        }
        return upload.view.toBuilder().clearSegments().addAllSegments(intact).build();
    }

    /** The node has the new state already. Without it, the shard would open from the damaged upload again. */
    private void awaitSuccessorOf(String manifest) {
        for (int polls = 0; shard.remote().recorded().getManifest().equals(manifest); polls++) {
            if (polls == MAX_POLLS || shard.state() != ShardState.RECOVERING) {
                throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard was closed during its salvage");
            }
            LockSupport.parkNanos(STATE_POLL.toNanos());
        }
    }
}
