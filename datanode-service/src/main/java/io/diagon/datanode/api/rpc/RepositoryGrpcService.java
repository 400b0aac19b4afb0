package io.diagon.datanode.api.rpc;

import io.diagon.cluster.ClusterState;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.BlobUsage;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.datanode.storage.repository.UploadedIndices;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.repository.FindSnapshotsRequest;
import io.diagon.protocol.repository.FindUploadsRequest;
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
import io.diagon.protocol.snapshot.Snapshot;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads repositories for coordinators. Calls block on virtual threads. */
public final class RepositoryGrpcService extends RepositoryServiceGrpc.RepositoryServiceImplBase {
    private final Repositories repositories;
    private final FileCache cache;
    private final RequestBreaker breaker;
    private final Supplier<ClusterState> state;
    /** A verification holds the names of all blobs, for hours. */
    private final Semaphore verifications = new Semaphore(2);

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
        Calls.answer(observer, () -> {
            if (!verifications.tryAcquire()) {
                throw new SearchException(ErrorCode.REJECTED_EXECUTION, "too many verifications of repositories run");
            }
            try {
                return cache.withTemporaryDirectory(
                        directory -> BlobUsage.verify(repositories.get(request), directory));
            } finally {
                verifications.release();
            }
        });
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
        answerSnapshots(
                observer,
                request,
                FairShare.NO_USER,
                repository ->
                        repository.headers().stream().flatMap(header -> repository.find(header.getUuid()).stream()));
    }

    @Override
    public void findSnapshots(FindSnapshotsRequest request, StreamObserver<SnapshotList> observer) {
        answerSnapshots(
                observer,
                request.getRepository(),
                request.getUser(),
                repository -> request.getUuid().isEmpty()
                        ? repository.headers().stream()
                        : repository.find(request.getUuid()).stream());
    }

    private void answerSnapshots(
            StreamObserver<SnapshotList> observer,
            Repository definition,
            String user,
            Function<BlobRepository, Stream<Snapshot>> read) {
        Calls.answerLater(observer, breaker, definition, user, memory -> {
            BlobRepository repository = repositories.get(definition);
            return CompletableFuture.completedFuture(repository.inTurn(() -> {
                SnapshotList.Builder list = SnapshotList.newBuilder();
                read.apply(repository).forEach(snapshot -> {
                    memory.add(MessageHeap.of(snapshot), "<snapshots>");
                    list.addSnapshots(snapshot);
                });
                return list.build();
            }));
        });
    }

    @Override
    public void readMetadata(ReadMetadataRequest request, StreamObserver<SnapshotMetadata> observer) {
        Calls.answerLater(observer, breaker, request, request.getUser(), memory -> {
            BlobRepository repository = repositories.get(request.getRepository());
            return CompletableFuture.completedFuture(repository.metadata(request.getSnapshotUuid(), memory::add));
        });
    }

    @Override
    public void listUploadedIndices(Repository request, StreamObserver<DanglingIndicesResponse> observer) {
        answerUploads(
                observer, FindUploadsRequest.newBuilder().setRepository(request).build(), true);
    }

    @Override
    public void findUploadedIndices(FindUploadsRequest request, StreamObserver<DanglingIndicesResponse> observer) {
        answerUploads(observer, request, !request.getUuid().isEmpty());
    }

    private void answerUploads(
            StreamObserver<DanglingIndicesResponse> observer, FindUploadsRequest request, boolean isWhole) {
        Calls.answerLater(observer, breaker, request, request.getUser(), memory -> {
            BlobRepository repository = repositories.get(request.getRepository());
            return CompletableFuture.completedFuture(repository.inTurn(
                    () -> UploadedIndices.list(repository, state.get(), request.getUuid(), isWhole, memory::add)));
        });
    }
}
