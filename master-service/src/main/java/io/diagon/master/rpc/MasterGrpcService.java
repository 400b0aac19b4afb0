package io.diagon.master.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.OldDefinitions;
import io.diagon.cluster.StoredObject;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.HandoffDecider;
import io.diagon.master.allocation.ShardEvents;
import io.diagon.master.discovery.Adoption;
import io.diagon.master.discovery.Membership;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.discovery.ShutdownDecider;
import io.diagon.master.discovery.Upgrade;
import io.diagon.master.index.AliasChanges;
import io.diagon.master.index.ClusterSettingsChange;
import io.diagon.master.index.InPlaceSplit;
import io.diagon.master.index.IndexChanges;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.index.IndexDeletion;
import io.diagon.master.index.Owners;
import io.diagon.master.index.Rebuilds;
import io.diagon.master.index.Resize;
import io.diagon.master.index.Rollover;
import io.diagon.master.index.ScanChanges;
import io.diagon.master.index.StateLimits;
import io.diagon.master.index.StoredObjectChanges;
import io.diagon.master.index.TemplateChanges;
import io.diagon.master.index.UploadChanges;
import io.diagon.master.leader.LeaderDuties;
import io.diagon.master.snapshot.RepositoryChanges;
import io.diagon.master.snapshot.RepositoryOperations;
import io.diagon.master.snapshot.Restore;
import io.diagon.master.state.ClusterStateMachine;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.Decision;
import io.diagon.master.state.Decision.Decider;
import io.diagon.master.state.RaftPeers;
import io.diagon.master.state.ReplicatedLog;
import io.diagon.master.state.SecurityChanges;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairExecutor;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.ClusterVersions;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.ExplainAllocationRequest;
import io.diagon.protocol.cluster.ExplainAllocationResponse;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.HeartbeatResponse;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.MasterVersion;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.PendingTasksRequest;
import io.diagon.protocol.cluster.PendingTasksResponse;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.RegisterResponse;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.RerouteResponse;
import io.diagon.protocol.cluster.ShardFailedCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.VersionRequest;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.security.SecurityState;
import io.diagon.text.LowerCase;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service for data nodes and coordinators. Calls block on virtual threads. The file has over 400 lines,
 * because gRPC needs all methods of a service in one class.
 */
public final class MasterGrpcService extends MasterServiceGrpc.MasterServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(MasterGrpcService.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);
    /** Shorter than the attempt of a data node to add fields. */
    private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(8);

    private static final long MAX_WAIT_MILLIS = 60_000;

    /** Recoveries and splits that have begun have to go on in a state that is too large. */
    private static final Set<ClusterCommand.KindCase> UNLIMITED = EnumSet.of(
            ClusterCommand.KindCase.SHARDS_STARTED,
            ClusterCommand.KindCase.SHARD_FAILED,
            ClusterCommand.KindCase.PRIMARY_HANDOFF,
            ClusterCommand.KindCase.NODE_SHUTDOWN,
            ClusterCommand.KindCase.REPORT_UPLOADS,
            ClusterCommand.KindCase.REPORT_SPLIT,
            ClusterCommand.KindCase.REPORT_REBUILD,
            ClusterCommand.KindCase.ADVANCE_INDEX);

    private final UserDecisions decisions = new UserDecisions(Duration.ofSeconds(5));
    /** Explanations and dry runs compute on this thread, so the carriers stay free for heartbeats. */
    private final FairExecutor trials = new FairExecutor(
            1, 32, Thread.ofPlatform().name("cluster-trials").daemon().factory());

    private final StateLimits limits;
    private final UserCommands users;
    private final PublishedStates published;
    private final ReplicatedLog raft;
    private final CommandQueue queue;
    private final CheckedCommands checked;
    private final NodeRegistry registry;
    private final Adoption adoption;
    private final Upgrade upgrade;
    private final LeaderDuties duties;
    private final Allocator allocator;
    private final LongSupplier clock;

    public MasterGrpcService(
            ReplicatedLog raft,
            CommandQueue queue,
            NodeRegistry registry,
            Adoption adoption,
            Upgrade upgrade,
            LeaderDuties duties,
            Allocator allocator,
            DefinitionChecks checks,
            PublishedStates published,
            LongSupplier clock) {
        this.raft = raft;
        this.queue = queue;
        this.checked = new CheckedCommands(checks, decisions);
        this.published = published;
        this.registry = registry;
        this.adoption = adoption;
        this.upgrade = upgrade;
        this.duties = duties;
        this.allocator = allocator;
        this.limits =
                new StateLimits(allocator::configured, Runtime.getRuntime().maxMemory());
        this.users = new UserCommands(
                limits, this::oldDefinitionBytes, Runtime.getRuntime().maxMemory(), ROOM_TIMEOUT);
        this.clock = clock;
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterResponse> observer) {
        answer(observer, () -> {
            requireLeader();
            if (!adoption.admit(raft.stateMachine()::current, raft.stateMachine()::isBackup, request)) {
                return RegisterResponse.newBuilder().setNeedsState(true).build();
            }
            Node node = request.getNode();
            ClusterState state = queue.execute(
                    "node_join", before -> Membership.joined(before, node, clock.getAsLong()), COMMAND_TIMEOUT);
            registry.registered(request, ClientConnections.current());
            LOG.info(
                    "node joined [{}] with id [{}] at [{}:{}]",
                    node.getName(),
                    node.getId(),
                    node.getHost(),
                    node.getGrpcPort());
            duties.wake();
            return RegisterResponse.newBuilder()
                    .setClusterUuid(state.clusterUuid())
                    .setTerm(state.term())
                    .setVersion(state.version())
                    .build();
        });
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> observer) {
        answer(observer, () -> {
            requireLeader();
            ClusterState state = raft.stateMachine().current();
            Node known = state.nodes().get(request.getNodeId());
            boolean unknown = known == null
                    || !known.getEphemeralId().equals(request.getEphemeralId())
                    || raft.stateMachine().isBackup(state)
                    || Incarnations.hasLost(state, request.getPosition());
            if (!unknown) {
                registry.heartbeat(request, ClientConnections.current());
            }
            return HeartbeatResponse.newBuilder()
                    .setTerm(state.term())
                    .setVersion(state.version())
                    .setUnknownNode(unknown)
                    .build();
        });
    }

    @Override
    public void watchState(WatchStateRequest request, StreamObserver<WatchStateResponse> observer) {
        answer(observer, () -> {
            if (raft.hasNoNews(request.getClusterUuid().isEmpty())) {
                throw new SearchException(ErrorCode.NOT_MASTER, "this master knows no leader");
            }
            long wait = Math.clamp(request.getWaitMillis(), 0, MAX_WAIT_MILLIS);
            ClusterState state =
                    raft.stateMachine().await(request.getClusterUuid(), request.getTerm(), request.getVersion(), wait);
            boolean otherCluster = !request.getClusterUuid().isEmpty()
                    && !request.getClusterUuid().equals(state.clusterUuid());
            WatchStateResponse.Builder response = WatchStateResponse.newBuilder();
            if (ClusterStateMachine.differs(state, request.getClusterUuid(), request.getTerm(), request.getVersion())) {
                requireNoBackup(state);
                Adoption.requireHistory(state, request.getPosition());
                response = state.updateFor(request.getClusterUuid(), request.getVersion());
                published.count(response.hasState());
                SecurityState security = raft.stateMachine().security();
                if (request.hasSecurityVersion()
                        && (otherCluster || request.getSecurityVersion() != security.getVersion())) {
                    requireSecurity();
                    response.setSecurity(security);
                }
            }
            return response.build();
        });
    }

    @Override
    public void execute(ClusterCommand command, StreamObserver<CommandResponse> observer) {
        answer(observer, () -> {
            requireLeader();
            requireNoBackup(raft.stateMachine().current());
            Adoption.requireMember(raft.stateMachine().current(), command.getClusterUuid());
            if (command.hasReroute()) {
                CommandResponse answer = reroute(command.getReroute());
                duties.wake();
                return answer;
            }
            ClusterState state;
            try {
                state = execute(command);
            } catch (SearchException failure) {
                if (failure.code() != ErrorCode.STALE_PRIMARY && failure.code() != ErrorCode.UNAVAILABLE_SHARDS) {
                    throw failure;
                }
                // Sent as an answer, since clients repeat a failed call on another master. A stale primary must not
                // try again, and a node that may not shut down yet decides itself when to ask again.
                return CommandResponse.newBuilder()
                        .setFailure(failure.toFailure())
                        .build();
            }
            duties.wake();
            return acknowledged(state).build();
        });
    }

    private ClusterState execute(ClusterCommand command) {
        String source = LowerCase.of(command.getKindCase().name());
        String user = userOf(command);
        String waiting = command.hasShardFailed() ? ownerIfStarting(command.getShardFailed()) : user;
        CheckedCommands.Executor inQueue =
                (decider, timeout) -> CurrentUser.call(waiting, () -> queue.execute(source, decider, timeout));
        Function<Decider, ClusterState> executor = decider -> checked.execute(user, inQueue, decider, COMMAND_TIMEOUT);
        Decider unlimited = decider(command);
        Decider decider = state -> decisions.run(user, () -> unlimited.decide(state));
        if (command.hasReportOperation()) {
            return users.execute(OldDefinitions.SNAPSHOTS, command, decider, executor);
        }
        if (UNLIMITED.contains(command.getKindCase())) {
            return executor.apply(decider);
        }
        Decider limited =
                state -> limits.check(state, Owners.assign(state, command, decider.decide(state)), !user.isEmpty());
        return user.isEmpty() ? executor.apply(limited) : users.execute(user, command, limited, executor);
    }

    /** Empty for the work of nodes. New fields and the steps of a split are commands of the owner of their index. */
    private String userOf(ClusterCommand command) {
        if (!(command.getPutMapping().getDynamic() || command.hasReportSplit()) || !raft.isSecure()) {
            return command.getOwner();
        }
        return raft.stateMachine()
                .current()
                .indexByUuid(
                        command.hasReportSplit()
                                ? command.getReportSplit().getShard().getIndexUuid()
                                : command.getPutMapping().getIndexUuids(0))
                .map(IndexMetadata::getOwner)
                .filter(owner -> !owner.isEmpty())
                .orElse(StateLimits.UNOWNED);
    }

    /** An owner can make a thousand copies fail to start, again and again. No write waits for such a report. */
    private String ownerIfStarting(ShardFailedCommand failed) {
        ClusterState state = raft.stateMachine().current();
        String uuid = failed.getShard().getIndexUuid();
        boolean isStarting = failed.getPrimaryTerm() == 0
                && state.copies(uuid, failed.getShard().getNumber())
                        .anyMatch(copy -> copy.getAllocationId().equals(failed.getAllocationId())
                                && copy.getState() == ShardRouting.State.INITIALIZING);
        return state.indexByUuid(uuid)
                .filter(_ -> isStarting)
                .map(IndexMetadata::getOwner)
                .orElse("");
    }

    private Map<String, Long> oldDefinitionBytes() {
        Map<String, Long> most = registry.oldDefinitionBytes();
        raft.stateMachine().oldDefinitions().held().forEach((owner, bytes) -> most.merge(owner, bytes, Math::max));
        return most;
    }

    /** Random values and the time are chosen here, so that deciders are pure functions. */
    private Decider decider(ClusterCommand command) {
        long now = clock.getAsLong();
        String uuid = randomUuid();
        return switch (command.getKindCase()) {
            case CREATE_INDEX -> state -> IndexCreation.create(state, command.getCreateIndex(), uuid, now);
            case IMPORT_INDEX -> state -> IndexCreation.importDangling(state, command.getImportIndex(), now);
            case ADVANCE_INDEX -> state -> ScanChanges.advance(state, command.getAdvanceIndex(), now);
            case DELETE_UPLOADS -> state -> RepositoryChanges.deleteUploads(state, command.getDeleteUploads());
            case ROLLOVER -> state -> Rollover.decide(state, command.getRollover(), uuid, now);
            case RESIZE -> state -> Resize.decide(state, command.getResize(), uuid, now);
            case REPORT_SPLIT -> state -> InPlaceSplit.report(state, command.getReportSplit(), now);
            case START_REBUILD -> state -> Rebuilds.start(state, command.getStartRebuild(), uuid, now);
            case REPORT_REBUILD -> state -> Rebuilds.report(state, command.getReportRebuild(), now);
            case PUT_REPOSITORY -> state -> RepositoryChanges.put(state, command.getPutRepository());
            case DELETE_REPOSITORY -> state -> RepositoryChanges.delete(state, command.getDeleteRepository());
            case START_OPERATION -> state -> RepositoryOperations.start(state, command.getStartOperation(), now);
            case REPORT_OPERATION -> state -> RepositoryOperations.report(state, command.getReportOperation());
            case REPORT_UPLOADS -> state -> UploadChanges.report(state, command.getReportUploads(), now);
            case RESTORE -> {
                List<String> uuids = Stream.generate(MasterGrpcService::randomUuid)
                        .limit(command.getRestore().getIndicesCount())
                        .toList();
                yield state -> Restore.decide(state, command.getRestore(), uuids, now);
            }
            case PUT_POLICY ->
                state -> StoredObjectChanges.compareAndPut(state, StoredObject.of(command.getPutPolicy()));
            case PUT_RESOURCE ->
                state -> StoredObjectChanges.compareAndPut(state, StoredObject.of(command.getPutResource()));
            case MANAGE_INDEX -> state -> IndexChanges.manage(state, command.getManageIndex());
            case DELETE_INDEX -> state -> IndexDeletion.delete(state, command.getDeleteIndex());
            case PUT_MAPPING -> state -> IndexChanges.putMapping(state, command.getPutMapping());
            case UPDATE_INDEX_SETTINGS ->
                state -> IndexChanges.updateSettings(state, command.getUpdateIndexSettings(), now);
            case UPDATE_ALIASES -> state -> AliasChanges.update(state, command.getUpdateAliases());
            case UPDATE_CLUSTER_SETTINGS ->
                state -> ClusterSettingsChange.update(state, command.getUpdateClusterSettings());
            case CHANGE_INDEX_STATE -> state -> IndexChanges.changeState(state, command.getChangeIndexState());
            case SHARDS_STARTED -> state -> ShardEvents.started(state, command.getShardsStarted());
            case SHARD_FAILED -> state -> ShardEvents.failed(state, command.getShardFailed(), now);
            case NODE_SHUTDOWN -> state -> ShutdownDecider.decide(state, command.getNodeShutdown(), now);
            case PRIMARY_HANDOFF ->
                state -> {
                    HandoffDecider.requireSpace(registry.reports(), command.getPrimaryHandoff());
                    return HandoffDecider.decide(state, command.getPrimaryHandoff(), now);
                };
            case PUT_TEMPLATE -> state -> TemplateChanges.put(state, command.getPutTemplate());
            case DELETE_TEMPLATE -> state -> TemplateChanges.delete(state, command.getDeleteTemplate());
            case CHANGE_SECURITY -> {
                requireSecurity();
                yield _ -> SecurityChanges.decide(raft.stateMachine().security(), command.getChangeSecurity());
            }
            case PUT_CODE -> state -> StoredObjectChanges.put(state, StoredObject.of(command.getPutCode()));
            case DELETE_CODE -> state -> StoredObjectChanges.deleteCode(state, command.getDeleteCode());
            case RAISE_FEATURE_LEVEL -> upgrade.raise(command.getRaiseFeatureLevel());
            case AWAIT_PENDING_TASKS -> _ -> Decision.NOTHING;
            case REROUTE, KIND_NOT_SET -> throw SearchException.invalid("unknown cluster command");
        };
    }

    /** 22 characters, as in OpenSearch. */
    private static String randomUuid() {
        UUID random = UUID.randomUUID();
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(random.getMostSignificantBits())
                .putLong(random.getLeastSignificantBits());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /** A dry run applies the decision to the current state only in memory, and answers the result. */
    private CommandResponse reroute(RerouteCommand command) {
        RerouteResponse.Builder answer = RerouteResponse.newBuilder();
        ClusterState after;
        if (command.getDryRun()) {
            after = inTurn(() -> {
                ClusterState state = raft.stateMachine().current();
                answer.setState(
                        decideReroute(state, command, answer).applyTo(state).toMessage());
                return state;
            });
        } else {
            after = queue.execute("reroute", state -> decideReroute(state, command, answer), COMMAND_TIMEOUT);
        }
        return acknowledged(after).setReroute(answer).build();
    }

    private <T> T inTurn(Supplier<T> trial) {
        try {
            return CompletableFuture.supplyAsync(trial, trials).join();
        } catch (RejectedExecutionException full) {
            throw new SearchException(ErrorCode.REJECTED_EXECUTION, "too many explanations and dry runs wait", full);
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof SearchException known ? known : failure;
        }
    }

    private static CommandResponse.Builder acknowledged(ClusterState state) {
        return CommandResponse.newBuilder()
                .setAcknowledged(true)
                .setTerm(state.term())
                .setVersion(state.version());
    }

    private Decision decideReroute(ClusterState state, RerouteCommand command, RerouteResponse.Builder answer) {
        Allocator.Rerouted rerouted = allocator.reroute(state, registry.reports(), command, clock.getAsLong());
        answer.clearExplanations().addAllExplanations(rerouted.explanations());
        List<ClusterRecord> records = new ArrayList<>();
        rerouted.changes().forEach(change -> records.addAll(change.records()));
        return new Decision(records);
    }

    @Override
    public void explainAllocation(
            ExplainAllocationRequest request, StreamObserver<ExplainAllocationResponse> observer) {
        answer(observer, () -> {
            requireLeader();
            return inTurn(() ->
                    allocator.explain(raft.stateMachine().current(), registry.reports(), request, clock.getAsLong()));
        });
    }

    @Override
    public void listPendingTasks(PendingTasksRequest request, StreamObserver<PendingTasksResponse> observer) {
        answer(observer, () -> {
            requireLeader();
            return PendingTasksResponse.newBuilder()
                    .addAllTasks(queue.pendingTasks())
                    .addAllFailingDuties(duties.failing())
                    .build();
        });
    }

    @Override
    public void describeVersion(VersionRequest request, StreamObserver<MasterVersion> observer) {
        answer(observer, upgrade::ownVersion);
    }

    @Override
    public void listVersions(VersionRequest request, StreamObserver<ClusterVersions> observer) {
        answer(observer, () -> {
            requireLeader();
            return upgrade.versions();
        });
    }

    /** A master that runs without security for a while keeps its users, and must not hand them to anybody who asks. */
    private void requireSecurity() {
        if (!raft.isSecure()) {
            throw new SearchException(ErrorCode.FORBIDDEN, "security is not enabled on this master");
        }
    }

    private void requireLeader() {
        if (!raft.leads()) {
            throw new SearchException(ErrorCode.NOT_MASTER, "this master is not the leader");
        }
        // The election is the first record of a term, so that no two copies of a log have the same position.
        ClusterState state = raft.stateMachine().current();
        if (state.term() != raft.term() && !raft.stateMachine().isBackup(state)) {
            duties.wake();
            throw new SearchException(ErrorCode.NOT_MASTER, "the leader has not recorded its election yet");
        }
    }

    private void requireNoBackup(ClusterState state) {
        if (raft.stateMachine().isBackup(state)) {
            throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "the restored masters wait for the data nodes");
        }
    }

    private <T> void answer(StreamObserver<T> observer, Callable<T> body) {
        T response;
        try {
            response = body.call();
        } catch (SearchException failure) {
            String leader = failure.code() == ErrorCode.NOT_MASTER
                    ? raft.leader().map(RaftPeers.Peer::grpcAddress).orElse(null)
                    : null;
            observer.onError(GrpcFailures.toStatus(failure, leader));
            return;
        } catch (Exception failure) {
            LOG.error("call failed", failure);
            observer.onError(GrpcFailures.toStatus(failure));
            return;
        }
        observer.onNext(response);
        observer.onCompleted();
    }
}
