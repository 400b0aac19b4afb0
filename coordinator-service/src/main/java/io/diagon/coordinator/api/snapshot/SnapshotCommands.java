package io.diagon.coordinator.api.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.repository.OwnerResponse;
import io.diagon.protocol.snapshot.OperationResult;
import io.diagon.protocol.snapshot.RepositoryOperation;
import io.diagon.protocol.snapshot.RepositoryTakeover;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.protocol.snapshot.SnapshotClone;
import io.diagon.protocol.snapshot.SnapshotCreation;
import io.diagon.protocol.snapshot.SnapshotDeletion;
import io.diagon.text.LowerCase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Starts operations on repositories and waits for them. An operation goes on if this coordinator fails. Thread-safe.
 */
public final class SnapshotCommands {
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);

    private final IndexCommands commands;
    private final RepositoryClient repositories;
    private final @Nullable SecurityStore security;

    /** @param security null without security */
    public SnapshotCommands(IndexCommands commands, RepositoryClient repositories, @Nullable SecurityStore security) {
        this.commands = commands;
        this.repositories = repositories;
        this.security = security;
    }

    /**
     * Starts a snapshot and returns the id of its operation.
     *
     * @param view has the indices that the snapshot may contain
     */
    public String create(String repository, String name, SnapshotOptions options, ClusterState view, Duration timeout) {
        checkNewName(repository, name);
        SnapshotCreation.Builder creation = SnapshotCreation.newBuilder()
                .setPartial(options.partial())
                .setArchive(options.isArchive() && view.featureLevel() >= FeatureLevels.VERSION_1_1);
        Snapshot.Builder snapshot =
                creation.getSnapshotBuilder().setName(name).setIncludeGlobalState(options.includeGlobalState());
        if (options.metadata() != null) {
            snapshot.setMetadata(options.metadata().toBytes());
        }
        List<String> named = List.of(options.indices().split(",", -1));
        for (ResolvedIndex resolved : IndexResolver.resolve(view, options.indices(), options.options())) {
            String index = resolved.index().getName();
            if (!Snapshots.isRemote(resolved.index())) {
                snapshot.addIndicesBuilder().setName(index);
            } else if (named.contains(index)) {
                throw SearchException.invalid("a remote snapshot is in a snapshot already [" + index + "]");
            }
        }
        if (options.includeSecurity()) {
            creation.addAllSecurity(NamedResources.require(security).current().stored().stream()
                    .filter(resource -> NamedResources.SECURITY.containsKey(resource.getKind()))
                    .toList());
        }
        return start(RepositoryOperation.newBuilder().setRepository(repository).setCreate(creation), timeout);
    }

    /** Copies the indices that the body selects into a new snapshot, and waits for the end of the operation. */
    public void clone(String repository, String source, String name, Json body, Duration timeout) {
        body.allowOnly("clone", "indices", "ignore_unavailable", "allow_no_indices", "expand_wildcards");
        if (body.find("indices").isEmpty()) {
            throw SearchException.validation("indices is missing");
        }
        checkNewName(repository, name);
        Snapshot snapshot = repositories.readable(repository, source);
        SnapshotClone.Builder clone =
                SnapshotClone.newBuilder().setSourceUuid(snapshot.getUuid()).setName(name);
        Restores.select(repositories.metadata(repository, snapshot), body)
                .forEach(index -> clone.addIndices(index.getName()));
        await(start(RepositoryOperation.newBuilder().setRepository(repository).setClone(clone), timeout));
    }

    /**
     * Starts to delete the snapshots and all unused blobs, and returns the id of the operation. Running snapshots are
     * aborted.
     */
    public String delete(String repository, List<Snapshot> snapshots, Duration timeout) {
        return start(
                RepositoryOperation.newBuilder()
                        .setRepository(repository)
                        .setDelete(SnapshotDeletion.newBuilder()
                                .addAllUuids(snapshots.stream()
                                        .map(Snapshot::getUuid)
                                        .toList())),
                timeout);
    }

    /** Makes this cluster the owner of the repository, which fences the one before. */
    public void takeOver(String repository, boolean acceptsDataLoss, Duration timeout) {
        await(start(
                RepositoryOperation.newBuilder()
                        .setRepository(repository)
                        .setTakeOver(RepositoryTakeover.newBuilder().setAcceptDataLoss(acceptsDataLoss)),
                timeout));
    }

    private String start(RepositoryOperation.Builder operation, Duration timeout) {
        OwnerResponse owner = repositories.owner(operation.getRepository());
        if (owner.hasRefusal() && !operation.hasTakeOver()) {
            throw new SearchException(owner.getRefusal());
        }
        commands.execute(
                ClusterCommand.newBuilder()
                        .setStartOperation(operation.setId(UUID.randomUUID().toString())),
                timeout);
        return operation.getId();
    }

    /** Waits for the end of the operation, and throws its failure. */
    public OperationResult await(String id) {
        return await(id, LONGEST_WAIT)
                .orElseThrow(() -> new SearchException(
                        ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT,
                        "the result of the operation is not known [" + id + "]"));
    }

    /** Empty: the operation still runs after the timeout, or the master has forgotten its result. */
    public Optional<OperationResult> await(String id, Duration timeout) {
        RequestScope.current().extendDeadline();
        commands.await(
                state -> state.snapshots().getOperationsList().stream()
                        .noneMatch(operation -> operation.getId().equals(id)),
                timeout);
        Optional<OperationResult> result = commands.state().snapshots().getResultsList().stream()
                .filter(other -> other.getId().equals(id))
                .findFirst();
        if (result.isPresent() && result.get().hasFailure()) {
            throw new SearchException(result.get().getFailure());
        }
        return result;
    }

    /** Checks only the syntax of a snapshot name. Fails with {@code INVALID_SNAPSHOT_NAME}. */
    public static void checkName(String repository, String name) {
        if (!name.matches(RepositoryClient.NAME) || !name.equals(LowerCase.of(name))) {
            throw new SearchException(
                    ErrorCode.INVALID_SNAPSHOT_NAME,
                    "[" + repository + ":" + name + "] Invalid snapshot name [" + name
                            + "], must be lowercase, must not start with '_', and must not contain spaces or any of "
                            + "[\\/*?\"<>|,#]");
        }
    }

    private void checkNewName(String repository, String name) {
        checkName(repository, name);
        if (repositories.headers(repository).stream()
                .anyMatch(snapshot -> snapshot.getName().equals(name))) {
            throw Snapshots.duplicate(repository, name);
        }
    }
}
