package io.diagon.client;

import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Collects a body, and reports each part before it keeps it. The subscribers of the JDK report no progress. */
final class ResponseBody implements HttpResponse.BodySubscriber<byte[]> {
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private final List<ByteBuffer> parts = new ArrayList<>();
    private final LongConsumer beforePart;
    private Flow.@Nullable Subscription subscription;

    /** @param beforePart gets the bytes of a part; an exception ends the response */
    ResponseBody(LongConsumer beforePart) {
        this.beforePart = beforePart;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        started.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        try {
            for (ByteBuffer buffer : buffers) {
                beforePart.accept(buffer.remaining());
                parts.add(buffer);
            }
        } catch (RuntimeException refused) {
            onError(refused);
            if (subscription != null) {
                subscription.cancel();
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        parts.clear();
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        ByteBuffer whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(whole::put);
        parts.clear();
        result.complete(whole.array());
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return result;
    }
}
