package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.ChangeIndexStateCommand;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.DeleteCodeCommand;
import io.diagon.protocol.cluster.DeleteIndexCommand;
import io.diagon.protocol.cluster.DeleteTemplateCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.PutMappingCommand;
import io.diagon.protocol.cluster.PutTemplateCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import io.diagon.protocol.cluster.UpdateIndexSettingsCommand;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sends commands to the master that create, change and delete indices, templates and ingest pipelines. */
public final class IndexCommands {
    private static final int MAX_ID_BYTES = 512;

    private final ClusterStateWatcher watcher;
    private final MasterClient master;
    private final Access access;

    public IndexCommands(ClusterStateWatcher watcher, MasterClient master) {
        this(watcher, master, Access.GUEST);
    }

    private IndexCommands(ClusterStateWatcher watcher, MasterClient master, Access access) {
        this.access = access;
        this.watcher = watcher;
        this.master = master;
    }

    /** Only the commands of the result may give an index a repository, if this user has the permission. */
    public IndexCommands as(Access user) {
        return new IndexCommands(watcher, master, user);
    }

    /** The newest state that this coordinator knows. Does not ask the master. */
    public ClusterState state() {
        return watcher.current();
    }

    /**
     * Creates an index and waits for its shards. Returns whether they started before the timeout.
     *
     * @param activeCopies the number of copies of each shard to wait for; negative for all copies
     */
    public boolean create(CreateIndexCommand command, int activeCopies, Duration masterTimeout, Duration timeout) {
        ClusterState state = watcher.current();
        if (state.indices().containsKey(command.getName())) {
            throw new SearchException(
                    ErrorCode.RESOURCE_ALREADY_EXISTS,
                    "index [" + command.getName() + "/"
                            + state.indices().get(command.getName()).getUuid() + "] already exists");
        }
        execute(ClusterCommand.newBuilder().setCreateIndex(command), masterTimeout);
        return awaitCopies(command.getName(), activeCopies, timeout);
    }

    /**
     * Returns whether the copies started before the timeout.
     *
     * @param name of an index, or of the alias or data stream whose write index it is
     */
    public boolean awaitCopies(String name, int activeCopies, Duration timeout) {
        return watcher.await(
                state -> hasActiveCopies(
                        state,
                        state.writeIndex(name).map(IndexMetadata::getName).orElse(name),
                        activeCopies),
                timeout);
    }

    /** Returns when this coordinator has the resulting cluster state. */
    public void execute(ClusterCommand.Builder command, Duration timeout) {
        RepositoryPermission.check(state(), command.build(), access);
        DefinitionPermission.check(state(), command.build(), access);
        TemplatePermission.check(state(), command.build(), access);
        master.execute(command.build(), timeout);
    }

    /** Waits until the state satisfies the condition. Returns false if the timeout passes first. */
    public boolean await(Predicate<ClusterState> condition, Duration timeout) {
        return watcher.await(condition, timeout);
    }

    /** Returns whether every shard of the index has this number of started copies. */
    public static boolean hasActiveCopies(ClusterState state, String name, int copies) {
        IndexMetadata index = state.indices().get(name);
        if (index == null) {
            return true; // the index was deleted meanwhile
        }
        int expected = copies < 0 ? index.getNumberOfReplicas() + 1 : copies;
        int[] started = new int[index.getNumberOfShards()];
        for (ShardRouting copy : state.shards(index.getUuid())) {
            if (ShardCopies.isActive(copy) && !copy.getSearchOnly()) {
                started[copy.getShard()] +=
                        Uploads.isIdle(index, copy.getShard()) ? index.getNumberOfReplicas() + 1 : 1;
            }
        }
        for (int count : started) {
            if (count < expected) {
                return false;
            }
        }
        return true;
    }

    /** Checks the index blocks, then waits for the master. Does nothing for an empty list. */
    public void delete(List<IndexMetadata> indices, Duration timeout) {
        indices.forEach(index -> IndexBlocks.check(state(), index, IndexBlocks.Level.DELETE));
        if (!indices.isEmpty()) {
            DeleteIndexCommand.Builder command = DeleteIndexCommand.newBuilder().addAllIndexUuids(uuids(indices));
            execute(ClusterCommand.newBuilder().setDeleteIndex(command), timeout);
        }
    }

    /** Opens or closes indices. */
    public void changeState(List<IndexMetadata> indices, IndexMetadata.State to, Duration timeout) {
        indices.forEach(index -> IndexBlocks.check(state(), index, IndexBlocks.Level.METADATA));
        if (!indices.isEmpty()) {
            ChangeIndexStateCommand.Builder command = ChangeIndexStateCommand.newBuilder()
                    .addAllIndexUuids(uuids(indices))
                    .setState(to);
            execute(ClusterCommand.newBuilder().setChangeIndexState(command), timeout);
        }
    }

    /** Checks the metadata blocks, then waits until the master has merged the mapping into each index. */
    public void putMapping(List<IndexMetadata> indices, IndexMapping mapping, Duration timeout) {
        indices.forEach(index -> IndexBlocks.check(state(), index, IndexBlocks.Level.METADATA));
        PutMappingCommand.Builder command =
                PutMappingCommand.newBuilder().addAllIndexUuids(uuids(indices)).setMapping(mapping);
        execute(ClusterCommand.newBuilder().setPutMapping(command), timeout);
    }

    /** Waits for the master. A metadata block rejects all settings except {@code index.blocks.*}. */
    public void putSettings(
            List<IndexMetadata> indices, SettingsParser.Parsed settings, boolean preserveExisting, Duration timeout) {
        // A blocked index must still accept changes of its blocks.
        if (Stream.concat(settings.values().keySet().stream(), settings.removed().stream())
                .anyMatch(name -> !name.startsWith("index.blocks."))) {
            indices.forEach(index -> IndexBlocks.check(state(), index, IndexBlocks.Level.METADATA));
        }
        UpdateIndexSettingsCommand.Builder command = UpdateIndexSettingsCommand.newBuilder()
                .addAllIndexUuids(uuids(indices))
                .putAllSettings(settings.values())
                .addAllRemovedSettings(settings.removed())
                .setPreserveExisting(preserveExisting);
        if (settings.analysis().getSerializedSize() > 0) {
            command.setAnalysis(settings.analysis());
        }
        execute(ClusterCommand.newBuilder().setUpdateIndexSettings(command), timeout);
    }

    /** Sets these values, and replaces existing ones. */
    public void putSettings(List<IndexMetadata> indices, Map<String, String> values, Duration timeout) {
        SettingsParser.Parsed settings = new SettingsParser.Parsed(
                new TreeMap<>(values), new TreeSet<>(), AnalysisSettings.getDefaultInstance());
        putSettings(indices, settings, false, timeout);
    }

    /** Waits for the master, which applies all actions or none. */
    public void updateAliases(List<UpdateAliasesCommand.Action> actions, Duration timeout) {
        UpdateAliasesCommand.Builder command = UpdateAliasesCommand.newBuilder().addAllActions(actions);
        execute(ClusterCommand.newBuilder().setUpdateAliases(command), timeout);
    }

    /** @param create fails if the template exists */
    public void putTemplate(IndexTemplate template, boolean create, Duration timeout) {
        PutTemplateCommand.Builder command =
                PutTemplateCommand.newBuilder().setTemplate(template).setCreate(create);
        execute(ClusterCommand.newBuilder().setPutTemplate(command), timeout);
    }

    /** @param name or a pattern */
    public void deleteTemplate(IndexTemplate.Kind kind, String name, Duration timeout) {
        DeleteTemplateCommand.Builder command =
                DeleteTemplateCommand.newBuilder().setKind(kind).setName(name);
        execute(ClusterCommand.newBuilder().setDeleteTemplate(command), timeout);
    }

    /** Waits for the master. Fails with {@code ILLEGAL_ARGUMENT} if the id is too long. */
    public void putCode(StoredCode code, Duration timeout) {
        int bytes = code.getIdBytes().size();
        if (bytes > MAX_ID_BYTES) {
            throw SearchException.invalid("id [" + code.getId() + "] exceeds maximum length of " + MAX_ID_BYTES
                    + " UTF-8 bytes (actual: " + bytes + " bytes)");
        }
        execute(ClusterCommand.newBuilder().setPutCode(code), timeout);
    }

    /** @param id for pipelines also a pattern */
    public void deleteCode(StoredCode.Kind kind, String id, Duration timeout) {
        execute(
                ClusterCommand.newBuilder()
                        .setDeleteCode(
                                DeleteCodeCommand.newBuilder().setKind(kind).setId(id)),
                timeout);
    }

    private static List<String> uuids(List<IndexMetadata> indices) {
        return indices.stream().map(IndexMetadata::getUuid).toList();
    }
}
