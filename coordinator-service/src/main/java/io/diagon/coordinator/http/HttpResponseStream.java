package io.diagon.coordinator.http;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.error.Attempt;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response to one request. A short response is sent at once with its length; a long one is sent in chunks.
 * Writing blocks while two chunks wait for the client. So on an event loop, a long response fails with
 * {@link Attempt.Abandoned} before anything is sent.
 */
final class HttpResponseStream extends OutputStream implements RestResponse.Chunks {
    private static final int GZIP_BUFFER_BYTES = 4 << 10;
    private static final int PART_BYTES = 256 << 10;
    private static final int GROWTH = 6;
    private static final Pattern ACCEPTS_GZIP = Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");
    /** A shorter response fits into one packet, so compression would only cost time. */
    private static final int MIN_COMPRESSED_BYTES = 1400;

    /** The console may load scripts of this server. Without this header, any response could be one. */
    private static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("x-content-type-options");

    private static final AsciiString NO_SNIFF = AsciiString.cached("nosniff");

    /** How long to wait for a client that does not read. */
    private static final long WRITE_TIMEOUT_SECONDS = 60;
    /**
     * The same while memory is short, since the response holds memory that other requests need. A client has to read
     * 128 kB/s then.
     */
    private static final long SHORT_WRITE_TIMEOUT_SECONDS = 2;

    private final ResponseChannel connection;
    private final HttpRequest request;
    private final HttpHeaders headers =
            DefaultHttpHeadersFactory.headersFactory().newHeaders().set(CONTENT_TYPE_OPTIONS, NO_SNIFF);
    private boolean keepAlive;
    private boolean isRelayed;
    private boolean allowsChunks = true;
    private int status = HttpResponseStatus.OK.code();
    /** From the pool of the connection, which sends it without a copy. {@link #finish} or {@link #abort} returns it. */
    private ByteBuf part = Unpooled.EMPTY_BUFFER;

    private @Nullable Future<?> lastPart;

    /** Null unless the response is compressed. */
    private @Nullable Gzip gzip;

    private RestResponse.@Nullable StreamResponse stream;

    HttpResponseStream(ResponseChannel connection, HttpRequest request, boolean keepAlive) {
        this.connection = connection;
        this.request = request;
        this.keepAlive = keepAlive;
    }

    int status() {
        return status;
    }

    void status(int code) {
        status = code;
    }

    @Override
    public void header(CharSequence name, String value) {
        headers.set(name, value);
    }

    /** Without chunks, a long response fails on any thread as it does on an event loop. */
    void allowChunks(boolean allows) {
        allowsChunks = allows;
    }

    /** Whether a chunk has been sent, so that status and headers can not change any more. */
    boolean hasStarted() {
        return lastPart != null;
    }

    /** Discards the bytes that are not sent yet. */
    void reset() {
        part.release();
        part = Unpooled.EMPTY_BUFFER;
    }

    @Override
    public void write(int next) throws IOException {
        write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            if (part.writerIndex() == PART_BYTES) {
                sendPart();
            }
            int more = Math.min(length - done, PART_BYTES - part.writerIndex());
            if (more > part.writableBytes()) {
                grow(part.writerIndex() + more);
            }
            part.writeBytes(source, offset + done, more);
            done += more;
        }
    }

    /** A stream is not compressed: its readers take the raw bytes, and a chunk must end where its writer wants. */
    void stream(RestResponse.StreamResponse response) {
        stream = response;
        header("X-Accel-Buffering", "no"); // nginx would read ahead onto its disk
        response.body().accept(this);
    }

    @Override
    public void send(byte[] bytes, int length) throws IOException {
        if (isCancelled()) {
            throw new SearchException(ErrorCode.TASK_CANCELLED, "the task was cancelled");
        }
        RequestScope.current().renewDeadline();
        write(bytes, 0, length);
        sendPart();
        awaitClient(Objects.requireNonNull(lastPart));
    }

    /** Passes on a part that a worker has written and compressed. {@link #finish} sends the last one. */
    void relay(ByteString content, boolean isLast) throws IOException {
        isRelayed = true;
        part = connection.newBuffer(content.size()).writeBytes(content.asReadOnlyByteBuffer());
        if (!isLast) {
            sendPart();
        }
    }

    private boolean isCancelled() {
        return stream != null && stream.isCancelled().getAsBoolean();
    }

    private void grow(int needed) {
        int size = hasStarted() ? PART_BYTES : Math.clamp((long) GROWTH * part.capacity(), needed, PART_BYTES);
        ByteBuf larger = connection.newBuffer(size).writeBytes(part);
        part.release();
        part = larger;
    }

    private void sendPart() throws IOException {
        if (!allowsChunks || EventLoops.isCurrentThread()) {
            throw new Attempt.Abandoned();
        }
        Future<?> before = lastPart;
        if (before == null) {
            chooseEncoding();
            if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
                keepAlive = false; // HTTP 1.0 has no chunks: the end of the connection ends the response
            } else {
                headers.set(HttpHeaderNames.TRANSFER_ENCODING, "chunked");
            }
            var _ = connection.write(head());
        } else {
            awaitClient(before);
        }
        lastPart = connection.write(new DefaultHttpContent(takePart(false)));
    }

    private void awaitClient(Future<?> sent) throws IOException {
        try {
            long waited = 0;
            while (!sent.await(SHORT_WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                waited += SHORT_WRITE_TIMEOUT_SECONDS;
                if (waited >= WRITE_TIMEOUT_SECONDS || connection.isMemoryShort() || isCancelled()) {
                    throw new IOException("the client does not read the response");
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
        if (!sent.isSuccess()) {
            throw new IOException("the client has closed the connection", sent.cause());
        }
    }

    private DefaultHttpResponse head() {
        HttpUtil.setKeepAlive(headers, request.protocolVersion(), keepAlive);
        return new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), headers);
    }

    private void chooseEncoding() {
        String accepted = stream != null || isRelayed || part.writerIndex() < MIN_COMPRESSED_BYTES
                ? null
                : request.headers().get(HttpHeaderNames.ACCEPT_ENCODING);
        if (accepted != null && acceptsGzip(accepted) && !headers.contains(HttpHeaderNames.CONTENT_ENCODING)) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, "gzip").add(HttpHeaderNames.VARY, "accept-encoding");
            gzip = new Gzip();
        }
    }

    /** @param header the value of {@code Accept-Encoding} */
    static boolean acceptsGzip(String header) {
        return ACCEPTS_GZIP.matcher(header).find();
    }

    private ByteBuf takePart(boolean isLast) {
        ByteBuf content = gzip == null
                ? part.retain()
                : Unpooled.wrappedBuffer(gzip.compress(ByteBufUtil.getBytes(part), isLast));
        reset();
        return content;
    }

    /**
     * Compresses the parts of one response. It takes the fastest level, because short responses are written on an event
     * loop.
     */
    private static final class Gzip {
        private final ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        private @Nullable GZIPOutputStream stream;

        byte[] compress(byte[] part, boolean isLast) {
            try {
                if (stream == null) {
                    stream = new GZIPOutputStream(compressed, GZIP_BUFFER_BYTES) {
                        {
                            def.setLevel(Deflater.BEST_SPEED);
                        }
                    };
                }
                stream.write(part);
                if (isLast) {
                    stream.close();
                }
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            byte[] result = compressed.toByteArray();
            compressed.reset();
            return result;
        }
    }

    /** Sends the rest of the response. */
    void finish() {
        if (hasStarted()) {
            connection.finish(new DefaultLastHttpContent(takePart(true)), keepAlive);
            return;
        }
        HttpUtil.setKeepAlive(headers, request.protocolVersion(), keepAlive);
        chooseEncoding();
        ByteBuf content = takePart(true);
        headers.set(HttpHeaderNames.CONTENT_LENGTH, content.readableBytes());
        connection.finish(
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(status),
                        content,
                        headers,
                        EmptyHttpHeaders.INSTANCE),
                keepAlive);
    }

    /** Closes the connection, so that the client notices that the response is incomplete. */
    void abort() {
        reset();
        connection.close();
    }
}
