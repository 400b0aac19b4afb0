package io.diagon.datanode.api.rpc;

import io.diagon.cluster.StreamedMethods;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread of a gRPC handler. Handlers that only queue work in a pool run on the thread of the connection,
 * because a thread switch costs more than they do. All others may block, and run on virtual threads.
 */
public final class HandlerExecutors implements ServerCallExecutorSupplier {
    private static final Set<String> DIRECT = Set.of(
            ShardSearchServiceGrpc.getQueryMethod().getFullMethodName(),
            ShardSearchServiceGrpc.getFetchMethod().getFullMethodName(),
            ShardSearchServiceGrpc.getCollectStatisticsMethod().getFullMethodName(),
            ShardSearchServiceGrpc.getScrollPositionMethod().getFullMethodName(),
            ShardWriteServiceGrpc.getGetMethod().getFullMethodName());

    private final Executor virtualThreads;

    public HandlerExecutors(Executor virtualThreads) {
        this.virtualThreads = virtualThreads;
    }

    /** Null: the server's own executor, the thread of the connection. */
    @Override
    public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        return mayBlock(method) && !StreamedMethods.isStream(method) ? virtualThreads : null;
    }

    static boolean mayBlock(MethodDescriptor<?, ?> method) {
        return !DIRECT.contains(method.getFullMethodName());
    }
}
