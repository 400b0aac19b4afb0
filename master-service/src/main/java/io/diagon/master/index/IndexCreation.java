package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterBlocks;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.IndexTemplates;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.FieldDeclaration;
import io.diagon.index.FieldDeclarations;
import io.diagon.index.FieldTypes;
import io.diagon.index.IndexNames;
import io.diagon.index.IndexSortSettings;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexHistory;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexMetadataOrBuilder;
import io.diagon.protocol.cluster.IndexRouting;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.shard.IndexSortField;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides the creation and deletion of indices. */
public final class IndexCreation {
    /** Each refresh and each merge holds a key of each field for all its documents. */
    private static final int MAX_SORT_FIELDS = 32;

    private IndexCreation() {}

    /** @param uuid the uuid of the new index */
    public static Decision create(ClusterState state, CreateIndexCommand command, String uuid, long nowMillis) {
        String name = command.getName();
        if (command.getAutoCreate()
                && (state.indices().containsKey(name) || !state.members(name).isEmpty())) {
            return Decision.NOTHING;
        }
        ClusterBlocks.check(state, ClusterBlocks.Level.CREATE);
        Optional<IndexTemplate> forStreams = DataStreams.template(state, name);
        checkFreeName(state, name);
        if (command.getDataStream() || (command.getAutoCreate() && forStreams.isPresent())) {
            return DataStreamChanges.addIndex(state, name, uuid, nowMillis);
        }
        if (forStreams.isPresent()) {
            throw invalid("cannot create index with name [" + name + "], because it matches with template ["
                    + forStreams.get().getName()
                    + "] that creates data streams only, use create data stream api instead");
        }
        IndexHistory history = command.getHistory();
        long creationMillis = history.getCreationMillis() == 0 ? nowMillis : history.getCreationMillis();
        IndexMetadata.Builder index = metadata(name, withTemplates(state, command), uuid, creationMillis)
                .setProvidedName(command.getProvidedName())
                .putAllRolloverMillis(history.getRolloverMillisMap());
        if (command.hasHistory()) {
            index.setManaged(
                    ManagedIndex.getDefaultInstance()); // a template's policy could delete an old index at once
        }
        if (history.hasBacking()) {
            DataStreamChanges.join(state, index, history.getBacking());
        }
        return add(state, index, "INDEX_CREATED", nowMillis);
    }

    /** Fails if the name is invalid, or if an index, a data stream or an alias has it. */
    public static void checkFreeName(ClusterState state, String name) {
        IndexNames.check(name);
        IndexMetadata existing = state.indices().get(name);
        if (existing != null) {
            throw new SearchException(
                    ErrorCode.RESOURCE_ALREADY_EXISTS,
                    "index [" + name + "/" + existing.getUuid() + "] already exists");
        }
        if (!DataStreams.backingIndices(state, name).isEmpty()) {
            throw new SearchException(ErrorCode.RESOURCE_ALREADY_EXISTS, "data_stream [" + name + "] already exists");
        }
        if (!state.members(name).isEmpty()) {
            throw IndexNames.invalid(name, "already exists as alias");
        }
    }

    /** Checks the definition of a new index. */
    static IndexMetadata.Builder metadata(String name, IndexDefinition definition, String uuid, long nowMillis) {
        Map<String, String> settings = definition.getSettingsMap();
        IndexSettingRules.checkNew(settings);
        IndexMapping mapping =
                MappingMerge.merge(IndexMapping.getDefaultInstance(), definition.getMapping(), false, settings)
                        .toBuilder()
                        .setVersion(1)
                        .build();
        IndexSettingRules.checkTogether(settings, mapping);
        IndexSettingRules.requireRoutingShards(settings);
        IndexSettingRules.requireActiveShards(settings);
        checkSort(settings, mapping);
        return IndexMetadata.newBuilder()
                .setName(name)
                .setUuid(uuid)
                .setCreationMillis(nowMillis)
                .setState(IndexMetadata.State.OPEN)
                .putAllSettings(settings)
                .setAnalysis(definition.getAnalysis())
                .setMapping(mapping)
                .putAllAliases(definition.getAliasesMap())
                .setMappingVersion(1)
                .setSettingsVersion(1)
                .setAliasesVersion(1);
    }

    /**
     * Adds the index with unassigned shards. Its settings determine their numbers. Their terms continue after the
     * highest one of {@code index}, so that no {@code if_primary_term} of an earlier document matches a later one.
     */
    public static Decision add(ClusterState state, IndexMetadata.Builder index, String reason, long nowMillis) {
        index.getAliasesMap()
                .forEach((alias, metadata) -> AliasChanges.checkNew(state, alias, metadata, index.getName()));
        long term = highestTerm(index);
        index.setNumberOfShards(IndexSettings.SHARDS.in(index.getSettingsMap()))
                .setNumberOfReplicas(IndexSettings.REPLICAS.in(index.getSettingsMap()))
                .clearPrimaryTerms()
                .clearInSync();
        String repository = ClusterSettings.DEFAULT_REPOSITORY.in(state.settings());
        if (!repository.isEmpty() && !index.containsSettings(IndexSettings.REPOSITORY.name()) && !index.hasSplit()) {
            index.putSettings(IndexSettings.REPOSITORY.name(), repository);
        }
        IndexMetadata definition = index.build();
        UploadChanges.checkSettings(state, definition);
        IndexRouting.Builder routing = IndexRouting.newBuilder().setIndexUuid(index.getUuid());
        for (int shard = 0; shard < index.getNumberOfShards(); shard++) {
            index.addPrimaryTerms(term).addInSync(InSyncCopies.getDefaultInstance());
            routing.addAllShards(ReplicaCounts.adjust(
                    definition, List.of(unassigned(shard, true, reason, nowMillis)), reason, nowMillis));
        }
        return Decision.of(Decision.put(index.build()), Decision.put(routing.build()));
    }

    /** The maximum primary term over all shards; 0 if the index has no terms yet. */
    public static long highestTerm(IndexMetadataOrBuilder index) {
        return index.getPrimaryTermsList().stream().reduce(0L, Math::max);
    }

    /**
     * Adds a dangling index. It keeps its in-sync sets, by which its primaries are found on the disks of the data
     * nodes.
     */
    public static Decision importDangling(ClusterState state, IndexMetadata index, long nowMillis) {
        if (state.indexByUuid(index.getUuid()).isPresent()) {
            return Decision.NOTHING;
        }
        checkFreeName(state, index.getName());
        MappingRules.checkRestored(index.getMapping()); // it may come from a repository
        // A policy could delete an old index at once, as after a restore.
        IndexMetadata.Builder imported = skipTerms(takenOver(index), Incarnations.SKIPPED_TERMS).toBuilder()
                .setManaged(ManagedIndex.getDefaultInstance())
                .clearSplit();
        return Decision.inSequence(
                state,
                List.of(
                        before -> add(before, index.toBuilder(), "DANGLING_INDEX_IMPORTED", nowMillis),
                        _ -> Decision.of(Decision.put(imported.build()))));
    }

    /** Raises the primary term of each shard by this number. */
    public static IndexMetadata skipTerms(IndexMetadata index, long terms) {
        IndexMetadata.Builder next = index.toBuilder().clearPrimaryTerms();
        index.getPrimaryTermsList().forEach(term -> next.addPrimaryTerms(term + terms));
        return next.build();
    }

    /**
     * An index from another cluster. The versions of two clusters' states are not comparable, so its own version says
     * which metadata are newer.
     */
    public static IndexMetadata takenOver(IndexMetadata index) {
        return index.toBuilder()
                .setSettingsVersion(index.getSettingsVersion() + 1)
                .build();
    }

    /** The definition of the command, over that of the templates that match the name. */
    private static IndexDefinition withTemplates(ClusterState state, CreateIndexCommand command) {
        IndexDefinition own = IndexDefinition.newBuilder()
                .putAllSettings(command.getSettingsMap())
                .setAnalysis(command.getAnalysis())
                .setMapping(command.getMapping())
                .putAllAliases(command.getAliasesMap())
                .build();
        boolean isHidden = IndexSettings.HIDDEN.in(command.getSettingsMap());
        // An index of another cluster has been through its templates, and may have changed since.
        IndexDefinition templates = command.hasHistory()
                ? IndexDefinition.getDefaultInstance()
                : IndexTemplates.forIndex(state, command.getName(), isHidden);
        return IndexTemplates.merge(List.of(inherited(state, command.getName(), templates), own));
    }

    /** The definition that a new index gets from the defaults of the cluster and from its templates. */
    static IndexDefinition inherited(ClusterState state, String name, IndexDefinition templates) {
        IndexDefinition.Builder named = templates.toBuilder().clearAliases();
        templates.getAliasesMap().forEach((alias, metadata) -> {
            String expanded = alias.replace("{index}", name);
            if (expanded.length() > alias.length()) {
                IndexNames.checkAlias(expanded); // before many huge names fill the heap
            }
            named.putAliases(expanded, metadata);
        });
        IndexDefinition.Builder defaults = IndexDefinition.newBuilder();
        if (state.settings().containsKey(ClusterSettings.DEFAULT_REPLICAS.name())) {
            defaults.putSettings(
                    IndexSettings.REPLICAS.name(),
                    ClusterSettings.DEFAULT_REPLICAS.in(state.settings()).toString());
        }
        return IndexTemplates.merge(List.of(defaults.build(), named.build()));
    }

    static ShardRouting unassigned(int shard, boolean primary, String reason, long nowMillis) {
        return ShardRouting.newBuilder()
                .setShard(shard)
                .setPrimary(primary)
                .setState(ShardRouting.State.UNASSIGNED)
                .setUnassignedReason(reason)
                .setUnassignedMillis(nowMillis)
                .build();
    }

    static Set<String> uuidsInSnapshots(ClusterState state) {
        return state.snapshots().getOperationsList().stream()
                .flatMap(operation -> operation.getCreate().getSnapshot().getIndicesList().stream())
                .map(Snapshot.Index::getUuid)
                .collect(Collectors.toSet());
    }

    /** A snapshot takes the metadata of its indices when it ends. */
    public static void checkNotInSnapshot(ClusterState state, List<IndexMetadata> indices, String verb) {
        Set<String> uuids = uuidsInSnapshots(state);
        List<String> names = indices.stream()
                .filter(index -> uuids.contains(index.getUuid()))
                .map(IndexMetadata::getName)
                .toList();
        if (!names.isEmpty()) {
            throw new SearchException(
                    ErrorCode.SNAPSHOT_IN_PROGRESS,
                    "Cannot " + verb + " indices that are being snapshotted: " + names
                            + ". Try again after snapshot finishes or cancel the currently running snapshot.");
        }
    }

    /** Sort fields must be mapped when the index is created, and must have sortable doc values. */
    private static void checkSort(Map<String, String> settings, IndexMapping mapping) {
        List<IndexSortField> fields = IndexSortSettings.parse(settings);
        if (fields.size() > MAX_SORT_FIELDS) {
            throw invalid("an index may be sorted by at most [" + MAX_SORT_FIELDS + "] fields");
        }
        for (IndexSortField sort : fields) {
            FieldMapping field = FieldTypes.find(mapping.getPropertiesList(), sort.getField());
            if (field == null) {
                throw invalidSort("unknown index sort field", sort);
            }
            if (!FieldDeclarations.get(field.getType()).has(FieldDeclaration.Trait.INDEX_SORT)) {
                throw invalidSort("invalid index sort field", sort);
            }
            if (field.hasDocValues() && !field.getDocValues()) {
                throw invalidSort("docvalues not found for index sort field", sort);
            }
        }
    }

    private static SearchException invalidSort(String reason, IndexSortField sort) {
        return invalid(reason + ":[" + sort.getField() + "]");
    }
}
