package io.diagon.datanode.api.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.api.write.PrimaryWriter;
import io.diagon.datanode.api.write.ShardReader;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeGetRequest.ShardGet;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Bulk and get requests from coordinators. */
public final class ShardWriteGrpcService extends ShardWriteServiceGrpc.ShardWriteServiceImplBase {
    private final PrimaryWriter writer;
    private final ShardReader reader;
    private final Executor executor;
    private final RequestBreaker breaker;
    private final Supplier<ClusterState> state;

    /** @param executor of virtual threads, for the shards of a request that has several */
    public ShardWriteGrpcService(
            PrimaryWriter writer,
            ShardReader reader,
            Executor executor,
            RequestBreaker breaker,
            Supplier<ClusterState> state) {
        this.state = state;
        this.breaker = breaker;
        this.writer = writer;
        this.reader = reader;
        this.executor = executor;
    }

    @Override
    public void bulk(NodeBulkRequest request, StreamObserver<NodeBulkResponse> observer) {
        Context call = Context.current();
        Calls.answer(observer, () -> {
            Function<ShardBulk, ShardBulkResult> write = bulk -> CurrentUser.call(
                    request.getUser(),
                    () -> writer.write(
                            bulk,
                            request.getRefresh(),
                            request.getTimeoutMillis(),
                            request.getWriteTimeoutMillis(),
                            call::isCancelled));
            NodeBulkResponse.Builder response = request.getShardsCount() == 1
                    ? NodeBulkResponse.newBuilder().addShards(write.apply(request.getShards(0)))
                    : NodeBulkResponse.newBuilder().addAllShards(Calls.each(request.getShardsList(), executor, write));
            ClusterState known = state.get();
            return response.setStateTerm(known.term())
                    .setStateVersion(known.version())
                    .build();
        });
    }

    @Override
    public void get(NodeGetRequest request, StreamObserver<NodeResponse> observer) {
        Calls.answerShards(observer, breaker, request, request.getUser(), memory -> {
            List<CompletableFuture<ShardResult>> results = new ArrayList<>(request.getShardsCount());
            for (ShardGet get : request.getShardsList()) {
                results.add(reader.get(get, request.getIsAlone() && request.getShardsCount() == 1, memory));
            }
            return results;
        });
    }
}
