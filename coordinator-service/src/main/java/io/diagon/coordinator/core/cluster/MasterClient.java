package io.diagon.coordinator.core.cluster;

import com.google.protobuf.Message;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.membership.MasterAddresses;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.memory.Sender;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CommandResponse;
import io.diagon.protocol.cluster.HeartbeatRequest;
import io.diagon.protocol.cluster.MasterServiceGrpc.MasterServiceBlockingStub;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.PendingTask;
import io.diagon.protocol.cluster.PendingTasksRequest;
import io.diagon.protocol.cluster.PendingTasksResponse;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** Sends commands to the leading master. Returns when this coordinator has received the resulting cluster state. */
public final class MasterClient implements AutoCloseable {
    /** Of the messages in a command. Protobuf parses 100, the state wraps them in more, and a mapping takes 70. */
    private static final int MAX_DEPTH = 80;

    /** A snapshot may have any number of indices. A larger restore pays this much, so it goes to the master alone. */
    private static final long RESTORE_BYTES = 20 << 20;

    /** How long to wait for the master to push a new state before asking for it. */
    private static final Duration PUSH_TIME = Duration.ofMillis(100);

    /** The health of a cluster matters most when its master fails, so it waits only briefly for the master. */
    private static final Duration HEALTH_TIME = Duration.ofSeconds(1);

    private final ClusterStateWatcher watcher;
    private final LeaderClient leader;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();

    /**
     * @param configured gRPC addresses of the masters
     * @param open opens a channel to {@code host:port}
     */
    public MasterClient(
            MasterAddresses configured, Function<String, ManagedChannel> open, ClusterStateWatcher watcher) {
        this.watcher = watcher;
        this.leader = new LeaderClient(() -> addresses(watcher.current(), configured), open, watcher::current);
    }

    LeaderClient leader() {
        return leader;
    }

    HeartbeatRequest.Builder report() {
        return HeartbeatRequest.newBuilder()
                .putAllOldDefinitionBytes(watcher.oldDefinitions().held());
    }

    /** A long poll does not notice that its master is gone with its host. Heartbeats do, and call this. */
    void refreshInBackground() {
        if (isRefreshing.compareAndSet(false, true)) {
            Thread.startVirtualThread(() -> {
                try {
                    var _ = watcher.refresh();
                } finally {
                    isRefreshing.set(false);
                }
            });
        }
    }

    /** The addresses to try: the leader in the cluster state, the other masters in it, then the configured ones. */
    private static List<String> addresses(ClusterState state, MasterAddresses configured) {
        Stream<String> known = Stream.concat(
                        Stream.ofNullable(state.node(state.masterNodeId())), state.nodesWith(NodeRole.MASTER).stream())
                .filter(node -> node.getGrpcPort() > 0)
                .map(node -> node.getHost() + ':' + node.getGrpcPort());
        return Stream.concat(known, configured.current().stream()).distinct().toList();
    }

    /** The masters check the depth of restored mappings. A template may keep a deep part that no index gets. */
    private static void checkDepth(Object value, int depth) {
        if (value instanceof List<?> elements) {
            elements.forEach(element -> checkDepth(element, depth));
        } else if (value instanceof Message message) {
            if (depth > MAX_DEPTH) {
                throw SearchException.invalid("the definition has more than [" + MAX_DEPTH + "] levels");
            }
            message.getAllFields().values().forEach(member -> checkDepth(member, depth + 1));
        }
    }

    /**
     * Executes the command and waits until the new state is known here, so that the next request to this coordinator
     * sees the change.
     */
    public CommandResponse execute(ClusterCommand command, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        CommandResponse answer;
        try (RequestMemory memory = leader.commandMemory()) {
            if (command.hasRestore()) {
                boolean isHuge = Integer.toUnsignedLong(command.getSerializedSize()) > RESTORE_BYTES;
                memory.add(
                        isHuge ? RESTORE_BYTES : Math.min(MessageHeap.of(command), RESTORE_BYTES), "<cluster_command>");
            } else {
                MessageHeap.charge(command, memory, "<cluster_command>");
                checkDepth(command, 1);
            }
            RequestScope.current().beforeChange();
            String owner = watcher.current().featureLevel() < FeatureLevels.VERSION_1_1
                    ? ""
                    : Sender.current().owner();
            answer = leader.execute(command.toBuilder().setOwner(owner).build(), limit, limit);
        }
        if (answer.hasFailure()) {
            throw new SearchException(answer.getFailure());
        }
        awaitState(answer.getTerm(), answer.getVersion(), end);
        return answer;
    }

    /** Calls the leader and retries until the limit has passed. */
    public <R> R call(Function<MasterServiceBlockingStub, R> call, Duration limit) {
        return leader.call(limit, limit, call);
    }

    /** The commands that the leader executes or has queued, the oldest first. */
    public List<PendingTask> pendingTasks(Duration limit) {
        return queue(limit).getTasksList();
    }

    private PendingTasksResponse queue(Duration limit) {
        return call(stub -> stub.listPendingTasks(PendingTasksRequest.getDefaultInstance()), limit);
    }

    /**
     * The length of the leader's queue. Both values are -1 if no leader responds.
     *
     * @param maxWaitMillis how long the oldest command has waited
     * @param failingDuties the periodic tasks of the leader whose last run failed
     */
    public record QueueStats(int tasks, long maxWaitMillis, List<String> failingDuties) {
        private static final QueueStats UNKNOWN = new QueueStats(-1, -1, List.of());
    }

    /** Asks the leader, and never fails. */
    public QueueStats queueStats() {
        if (!watcher.isConnected()) {
            return QueueStats.UNKNOWN;
        }
        try {
            PendingTasksResponse queue = queue(HEALTH_TIME);
            List<PendingTask> tasks = queue.getTasksList();
            return new QueueStats(
                    tasks.size(),
                    tasks.isEmpty() ? 0 : tasks.getFirst().getTimeInQueueMillis(),
                    queue.getFailingDutiesList());
        } catch (SearchException unavailable) {
            return QueueStats.UNKNOWN;
        }
    }

    private void awaitState(long term, long version, long end) {
        if (watcher.await(state -> state.reaches(term, version), PUSH_TIME)) {
            return;
        }
        watcher.refresh();
        Duration remaining = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
        if (!watcher.await(state -> state.reaches(term, version), remaining)) {
            throw new SearchException(
                    ErrorCode.PROCESS_CLUSTER_EVENT_TIMEOUT, "the change is committed but not yet known to this node");
        }
    }

    @Override
    public void close() {
        leader.close();
    }
}
