package io.diagon.datanode.replication;

import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.replication.ReplicateRequest;
import io.diagon.protocol.replication.ReplicateResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The primary's end of one gRPC stream to a copy. One thread sends. Every request gets one answer, which is queued until it is taken. */
final class ReplicaStream implements AutoCloseable {
    private final ReentrantLock lock;
    private final Condition changed;
    private final Deque<ReplicateResponse> answers = new ArrayDeque<>();
    private final StreamObserver<ReplicateRequest> requests;
    private @Nullable SearchException failure;
    private int underWay;
    private Duration timeout = Duration.ofSeconds(10);
    private long lastProgress = System.nanoTime();

    /** @param changed condition of the lock; signalled for every answer and failure */
    ReplicaStream(ReplicaConnections connections, Node node, ReentrantLock lock, Condition changed) {
        this.lock = lock;
        this.changed = changed;
        this.requests = connections.replicate(node, new Answers());
    }

    private final class Answers implements StreamObserver<ReplicateResponse> {
        @Override
        public void onNext(ReplicateResponse answer) {
            lock.lock();
            try {
                answers.add(answer);
                lastProgress = System.nanoTime();
                changed.signalAll();
            } finally {
                lock.unlock();
            }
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
            lock.lock();
            try {
                failure = cause;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Gives the copy more time for each of its next answers. */
    void extendTimeout(Duration more) {
        timeout = timeout.plus(more);
    }

    void send(ReplicateRequest request) {
        if (underWay++ == 0) {
            lastProgress = System.nanoTime();
        }
        try {
            requests.onNext(request);
        } catch (IllegalStateException cancelled) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke", cancelled);
        }
    }

    /** Whether an answer or a failure is queued. The caller holds the lock. */
    boolean answered() {
        return failure != null || !answers.isEmpty();
    }

    int underWay() {
        return underWay;
    }

    /** The next answer; null: there is none yet. The caller holds the lock. */
    @Nullable
    ReplicateResponse poll() {
        ReplicateResponse answer = answers.poll();
        if (answer != null) {
            underWay--;
            return answer;
        }
        if (failure != null) {
            throw failure;
        }
        if (underWay > 0 && System.nanoTime() - lastProgress > timeout.toNanos()) {
            throw new SearchException(ErrorCode.RECEIVE_TIMEOUT, "copy did not answer in time");
        }
        return null;
    }

    /** Waits for the next answer. */
    ReplicateResponse take() throws InterruptedException {
        lock.lock();
        try {
            while (true) {
                ReplicateResponse answer = poll();
                if (answer != null) {
                    return answer;
                }
                changed.awaitNanos(TimeUnit.SECONDS.toNanos(1));
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (failure != null) {
                return;
            }
        } finally {
            lock.unlock();
        }
        requests.onCompleted();
    }
}
