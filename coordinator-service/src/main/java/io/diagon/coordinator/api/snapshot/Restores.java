package io.diagon.coordinator.api.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.admin.ResourceType;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.IndexResolver.Names;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.GlobalState;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RestoreCommand;
import io.diagon.protocol.cluster.RestorePoint;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.RecoverySource;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.script.sandbox.LimitedText;
import io.diagon.script.sandbox.UserPatterns;
import io.diagon.settings.IndexSettingRules;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.diagon.settings.ValueType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a restore request into the indices that the master creates, and waits for their primaries. Thread-safe. */
public final class Restores {
    /** A restore that waits ends when no primary has recovered for this long, because no node can take one. */
    private static final Duration STALL = Duration.ofSeconds(30);

    private static final int MAX_RENAME_LENGTH = 1000;

    private final IndexCommands commands;
    private final RepositoryClient repositories;
    private final @Nullable SecurityStore security;
    private final Supplier<Stream<ResourceType>> types;

    /** @param security null without security */
    public Restores(
            IndexCommands commands,
            RepositoryClient repositories,
            @Nullable SecurityStore security,
            Supplier<Stream<ResourceType>> types) {
        this.types = types;
        this.commands = commands;
        this.repositories = repositories;
        this.security = security;
    }

    /** Starts the restore, and returns the names of the new indices. */
    public List<String> start(String repository, String name, Json body, Access access, Duration timeout) {
        body.allowOnly(
                "restore",
                "indices",
                "ignore_unavailable",
                "allow_no_indices",
                "expand_wildcards",
                "include_global_state",
                "include_aliases",
                "partial",
                "rename_pattern",
                "rename_replacement",
                "rename_alias_pattern",
                "rename_alias_replacement",
                "index_settings",
                "ignore_index_settings",
                "storage_type",
                "resources");
        Snapshot snapshot = repositories.readable(repository, name);
        SnapshotMetadata metadata = repositories.metadata(repository, snapshot);
        FeatureLevels.requireReached(commands.state().featureLevel(), metadata.getFeatureLevel(), "snapshot " + name);
        SnapshotMetadata named = new NamedResources(types.get(), body, access).select(metadata);
        RestoreCommand.Builder command =
                RestoreCommand.newBuilder().setGlobal(withoutPresentSnapshotPolicies(named.getGlobal(), body));
        Map<String, Snapshot.Index> entries =
                snapshot.getIndicesList().stream().collect(Collectors.toMap(Snapshot.Index::getName, entry -> entry));
        Map<String, IndexMetadata> saved =
                metadata.getIndicesList().stream().collect(Collectors.toMap(IndexMetadata::getName, index -> index));
        Set<String> names = new LinkedHashSet<>();
        for (IndexMetadata source : select(metadata, body)) {
            Snapshot.Index entry = Objects.requireNonNull(entries.get(source.getName()));
            IndexMetadata.Builder restored =
                    restored(source, body).setRecoverySource(recoverySource(repository, snapshot, entry, body));
            if (commands.state().featureLevel() >= FeatureLevels.VERSION_1_1) {
                restored.setRestorePoint(restorePoint(entry));
            }
            IndexMetadata index = (isRemote(body) ? asIdle(restored, repository, entry) : restored).build();
            if (!names.add(index.getName())) {
                throw refused("several indices are renamed into the same index [" + index.getName() + "]");
            }
            authorize(Objects.requireNonNull(saved.get(source.getName())), index, access);
            command.addIndices(withNamesOfReplaced(index, body));
        }
        // Users and roles are a change of their own. They are checked first and stored last, so that a refusal of
        // either change leaves nothing behind.
        List<SecurityResource> resources = named.getSecurityList();
        if (!resources.isEmpty()) {
            SecurityStore.checkRestore(NamedResources.require(security).current(), resources);
        }
        commands.as(access).execute(ClusterCommand.newBuilder().setRestore(command), timeout);
        if (!resources.isEmpty()) {
            NamedResources.require(security).restore(resources);
        }
        return List.copyOf(names);
    }

    /** An old definition could lift a stop, or shorten a retention. So only a request for this kind replaces one. */
    private GlobalState withoutPresentSnapshotPolicies(GlobalState global, Json body) {
        boolean isAsked = !body.valuesAt("resources.sm_policies").isEmpty();
        return global.toBuilder()
                .clearPolicies()
                .addAllPolicies(global.getPoliciesList().stream()
                        .filter(policy -> isAsked
                                || policy.getKind() != Policy.Kind.SNAPSHOT
                                || commands.state().policy(policy.getKind(), policy.getName()) == null)
                        .toList())
                .build();
    }

    /** A closed index passes its data stream on to its successor, and its aliases unless the snapshot brings them. */
    private IndexMetadata withNamesOfReplaced(IndexMetadata index, Json body) {
        IndexMetadata replaced = commands.state().indices().getOrDefault(index.getName(), index);
        IndexMetadata.Builder named = index.toBuilder();
        if (replaced.hasBacking()) {
            named.setBacking(replaced.getBacking());
        }
        if (!body.flag("include_aliases", true)) {
            named.putAllAliases(replaced.getAliasesMap());
        }
        return named.build();
    }

    /** A remote snapshot is an index of idle shards that never wake. */
    private static IndexMetadata.Builder asIdle(IndexMetadata.Builder index, String repository, Snapshot.Index entry) {
        for (int shard : index.getRecoverySource().getShardsList()) {
            index.putUploads(
                    shard,
                    Uploads.idle(
                            entry.getShards(shard).getManifest(),
                            entry.getShards(shard).getSummary()));
        }
        index.getRecoverySourceBuilder().clearShards().getSnapshotBuilder().clearManifests();
        return index.putSettings(IndexSettings.REPOSITORY.name(), repository)
                .putSettings(IndexSettings.DATA_LOCALITY.name(), "partial");
    }

    private void authorize(IndexMetadata saved, IndexMetadata index, Access access) {
        access.checkRestore(
                commands.state(), saved, index.hasBacking() ? index.getBacking().getDataStream() : index.getName());
        String stream = index.getBacking().getDataStream();
        if (index.hasBacking()
                && !DataStreams.backingIndices(commands.state(), stream).isEmpty()) {
            access.to(Action.INDEX).checkName(commands.state(), stream);
        }
        index.getAliasesMap()
                .keySet()
                .forEach(alias -> access.checkAlias(
                        alias, index.toBuilder().clearAliases().build()));
        if (commands.state().indices().containsKey(index.getName())) {
            access.to(Action.DELETE_INDEX).checkName(commands.state(), index.getName());
            // The readers of the replaced index get the new documents, also by its aliases and its data stream.
            access.to(Action.INDEX).checkName(commands.state(), index.getName());
        }
    }

    /**
     * The indices that the body names. Those that it names without their data stream are no backing indices any more.
     */
    static List<IndexMetadata> select(SnapshotMetadata metadata, Json body) {
        // As in OpenSearch, an exclusion applies wherever it stands.
        String expression = Stream.of(SnapshotOptions.indices(body).split(",", -1))
                .sorted(Comparator.comparing(part -> part.startsWith("-")))
                .collect(Collectors.joining(","));

        ClusterState state = ClusterState.UNKNOWN.withIndices(metadata.getIndicesList().stream()
                // The running jobs of this cluster have their own state. So a pattern finds no system index.
                .filter(index -> !IndexNames.isSystem(index.getName())
                        || List.of(expression.split(",", -1)).contains(index.getName()))
                .map(index ->
                        index.toBuilder().setState(IndexMetadata.State.OPEN).build())
                .toList());

        // As in OpenSearch, allow_no_indices applies only to the patterns of a restore.
        IndexOptions options = SnapshotOptions.options(body, !Wildcards.isPattern(expression));
        List<ResolvedIndex> found = IndexResolver.resolve(
                state, expression.startsWith("-") ? "*," + expression : expression, options, Names.WITHOUT_ALIASES);
        // Other requests may miss a single name that is not expanded. A restore would report a success.
        if (found.isEmpty() && !options.expands() && !options.ignoreUnavailable()) {
            throw SearchException.noSuchIndex(expression);
        }
        return found.stream()
                .map(each -> each.isNamedByDataStream()
                        ? each.index()
                        : each.index().toBuilder().clearBacking().build())
                .toList();
    }

    private static IndexMetadata.Builder restored(IndexMetadata source, Json body) {
        IndexMetadata.Builder index = source.toBuilder()
                .clearSplit()
                .clearUploads()
                .clearAliases()
                .clearSettings()
                .putAllSettings(settings(source, body));
        if (source.hasBacking()) {
            String stream = renamed(source.getBacking().getDataStream(), body, "rename_");
            IndexNames.check(stream);
            index.setName(DataStreams.indexName(stream, source.getBacking().getGeneration()))
                    .getBackingBuilder()
                    .setDataStream(stream);
        } else {
            index.setName(renamed(source.getName(), body, "rename_"));
        }
        IndexNames.check(index.getName());
        if (!index.getName().equals(source.getName())) {
            index.clearProvidedName();
        }
        if (body.flag("include_aliases", true)) {
            source.getAliasesMap()
                    .forEach((alias, metadata) -> index.putAliases(renamed(alias, body, "rename_alias_"), metadata));
        }
        // A policy could delete an old index at once. So only the restore of a whole cluster keeps it, and no template
        // attaches one.
        boolean keepsPolicy =
                body.flag("include_global_state", false) && index.getName().equals(source.getName());
        return index.setManaged(keepsPolicy ? source.getManaged() : ManagedIndex.getDefaultInstance());
    }

    private static Map<String, String> settings(IndexMetadata source, Json body) {
        SettingsParser.Parsed asked =
                SettingsParser.parse(body.find("index_settings").orElse(Json.EMPTY_OBJECT));
        if (asked.analysis().getSerializedSize() > 0) {
            throw refused("cannot modify setting [index.analysis] on restore");
        }
        List<String> ignored = body.find("ignore_index_settings")
                .map(names -> List.of(String.join(",", names.asTexts()).split(",", -1)))
                .orElse(List.of());
        List<String> removed = new ArrayList<>(asked.removed());
        // A pattern leaves the settings that describe the segments.
        source.getSettingsMap().keySet().stream()
                .filter(name -> ignored.contains(name)
                        || (IndexSettings.catalogue()
                                        .find(name)
                                        .map(Setting::dynamic)
                                        .orElse(true)
                                && Wildcards.matchesAny(ignored, name)))
                .forEach(removed::add);
        String repository = IndexSettings.REPOSITORY.name();
        if (removed.contains(repository) || "".equals(asked.values().get(repository))) {
            Uploads.DEPENDENT_SETTINGS.forEach(setting -> removed.add(setting.name()));
        }
        if (isRemote(body)) {
            asked.values().put(IndexSettings.REPLICAS.name(), "0");
            removed.add(IndexSettings.WAIT_FOR_ACTIVE_SHARDS.name());
        }
        return IndexSettingRules.overridden(source, asked.values(), removed);
    }

    private static boolean isRemote(Json body) {
        return body.find("storage_type")
                .map(type -> ValueType.choice("local", "remote_snapshot").parse(type.asText(), "storage_type"))
                .orElse("local")
                .equals("remote_snapshot");
    }

    private static String renamed(String name, Json body, String prefix) {
        if (body.find(prefix + "pattern").isEmpty()
                || body.find(prefix + "replacement").isEmpty()) {
            return name;
        }

        String pattern = body.required(prefix + "pattern").asText();
        String replacement = body.required(prefix + "replacement").asText();
        RequestScope.current().preferWorker();
        try {
            if (pattern.length() + replacement.length() > MAX_RENAME_LENGTH) {
                throw new IllegalArgumentException("it takes too long");
            }
            return UserPatterns.compile(pattern, 0)
                    .matcher(LimitedText.of(name))
                    .replaceAll(replacement);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | SearchException | StackOverflowError invalid) {
            throw SearchException.invalid(
                    "invalid [" + prefix + "pattern] or its replacement: " + invalid.getMessage());
        }
    }

    /** The master adds the other fields. */
    private static RestorePoint.Builder restorePoint(Snapshot.Index entry) {
        return RestorePoint.newBuilder()
                .addAllOperations(entry.getShardsList().stream()
                        .map(shard -> shard.hasSummary() ? shard.getSummary().getCheckpoint() + 1 : 0)
                        .toList());
    }

    /** With {@code partial}, a shard that the snapshot lacks starts empty. */
    private static RecoverySource.Builder recoverySource(
            String repository, Snapshot snapshot, Snapshot.Index entry, Json body) {
        RecoverySource.Builder source = RecoverySource.newBuilder();
        source.getSnapshotBuilder()
                .setRepository(repository)
                .setName(snapshot.getName())
                .setUuid(snapshot.getUuid())
                .setIndex(entry.getName())
                .setRemote(isRemote(body));
        for (int shard = 0; shard < entry.getShardsCount(); shard++) {
            String manifest = entry.getShards(shard).getManifest();
            source.getSnapshotBuilder().addManifests(manifest);
            if (!manifest.isEmpty()) {
                source.addShards(shard);
            } else if (!body.flag("partial", false)) {
                throw refused("index [" + entry.getName() + "] wasn't fully snapshotted - cannot restore");
            }
        }
        return source;
    }

    private static SearchException refused(String reason) {
        return new SearchException(ErrorCode.SNAPSHOT_RESTORE, reason);
    }

    /** Waits until every primary has started or has failed for good, and returns the state then. */
    public ClusterState await(List<String> indices) {
        for (String name : indices) {
            while (!awaitPrimaries(name)) {
                if (pending(commands.state(), name)
                        .allMatch(copy -> copy.getState() == ShardRouting.State.UNASSIGNED
                                && System.currentTimeMillis() - copy.getUnassignedMillis() > STALL.toMillis())) {
                    return commands.state();
                }
            }
        }
        return commands.state();
    }

    /** A restore may take longer than the deadline. */
    private boolean awaitPrimaries(String index) {
        RequestScope.current().renewDeadline();
        return commands.await(state -> pending(state, index).findAny().isEmpty(), STALL);
    }

    private static Stream<ShardRouting> pending(ClusterState state, String name) {
        return Stream.ofNullable(state.indices().get(name))
                .flatMap(index -> state.shards(index.getUuid()).stream()
                        .filter(copy -> copy.getPrimary()
                                && !ShardCopies.isActive(copy)
                                && !Snapshots.hasFailedForGood(index, copy)));
    }
}
