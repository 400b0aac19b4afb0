package io.diagon.datanode.api.rpc;

import com.google.protobuf.Message;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.error.GrpcFailures;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardResult;
import io.diagon.tracing.Trace;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the response of a handler, or its failure in the trailers. */
final class Calls {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The length of the queues bounds the memory of smaller requests. */
    private static final int MIN_CHARGED_BYTES = 2 << 10;

    /** Smaller responses seldom wait, and release their memory at once. */
    private static final int MIN_WAITING_BYTES = 64 << 10;

    /** The heap of an item of {@link #each} while its virtual thread waits. */
    static final long THREAD_BYTES = 4 << 10;

    private Calls() {}

    static <T> void answer(StreamObserver<T> observer, Supplier<T> work) {
        T response;
        try {
            response = work.get();
        } catch (Throwable e) {
            fail(observer, e);
            return;
        }
        observer.onNext(response);
        observer.onCompleted();
    }

    private static void fail(StreamObserver<?> observer, Throwable cause) {
        LOG.debug("call failed", cause);
        observer.onError(GrpcFailures.toStatus(cause));
    }

    /** Starts the work for a user. Responds when it completes, and then releases the memory of request and response. */
    static <T> void answerLater(
            StreamObserver<T> observer,
            RequestBreaker breaker,
            Message request,
            String user,
            Function<ResponseMemory, CompletableFuture<T>> work) {
        Context call = Context.current();
        ResponseMemory memory = new ResponseMemory(breaker.open(user));
        call.addListener(_ -> memory.cancellation().cancel(), Runnable::run);
        try {
            if (request.getSerializedSize() >= MIN_CHARGED_BYTES) {
                // The engine passes scripts and texts of the request back to Java, as bytes and as strings.
                memory.add(request.getSerializedSize(), "<transport_request>");
                MessageHeap.charge(request, memory::add, "<transport_request>");
            }

            var _ = CurrentUser.call(user, () -> work.apply(memory)).whenComplete((response, failure) -> {
                try {
                    if (failure != null) {
                        fail(observer, failure);
                    } else {
                        observer.onNext(response);
                        observer.onCompleted();
                    }
                } finally {
                    release(memory.bytes(), memory::close, call);
                }
            });
        } catch (Throwable e) {
            memory.close();
            fail(observer, e);
        }
    }

    /**
     * A response waits in network buffers until the coordinator reads it. gRPC cancels the context of the call when it
     * is sent.
     */
    static void release(long bytes, Runnable close, Context call) {
        if (bytes < MIN_WAITING_BYTES) {
            close.run();
        } else {
            call.addListener(_ -> close.run(), Runnable::run);
        }
    }

    /** Responds when the results of all shards are complete. */
    static void answerShards(
            StreamObserver<NodeResponse> observer,
            RequestBreaker breaker,
            Message request,
            String user,
            Function<ResponseMemory, List<CompletableFuture<ShardResult>>> work) {
        answerLater(observer, breaker, request, user, memory -> {
            List<CompletableFuture<ShardResult>> shards = work.apply(memory);
            return CompletableFuture.allOf(shards.toArray(CompletableFuture<?>[]::new))
                    .thenApply(_ -> {
                        NodeResponse.Builder response = NodeResponse.newBuilder();
                        shards.forEach(shard -> response.addResults(shard.join()));
                        return response.build();
                    });
        });
    }

    /** Does the work for all items in parallel. The results are in the order of the items. */
    static <S, R> List<R> each(List<S> items, Executor executor, Function<S, R> work) {
        List<CompletableFuture<R>> results = new ArrayList<>(items.size());
        Trace trace = Trace.current();
        Executor traced = task -> executor.execute(() -> trace.run(task));
        items.forEach(item -> results.add(CompletableFuture.supplyAsync(() -> work.apply(item), traced)));
        return results.stream().map(CompletableFuture::join).toList();
    }
}
