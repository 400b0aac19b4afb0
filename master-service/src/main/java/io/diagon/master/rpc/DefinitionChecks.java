package io.diagon.master.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.error.ConnectionLoss;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.master.index.IndexDefinitions;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a data node to check an index definition. The data node runs the same code as when it opens a shard.
 * Thread-safe.
 */
public final class DefinitionChecks implements CheckedCommands.Check, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionChecks.class);
    private static final int CALL_SECONDS = 5;
    /** A data node may take 20 seconds to load Lucene and to build analyzers. */
    private static final int ANALYSIS_SECONDS = 25;
    /** A definition that crashes a data node must not be sent to all of them. */
    private static final int MAX_LOST_CALLS = 2;

    private final Function<Node, ManagedChannel> connect;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    /** The node that answered last. It is asked before the others without a copy. */
    private volatile String lastNodeId = "";

    public DefinitionChecks(Function<Node, ManagedChannel> connect) {
        this.connect = connect;
    }

    private static Duration timeout(IndexDefinitions.Changed changed) {
        return Duration.ofSeconds(changed.plain() ? CALL_SECONDS : ANALYSIS_SECONDS);
    }

    /**
     * Asks one data node after the other until one answers. If no data node can be reached, only plain definitions
     * pass.
     */
    @Override
    public void check(ClusterState state, IndexDefinitions.Changed changed) {
        Set<String> holders = holders(state, changed.definition().getIndexName());
        List<Node> nodes = state.nodesWith(NodeRole.DATA).stream()
                .filter(node -> node.getGrpcPort() > 0)
                .sorted(Comparator.comparing((Node node) -> !holders.contains(node.getId()))
                        .thenComparing(node -> !node.getId().equals(lastNodeId))
                        .thenComparing(Node::getLeaving))
                .toList();
        closeChannelsExcept(nodes);
        int lostCalls = 0;
        String advice = "try again later";
        for (Node node : nodes) {
            try {
                var _ = ShardAdminServiceGrpc.newBlockingStub(
                                channels.computeIfAbsent(address(node), key -> connect.apply(node)))
                        .withDeadlineAfter(timeout(changed))
                        .checkDefinition(changed.definition().toBuilder()
                                .setUser(CurrentUser.name())
                                .build());
                lastNodeId = node.getId();
                return;
            } catch (StatusRuntimeException failure) {
                SearchException cause = GrpcFailures.fromStatus(failure);
                if (!cause.code().retryable() && cause.code() != ErrorCode.UNSUPPORTED_OPERATION) {
                    throw cause;
                }
                LOG.warn(
                        "data node [{}] cannot check the definition of an index: {}",
                        node.getName(),
                        cause.getMessage());
                if (cause.code() == ErrorCode.CIRCUIT_BREAKING) {
                    advice = cause.toFailure().getReason();
                }
                if (!wasNeverSent(failure) && ++lostCalls >= MAX_LOST_CALLS) {
                    break;
                }
            }
        }
        if (lostCalls > 0 || !changed.plain()) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS,
                    "no data node could check the definition of index ["
                            + changed.definition().getIndexName() + "], " + advice);
        }
    }

    /** The nodes with a started copy of the index. They have built its analyzers already. */
    private static Set<String> holders(ClusterState state, String indexName) {
        return Stream.ofNullable(state.indices().get(indexName))
                .flatMap(index -> state.shards(index.getUuid()).stream())
                .filter(copy -> copy.getState() == ShardRouting.State.STARTED)
                .map(ShardRouting::getNodeId)
                .collect(Collectors.toSet());
    }

    private static boolean wasNeverSent(StatusRuntimeException failure) {
        return ConnectionLoss.beforeConnecting(failure) || failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }

    private void closeChannelsExcept(List<Node> nodes) {
        List<String> addresses = nodes.stream().map(DefinitionChecks::address).toList();
        channels.forEach((address, channel) -> {
            if (!addresses.contains(address) && channels.remove(address, channel)) {
                channel.shutdown();
            }
        });
    }

    private static String address(Node node) {
        return node.getId() + '/' + node.getEphemeralId() + '@' + node.getHost() + ':' + node.getGrpcPort();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
