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
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The primary's end of one gRPC stream to a copy. One thread sends. Every request gets one answer, which is queued
 * until it is taken.
 */
final class ReplicaStream implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Above so many unanswered bytes of the process, each stream sends one small request at a time. */
    private static final long MAX_PROCESS_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final int SMALL_BYTES = 64 << 10;
    private static final AtomicLong PROCESS_BYTES = new AtomicLong();

    private final Wakeup wakeup;
    private final Queue<ReplicateResponse> answers = new ConcurrentLinkedQueue<>();
    private final StreamObserver<ReplicateRequest> requests;
    private volatile @Nullable SearchException failure;
    private volatile long lastProgress = System.nanoTime();
    /** The sizes of the unanswered requests. */
    private final Queue<Integer> underWay = new ArrayDeque<>();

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
        if (underWay.isEmpty()) {
            lastProgress = System.nanoTime();
        }
        ReplicateRequest built = request.build();
        underWay.add(built.getSerializedSize());
        PROCESS_BYTES.addAndGet(built.getSerializedSize());
        try {
            requests.onNext(built);
        } catch (IllegalStateException cancelled) {
            throw new SearchException(ErrorCode.NODE_NOT_CONNECTED, "stream to a copy broke", cancelled);
        }
    }

    int underWay() {
        return underWay.size();
    }

    /** Whether another request fits into a window of so many. */
    boolean hasRoom(int window) {
        return underWay.size() < (PROCESS_BYTES.get() > MAX_PROCESS_BYTES ? 1 : window);
    }

    /** The bytes that the next request should have. */
    static int allowedBytes(int wanted) {
        return PROCESS_BYTES.get() > MAX_PROCESS_BYTES ? Math.min(wanted, SMALL_BYTES) : wanted;
    }

    /** The next answer; null: there is none yet. */
    @Nullable
    ReplicateResponse poll() {
        ReplicateResponse answer = answers.poll();
        if (answer != null) {
            if (!answer.hasRefreshWanted()) {
                PROCESS_BYTES.addAndGet(-underWay.remove());
                timeout = underWay.isEmpty() ? TIMEOUT : timeout;
            }
            return answer;
        }
        SearchException cause = failure;
        if (cause != null) {
            throw cause;
        }
        if (!underWay.isEmpty() && System.nanoTime() - lastProgress > timeout.toNanos()) {
            SearchException late = new SearchException(ErrorCode.RECEIVE_TIMEOUT, "copy did not answer in time");
            failure = late;
            requests.onError(late); // a normal end would keep the unsent requests, which nothing counts any more
            throw late;
        }
        return null;
    }

    /** Waits for an answer or another signal. It returns early enough for {@link #poll} to notice a timeout. */
    void await() {
        wakeup.await(underWay() > 0 ? Duration.ofSeconds(1) : Duration.ofMinutes(1));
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
        while (!underWay.isEmpty()) {
            PROCESS_BYTES.addAndGet(-underWay.remove());
        }
        if (failure == null) {
            requests.onCompleted();
        }
    }
}
