package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.IndexTemplates;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.StateSize;
import io.diagon.cluster.Uploads;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ChangeIndexStateCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ManageIndexCommand;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.UpdateIndexSettingsCommand;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.ReplicaBounds;
import io.diagon.settings.Setting;
import io.diagon.settings.SimilaritySettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides changes of the mapping, the settings and the state of existing indices. */
public final class IndexChanges {
    private IndexChanges() {}

    /** Merges the mapping into each index and its split target. Raises the version only if the mapping changes. */
    public static Decision putMapping(ClusterState state, PutMappingCommand command) {
        List<ClusterRecord> records = new ArrayList<>();
        long addedBytes = 0;
        for (String uuid : command.getIndexUuidsList()) {
            IndexMetadata named = find(state, uuid);
            IndexMetadata listed = InPlaceSplit.listed(state, named);
            // The documents of a rebuild add their fields to its target alone.
            IndexMetadata index = named.getSplit().getPhase() == Split.Phase.TARGET
                            && listed.getSplit().hasRebuild()
                    ? named
                    : listed;
            IndexMapping merged = MappingMerge.merge(
                    index.getMapping(), command.getMapping(), command.getDynamic(), index.getSettingsMap());
            if (merged.equals(index.getMapping())) {
                continue;
            }
            // The target has copied the mapping, and has yet to take the segments. A restore may have unlisted it.
            if (state.allIndices().stream()
                    .filter(target -> target.getSplit().getPhase() != Split.Phase.TARGET)
                    .anyMatch(
                            target -> target.getRecoverySource().getIndexUuid().equals(index.getUuid()))) {
                throw Resize.illegalState(
                        "the mapping of [" + index.getName() + "] cannot change during an unfinished resize");
            }
            addedBytes += MessageHeap.of(merged); // the old mapping stays in the heap
            StateLimits.requireRoomToDecide(addedBytes);
            records.add(withMapping(index, merged));
            // The new index of a split or a rebuild gets the same documents, so it needs the same fields.
            InPlaceSplit.target(state, index)
                    .ifPresent(target -> records.add(withMapping(
                            target,
                            index.getSplit().hasRebuild()
                                    ? Rebuilds.followMapping(index.getSplit().getRebuild(), target, command)
                                    : merged)));
        }
        return new Decision(records);
    }

    private static ClusterRecord withMapping(IndexMetadata index, IndexMapping mapping) {
        long version = index.getMappingVersion() + 1;
        return Decision.put(index.toBuilder()
                .setMapping(mapping.toBuilder().setVersion(version))
                .setMappingVersion(version)
                .build());
    }

    /** Skips unchanged indices. A setting that is invalid for one index fails the whole command. */
    public static Decision updateSettings(ClusterState state, UpdateIndexSettingsCommand command, long nowMillis) {
        long addedBytes = 0;
        List<ClusterRecord> records = new ArrayList<>();
        for (String uuid : command.getIndexUuidsList()) {
            RequestScope.current().checkCancelled();
            IndexMetadata before = InPlaceSplit.listed(state, find(state, uuid));
            IndexMetadata index = command.hasAnalysis() ? withAddedAnalysis(before, command.getAnalysis()) : before;
            IndexSettingRules.checkUpdate(index, command.getSettingsMap(), command.getRemovedSettingsList());
            Map<String, String> settings = new HashMap<>(index.getSettingsMap());
            command.getRemovedSettingsList().forEach(settings::remove);
            command.getSettingsMap().forEach((name, value) -> {
                if (!command.getPreserveExisting() || !index.containsSettings(name)) {
                    settings.put(name, value);
                }
            });
            if (!settings.equals(index.getSettingsMap()) || !index.equals(before)) {
                // Checked only if the command sets one of the two. Otherwise an invalid stored value would block
                // changes of other settings.
                if (command.containsSettings(IndexSettings.REPLICAS.name())
                        || command.containsSettings(IndexSettings.WAIT_FOR_ACTIVE_SHARDS.name())) {
                    IndexSettingRules.requireActiveShards(settings);
                }
                var _ = SimilaritySettings.parse(settings);
                records.addAll(Rebuilds.followSettings(state, index, settings, nowMillis));
                records.addAll(withSettings(state, index, settings, nowMillis));
                addedBytes += StateSize.partsOf(records.getLast().getIndexPut()).stream()
                        .filter(part -> !StateSize.partsOf(before).contains(part))
                        .mapToLong(StateSize::heapOf)
                        .sum();
                StateLimits.requireRoomToDecide(addedBytes);
            }
        }
        return new Decision(records);
    }

    private static IndexMetadata withAddedAnalysis(IndexMetadata index, AnalysisSettings added) {
        if (index.getState() == IndexMetadata.State.OPEN) {
            throw invalid("Can't update non dynamic settings [[index.analysis]] for open indices [[" + index.getName()
                    + "/" + index.getUuid() + "]]");
        }
        return withAnalysis(index, IndexTemplates.merge(index.getAnalysis(), added));
    }

    /** The new mapping version makes data nodes build the analyzers. */
    private static IndexMetadata withAnalysis(IndexMetadata index, AnalysisSettings analysis) {
        long version = index.getMappingVersion() + 1;
        return index.toBuilder()
                .setAnalysis(analysis.toBuilder().setGeneration(version))
                .setMapping(index.getMapping().toBuilder().setVersion(version))
                .setMappingVersion(version)
                .build();
    }

    /** Replaces all settings of the index, and adds or removes replicas to match them. */
    static List<ClusterRecord> withSettings(
            ClusterState state, IndexMetadata index, Map<String, String> settings, long nowMillis) {
        IndexMetadata changed = index.toBuilder()
                .clearSettings()
                .putAllSettings(settings)
                .setNumberOfReplicas(IndexSettings.REPLICAS.in(settings))
                .setSettingsVersion(index.getSettingsVersion() + 1)
                .build();
        if (changed.getNumberOfReplicas() > 0 && Snapshots.isRemote(index)) {
            throw invalid("an index of a remote snapshot has no replicas [" + index.getName() + "]");
        }
        UploadChanges.requireSameRepository(index, changed);
        UploadChanges.checkSettings(state, changed);
        return ReplicaCounts.apply(state, changed, nowMillis);
    }

    /**
     * Applies {@code index.auto_expand_replicas}, for example {@code 0-1} or {@code 1-all}: the index gets as many
     * replicas as there are other data nodes, within these bounds. Nodes that are being drained do not count. Search
     * replicas expand to the search nodes in the same way.
     */
    public static Decision autoExpandReplicas(ClusterState state, long nowMillis) {
        int otherNodes = state.dataNodes(false).size() - 1;
        int searchNodes = state.dataNodes(true).size();
        return otherNodes < 0
                ? Decision.NOTHING
                : Decision.forEachIndex(
                        "auto expansion",
                        state,
                        index -> autoExpandReplicas(state, index, otherNodes, searchNodes, nowMillis));
    }

    private static List<ClusterRecord> autoExpandReplicas(
            ClusterState state, IndexMetadata index, int otherNodes, int searchNodes, long nowMillis) {
        Map<String, String> settings = new HashMap<>(index.getSettingsMap());
        if (!Snapshots.isRemote(index)) {
            expand(settings, IndexSettings.AUTO_EXPAND_REPLICAS, IndexSettings.REPLICAS, otherNodes);
        }
        expand(settings, IndexSettings.AUTO_EXPAND_SEARCH_REPLICAS, IndexSettings.SEARCH_REPLICAS, searchNodes);
        return settings.equals(index.getSettingsMap()) ? List.of() : withSettings(state, index, settings, nowMillis);
    }

    private static void expand(
            Map<String, String> settings, Setting<ReplicaBounds> expansion, Setting<Integer> count, int nodes) {
        ReplicaBounds bounds = expansion.in(settings);
        if (bounds.enabled() && bounds.replicas(nodes) != count.in(settings)) {
            settings.put(count.name(), Integer.toString(bounds.replicas(nodes)));
        }
    }

    /** The write index of a data stream, and an index in a split, a rebuild or a snapshot, stay open. */
    public static Decision changeState(ClusterState state, ChangeIndexStateCommand command) {
        List<IndexMetadata> indices = command.getIndexUuidsList().stream()
                .map(uuid -> find(state, uuid))
                .toList();
        if (command.getState() == IndexMetadata.State.CLOSED) {
            indices.forEach(InPlaceSplit::checkNotRunning);
            indices.forEach(index -> DataStreamChanges.checkNotWriteIndex(state, index));
            IndexCreation.checkNotInSnapshot(state, indices, "close");
        }
        return new Decision(indices.stream()
                .map(index -> InPlaceSplit.listed(state, index))
                .filter(index -> index.getState() != command.getState())
                .map(index -> command.getState() == IndexMetadata.State.OPEN ? opened(state, index) : index.toBuilder())
                .map(index -> Decision.put(index.setState(command.getState()).build()))
                .toList());
    }

    /** An index may lose blobs while it is closed. Its primaries check them, and its shards reload word files. */
    private static IndexMetadata.Builder opened(ClusterState state, IndexMetadata index) {
        IndexMetadata.Builder opened = (index.getAnalysis().getSerializedSize() > 0
                        ? withAnalysis(index, index.getAnalysis())
                        : index)
                .toBuilder();
        if (state.featureLevel() >= FeatureLevels.VERSION_1_1) {
            state.shards(index.getUuid()).stream()
                    .filter(ShardRouting::getPrimary)
                    .forEach(primary -> Uploads.requestCheck(opened, primary.getShard()));
        }
        return opened;
    }

    static IndexMetadata find(ClusterState state, String uuid) {
        return state.indexByUuid(uuid).orElseThrow(() -> SearchException.noSuchIndex(uuid));
    }

    /** Stores the progress of an index in its policy, if the command has the stored revision. */
    public static Decision manage(ClusterState state, ManageIndexCommand command) {
        IndexMetadata index = InPlaceSplit.listed(state, find(state, command.getIndexUuid()));
        ManagedIndex managed = command.getManaged();
        StoredObjectChanges.checkRevision(index.getName(), index.getManaged().getRevision(), managed.getRevision());
        return Decision.of(Decision.put(index.toBuilder()
                .setManaged(managed.toBuilder().setRevision(managed.getRevision() + 1))
                .build()));
    }
}
