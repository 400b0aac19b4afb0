package io.diagon.coordinator.api.rebuild;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.changes.Change;
import io.diagon.protocol.changes.CountShardsResponse;
import io.diagon.protocol.changes.ShardChanges;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildProgress;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the documents and then the changes of an index into the target of its rebuild. One thread uses it, in one run.
 *
 * <p>Each source shard gives one ascending stream, and one batch is under way at a time. The target takes the versions
 * as they are. So a later run may repeat any end of the streams, and still leaves the documents of the source. The
 * positions move only after a whole batch.
 */
final class IndexCopy {
    /** A definition that rejects more is wrong, and the list would burden the cluster state. */
    static final int MAX_REJECTIONS = 1000;

    private static final int BATCH_SIZE = 4000;
    private static final int MAX_REASON_LENGTH = 500;
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    private final Services services;
    private final String sourceUuid;
    private final Rebuild rebuild;
    private final Runnable saveProgress;
    private final RebuildProgress.Builder progress;
    private final Map<Key, RebuildProgress.Rejection> rejections = new LinkedHashMap<>();
    private int turn;

    record Services(
            IndexCommands commands, ChangeFeed feed, BulkExecutor writes, NodeClient client, RequestBreaker breaker) {}

    private record Key(int shard, String id) {}

    /** @param saveProgress stores {@link #progress}, or fails */
    IndexCopy(Services services, String sourceUuid, Rebuild rebuild, Runnable saveProgress) {
        this.services = services;
        this.sourceUuid = sourceUuid;
        this.rebuild = rebuild;
        this.saveProgress = saveProgress;
        this.progress = rebuild.getProgress().toBuilder().clearRejections();
        rebuild.getProgress()
                .getRejectionsList()
                .forEach(each -> rejections.put(new Key(each.getShard(), each.getId()), each));
    }

    /** It has one rejection too many if it lacks some, so the next run fails too. */
    RebuildProgress progress() {
        return progress.clone()
                .addAllRejections(Iterables.limit(rejections.values(), MAX_REJECTIONS + 1))
                .build();
    }

    int rejections() {
        return rejections.size();
    }

    IndexMetadata source() {
        return index(sourceUuid);
    }

    IndexMetadata target() {
        return index(source().getSplit().getPartnerUuid());
    }

    private IndexMetadata index(String uuid) {
        return services.commands
                .state()
                .indexByUuid(uuid)
                .orElseThrow(() -> new SearchException(ErrorCode.VERSION_CONFLICT, "the rebuild has ended"));
    }

    List<ShardRead> positions() {
        IndexMetadata source = source();
        return IntStream.range(0, progress.getPositionsCount())
                .mapToObj(shard -> ChangeFeed.at(source, shard, progress.getPositions(shard)))
                .toList();
    }

    /**
     * Finds the positions of the first run. It copies the recent deletions first, or an old external version could
     * bring a document back.
     */
    void begin() {
        if (progress.getPositionsCount() > 0) {
            return;
        }
        IndexMetadata source = source();
        List<ShardRead> starts = IntStream.range(0, source.getNumberOfShards())
                .mapToObj(shard -> ShardRead.newBuilder()
                        .setShard(ShardKey.id(source, shard))
                        .setFromDocuments(true)
                        .build())
                .toList();
        progress.setTotalDocuments(services.feed.count(services.commands.state(), source).stream()
                .mapToLong(CountShardsResponse.Count::getDocuments)
                .sum());
        List<ShardPosition> positions = Lists.transform(read(starts, 0, (_, _) -> {}), ShardChanges::getStart);
        for (int shard = 0; !rebuild.getIsDryRun() && shard < positions.size(); shard++) {
            copyTombstones(shard, positions.get(shard));
        }
        progress.addAllPositions(positions);
        saveProgress.run();
    }

    /** The shards of a split have tombstones for the documents of their siblings too, so the highest version wins. */
    private void copyTombstones(int shard, ShardPosition start) {
        TargetShards shards = new TargetShards(source(), target());
        int size = Math.ceilDiv(BATCH_SIZE, (int) shards.ofTombstone(shard).count());
        for (ShardPosition next = start; next.getNextSeqNo() < start.getDocumentsEnd(); ) {
            try (RequestMemory memory = services.breaker.open()) {
                ShardRead read = ShardRead.newBuilder()
                        .setShard(ShardKey.id(source(), shard))
                        .setTombstones(next)
                        .build();
                ShardChanges page = read(List.of(read), size, memory).getFirst();
                List<BulkExecutor.Copied> deletions = page.getChangesList().stream()
                        .map(change -> asCopy(change.getOperation(), VersionType.EXTERNAL_GTE))
                        .flatMap(each -> shards.ofTombstone(shard).mapToObj(to -> new BulkExecutor.Copied(each, to)))
                        .toList();
                services.writes.copy(target(), deletions, "", WRITE_TIMEOUT).stream()
                        .map(WriteResult::getFailure)
                        .filter(failure ->
                                failure.getCode() != 0 && failure.getCode() != ErrorCode.VERSION_CONFLICT.number())
                        .forEach(failure -> {
                            throw new SearchException(failure);
                        });
                next = next.toBuilder().setNextSeqNo(page.getNextSeqNo()).build();
            }
        }
    }

    /** Copies one batch, and returns the number of its changes. */
    int advance(int maxChanges) {
        long start = System.nanoTime();
        List<ShardRead> reads = new ArrayList<>(positions());
        Collections.rotate(reads, turn++);
        try (RequestMemory memory = services.breaker.open()) {
            List<ShardChanges> results = read(reads, Math.min(maxChanges, BATCH_SIZE), memory);
            Map<Key, TargetShards.Read> last = new LinkedHashMap<>();
            Streams.forEachPair(reads.stream(), results.stream(), (read, result) -> {
                int shard = read.getShard().getNumber();
                for (Change change : result.getChangesList()) {
                    WriteOperation operation = change.getOperation();
                    boolean isFromLog =
                            operation.getSeqNo() >= read.getPosition().getDocumentsEnd();
                    last.put(new Key(shard, operation.getId()), new TargetShards.Read(shard, operation, isFromLog));
                }
            });
            write(List.copyOf(last.values()));
            progress.setLag(0).setIsCaughtUp(results.stream().noneMatch(ChangeFeed::hasMore));
            Streams.forEachPair(reads.stream(), results.stream(), this::record);
            int changes =
                    results.stream().mapToInt(ShardChanges::getChangesCount).sum();
            if (changes > 0) {
                progress.setCopyMillis(progress.getCopyMillis() + (System.nanoTime() - start) / 1_000_000);
            }
            return changes;
        }
    }

    private void record(ShardRead read, ShardChanges result) {
        ShardPosition before = read.getPosition();
        progress.setPositions(
                read.getShard().getNumber(), result.getStart().toBuilder().setNextSeqNo(result.getNextSeqNo()));
        if (before.getNextSeqNo() < before.getDocumentsEnd()) {
            progress.setCopiedDocuments(progress.getCopiedDocuments() + result.getChangesCount());
        } else {
            progress.setCopiedChanges(progress.getCopiedChanges() + result.getChangesCount());
        }
        progress.setLag(progress.getLag()
                + Math.max(0, result.getEndSeqNo() - Math.max(result.getNextSeqNo(), before.getDocumentsEnd())));
    }

    /** A raised limit, a mended pipeline or the deletion of another document may let rejected documents in. */
    void retryRejected() {
        for (RebuildProgress.Rejection each : List.copyOf(rejections.values())) {
            ShardPosition only = progress.getPositions(each.getShard()).toBuilder()
                    .setNextSeqNo(each.getSeqNo())
                    .setDocumentsEnd(each.getSeqNo() + 1)
                    .build();
            try (RequestMemory memory = services.breaker.open()) {
                write(
                        read(List.of(ChangeFeed.at(source(), each.getShard(), only)), 1, memory)
                                .getFirst()
                                .getChangesList()
                                .stream()
                                .map(change -> new TargetShards.Read(each.getShard(), change.getOperation(), true))
                                .toList());
            }
        }
    }

    private List<ShardChanges> read(List<ShardRead> reads, int maxChanges, MemoryAccount memory) {
        List<ShardChanges> results = services.feed.read(services.commands.state(), reads, maxChanges, memory);
        for (ShardChanges result : results) {
            if (result.hasFailure()) {
                throw new SearchException(result.getFailure());
            }
        }
        return results;
    }

    /** Notes the documents that do not fit. Fails if the target may lack any other change. */
    private void write(List<TargetShards.Read> reads) {
        if (!progress.getHasRouting()
                && reads.stream()
                        .anyMatch(read -> !read.operation().getRouting().isEmpty())) {
            progress.setHasRouting(true);
            saveProgress.run(); // a later run must know it, even if the source has lost that document by then
        }
        IndexMetadata target = target();
        TargetShards shards = new TargetShards(source(), target);
        if (progress.getHasRouting()) {
            shards.readRoutings(reads, services.commands.state(), services.client);
        }
        List<BulkExecutor.Copied> copies = new ArrayList<>();
        List<TargetShards.Read> origins = new ArrayList<>();
        IdentityHashMap<TargetShards.Read, Failure> failures = new IdentityHashMap<>();
        for (TargetShards.Read read : reads) {
            try {
                WriteOperation copy = asCopy(read.operation(), VersionType.FORCED);
                copies.addAll(shards.place(
                        new TargetShards.Read(read.shard(), copy, read.isFromLog()), progress.getHasRouting()));
                origins.addAll(Collections.nCopies(copies.size() - origins.size(), read));
            } catch (SearchException unfit) {
                failures.put(read, unfit.toFailure());
            }
        }
        List<WriteResult> results = services.writes.copy(target, copies, rebuild.getPipeline(), WRITE_TIMEOUT);
        for (int i = 0; i < results.size(); i++) {
            Failure failure = results.get(i).getFailure();
            if (results.get(i).hasFailure()) {
                if (!isOfDocument(ErrorCode.of(failure.getCode()))
                        || copies.get(i).operation().getType() == WriteOperation.Type.DELETE) {
                    throw new SearchException(failure);
                }
                failures.put(origins.get(i), failure);
            }
        }
        if (!failures.isEmpty() || !rejections.isEmpty()) {
            reads.forEach(read -> note(read, failures.get(read)));
        }
    }

    /** Pipelines and scripts fail with status 500 too. */
    private static boolean isOfDocument(ErrorCode code) {
        return !code.retryable()
                && code.status() != 429
                && code.status() <= 500
                && !EnumSet.of(
                                ErrorCode.DISK_FULL,
                                ErrorCode.CLUSTER_BLOCK,
                                ErrorCode.INDEX_NOT_FOUND,
                                ErrorCode.INTERNAL,
                                ErrorCode.IO,
                                ErrorCode.CORRUPT_INDEX,
                                ErrorCode.REPOSITORY,
                                ErrorCode.RECEIVE_TIMEOUT,
                                ErrorCode.TASK_CANCELLED)
                        .contains(code);
    }

    private void note(TargetShards.Read read, @Nullable Failure failure) {
        Key key = new Key(read.shard(), read.operation().getId());
        if (failure == null) {
            rejections.remove(key);
            return;
        }
        String reason = failure.getReason()
                + (failure.hasCausedBy() ? ": " + failure.getCausedBy().getReason() : "");
        rejections.put(
                key,
                RebuildProgress.Rejection.newBuilder()
                        .setShard(key.shard)
                        .setId(key.id)
                        .setSeqNo(read.operation().getSeqNo())
                        .setReason(Ascii.truncate(reason, MAX_REASON_LENGTH, "..."))
                        .build());
    }

    private WriteOperation asCopy(WriteOperation change, VersionType versions) {
        boolean isDeletion = change.getType() == WriteOperation.Type.DELETE;
        return WriteOperation.newBuilder()
                .setType(isDeletion ? WriteOperation.Type.DELETE : WriteOperation.Type.INDEX)
                .setId(change.getId())
                .setRouting(change.getRouting())
                .setSource(change.getSource())
                .setVersion(change.getVersion())
                .setVersionType(versions)
                .setRebuildRun(rebuild.getRun())
                .build();
    }
}
