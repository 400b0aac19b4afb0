package io.diagon.master.index;

import com.google.common.primitives.Ints;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.index.DocumentRouter;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.lifecycle.SplitReport;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the steps of a {@link Split}. The target replaces the source only when every primary of the source has
 * reported that it has passed on all its operations and accepts no more. A primary that begins a new term may accept
 * writes again, so a new term makes the split fail. {@link Rebuilds} begin and end in the same way.
 */
public final class InPlaceSplit {
    /** Writes wait during the handoff. */
    static final Duration HANDOFF_TIMEOUT = Duration.ofSeconds(10);
    /** How long searches and scrolls that began on the source can go on. */
    private static final Duration RETIREMENT = Duration.ofMinutes(1);

    private InPlaceSplit() {}

    /** @param rebuild null: the primaries of the source fill the target */
    static Decision start(
            ClusterState state,
            IndexMetadata source,
            IndexMetadata.Builder target,
            @Nullable Rebuild rebuild,
            long nowMillis) {
        String verb = rebuild == null ? "split" : "rebuild";
        checkNotRunning(source);
        IndexDeletion.checkRemovable(state, List.of(source), verb);
        if (state.shards(source.getUuid()).stream()
                .filter(copy -> rebuild == null || copy.getRelocatingNodeId().isEmpty()) // a rebuild outlives a move
                .anyMatch(copy -> copy.getPrimary() && copy.getState() != ShardRouting.State.STARTED)) {
            throw Resize.illegalState(
                    "all primaries of index " + source.getName() + " must be started to " + verb + " it");
        }
        target.setName(source.getName())
                .removeSettings(IndexSettings.MIN_IN_SYNC.name()) // its replicas start after the first operations
                .setSplit(split(Split.Phase.TARGET, source.getUuid(), nowMillis));
        Split.Builder filling = split(Split.Phase.FILLING, target.getUuid(), nowMillis)
                .addAllPrimaryTerms(source.getPrimaryTermsList());
        if (rebuild != null) {
            filling.setRebuild(rebuild);
        }
        return Decision.inSequence(
                state,
                List.of(
                        _ -> with(source, filling),
                        next -> IndexCreation.add(next, target, "INDEX_CREATED", nowMillis)));
    }

    private static Split.Builder split(Split.Phase phase, String partner, long nowMillis) {
        return Split.newBuilder().setPhase(phase).setPartnerUuid(partner).setPhaseMillis(nowMillis);
    }

    static Decision with(IndexMetadata index, Split.Builder split) {
        return Decision.of(Decision.put(index.toBuilder().setSplit(split).build()));
    }

    /** Fails with {@code ILLEGAL_INDEX_STATE} if the index is part of a split or a rebuild that has not failed. */
    public static void checkNotRunning(IndexMetadata index) {
        if (index.hasSplit() && index.getSplit().getPhase() != Split.Phase.FAILED) {
            throw Resize.illegalState("index " + index.getName() + " is being "
                    + (index.getSplit().hasRebuild() ? "rebuilt" : "split"));
        }
    }

    /** The target of a running split of this index. */
    static Optional<IndexMetadata> target(ClusterState state, IndexMetadata source) {
        return state.indexByUuid(source.getSplit().getPartnerUuid())
                .filter(partner -> partner.getSplit().getPhase() == Split.Phase.TARGET);
    }

    /** The index that requests find under the name of this one. Changes go to that index. */
    static IndexMetadata listed(ClusterState state, IndexMetadata index) {
        return state.table().unlisted().containsKey(index.getUuid())
                ? IndexChanges.find(state, index.getSplit().getPartnerUuid())
                : index;
    }

    /** Marks a shard as ready and advances the split, or fails the split. Ignores a repeated ready report. */
    public static Decision report(ClusterState state, SplitReport report, long nowMillis) {
        Optional<IndexMetadata> found = state.indexByUuid(report.getShard().getIndexUuid())
                .filter(source -> source.getSplit().getPartnerUuid().equals(report.getTargetUuid())
                        && !source.getSplit().hasRebuild()
                        && target(state, source).isPresent());
        if (found.isEmpty()) {
            return Decision.NOTHING;
        }
        IndexMetadata source = found.get();
        if (!report.getFailure().isEmpty()) {
            return fail(state, source, report.getFailure(), nowMillis);
        }
        int shard = report.getShard().getNumber();
        if (source.getSplit().getPhase() != report.getPhase()
                || source.getSplit().getReadyShardsList().contains(shard)) {
            return Decision.NOTHING;
        }
        return Decision.inSequence(
                state,
                List.of(
                        _ -> with(source, source.getSplit().toBuilder().addReadyShards(shard)),
                        next -> advance(next, nowMillis)));
    }

    /** Takes the next step of each split, and deletes the indices that splits and restores have left. */
    public static Decision advance(ClusterState state, long nowMillis) {
        List<ClusterRecord> records = new ArrayList<>();
        for (IndexMetadata index : state.table().unlisted().values()) {
            Optional<IndexMetadata> partner = state.indexByUuid(index.getSplit().getPartnerUuid());
            boolean isRetired = index.getSplit().getPhase() == Split.Phase.RETIRED;
            if (partner.isEmpty()
                    || (isRetired
                            && Snapshots.replacedBy(state, partner.get()).isEmpty()
                            && (index.getSplit().hasRebuild()
                                    ? Rebuilds.isUnneeded(state, index, partner.get(), nowMillis)
                                    : nowMillis - index.getSplit().getPhaseMillis() > RETIREMENT.toMillis()))) {
                records.add(Decision.remove(index));
            } else if (!isRetired && partner.get().getSplit().hasRebuild()) {
                records.addAll(
                        Rebuilds.advance(state, partner.get(), index, nowMillis).records());
            } else if (!isRetired) {
                records.addAll(advance(state, partner.get(), index, nowMillis).records());
            }
        }
        return new Decision(records);
    }

    private static Decision advance(ClusterState state, IndexMetadata source, IndexMetadata target, long nowMillis) {
        Split split = source.getSplit();
        boolean isHandoff = split.getPhase() == Split.Phase.HANDOFF;
        Optional<String> problem = isHandoff && nowMillis - split.getPhaseMillis() > HANDOFF_TIMEOUT.toMillis()
                ? Optional.of("the handoff took too long")
                : problem(state, source, target);
        if (problem.isPresent()) {
            return fail(state, source, problem.get(), nowMillis);
        }
        if (split.getReadyShardsCount() < source.getNumberOfShards()
                || !hasAsManyCopies(state, source, target)
                || IndexCreation.uuidsInSnapshots(state).contains(source.getUuid())) {
            return Decision.NOTHING;
        }
        return isHandoff
                ? replace(state, source, target, Replacement.newBuilder(), nowMillis)
                : with(
                        source,
                        split.toBuilder()
                                .setPhase(Split.Phase.HANDOFF)
                                .setPhaseMillis(nowMillis)
                                .clearReadyShards());
    }

    private static Optional<String> problem(ClusterState state, IndexMetadata source, IndexMetadata target) {
        if (!source.getPrimaryTermsList().equals(source.getSplit().getPrimaryTermsList())) {
            return Optional.of("a primary of the index has moved or failed");
        }
        for (ShardRouting copy : state.shards(target.getUuid())) {
            String parentNode = state.primary(source.getUuid(), sourceShard(source, target, copy.getShard()))
                    .map(ShardRouting::getNodeId)
                    .orElse("");
            if (Snapshots.hasFailedForGood(target, copy)) {
                return Optional.of("new shard [" + copy.getShard() + "] failed: " + copy.getUnassignedDetails());
            }
            if (parentNode.isEmpty()
                    || (copy.getPrimary()
                            && ShardCopies.isActive(copy)
                            && !copy.getNodeId().equals(parentNode))) {
                return Optional.of("new shard [" + copy.getShard() + "] is not on the node of its source any more");
            }
        }
        return Optional.empty();
    }

    /** No document may have fewer copies than before. In a rebuild, each shard may get some of all source shards. */
    static boolean hasAsManyCopies(ClusterState state, IndexMetadata source, IndexMetadata target) {
        int[] had = activeCopies(state, source);
        int[] has = activeCopies(state, target);
        IntUnaryOperator before = source.getSplit().hasRebuild()
                ? _ -> Math.max(1, Ints.max(had))
                : shard -> had[sourceShard(source, target, shard)];
        return IntStream.range(0, has.length)
                .allMatch(
                        shard -> has[shard] >= Math.min(Uploads.replicas(target, shard) + 1, before.applyAsInt(shard)));
    }

    private static int sourceShard(IndexMetadata source, IndexMetadata target, int targetShard) {
        return DocumentRouter.overlapping(target, targetShard, source).getFirst();
    }

    private static int[] activeCopies(ClusterState state, IndexMetadata index) {
        int[] copies = new int[index.getNumberOfShards()];
        state.shards(index.getUuid()).stream()
                .filter(copy -> ShardCopies.isActive(copy) && !copy.getSearchOnly())
                .forEach(copy -> copies[copy.getShard()]++);
        return copies;
    }

    /** A failed rebuild keeps its rejected documents for the user. A dry run leaves nothing. */
    static Decision fail(ClusterState state, IndexMetadata source, String reason, long nowMillis) {
        IndexMetadata target = target(state, source).orElseThrow();
        Split.Builder failed =
                split(Split.Phase.FAILED, target.getUuid(), nowMillis).setFailure(reason);
        if (source.getSplit().hasRebuild()) {
            failed.setRebuild(source.getSplit().getRebuild());
        }
        Decision rest = failed.getRebuild().getIsDryRun()
                ? Decision.of(Decision.put(source.toBuilder().clearSplit().build()))
                : with(source, failed);
        return Decision.inSequence(state, List.of(_ -> Decision.of(Decision.remove(target)), _ -> rest));
    }

    /**
     * The target takes everything from the source but its shards, also the settings and aliases that have changed
     * meanwhile. That of a rebuild keeps its mapping, its analysis and the settings of the request.
     */
    static Decision replace(
            ClusterState state, IndexMetadata source, IndexMetadata target, Replacement.Builder how, long nowMillis) {
        IndexMetadata.Builder next = source.toBuilder()
                .setUuid(target.getUuid())
                .clearSplit()
                .setNumberOfShards(target.getNumberOfShards())
                .setNumberOfReplicas(target.getNumberOfReplicas())
                .clearPrimaryTerms()
                .addAllPrimaryTerms(target.getPrimaryTermsList())
                .clearInSync()
                .addAllInSync(target.getInSyncList())
                .clearUploads()
                .putAllUploads(target.getUploadsMap());
        if (state.featureLevel() >= FeatureLevels.VERSION_1_1) {
            Replacement step = how.setSourceUuid(source.getUuid())
                    .setTargetUuid(target.getUuid())
                    .setTargetShards(target.getNumberOfShards())
                    .build();
            next.clearReplacements().addAllReplacements(Replacements.with(source, step));
        }
        Map<String, String> settings = new HashMap<>(source.getSettingsMap());
        Split.Builder retired = split(Split.Phase.RETIRED, target.getUuid(), nowMillis);
        if (how.hasRebuilt()) {
            Rebuilds.change(settings, source.getSplit().getRebuild());
            next.setMapping(target.getMapping())
                    .setMappingVersion(target.getMappingVersion())
                    .setAnalysis(target.getAnalysis())
                    .setAliasesVersion(source.getAliasesVersion() + 1) // the uploads of the target lack the aliases
                    .setSettingsVersion(Math.max(source.getSettingsVersion(), target.getSettingsVersion()));
            retired.setRebuild(Rebuild.getDefaultInstance());
        } else {
            Stream.of(IndexSettings.SHARDS, IndexSettings.ROUTING_SHARDS)
                    .forEach(setting -> settings.put(setting.name(), target.getSettingsOrThrow(setting.name())));
        }
        return Decision.inSequence(
                state,
                List.of(
                        _ -> with(source, retired),
                        _ -> new Decision(IndexChanges.withSettings(state, next.build(), settings, nowMillis))));
    }
}
