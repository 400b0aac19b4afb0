package io.diagon.datanode.rpc;

import io.diagon.datanode.repository.BlobRepository;
import io.diagon.datanode.repository.BlobUsage;
import io.diagon.datanode.repository.Repositories;
import io.diagon.protocol.repository.IntegrityResponse;
import io.diagon.protocol.repository.ReadMetadataRequest;
import io.diagon.protocol.repository.RepositoryServiceGrpc;
import io.diagon.protocol.repository.SnapshotList;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.repository.VerifyRequest;
import io.diagon.protocol.repository.VerifyResponse;
import io.diagon.protocol.snapshot.Repository;
import io.grpc.stub.StreamObserver;

/** Reads repositories for coordinators. Calls block on virtual threads. */
public final class RepositoryGrpcService extends RepositoryServiceGrpc.RepositoryServiceImplBase {
    private final Repositories repositories;

    public RepositoryGrpcService(Repositories repositories) {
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
        Calls.answer(observer, () -> BlobUsage.verify(repositories.get(request)));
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
        Calls.answer(observer, () -> repositories.get(request.getRepository()).metadata(request.getSnapshotUuid()));
    }
}
