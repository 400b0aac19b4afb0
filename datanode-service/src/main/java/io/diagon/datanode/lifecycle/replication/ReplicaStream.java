package io.diagon.datanode.lifecycle.replication;

import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The primary's end of one gRPC stream to a copy. One thread sends. Every request gets one answer, which is queued
 * until it is taken.
 */
final class ReplicaStream implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Wakeup wakeup;
    private final Queue<ReplicateResponse> answers = new ConcurrentLinkedQueue<>();
    private final StreamObserver<ReplicateRequest> requests;
    private volatile @Nullable SearchException failure;
    private volatile long lastProgress = System.nanoTime();
    private int underWay;
    private Duration timeout = TIMEOUT;

    /** @param wakeup signalled for every answer and failure */
    ReplicaStream(ReplicaConnections connections, Node node, Wakeup wakeup) {
        this.wakeup = wakeup;
        this.requests = connections.replicate(node, new Answers());
    }

    private final class Answers implements StreamObserver<ReplicateResponse> {
        @Override
        public void onNext(ReplicateResponse answer) {
            if (!answer.hasRefreshWanted()) {
                lastProgress = System.nanoTime();
            }
            answers.add(answer);
            wakeup.signal();
        }

        @Override
        public void onError(Throwable cause) {
            end(
                    cause instanceof StatusRuntimeException status
                            ? GrpcFailures.fromStatus(status)
                            : new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke", cause));
        }

        @Override
        public void onCompleted() {
            end(new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy ended"));
        }

        private void end(SearchException cause) {
            failure = cause;
            wakeup.signal();
        }
    }

    /** Gives the copy more time for each answer, until it has answered all requests. */
    void extendTimeout(Duration more) {
        timeout = timeout.plus(more);
    }

    void send(ReplicateRequest.Builder request) {
        if (underWay++ == 0) {
            lastProgress = System.nanoTime();
        }
        try {
            requests.onNext(request.build());
        } catch (IllegalStateException cancelled) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke", cancelled);
        }
    }

    int underWay() {
        return underWay;
    }

    /** The next answer; null: there is none yet. */
    @Nullable
    ReplicateResponse poll() {
        ReplicateResponse answer = answers.poll();
        if (answer != null) {
            assert underWay > 0 || answer.hasRefreshWanted() : "an answer has no request";
            if (!answer.hasRefreshWanted() && --underWay == 0) {
                timeout = TIMEOUT;
            }
            return answer;
        }
        SearchException cause = failure;
        if (cause != null) {
            throw cause;
        }
        if (underWay > 0 && System.nanoTime() - lastProgress > timeout.toNanos()) {
            throw new SearchException(ErrorCode.RECEIVE_TIMEOUT, "copy did not answer in time");
        }
        return null;
    }

    /** Waits for an answer or another signal. It returns early enough for {@link #poll} to notice a timeout. */
    void await() {
        wakeup.await(underWay > 0 ? Duration.ofSeconds(1) : Duration.ofMinutes(1));
    }

    /** Waits for the next answer. */
    ReplicateResponse take() {
        ReplicateResponse answer = poll();
        for (; answer == null; answer = poll()) {
            await();
        }
        return answer;
    }

    @Override
    public void close() {
        if (failure == null) {
            requests.onCompleted();
        }
    }
}
