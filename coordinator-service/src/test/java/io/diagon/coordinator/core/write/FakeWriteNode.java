package io.diagon.coordinator.core.write;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/** A data node whose responses to writes and gets a test controls. */
final class FakeWriteNode extends ShardWriteServiceGrpc.ShardWriteServiceImplBase implements AutoCloseable {
    enum Behaviour {
        ANSWER,
        /** The connection breaks after the request was sent. */
        LOSE,
        /** No connection can be established. */
        REFUSE,
        /** The process dies on documents that contain the word poison. */
        CRASH,
        NOT_HERE,
        STALE,
        /** The node aborts an operation that it may have executed. */
        STALE_MIDWAY,
        HANG
    }

    final Node node;
    final List<WriteOperation> operations = new CopyOnWriteArrayList<>();
    final List<ShardBulk> bulks = new CopyOnWriteArrayList<>();
    final List<NodeGetRequest> gets = new CopyOnWriteArrayList<>();
    final CountDownLatch hanging = new CountDownLatch(1);
    /** How many documents of a shard fit into one response. */
    volatile int portion = Integer.MAX_VALUE;
    /** Ids of documents that this node fails to read. */
    volatile Predicate<String> damaged = id -> false;

    volatile Behaviour behaviour = Behaviour.ANSWER;
    volatile Runnable crashed = () -> {};
    private volatile boolean isDead;
    /** The version of the cluster state that the node knows. */
    volatile long stateVersion;

    private final Server server;

    FakeWriteNode(String id) {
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
        return InProcessChannelBuilder.forName(node.getId())
                .directExecutor()
                .propagateCauseWithStatus(true)
                .build();
    }

    @Override
    public void bulk(NodeBulkRequest request, StreamObserver<NodeBulkResponse> observer) {
        if (isDead || (behaviour == Behaviour.CRASH && request.toString().contains("poison"))) {
            if (!isDead) {
                isDead = true;
                crashed.run();
            }
            observer.onError(Status.UNAVAILABLE
                    .withDescription("Network closed for unknown reason")
                    .asRuntimeException());
            return;
        }
        NodeBulkResponse.Builder response = NodeBulkResponse.newBuilder().setStateVersion(stateVersion);
        for (ShardBulk bulk : request.getShardsList()) {
            bulks.add(bulk);
            operations.addAll(bulk.getOperationsList());
            ShardBulkResult.Builder result = response.addShardsBuilder();
            if (behaviour == Behaviour.ANSWER || behaviour == Behaviour.CRASH) {
                result.setTotalCopies(2).setSuccessfulCopies(2);
                bulk.getOperationsList()
                        .forEach(operation ->
                                result.addResults(WriteResult.newBuilder().setOutcome(WriteResult.Outcome.CREATED)));
            } else {
                result.setFailure(failure()).setMaybeApplied(behaviour == Behaviour.STALE_MIDWAY);
            }
        }
        answer(response.build(), observer);
    }

    @Override
    public void get(NodeGetRequest request, StreamObserver<NodeResponse> observer) {
        gets.add(request);
        NodeResponse.Builder response = NodeResponse.newBuilder();
        request.getShardsList().forEach(get -> {
            ShardResult.Builder result = response.addResultsBuilder().setOrdinal(get.getOrdinal());
            if (behaviour == Behaviour.ANSWER) {
                GetResponse.Builder documents = GetResponse.newBuilder();
                get.getRequest().getDocumentsList().stream()
                        .limit(portion)
                        .forEach(document -> documents.addDocuments(document(document.getId())));
                result.setResponse(documents.build().toByteString());
            } else {
                result.setFailure(failure());
            }
        });
        answer(response.build(), observer);
    }

    private GetResponse.Document document(String id) {
        GetResponse.Document.Builder document =
                GetResponse.Document.newBuilder().setId(id);
        return damaged.test(id)
                ? document.setFailure(Failure.newBuilder().setCode(ErrorCode.INTERNAL.number()))
                        .build()
                : document.setFound(true).build();
    }

    private <R> void answer(R response, StreamObserver<R> observer) {
        switch (behaviour) {
            case HANG -> hanging.countDown();
            case LOSE -> observer.onError(Status.UNAVAILABLE.asRuntimeException());
            case REFUSE ->
                observer.onError(Status.UNAVAILABLE
                        .withCause(new NoRouteToHostException())
                        .asRuntimeException());
            case ANSWER, CRASH, NOT_HERE, STALE, STALE_MIDWAY -> {
                observer.onNext(response);
                observer.onCompleted();
            }
        }
    }

    private Failure failure() {
        ErrorCode code = behaviour == Behaviour.NOT_HERE ? ErrorCode.SHARD_NOT_FOUND : ErrorCode.STALE_PRIMARY;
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
