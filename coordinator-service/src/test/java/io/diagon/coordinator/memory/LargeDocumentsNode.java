package io.diagon.coordinator.memory;

import com.google.protobuf.ByteString;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TopHits;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * A data node whose documents have 200 KB each. Like a real one, it returns about a megabyte of them in one response.
 */
final class LargeDocumentsNode implements AutoCloseable {
    static final int DOCUMENT_BYTES = 200_000;
    private static final int PORTION = 6;
    private static final ByteString SOURCE =
            ByteString.copyFrom("{\"text\":\"" + "x".repeat(DOCUMENT_BYTES - 11) + "\"}", StandardCharsets.US_ASCII);

    private final Server server;

    LargeDocumentsNode() {
        try {
            server = NettyServerBuilder.forPort(0)
                    .addService(new Searches())
                    .addService(new Reads())
                    .build()
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    int port() {
        return server.getPort();
    }

    private static <T> void answer(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    private static final class Searches extends ShardSearchServiceGrpc.ShardSearchServiceImplBase {
        @Override
        public void query(NodeQueryRequest request, StreamObserver<NodeResponse> observer) {
            try {
                int size = ShardSearchRequest.parseFrom(request.getShardSearchRequest())
                        .getSize();
                TopHits.Builder hits = TopHits.newBuilder().setTotalHits(size);
                for (int doc = 0; doc < size; doc++) {
                    hits.addDocs(doc).addScores(1);
                }
                NodeResponse.Builder response = NodeResponse.newBuilder();
                for (ShardTarget target : request.getTargetsList()) {
                    response.addResultsBuilder()
                            .setOrdinal(target.getOrdinal())
                            .setResponse(ShardSearchResponse.newBuilder()
                                    .setTopHits(hits)
                                    .build()
                                    .toByteString());
                }
                answer(observer, response.build());
            } catch (IOException malformed) {
                throw new UncheckedIOException(malformed);
            }
        }

        @Override
        public void openReaders(OpenReadersRequest request, StreamObserver<NodeResponse> observer) {
            NodeResponse.Builder response = NodeResponse.newBuilder();
            request.getTargetsList()
                    .forEach(target -> response.addResultsBuilder()
                            .setOrdinal(target.getOrdinal())
                            .setResponse(ByteString.copyFromUtf8("reader")));
            answer(observer, response.build());
        }

        @Override
        public void fetch(NodeFetchRequest request, StreamObserver<NodeResponse> observer) {
            NodeResponse.Builder response = NodeResponse.newBuilder();
            for (NodeFetchRequest.ShardFetch shard : request.getShardsList()) {
                ShardFetchResponse.Builder documents = ShardFetchResponse.newBuilder();
                shard.getDocsList().stream()
                        .limit(PORTION)
                        .forEach(doc -> documents.addDocuments(
                                FetchedDocument.newBuilder().setId("d" + doc).setSource(SOURCE)));
                response.addResultsBuilder()
                        .setOrdinal(shard.getTarget().getOrdinal())
                        .setResponse(documents.build().toByteString());
            }
            answer(observer, response.build());
        }
    }

    private static final class Reads extends ShardWriteServiceGrpc.ShardWriteServiceImplBase {
        @Override
        public void get(NodeGetRequest request, StreamObserver<NodeResponse> observer) {
            NodeResponse.Builder response = NodeResponse.newBuilder();
            for (NodeGetRequest.ShardGet shard : request.getShardsList()) {
                GetResponse.Builder documents = GetResponse.newBuilder();
                for (GetRequest.Document wanted : shard.getRequest().getDocumentsList().stream()
                        .limit(PORTION)
                        .toList()) {
                    documents
                            .addDocumentsBuilder()
                            .setFound(true)
                            .setId(wanted.getId())
                            .setSource(SOURCE);
                }
                response.addResultsBuilder()
                        .setOrdinal(shard.getOrdinal())
                        .setResponse(documents.build().toByteString());
            }
            answer(observer, response.build());
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
