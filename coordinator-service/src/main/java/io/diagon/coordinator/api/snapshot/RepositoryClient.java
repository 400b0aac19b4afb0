package io.diagon.coordinator.api.snapshot;

import com.google.common.collect.Maps;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.index.SettingsParser;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.repository.FindSnapshotsRequest;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.repository.OwnerResponse;
import io.diagon.protocol.repository.ReadMetadataRequest;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import io.diagon.protocol.repository.SnapshotList;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.repository.VerifyRequest;
import io.diagon.protocol.repository.VerifyResponse;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.RepositorySettings;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Registers repositories, and reads them through data nodes. Thread-safe. */
public final class RepositoryClient {
    /** Matches the valid names of repositories and snapshots. */
    static final String NAME = "[^_\\s\\\\/*?\"<>|,#][^\\s\\\\/*?\"<>|,#]{0,254}";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INTEGRITY_TIMEOUT = Duration.ofHours(24);

    private final IndexCommands commands;
    private final NodeClient client;

    public RepositoryClient(IndexCommands commands, NodeClient client) {
        this.commands = commands;
        this.client = client;
    }

    /** Checks the name and the settings. Does not contact the storage. */
    public static Repository parse(String name, Json body) {
        body.allowOnly("repository", "type", "settings");
        Repository.Builder repository = Repository.newBuilder()
                .setName(name)
                .setType(body.required("type").asText());
        if (!name.matches(NAME)) {
            throw RepositorySettings.invalid(repository.build(), "Invalid repository name");
        }
        if (body.members().containsKey("settings")) {
            SettingsParser.parseClusterSettings(body.required("settings"))
                    .forEach((key, value) -> repository.putSettings(key, value.asText()));
        }
        RepositorySettings.check(repository.build());
        return repository.build();
    }

    /** A repository that fails the verification is not registered. */
    public void put(Repository repository, boolean verifies, Duration timeout) {
        if (verifies) {
            var _ = verify(repository);
        }
        commands.execute(ClusterCommand.newBuilder().setPutRepository(repository), timeout);
    }

    /** Checks that all data nodes see the same blobs, and returns these nodes. */
    public List<Node> verify(Repository repository) {
        VerifyRequest.Builder request = VerifyRequest.newBuilder().setRepository(repository);
        List<Node> nodes = dataNodes();
        List<String> failures = new ArrayList<>();
        try {
            request.setToken(call(RepositoryServiceGrpc.getVerifyMethod(), request.build(), VERIFY_TIMEOUT)
                    .getToken());
            client.callAll(
                            Maps.toMap(nodes, _ -> request.build()),
                            RepositoryServiceGrpc.getVerifyMethod(),
                            VERIFY_TIMEOUT)
                    .forEach((node, outcome) -> {
                        if (outcome instanceof NodeClient.Failed<VerifyResponse>(SearchException failure)) {
                            failures.add("[" + node.getName() + "] " + failure.getMessage());
                        }
                    });
            if (!request.getToken().isEmpty()) {
                call(
                        RepositoryServiceGrpc.getVerifyMethod(),
                        request.setDelete(true).build(),
                        VERIFY_TIMEOUT);
            }
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.REPOSITORY) {
                throw failure;
            }
            failures.add(failure.getMessage());
        }
        if (!failures.isEmpty()) {
            throw new SearchException(
                    ErrorCode.REPOSITORY_VERIFICATION,
                    "[" + repository.getName() + "] is not accessible on all data nodes " + failures);
        }
        return nodes;
    }

    /** Reads the local cluster state. Fails with {@code REPOSITORY_MISSING} if the name is not registered. */
    public Repository get(String name) {
        return Snapshots.repository(commands.state(), name);
    }

    /** @param patterns of names; none: all */
    public List<Repository> matching(List<String> patterns) {
        patterns.stream()
                .filter(pattern -> !Wildcards.isPattern(pattern) && !pattern.equals("_all"))
                .forEach(this::get);
        return new TreeMap<>(commands.state().snapshots().getRepositoriesMap())
                .values().stream()
                        .filter(repository -> patterns.isEmpty()
                                || patterns.contains("_all")
                                || Wildcards.matchesAny(patterns, repository.getName()))
                        .toList();
    }

    /** Before the upgrade to the second feature level is finished, no owner is known. */
    public OwnerResponse owner(String name) {
        Repository repository = get(name);
        return Incarnations.isRecorded(commands.state())
                ? call(RepositoryServiceGrpc.getGetOwnerMethod(), repository, TIMEOUT)
                : OwnerResponse.getDefaultInstance();
    }

    /** Blocks while a data node checks the checksums of all snapshot blobs, which can take hours. */
    public IntegrityResponse verifyIntegrity(String name) {
        RequestScope.current().extendDeadline();
        return call(RepositoryServiceGrpc.getVerifyIntegrityMethod(), get(name), INTEGRITY_TIMEOUT);
    }

    /** All snapshots, oldest first, with those in progress. They may lack their indices; see {@link #whole}. */
    public List<Snapshot> headers(String repository) {
        // A snapshot leaves the cluster state after it has entered the repository, so this order misses none.
        List<Snapshot> running = Snapshots.inProgress(commands.state(), repository);
        Map<String, Snapshot> byUuid = new LinkedHashMap<>();
        (listsHeaders()
                        ? find(repository, "")
                        : call(RepositoryServiceGrpc.getListSnapshotsMethod(), get(repository), TIMEOUT))
                .getSnapshotsList()
                .forEach(snapshot -> byUuid.put(snapshot.getUuid(), snapshot));
        running.forEach(snapshot -> byUuid.put(snapshot.getUuid(), snapshot));
        return List.copyOf(byUuid.values());
    }

    /** A data node of version 1.0 only lists whole snapshots. */
    private boolean listsHeaders() {
        return commands.state().featureLevel() >= FeatureLevels.VERSION_1_1;
    }

    private SnapshotList find(String repository, String uuid) {
        FindSnapshotsRequest request = FindSnapshotsRequest.newBuilder()
                .setRepository(get(repository))
                .setUuid(uuid)
                .setUser(CurrentUser.name())
                .build();
        SnapshotList found = call(RepositoryServiceGrpc.getFindSnapshotsMethod(), request, TIMEOUT);
        RequestScope.current().spend(MessageHeap.of(found));
        return found;
    }

    /** The snapshot with its indices; empty if it was deleted meanwhile. */
    public Optional<Snapshot> whole(String repository, Snapshot header) {
        return header.getState() == Snapshot.State.IN_PROGRESS || !listsHeaders()
                ? Optional.of(header)
                : find(repository, header.getUuid()).getSnapshotsList().stream()
                        .findFirst()
                        .map(whole ->
                                whole.toBuilder().setName(header.getName()).build()); // an unreadable one has none
    }

    /** Like {@link #headers(String, List, boolean)}, with their indices. */
    public List<Snapshot> snapshots(String repository, List<String> patterns, boolean ignoreUnavailable) {
        return headers(repository, patterns, ignoreUnavailable).stream()
                .flatMap(header -> whole(repository, header).stream())
                .toList();
    }

    /** @param patterns of names; also {@code _all} and {@code _current} */
    public List<Snapshot> headers(String repository, List<String> patterns, boolean ignoreUnavailable) {
        List<Snapshot> all = headers(repository);
        for (String pattern : patterns) {
            if (!ignoreUnavailable
                    && !Wildcards.isPattern(pattern)
                    && !pattern.startsWith("_")
                    && all.stream().noneMatch(snapshot -> snapshot.getName().equals(pattern))) {
                throw Snapshots.missing(repository, pattern);
            }
        }
        return all.stream()
                .filter(snapshot -> patterns.contains(snapshot.getName())
                        || Wildcards.selects(patterns, snapshot.getName())
                        || (patterns.contains("_current") && snapshot.getState() == Snapshot.State.IN_PROGRESS))
                .toList();
    }

    /** A snapshot that has ended and can be read. */
    public Snapshot readable(String repository, String name) {
        Snapshot snapshot = headers(repository).stream()
                .filter(other -> other.getName().equals(name))
                .findFirst()
                .flatMap(header -> whole(repository, header))
                .orElseThrow(() -> Snapshots.missing(repository, name));
        if (snapshot.getState() == Snapshot.State.IN_PROGRESS || snapshot.getState() == Snapshot.State.FAILED) {
            throw new SearchException(
                    ErrorCode.SNAPSHOT,
                    "[" + repository + ":" + name + "] has the state [" + snapshot.getState() + "] "
                            + snapshot.getReason());
        }
        return snapshot;
    }

    SnapshotMetadata metadata(String repository, Snapshot snapshot) {
        return call(
                RepositoryServiceGrpc.getReadMetadataMethod(),
                ReadMetadataRequest.newBuilder()
                        .setRepository(get(repository))
                        .setSnapshotUuid(snapshot.getUuid())
                        .setUser(CurrentUser.name())
                        .build(),
                TIMEOUT);
    }

    /** The oldest first: it has read the snapshots before. */
    private List<Node> dataNodes() {
        return commands.state().nodesWith(NodeRole.DATA).stream()
                .sorted(Comparator.comparingLong(Node::getJoinedMillis))
                .toList();
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        SearchException last =
                new SearchException(ErrorCode.NODE_NOT_CONNECTED, "no data node can read the repository");
        for (Node node : dataNodes()) {
            try {
                return client.call(node, method, request, timeout);
            } catch (SearchException failure) {
                if (!failure.code().retryable()) {
                    throw failure;
                }
                last = failure;
            }
        }
        throw last;
    }
}
