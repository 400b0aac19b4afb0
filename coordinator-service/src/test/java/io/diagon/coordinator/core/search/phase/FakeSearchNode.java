package io.diagon.coordinator.core.search.phase;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TopHits;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A data node whose responses to searches a test controls. */
final class FakeSearchNode extends ShardSearchServiceGrpc.ShardSearchServiceImplBase implements AutoCloseable {
    enum Behaviour {
        ANSWER,
        /** Never responds. */
        HANG,
        BREAK,
        /** The process dies and its connections break. */
        CRASH,
        REJECT,
        NOT_HERE,
        LEAVE_OUT
    }

    final Node node;
    final List<NodeQueryRequest> queries = new CopyOnWriteArrayList<>();
    final List<NodeFetchRequest> fetches = new CopyOnWriteArrayList<>();
    /** The calls that hang. A test may answer them. */
    final BlockingQueue<StreamObserver<NodeResponse>> hanging = new LinkedBlockingQueue<>();

    final CountDownLatch cancelled = new CountDownLatch(1);
    volatile Behaviour behaviour = Behaviour.ANSWER;
    /** Whether fetch requests fail, as if the node were lost after the query phase. */
    volatile boolean losesFetches;

    /** The result of each shard that answers; null: one hit. */
    volatile @Nullable ShardResult answer;

    private final Server server;

    FakeSearchNode(String id) {
        node = Node.newBuilder().setId(id).setName(id).setEphemeralId(id).build();
        try {
            server = InProcessServerBuilder.forName(id)
                    .directExecutor()
                    .addService(this)
                    .build()
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    ManagedChannel channel() {
        return InProcessChannelBuilder.forName(node.getId()).directExecutor().build();
    }

    @Override
    public void query(NodeQueryRequest request, StreamObserver<NodeResponse> observer) {
        queries.add(request);
        switch (behaviour) {
            case HANG -> {
                ((ServerCallStreamObserver<NodeResponse>) observer).setOnCancelHandler(cancelled::countDown);
                hanging.add(observer);
            }
            case BREAK -> observer.onError(Status.UNAVAILABLE.asRuntimeException());
            case CRASH ->
                observer.onError(Status.UNAVAILABLE
                        .withDescription("Network closed for unknown reason")
                        .asRuntimeException());
            case ANSWER, REJECT, NOT_HERE, LEAVE_OUT -> {
                NodeResponse.Builder response = NodeResponse.newBuilder();
                for (ShardTarget target : request.getTargetsList()) {
                    if (behaviour != Behaviour.LEAVE_OUT) {
                        response.addResults(result(target));
                    }
                }
                observer.onNext(response.build());
                observer.onCompleted();
            }
        }
    }

    @Override
    public void fetch(NodeFetchRequest request, StreamObserver<NodeResponse> observer) {
        fetches.add(request);
        if (losesFetches) {
            observer.onError(Status.UNAVAILABLE.asRuntimeException());
            return;
        }
        NodeResponse.Builder response = NodeResponse.newBuilder();
        for (NodeFetchRequest.ShardFetch shard : request.getShardsList()) {
            ShardFetchResponse.Builder documents = ShardFetchResponse.newBuilder();
            shard.getDocsList()
                    .forEach(doc ->
                            documents.addDocuments(FetchedDocument.newBuilder().setId(node.getId() + doc)));
            response.addResultsBuilder()
                    .setOrdinal(shard.getTarget().getOrdinal())
                    .setResponse(documents.build().toByteString());
        }
        observer.onNext(response.build());
        observer.onCompleted();
    }

    private ShardResult result(ShardTarget target) {
        ShardResult.Builder result = ShardResult.newBuilder().setOrdinal(target.getOrdinal());
        ShardResult given = answer;
        if (given != null) {
            return result.mergeFrom(given).build();
        }
        return switch (behaviour) {
            case REJECT ->
                result.setFailure(failure(ErrorCode.REJECTED_EXECUTION)).build();
            case NOT_HERE ->
                result.setFailure(failure(ErrorCode.SHARD_NOT_FOUND)).build();
            default ->
                result.setResponse(ShardSearchResponse.newBuilder()
                                .setTopHits(TopHits.newBuilder()
                                        .addDocs(0)
                                        .addScores(1)
                                        .setTotalHits(1))
                                .build()
                                .toByteString())
                        .setReaderGeneration(7)
                        .setTookNanos(1_000_000)
                        .build();
        };
    }

    private static Failure failure(ErrorCode code) {
        return Failure.newBuilder()
                .setCode(code.number())
                .setReason(code.type())
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
