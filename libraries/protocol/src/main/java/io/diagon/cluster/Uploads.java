package io.diagon.cluster;

import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexMetadataOrBuilder;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.upload.IdleMark;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.ViewSummary;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.time.Duration;
import java.util.List;

/** Questions about the indices whose segments are in a repository. */
public final class Uploads {
    /** Without a repository, these must have their defaults. */
    public static final List<Setting<?>> DEPENDENT_SETTINGS = List.of(
            IndexSettings.SEARCH_REPLICAS, IndexSettings.AUTO_EXPAND_SEARCH_REPLICAS, IndexSettings.DATA_LOCALITY);

    /** An idle shard that has lost its node counts as available for this long. It usually starts within a second. */
    public static final Duration FAILOVER_TIME = Duration.ofSeconds(10);

    private Uploads() {}

    /** Empty if the index has none. */
    public static String repository(IndexMetadataOrBuilder index) {
        return index.getSettingsOrDefault(IndexSettings.REPOSITORY.name(), "");
    }

    /** Whether the primaries upload. Those of a remote snapshot only read. */
    public static boolean isEnabled(IndexMetadata index) {
        return !repository(index).isEmpty() && !Snapshots.isRemote(index);
    }

    /** Its manifest is empty if the masters have recorded none. */
    public static ShardUpload of(IndexMetadata index, int shard) {
        return index.getUploadsOrDefault(shard, ShardUpload.getDefaultInstance());
    }

    /** Whether the recorded manifest has all operations, so that the shard needs no replica and opens on any node. */
    public static boolean isIdle(IndexMetadata index, int shard) {
        return of(index, shard).getMark().getIdle();
    }

    /**
     * Whether the copy is an idle primary that has just lost its node, and is about to start on another one. This
     * stands for the promotion of a replica: requests wait for it, and the shard is not red.
     */
    public static boolean isFailingOver(ClusterState state, IndexMetadata index, ShardRouting copy, long nowMillis) {
        return copy.getPrimary()
                && !ShardCopies.isActive(copy)
                && isIdle(index, copy.getShard())
                && !copy.getLastNodeId().isEmpty()
                && copy.getFailedAllocations() == 0
                && nowMillis - copy.getUnassignedMillis() < FAILOVER_TIME.toMillis()
                && !state.dataNodes(false).isEmpty();
    }

    /** The replicas that the shard needs now, without search replicas. */
    public static int replicas(IndexMetadata index, int shard) {
        return isIdle(index, shard) ? 0 : index.getNumberOfReplicas();
    }

    /** An uploaded shard is then not green until a node has found its blobs. Needs feature level 2. */
    public static void requestCheck(IndexMetadata.Builder index, int shard) {
        if (index.containsUploads(shard)) {
            ShardUpload.Builder upload = index.getUploadsOrThrow(shard).toBuilder();
            upload.getCheckBuilder().setPending(true);
            index.putUploads(shard, upload.build());
        }
    }

    /** The record for a manifest that no primary of this index has uploaded. */
    public static ShardUpload idle(String manifest, ViewSummary summary) {
        return ShardUpload.newBuilder()
                .setManifest(manifest)
                .setSummary(summary)
                .setMark(IdleMark.newBuilder().setIdle(true))
                .build();
    }
}
