package io.diagon.datanode.api.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.BlobUsage;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.repository.UploadedIndices;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.repository.OwnerResponse;
import io.diagon.protocol.repository.ReadMetadataRequest;
import io.diagon.protocol.repository.ReloadCredentialsRequest;
import io.diagon.protocol.repository.ReloadCredentialsResponse;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import io.diagon.protocol.repository.SnapshotList;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.repository.VerifyRequest;
import io.diagon.protocol.repository.VerifyResponse;
import io.diagon.protocol.snapshot.Repository;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads repositories for coordinators. Calls block on virtual threads. */
public final class RepositoryGrpcService extends RepositoryServiceGrpc.RepositoryServiceImplBase {
    private final Repositories repositories;
    private final FileCache cache;
    private final RequestBreaker breaker;
    private final Supplier<ClusterState> state;

    public RepositoryGrpcService(
            Repositories repositories, FileCache cache, Supplier<ClusterState> state, RequestBreaker breaker) {
        this.breaker = breaker;
        this.cache = cache;
        this.state = state;
        this.repositories = repositories;
    }

    @Override
    public void verify(VerifyRequest request, StreamObserver<VerifyResponse> observer) {
        Calls.answer(observer, () -> {
            BlobRepository repository = repositories.get(request.getRepository());
            String token = request.getToken();
            if (token.isEmpty()) {
                token = repository.beginVerification();
            } else if (request.getDelete()) {
                repository.endVerification(token);
            } else {
                repository.verify(token);
            }
            return VerifyResponse.newBuilder().setToken(token).build();
        });
    }

    @Override
    public void verifyIntegrity(Repository request, StreamObserver<IntegrityResponse> observer) {
        Calls.answer(
                observer,
                () -> cache.withTemporaryDirectory(
                        directory -> BlobUsage.verify(repositories.get(request), directory)));
    }

    @Override
    public void reloadCredentials(
            ReloadCredentialsRequest request, StreamObserver<ReloadCredentialsResponse> observer) {
        Calls.answer(observer, () -> {
            repositories.reloadCredentials();
            return ReloadCredentialsResponse.getDefaultInstance();
        });
    }

    @Override
    public void getOwner(Repository request, StreamObserver<OwnerResponse> observer) {
        Calls.answer(observer, () -> repositories.get(request).ownership().describe());
    }

    @Override
    public void listSnapshots(Repository request, StreamObserver<SnapshotList> observer) {
        Calls.answer(
                observer,
                () -> SnapshotList.newBuilder()
                        .addAllSnapshots(repositories.get(request).list())
                        .build());
    }

    @Override
    public void readMetadata(ReadMetadataRequest request, StreamObserver<SnapshotMetadata> observer) {
        Calls.answerLater(observer, breaker, request, FairShare.NO_USER, memory -> {
            SnapshotMetadata metadata =
                    repositories.get(request.getRepository()).metadata(request.getSnapshotUuid());
            memory.add(metadata.getSerializedSize(), "<snapshot_metadata>");
            return CompletableFuture.completedFuture(metadata);
        });
    }

    @Override
    public void listUploadedIndices(Repository request, StreamObserver<DanglingIndicesResponse> observer) {
        Calls.answer(observer, () -> UploadedIndices.list(repositories.get(request), state.get()));
    }
}
