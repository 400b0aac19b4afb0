package io.diagon.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * The body of an export as a stream. It keeps the last bytes, which have the reason of a failure: the stream of the JDK
 * drops them when the connection breaks.
 */
final class ExportBody implements HttpResponse.BodySubscriber<InputStream> {
    private static final String FAILURE = "export failed: ";
    private static final int TAIL_BYTES = 4096;

    private final HttpResponse.BodySubscriber<InputStream> stream = HttpResponse.BodySubscribers.ofInputStream();
    private final byte[] tail = new byte[TAIL_BYTES];

    /** Prefers the reason of the cluster. */
    synchronized String describe(IOException failure) {
        String text = new String(tail, StandardCharsets.UTF_8);
        String line = text.substring(text.lastIndexOf('\n') + 1);
        return line.startsWith(FAILURE)
                ? line
                : FAILURE
                        + Objects.requireNonNullElse(failure.getCause(), failure)
                                .getMessage();
    }

    private synchronized void remember(ByteBuffer part) {
        int length = Math.min(part.remaining(), TAIL_BYTES);
        System.arraycopy(tail, length, tail, 0, TAIL_BYTES - length);
        part.get(part.limit() - length, tail, TAIL_BYTES - length, length);
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
        parts.forEach(this::remember);
        stream.onNext(parts);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        stream.onSubscribe(subscription);
    }

    @Override
    public void onError(Throwable failure) {
        stream.onError(failure);
    }

    @Override
    public void onComplete() {
        stream.onComplete();
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return stream.getBody();
    }
}
