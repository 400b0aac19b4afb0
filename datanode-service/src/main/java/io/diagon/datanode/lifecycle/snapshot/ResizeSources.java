package io.diagon.datanode.lifecycle.snapshot;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.recovery.CommitSnapshot;
import io.diagon.datanode.lifecycle.remote.RemoteShards;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.engine.NativeShardEngine;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.CombineRequest;
import io.diagon.protocol.shard.ShardRecovery;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Makes the first commit of a shrunk, split or cloned shard from the copies of its source on this node. Needs a
 * platform thread.
 *
 * @param manifests reads the recorded manifest of a shard
 */
record ResizeSources(
        RemoteShards.Context node, WriteBarrier barrier, BiFunction<IndexMetadata, Integer, Manifest> manifests) {
    /** Returns the uploaded segments of the source shards. */
    List<ViewFile> combine(IndexShard shard, IndexMetadata index, Path directory) {
        shard.recovery().filling(ShardRecovery.Type.LOCAL_SHARDS, 0, 0);
        IndexMetadata source = node.state()
                .get()
                .indexByUuid(index.getRecoverySource().getIndexUuid())
                .orElseThrow(() ->
                        SearchException.noSuchIndex(index.getRecoverySource().getIndexUuid()));
        int number = shard.id().getNumber();
        CombineRequest.Builder request = CombineRequest.newBuilder()
                .setCache(node.cache().handle())
                .setDirectory(directory.toAbsolutePath().toString());
        if (index.getNumberOfShards() > source.getNumberOfShards()) {
            int slots = DocumentRouter.routingShards(index) / index.getNumberOfShards();
            int parts = index.getNumberOfShards() / source.getNumberOfShards();
            // The parts of a shard cover all slots, so they also keep a document that version 1.0 has misrouted.
            request.setRoutingShards(DocumentRouter.routingShards(index))
                    .setFirstSlot(number % parts == 0 ? 0 : number * slots)
                    .setEndSlot((number + 1) % parts == 0 ? request.getRoutingShards() : (number + 1) * slots);
        }
        List<CommitSnapshot> commits = new ArrayList<>();
        try {
            for (int sourceShard : DocumentRouter.overlapping(index, number, source)) {
                IndexShard copy = node.shards().get(ShardKey.id(source, sourceShard));
                if (!copy.assignment().primary()) {
                    barrier.await(copy);
                }
                // The read skips a segment that a merge replaces meanwhile, so only a later commit is proven.
                copy.maintenance().holdCommit(shard.assignment().allocationId()).close();
                node.scrubber().of(copy.key()).requireIntactFor(index, copy);
                commits.add(copy.maintenance().holdCommit(shard.assignment().allocationId()));
                request.addSourceDirectories(
                        commits.getLast().directory().toAbsolutePath().toString());
            }
            NativeShardEngine.combine(request.build());
            if (index.hasSplit()) {
                int parent = DocumentRouter.overlapping(index, number, source).getFirst();
                shard.retainedLog()
                        .inherit(
                                node.shards().get(ShardKey.id(source, parent)).retainedLog(),
                                NativeShardEngine.describeCommit(directory).getCheckpoint());
            }
            IndexMetadata newest = node.state()
                    .get()
                    .indexByUuid(source.getUuid())
                    .orElseThrow(() -> SearchException.noSuchIndex(source.getName()));
            Stream<ShardView> uploads = DocumentRouter.overlapping(index, number, source).stream()
                    .map(each -> manifests.apply(newest, each).view());
            // A merge may have taken a remote segment of the new commit out of these uploads.
            return Stream.concat(Stream.of(NativeShardEngine.describeCommit(directory)), uploads)
                    .flatMap(view -> view.getSegmentsList().stream())
                    .filter(ViewFile::hasLocation)
                    .toList();
        } finally {
            commits.forEach(CommitSnapshot::close);
        }
    }
}
