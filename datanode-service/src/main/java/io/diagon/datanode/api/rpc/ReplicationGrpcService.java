package io.diagon.datanode.api.rpc;

import io.diagon.datanode.lifecycle.replication.ReplicaSession;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cache.CachedFilesRequest;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.replication.AwaitWritesRequest;
import io.diagon.protocol.replication.AwaitWritesResponse;
import io.diagon.protocol.replication.CopyProgress;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.FileProgress;
import io.diagon.protocol.replication.FilesWanted;
import io.diagon.protocol.replication.ReadSegmentRequest;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.diagon.protocol.replication.ReplicationServiceGrpc;
import io.diagon.protocol.replication.VerifyCopyResponse;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Receives the streams from primaries to the copies on this node. The log is synced, and a file is verified, while the
 * next requests run.
 */
public final class ReplicationGrpcService extends ReplicationServiceGrpc.ReplicationServiceImplBase {
    private final Function<Runnable, ReplicaSession> sessions;
    private final Function<CachedFilesRequest, CachedFiles> cache;
    private final Function<ReadSegmentRequest, FileChunk> segments;
    private final Predicate<ShardId> verifier;
    private final Function<AwaitWritesRequest, AwaitWritesResponse> writes;
    private final Executor executor;
    /** One for each primary that writes to a copy here. */
    private final Set<Session> streams = ConcurrentHashMap.newKeySet();

    /**
     * @param sessions creates a session; its argument is called when the copy closes
     * @param executor of virtual threads; a primary has a limited number of requests under way
     */
    public ReplicationGrpcService(
            Function<Runnable, ReplicaSession> sessions,
            Function<CachedFilesRequest, CachedFiles> cache,
            Function<ReadSegmentRequest, FileChunk> segments,
            Predicate<ShardId> verifier,
            Function<AwaitWritesRequest, AwaitWritesResponse> writes,
            Executor executor) {
        this.verifier = verifier;
        this.writes = writes;
        this.cache = cache;
        this.segments = segments;
        this.sessions = sessions;
        this.executor = executor;
    }

    @Override
    public StreamObserver<ReplicateRequest> replicate(StreamObserver<ReplicateResponse> observer) {
        Session stream = new Session(observer);
        streams.add(stream);
        return stream;
    }

    @Override
    public void listCachedFiles(CachedFilesRequest request, StreamObserver<CachedFiles> observer) {
        Calls.answer(observer, () -> cache.apply(request));
    }

    @Override
    public void readSegment(ReadSegmentRequest request, StreamObserver<FileChunk> observer) {
        Calls.answer(observer, () -> segments.apply(request));
    }

    @Override
    public void verifyCopy(ShardId shard, StreamObserver<VerifyCopyResponse> observer) {
        Calls.answer(
                observer,
                () -> VerifyCopyResponse.newBuilder()
                        .setIntact(verifier.test(shard))
                        .build());
    }

    @Override
    public void awaitWrites(AwaitWritesRequest request, StreamObserver<AwaitWritesResponse> observer) {
        Calls.answer(observer, () -> writes.apply(request));
    }

    /** Ends the streams. They do not end by themselves. */
    public void close() {
        streams.forEach(stream -> stream.fail(new SearchException(ErrorCode.NODE_NOT_CONNECTED, "node is stopping")));
    }

    private final class Session implements StreamObserver<ReplicateRequest> {
        private final ReplicaSession session;
        private final StreamObserver<ReplicateResponse> observer;
        private boolean over;

        Session(StreamObserver<ReplicateResponse> observer) {
            this.observer = observer;
            this.session = sessions.apply(
                    () -> fail(new SearchException(ErrorCode.SHARD_NOT_FOUND, "copy was closed on this node")));
        }

        @Override
        public void onNext(ReplicateRequest request) {
            try {
                take(request);
            } catch (Throwable e) {
                fail(e);
            }
        }

        private void take(ReplicateRequest request) {
            switch (request.getKindCase()) {
                case OPEN -> send(ReplicateResponse.newBuilder().setOpened(progress(session.open(request.getOpen()))));
                case APPEND -> {
                    Supplier<CopyProgress> progress = session.append(request.getAppend());
                    answerLater(() -> ReplicateResponse.newBuilder().setAppended(progress.get()));
                }
                case OFFER ->
                    send(ReplicateResponse.newBuilder()
                            .setFilesWanted(FilesWanted.newBuilder().addAllNames(session.offer(request.getOffer()))));
                case FILE_CHUNK -> {
                    Supplier<FileProgress> progress = session.write(request.getFileChunk());
                    answerLater(() -> ReplicateResponse.newBuilder().setFileProgress(progress.get()));
                }
                case INSTALL -> {
                    long generation = session.install(
                            request.getInstall(),
                            () -> send(ReplicateResponse.newBuilder().setRefreshWanted(true)));
                    send(ReplicateResponse.newBuilder().setInstalledGeneration(generation));
                }
                case KIND_NOT_SET ->
                    throw new SearchException(ErrorCode.UNSUPPORTED_OPERATION, "replication message is not known");
            }
        }

        private void answerLater(Supplier<ReplicateResponse.Builder> answer) {
            executor.execute(() -> {
                try {
                    send(answer.get());
                } catch (Throwable e) {
                    fail(e);
                }
            });
        }

        private static CopyProgress.Builder progress(long checkpoint) {
            return CopyProgress.newBuilder().setLocalCheckpoint(checkpoint);
        }

        private synchronized void send(ReplicateResponse.Builder response) {
            if (!over) {
                observer.onNext(response.build());
            }
        }

        private synchronized void fail(Throwable e) {
            if (end()) {
                observer.onError(GrpcFailures.toStatus(e));
            }
        }

        @Override
        public synchronized void onError(Throwable gone) {
            var _ = end();
        }

        @Override
        public synchronized void onCompleted() {
            if (end()) {
                observer.onCompleted();
            }
        }

        private boolean end() {
            boolean first = !over;
            over = true;
            session.end();
            streams.remove(this);
            return first;
        }
    }
}
