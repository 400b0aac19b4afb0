package io.diagon.datanode.api.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.api.changes.ChangeReader;
import io.diagon.datanode.api.changes.ShardCounts;
import io.diagon.datanode.api.write.PrimaryWriter;
import io.diagon.datanode.api.write.ShardReader;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.changes.AwaitChangesRequest;
import io.diagon.protocol.changes.AwaitChangesResponse;
import io.diagon.protocol.changes.CountShardsRequest;
import io.diagon.protocol.changes.CountShardsResponse;
import io.diagon.protocol.changes.ReadChangesRequest;
import io.diagon.protocol.changes.ReadChangesResponse;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeGetRequest.ShardGet;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.write.PercolatorQuery;
import io.diagon.protocol.write.WriteOperation;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Bulks, gets and reads of changes from coordinators. */
public final class ShardWriteGrpcService extends ShardWriteServiceGrpc.ShardWriteServiceImplBase {
    private final PrimaryWriter writer;
    private final ShardReader reader;
    private final ChangeReader changes;
    private final ShardCounts counts;
    private final Executor executor;
    private final RequestBreaker breaker;
    private final Supplier<ClusterState> state;

    /** @param executor of virtual threads, for the shards of a request that has several */
    public ShardWriteGrpcService(
            PrimaryWriter writer,
            ShardReader reader,
            ChangeReader changes,
            ShardCounts counts,
            Executor executor,
            RequestBreaker breaker,
            Supplier<ClusterState> state) {
        this.state = state;
        this.breaker = breaker;
        this.writer = writer;
        this.reader = reader;
        this.changes = changes;
        this.counts = counts;
        this.executor = executor;
    }

    @Override
    public void bulk(NodeBulkRequest request, StreamObserver<NodeBulkResponse> observer) {
        RequestMemory memory = breaker.open(request.getUser());
        try {
            Calls.answer(observer, () -> {
                NodeBulkResponse.Builder response =
                        NodeBulkResponse.newBuilder().addAllShards(write(request, memory));
                ClusterState known = state.get();
                return response.setStateTerm(known.term())
                        .setStateVersion(known.version())
                        .build();
            });
        } finally {
            Calls.release(memory.bytes(), memory::close, Context.current());
        }
    }

    /** The request and all results stay in the heap until the last shard has answered. */
    private List<ShardBulkResult> write(NodeBulkRequest request, RequestMemory memory) {
        try {
            memory.add(
                    request.getShardsList().stream()
                            .mapToLong(bulk -> PrimaryWriter.heapBytes(bulk) + heapOfLists(bulk) + Calls.THREAD_BYTES)
                            .sum(),
                    "<bulk>");
        } catch (SearchException refused) {
            return Collections.nCopies(
                    request.getShardsCount(),
                    ShardBulkResult.newBuilder().setFailure(refused.toFailure()).build());
        }
        Context call = Context.current();
        Function<ShardBulk, ShardBulkResult> write = bulk -> CurrentUser.call(
                request.getUser(),
                () -> writer.write(
                        bulk,
                        request.getRefresh(),
                        request.getTimeoutMillis(),
                        request.getWriteTimeoutMillis(),
                        call::isCancelled,
                        memory));
        return request.getShardsCount() == 1
                ? List.of(write.apply(request.getShards(0)))
                : Calls.each(request.getShardsList(), executor, write);
    }

    /** Leaves out the documents of updates, because the estimate copies its message. */
    private static long heapOfLists(ShardBulk bulk) {
        long bytes = 0;
        for (WriteOperation operation : bulk.getOperationsList()) {
            for (PercolatorQuery query : operation.getPercolatorQueriesList()) {
                bytes += 3L * MessageHeap.OBJECT_BYTES + query.getField().length(); // the name may be a wide text
            }
            if (operation.hasUpdate()) {
                bytes += MessageHeap.of(operation.getUpdate().toBuilder()
                        .clearPartialDocument()
                        .clearUpsert()
                        .build());
            }
        }
        return bytes;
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

    @Override
    public void readChanges(ReadChangesRequest request, StreamObserver<ReadChangesResponse> observer) {
        Calls.answerLater(
                observer,
                breaker,
                request,
                request.getUser(),
                memory -> CompletableFuture.completedFuture(changes.read(request, memory)));
    }

    @Override
    public void awaitChanges(AwaitChangesRequest request, StreamObserver<AwaitChangesResponse> observer) {
        Calls.answer(observer, () -> changes.await(request));
    }

    @Override
    public void countShards(CountShardsRequest request, StreamObserver<CountShardsResponse> observer) {
        Calls.answer(
                observer,
                () -> CountShardsResponse.newBuilder()
                        .addAllShards(Calls.each(
                                request.getShardsList(), executor, id -> counts.count(id, request.getStateVersion())))
                        .build());
    }
}
