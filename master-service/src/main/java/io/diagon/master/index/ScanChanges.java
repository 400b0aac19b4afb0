package io.diagon.master.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;

/** Brings the indices of a new incarnation up to the uploads that a scan has found in their repository. */
public final class ScanChanges {
    private ScanChanges() {}

    /**
     * Changes only shards without a primary. A shard stays idle only if the found upload has the idle mark. Idempotent.
     *
     * @param found the newest definition, and the newer uploads with the terms of their shards
     */
    public static Decision advance(ClusterState state, IndexMetadata found, long nowMillis) {
        IndexMetadata index = state.indexByUuid(found.getUuid()).orElse(null);
        if (index == null || !Snapshots.awaitsScan(state, index)) {
            return Decision.NOTHING;
        }
        IndexMetadata.Builder next = withDefinition(index, found);
        found.getUploadsMap().forEach((shard, upload) -> {
            if (state.primary(index.getUuid(), shard)
                    .filter(primary -> primary.getNodeId().isEmpty())
                    .isPresent()) {
                boolean isIdle =
                        Uploads.isIdle(index, shard) && upload.getMark().getIdle();
                next.putUploads(
                                shard,
                                (isIdle
                                                ? upload.toBuilder()
                                                : upload.toBuilder().clearMark())
                                        .build())
                        .setPrimaryTerms(shard, Math.max(index.getPrimaryTerms(shard), found.getPrimaryTerms(shard)));
            }
        });
        return new Decision(ReplicaCounts.apply(state, next.build(), nowMillis));
    }

    private static IndexMetadata.Builder withDefinition(IndexMetadata index, IndexMetadata found) {
        IndexMetadata.Builder next = index.toBuilder();
        if (found.getMappingVersion() > index.getMappingVersion()) {
            MappingRules.checkRestored(found.getMapping()); // whoever can write to the repository can craft it
            next.setMapping(found.getMapping()).setMappingVersion(found.getMappingVersion());
        }
        if (found.getAliasesVersion() > index.getAliasesVersion()) {
            next.clearAliases().putAllAliases(found.getAliasesMap()).setAliasesVersion(found.getAliasesVersion());
        }
        IndexMetadata adopted = IndexCreation.takenOver(found);
        if (adopted.getSettingsVersion() > index.getSettingsVersion()) {
            next.clearSettings()
                    .putAllSettings(found.getSettingsMap())
                    .setNumberOfReplicas(found.getNumberOfReplicas())
                    .setAnalysis(found.getAnalysis())
                    .setSettingsVersion(adopted.getSettingsVersion());
        }
        return next;
    }

    /** The first feature level has no scans. This clears the idle marks, so no shard starts from an old upload. */
    public static Decision distrustUploads(ClusterState state, long nowMillis) {
        return Decision.forEachIndex("restore", state, index -> {
            IndexMetadata.Builder next = index.toBuilder();
            index.getUploadsMap()
                    .forEach((shard, upload) -> next.putUploads(
                            shard, upload.toBuilder().clearMark().build()));
            return Uploads.isEnabled(index) ? ReplicaCounts.apply(state, next.build(), nowMillis) : List.of();
        });
    }
}
