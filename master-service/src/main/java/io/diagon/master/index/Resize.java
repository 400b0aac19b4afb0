package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterBlocks;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.ShardCopies;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ResizeCommand;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import io.diagon.text.LowerCase;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Decides shrinks, splits and clones: creates an index whose primaries link the segments of the source. */
public final class Resize {
    private Resize() {}

    /** An empty target name starts an in-place split. Otherwise the source must block writes. */
    public static Decision decide(ClusterState state, ResizeCommand command, String uuid, long nowMillis) {
        IndexMetadata source = IndexChanges.find(state, command.getSourceUuid());
        boolean isInPlace = command.getTarget().getName().isEmpty();
        if (!isInPlace) {
            IndexCreation.checkFreeName(state, command.getTarget().getName());
        }
        IndexMetadata.Builder target = target(source, command, uuid, nowMillis);
        if (source.hasRecoverySource()) {
            throw illegalState("index " + source.getName() + " is a remote snapshot, or has not recovered yet");
        }
        UploadChanges.requireSameRepository(source, target);
        if (isInPlace) {
            return InPlaceSplit.start(state, source, target, null, nowMillis);
        }
        InPlaceSplit.checkNotRunning(source);
        if (DataStreams.isWriteIndex(state, source)) {
            throw invalid("cannot resize the write index [" + source.getName() + "] for data stream ["
                    + source.getBacking().getDataStream() + "]");
        }
        if (!ClusterBlocks.forbidsWrites(source)) {
            throw illegalState("index " + source.getName()
                    + " must block write operations to resize index. use \"index.blocks.write=true\"");
        }
        if (IndexSettings.READ_ONLY_BLOCK.in(target.getSettingsMap())) {
            throw invalid("target index [" + target.getName()
                    + "] will be blocked by [index.blocks.read_only=true] which is copied from the "
                    + "source index ["
                    + source.getName()
                    + "], this will disable metadata writes and cause the shards to be unassigned");
        }
        IndexMetadata built = target.build();
        for (int shard : target.getRecoverySource().getShardsList()) {
            if (ShardCopies.nodesWithAll(state, source, DocumentRouter.overlapping(built, shard, source), false)
                    .isEmpty()) {
                throw illegalState("index " + source.getName() + " must have all shards allocated on the same node to "
                        + LowerCase.of(command.getType().name()) + " index");
            }
        }
        return IndexCreation.add(state, target, "INDEX_CREATED", nowMillis);
    }

    /** Templates do not apply: the segments fit only the mapping of the source. */
    private static IndexMetadata.Builder target(
            IndexMetadata source, ResizeCommand command, String uuid, long nowMillis) {
        Map<String, String> asked = new HashMap<>(command.getTarget().getSettingsMap());
        String shardsText = asked.remove(IndexSettings.SHARDS.name());
        String routingText = asked.remove(IndexSettings.ROUTING_SHARDS.name());
        int shards = shardsText != null
                ? IndexSettings.SHARDS.parse(shardsText)
                : command.getType() == ResizeCommand.Type.SHRINK ? 1 : source.getNumberOfShards();
        if (routingText != null && (command.getType() != ResizeCommand.Type.SPLIT || source.getNumberOfShards() > 1)) {
            throw invalid("cannot provide index.number_of_routing_shards on resize");
        }
        checkShards(command.getType(), source.getNumberOfShards(), shards);
        if (shards > source.getNumberOfShards()
                && IndexSettings.ROUTING_PARTITION_SIZE.in(source.getSettingsMap()) > 1) {
            throw invalid("an index with [index.routing_partition_size] can not be split");
        }
        // A source with one shard allows any number of routing shards.
        int routingShards = routingText != null
                ? IndexSettings.ROUTING_SHARDS.parse(routingText)
                : DocumentRouter.routingShards(
                        source.getNumberOfShards() == 1
                                ? IndexMetadata.newBuilder()
                                        .setNumberOfShards(shards)
                                        .build()
                                : source);
        if (routingShards % shards != 0) {
            throw illegalState("the number of routing shards [" + routingShards
                    + "] must be a multiple of the target shards [" + shards + "]");
        }
        Map<String, String> settings = IndexSettingRules.overridden(source, asked, command.getRemovedSettingsList());
        settings.put(IndexSettings.SHARDS.name(), Integer.toString(shards));
        settings.put(IndexSettings.ROUTING_SHARDS.name(), Integer.toString(routingShards));
        return IndexMetadata.newBuilder()
                .setName(command.getTarget().getName())
                .setUuid(uuid)
                .setCreationMillis(nowMillis)
                .setNumberOfShards(shards)
                .putAllSettings(settings)
                .setAnalysis(source.getAnalysis())
                .setMapping(source.getMapping())
                .putAllAliases(command.getTarget().getAliasesMap())
                .addAllPrimaryTerms(source.getPrimaryTermsList())
                .setMappingVersion(source.getMappingVersion())
                .setSettingsVersion(1)
                .setAliasesVersion(1)
                .setRecoverySource(RecoverySource.newBuilder()
                        .setIndexUuid(source.getUuid())
                        .addAllShards(IntStream.range(0, shards).boxed().toList()));
    }

    private static void checkShards(ResizeCommand.Type type, int source, int target) {
        String rule =
                switch (type) {
                    case SHRINK -> source > target && source % target == 0 ? "" : "a multiple of";
                    case SPLIT -> source < target && target % source == 0 ? "" : "a factor of";
                    case CLONE, UNRECOGNIZED -> source == target ? "" : "the same as";
                };
        if (!rule.isEmpty()) {
            throw invalid("the number of source shards [" + source + "] must be "
                    + (type == ResizeCommand.Type.CLONE ? "" : "different from and ") + rule
                    + " the number of target shards [" + target + "]");
        }
    }

    static SearchException illegalState(String reason) {
        return new SearchException(ErrorCode.ILLEGAL_INDEX_STATE, reason);
    }
}
