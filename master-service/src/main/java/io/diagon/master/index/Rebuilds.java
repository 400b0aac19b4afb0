package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.Lists;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.IndexTemplates;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldTypes;
import io.diagon.index.StoredSource;
import io.diagon.master.state.Decision;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.RebuildCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.Rebuild;
import io.diagon.protocol.lifecycle.RebuildOrBuilder;
import io.diagon.protocol.lifecycle.RebuildReport;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides the steps of a {@link Rebuild}. A coordinator fills the target, so a new primary of either index only ends
 * one of its runs.
 *
 * <p>In the phase {@code HANDOFF}, data nodes refuse the writes of the source. Only the run that has begun it may
 * switch. So each write that the source has acknowledged is before the ends that the run has read.
 */
public final class Rebuilds {
    /** Writes wait in each handoff, so one that fails again and again must leave them most of the time. */
    private static final Duration HANDOFF_PAUSE = Duration.ofSeconds(10);

    /** A monitor that runs each minute can read the last documents of the old index. */
    private static final Duration RETIREMENT = Duration.ofMinutes(2);

    /** The request of a dry run ends it much earlier, unless its coordinator dies. */
    private static final Duration DRY_RUN_TIME = Duration.ofMinutes(5);

    /** The target gets these settings at the switch. Before it, they would block or slow the copy. */
    private static final List<Setting<?>> NOT_WHILE_FILLING = List.of(
            IndexSettings.WRITE_BLOCK,
            IndexSettings.READ_ONLY_BLOCK,
            IndexSettings.READ_ONLY_ALLOW_DELETE_BLOCK,
            IndexSettings.MIN_IN_SYNC,
            IndexSettings.HISTORY_RETENTION,
            IndexSettings.TRANSLOG_DURABILITY);

    private Rebuilds() {}

    /** Adds the target. Fails with {@code VERSION_CONFLICT} if the mapping of the source has changed meanwhile. */
    public static Decision start(ClusterState state, RebuildCommand command, String uuid, long nowMillis) {
        IndexMetadata source = IndexChanges.find(state, command.getSourceUuid());
        InPlaceSplit.checkNotRunning(source);
        if (source.getMappingVersion() != command.getMappingVersion()) {
            throw new SearchException(ErrorCode.VERSION_CONFLICT, "the mapping has changed [" + source.getName() + "]");
        }
        requireRebuildable(source, command.getMapping());
        command.getRebuild().getRemovedSettingsList().stream()
                .filter(name -> !source.containsSettings(name))
                .forEach(IndexSettingRules::known);
        Rebuild.Builder rebuild = command.getRebuild().toBuilder()
                .setSourceEpoch(source.getEpoch())
                .setStartMillis(nowMillis);
        if (rebuild.containsSettings(IndexSettings.SHARDS.name())
                && IndexSettings.SHARDS.in(rebuild.getSettingsMap()) != source.getNumberOfShards()) {
            rebuild.addRemovedSettings(IndexSettings.ROUTING_SHARDS.name());
        }
        Map<String, String> settings = new HashMap<>(source.getSettingsMap());
        change(settings, rebuild);
        IndexDefinition definition = IndexDefinition.newBuilder()
                .putAllSettings(settings)
                .setAnalysis(IndexTemplates.merge(source.getAnalysis(), command.getAnalysis()))
                .setMapping(command.getMapping())
                .build();
        IndexMetadata.Builder target = IndexCreation.metadata(source.getName(), definition, uuid, nowMillis);
        UploadChanges.requireSameRepository(source, target);
        NOT_WHILE_FILLING.forEach(setting -> target.removeSettings(setting.name()));
        // The source may begin new terms until the switch. No if_primary_term of its documents may match the target.
        target.addPrimaryTerms(IndexCreation.highestTerm(source) + Incarnations.SKIPPED_TERMS);
        return InPlaceSplit.start(state, source, target, rebuild.build(), nowMillis);
    }

    private static void requireRebuildable(IndexMetadata source, IndexMapping next) {
        IndexMapping mapping = source.getMapping();
        if (!StoredSource.isWhole(mapping)) {
            throw invalid("a rebuild would lose the values that [_source] lacks, index [" + source.getName() + "]");
        }
        if (source.getState() == IndexMetadata.State.CLOSED || source.hasRecoverySource()) {
            throw Resize.illegalState(
                    "index " + source.getName() + " is closed, is a remote snapshot, or has not recovered yet");
        }
        if (source.hasBacking()) {
            DataStreamChanges.requireDate(next, source.getBacking().getTimestampField());
        }
        if (source.hasBacking() && !next.getTimestampField().equals(mapping.getTimestampField())) {
            throw invalid("the index of a data stream keeps its timestamp field [" + source.getName() + "]");
        }
    }

    /** Applies the settings of the request to those of its source. */
    static void change(Map<String, String> settings, RebuildOrBuilder rebuild) {
        rebuild.getRemovedSettingsList().forEach(settings::remove);
        settings.putAll(rebuild.getSettingsMap());
    }

    /** The target follows the settings of its source, so that a raised limit lets rejected documents in. */
    static List<ClusterRecord> followSettings(
            ClusterState state, IndexMetadata source, Map<String, String> ofSource, long nowMillis) {
        if (Replacements.runningRebuild(source).isEmpty()) {
            return List.of();
        }
        Map<String, String> settings = new HashMap<>(ofSource);
        change(settings, source.getSplit().getRebuild());
        NOT_WHILE_FILLING.forEach(setting -> settings.remove(setting.name()));
        return IndexChanges.withSettings(
                state, InPlaceSplit.target(state, source).orElseThrow(), settings, nowMillis);
    }

    /**
     * The mapping of the target after a change of its source. A dynamic field gets the same type in both, unless the
     * request has rules of its own for it. It never fails the write of a client.
     */
    static IndexMapping followMapping(Rebuild rebuild, IndexMetadata target, PutMappingCommand command) {
        List<String> changed = rebuild.getChangedFieldsList();
        IndexMapping.Builder update = command.getMapping().toBuilder();
        if (command.getDynamic()) {
            update.clearProperties()
                    .addAllProperties(command.getMapping().getPropertiesList().stream()
                            .filter(field -> !changed.contains("*") && !changed.contains(field.getName()))
                            .toList());
        }
        try {
            return MappingMerge.merge(
                    target.getMapping(), update.build(), command.getDynamic(), target.getSettingsMap());
        } catch (SearchException conflict) {
            if (command.getDynamic()) {
                return target.getMapping();
            }
            throw invalid("the mapping does not fit the running rebuild: " + conflict.getMessage(), conflict);
        }
    }

    /** Fails with {@code VERSION_CONFLICT} if the rebuild or the run of the report is over. */
    public static Decision report(ClusterState state, RebuildReport report, long nowMillis) {
        IndexMetadata source = IndexChanges.find(state, report.getSourceUuid());
        Split.Builder split = source.getSplit().toBuilder();
        Rebuild.Builder rebuild = split.getRebuildBuilder();
        if (Replacements.runningRebuild(source).isEmpty()
                || !split.getPartnerUuid().equals(report.getTargetUuid())
                || (report.hasRun() && report.getRun() != rebuild.getRun())) {
            throw new SearchException(
                    ErrorCode.VERSION_CONFLICT, "this rebuild does not run any more [" + source.getName() + "]");
        }
        IndexMetadata target = InPlaceSplit.target(state, source).orElseThrow();
        switch (report.getStepCase()) {
            case BEGIN_RUN -> beginRun(split, nowMillis);
            case PROGRESS -> rebuild.setProgress(report.getProgress());
            case ALLOW_SWITCH -> rebuild.setIsManual(false);
            case REQUESTS_PER_SECOND -> rebuild.setRequestsPerSecond(report.getRequestsPerSecond());
            case BEGIN_HANDOFF -> {
                if (!isReady(state, source, target)
                        || Math.abs(nowMillis - rebuild.getLastHandoffMillis()) < HANDOFF_PAUSE.toMillis()) {
                    return Decision.NOTHING;
                }
                split.setPhase(Split.Phase.HANDOFF).setPhaseMillis(nowMillis);
            }
            case SWITCH -> {
                return finish(state, source, target, report.getSwitch(), nowMillis);
            }
            case FAILURE, STEP_NOT_SET -> {
                return InPlaceSplit.fail(state, source, report.getFailure(), nowMillis);
            }
        }
        return InPlaceSplit.with(source, split);
    }

    private static Split.Builder beginRun(Split.Builder split, long nowMillis) {
        Rebuild.Builder rebuild = split.getRebuildBuilder();
        if (split.getPhase() == Split.Phase.HANDOFF) {
            rebuild.setLastHandoffMillis(nowMillis);
        }
        rebuild.setRun(rebuild.getRun() + 1);
        return split.setPhase(Split.Phase.FILLING).setPhaseMillis(nowMillis);
    }

    private static boolean isReady(ClusterState state, IndexMetadata source, IndexMetadata target) {
        return InPlaceSplit.hasAsManyCopies(state, source, target)
                && (IndexSettings.SEARCH_REPLICAS.in(target.getSettingsMap()) == 0
                        || shardsWithSearchReplicas(state, source) == 0
                        || shardsWithSearchReplicas(state, target) == target.getNumberOfShards())
                && !IndexCreation.uuidsInSnapshots(state).contains(source.getUuid())
                && problem(state, source, target).isEmpty();
    }

    private static long shardsWithSearchReplicas(ClusterState state, IndexMetadata index) {
        return state.shards(index.getUuid()).stream()
                .filter(copy -> copy.getSearchOnly() && ShardCopies.isActive(copy))
                .mapToInt(ShardRouting::getShard)
                .distinct()
                .count();
    }

    /** Whether the old index may go. Its documents must be on as many nodes as before, and in the bucket. */
    static boolean isUnneeded(ClusterState state, IndexMetadata retired, IndexMetadata next, long nowMillis) {
        List<ShardPosition> starts =
                next.getReplacementsList().getLast().getRebuilt().getTargetStartsList();
        IntPredicate isUploaded = shard -> starts.get(shard).getNextSeqNo()
                <= (Uploads.of(next, shard).getManifest().isEmpty()
                        ? 0
                        : Uploads.of(next, shard).getSummary().getCheckpoint() + 1);
        return nowMillis - retired.getSplit().getPhaseMillis() > RETIREMENT.toMillis()
                && InPlaceSplit.hasAsManyCopies(state, retired, next)
                && (!Uploads.isEnabled(next)
                        || IntStream.range(0, starts.size()).allMatch(isUploaded));
    }

    /** A newer primary may have operations that the counts lack. */
    private static Decision finish(
            ClusterState state, IndexMetadata source, IndexMetadata target, RebuildReport.Switch at, long nowMillis) {
        if (source.getSplit().getPhase() != Split.Phase.HANDOFF
                || !isReady(state, source, target)
                || !Lists.transform(at.getSourceEndsList(), ShardPosition::getPrimaryTerm)
                        .equals(source.getPrimaryTermsList())
                || !Lists.transform(at.getTargetStartsList(), ShardPosition::getPrimaryTerm)
                        .equals(target.getPrimaryTermsList())) {
            return InPlaceSplit.with(source, beginRun(source.getSplit().toBuilder(), nowMillis));
        }
        return InPlaceSplit.replace(
                state,
                source,
                target,
                Replacement.newBuilder()
                        .setRebuilt(at)
                        .setChangesSources(changesSources(source.getSplit().getRebuild(), target.getMapping()))
                        .setRequestHash(source.getSplit().getRebuild().getRequestHash()),
                nowMillis);
    }

    /** A semantic field has its embeddings in the source. */
    private static boolean changesSources(Rebuild rebuild, IndexMapping next) {
        return !rebuild.getPipeline().isEmpty()
                || !StoredSource.isWhole(next)
                || (rebuild.getChangedFieldsCount() > 0
                        && FieldTypes.occursIn(FieldType.SEMANTIC, next.getPropertiesList()));
    }

    /** Ends a rebuild that cannot succeed, and a handoff whose coordinator is silent. */
    static Decision advance(ClusterState state, IndexMetadata source, IndexMetadata target, long nowMillis) {
        Split split = source.getSplit();
        if (split.getRebuild().getIsDryRun() && nowMillis - split.getPhaseMillis() > DRY_RUN_TIME.toMillis()) {
            return InPlaceSplit.fail(state, source, "", nowMillis);
        }
        boolean isLate = split.getPhase() == Split.Phase.HANDOFF
                && Math.abs(nowMillis - split.getPhaseMillis()) > InPlaceSplit.HANDOFF_TIMEOUT.toMillis();
        return problem(state, source, target)
                .map(reason -> InPlaceSplit.fail(state, source, reason, nowMillis))
                .orElseGet(() ->
                        isLate ? InPlaceSplit.with(source, beginRun(split.toBuilder(), nowMillis)) : Decision.NOTHING);
    }

    private static Optional<String> problem(ClusterState state, IndexMetadata source, IndexMetadata target) {
        Split split = source.getSplit();
        if (source.getEpoch() != split.getRebuild().getSourceEpoch() || target.getEpoch() != 0) {
            return Optional.of("an operator has accepted the loss of data");
        }
        if (IndexCreation.highestTerm(source)
                >= Collections.max(split.getPrimaryTermsList()) + Incarnations.SKIPPED_TERMS) {
            return Optional.of("the masters were restored, or the primaries have changed too often");
        }
        return state.shards(target.getUuid()).stream()
                .filter(copy -> Snapshots.hasFailedForGood(target, copy))
                .map(copy -> "new shard [" + copy.getShard() + "] failed: " + copy.getUnassignedDetails())
                .findFirst();
    }
}
