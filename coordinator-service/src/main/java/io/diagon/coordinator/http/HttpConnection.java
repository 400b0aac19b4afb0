package io.diagon.coordinator.http;

import static io.diagon.coordinator.http.RequestHeads.LARGE_HEAD_BYTES;
import static io.diagon.error.SearchException.invalid;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestMemory;
import io.diagon.worker.CancelReason;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection of one client. Lets a request log in, reads its whole body, lets the dispatcher process it, and only
 * then starts with the next one. Requests for management endpoints are passed on to Spring Boot's handlers. All methods
 * except {@link #write}, {@link #finish} and {@link #close} run on the connection's event loop.
 *
 * <p>The file has over 400 lines, because all its methods change one state machine.
 */
final class HttpConnection extends ChannelDuplexHandler implements ResponseChannel {
    /** As in OpenSearch. Netty's default is 128, but a connection stops reading while its requests wait. */
    static final int MAX_PIPELINED = 10_000;

    /** After this time, a body has to arrive at the minimum rate. */
    private static final long MIN_RATE_AFTER_SECONDS = 60;

    private static final long MIN_BYTES_PER_SECOND = 1 << 10;

    /** The limit of connections bounds requests up to this size, so they need not contend for the breaker. */
    private static final int UNPAID_BYTES = 4 << 10;
    /** The heap of a decoded header, besides its text. */
    private static final int HEADER_BYTES = 128;
    /** The heap for a character of a URL that is split into lists. */
    private static final int URL_CHAR_BYTES = 32;

    private final HttpConnections connections;
    private @Nullable ChannelHandlerContext context;
    private RequestHeads.@Nullable Counter headBytes;
    /** Parts of the next requests, which arrived while one is processed. */
    private final Queue<Object> queued = new ArrayDeque<>();
    /** The request whose body is not complete yet. */
    private volatile @Nullable Incoming incoming;

    private volatile boolean isProcessing;
    /** Of the request that is processed. */
    private @Nullable RequestMemory processed;

    private volatile @Nullable FrontScope scope;

    private volatile long lastRead = System.nanoTime();
    /** The check of credentials that a request waits for. Nothing is read meanwhile. */
    private volatile @Nullable CompletableFuture<RestSecurity.Login> loggingIn;

    /** Whether a login has failed, and none has succeeded. */
    private volatile boolean isRefused;

    /** Of the current request, if that was admitted for a user. It counts in the user's share until this closes. */
    private volatile @Nullable RequestMemory counted;

    /** The heap of the head of the last request. */
    private volatile long headHeap;

    /** Of the last request. All clients without a login count as one. */
    private volatile String user = FairShare.NO_USER;

    private boolean hasLoggedIn;
    private boolean isForManagement;
    private boolean isDrainingQueue;
    /** Without a login, a connection gets one response for each pass of the event loop. */
    private boolean awaitsNextPass;
    /**
     * Whether the last response is sent but the client still sends its body. If the connection were closed now, the
     * client would not read the response.
     */
    private volatile boolean isClosing;

    HttpConnection(HttpConnections connections) {
        this.connections = connections;
    }

    /** The connection counts from now on, also during its TLS handshake. */
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        // Netty would decode up to 16 reads of one connection before it turns to the next.
        ctx.channel()
                .config()
                .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
                .maxMessagesPerRead(1);
        headBytes = connections.heads().count(ctx.channel());
        connections.opened(this);
        ctx.channel().closeFuture().addListener(_ -> {
            release();
            connections.closed(this);
        });
    }

    /** Closes at once. TLS would keep all buffers for seconds, while it tries to send its last message. */
    static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    private RequestHeads.Counter headBytes() {
        return Objects.requireNonNull(headBytes);
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    private record Incoming(HttpRequest request, RestSecurity.Login login, RequestBodies.Body body, long since) {
        boolean isStreamed() {
            return body.rest() != null;
        }

        boolean waitsForWorker() {
            BodyStream rest = body.rest();
            return rest != null && rest.isFull();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!ctx.channel().isOpen()) { // the decoder passes on what it still has
            ReferenceCountUtil.release(message);
            return;
        }
        lastRead = System.nanoTime();
        if (message instanceof HttpContent part) {
            headBytes().subtract(part.content().readableBytes());
        }
        if (queued.isEmpty() && mayReceive()) {
            receive((HttpObject) message);
        } else {
            queued.add(message);
            headBytes().countQueued(message, 1);
            context().channel().config().setAutoRead(false);
        }
    }

    /** The next request waits until the client reads the earlier responses, which would otherwise fill the memory. */
    private boolean mayReceive() {
        Incoming current = incoming;
        return loggingIn == null
                && (current != null
                        ? !current.waitsForWorker()
                        : !isProcessing
                                && !awaitsNextPass
                                && context().channel().isWritable());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!queued.isEmpty()) {
            ctx.executor().execute(this::drainQueue);
        }
        ctx.fireChannelWritabilityChanged();
    }

    /**
     * Only responses of management endpoints pass here. Spring Boot's server may leave the connection without anybody
     * who reads the next request.
     */
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ChannelPromise sent = promise.unvoid();
        if (message instanceof LastHttpContent) {
            sent.addListener(
                    done -> ctx.executor().execute(() -> ctx.channel().config().setAutoRead(true)));
        }
        var _ = ctx.write(message, sent);
    }

    private void receive(HttpObject message) {
        if (message instanceof HttpRequest request) {
            isForManagement = request.decoderResult().isSuccess() && connections.isForManagement(request.uri());
            if (!isForManagement) {
                logIn(request);
            }
        }
        if (isForManagement) {
            headBytes().clear();
            context().fireChannelRead(message);
        } else if (message instanceof HttpContent part) {
            try {
                onBodyPart(part);
            } finally {
                part.release();
            }
        }
    }

    private void logIn(HttpRequest request) {
        CompletableFuture<RestSecurity.Login> login =
                connections.security().login(request, context().channel());
        if (login.isDone()) {
            onRequest(request, login.resultNow());
            return;
        }
        loggingIn = login;
        var _ = login.thenAcceptAsync(
                result -> {
                    loggingIn = null;
                    if (context().channel().isActive()) {
                        lastRead = System.nanoTime();
                        onRequest(request, result);
                        drainQueue();
                    }
                },
                context().executor());
    }

    private void onRequest(HttpRequest request, RestSecurity.Login login) {
        if (queued.isEmpty() && !context().channel().config().isAutoRead()) {
            context().channel().config().setAutoRead(true); // Spring Boot's server turns it off for its own requests
        }
        boolean isOfUser = login.refusal() == null && !login.isGuest();
        boolean isOfGuest = login.isGuest() || (!isOfUser && ConsoleFiles.serves(request));
        hasLoggedIn |= isOfUser;
        user = isOfUser ? login.user() : FairShare.NO_USER;
        int wireBytes = RequestHeads.wireBytes(request);
        headHeap = wireBytes + (long) HEADER_BYTES * request.headers().size();

        isRefused = !hasLoggedIn;
        Incoming started = new Incoming(request, login, connections.openBody(login, isOfGuest), lastRead);

        boolean isCounted = isOfUser && connections.tryOccupy(started.body().memory());
        counted = isCounted ? started.body().memory() : null;
        incoming = started;
        try {
            if (isOfUser && !isCounted) {
                throw tooManyRequests();
            }
            if (request.decoderResult().cause() instanceof TooLongHttpHeaderException tooLong) {
                throw invalid(String.valueOf(tooLong.getMessage()));
            }
            if (request.decoderResult().isFailure()) {
                throw invalid("the request line is not valid");
            }
            long heap = 2 * headHeap + (long) URL_CHAR_BYTES * request.uri().length() + login.heapBytes();
            if (isOfUser) {
                if (heap > UNPAID_BYTES) {
                    started.body().memory().add(heap, "<http_request>");
                }
                headBytes().admit(wireBytes);
            } else if (isOfGuest) {
                started.body().reserve(UNPAID_BYTES + heap); // these may outlive their connection
            }

            started.body().checkLength(HttpUtil.getContentLength(request, -1L));
            if (HttpUtil.is100ContinueExpected(request)) {
                SearchException refusal = login.refusal();
                if (refusal != null) {
                    throw refusal;
                }
                var _ = context()
                        .writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        } catch (SearchException rejected) {
            process(started, rejected);
        }
    }

    private void onBodyPart(HttpContent part) {
        Incoming current = incoming;
        if (current != null && (current.isStreamed() || (!isProcessing && !isClosing))) {
            try {
                addToBody(current, part);
            } catch (SearchException rejected) {
                reject(current, rejected);
            }
        }
        if (part instanceof LastHttpContent) {
            incoming = null;
            BodyStream rest = current == null ? null : current.body().rest();
            if (isClosing) {
                close();
            } else if (rest != null) {
                rest.end();
            } else if (current != null && !isProcessing) {
                // Many heads may arrive long before their bodies.
                process(current, counted == null || connections.hasHeapFor(user, 0) ? null : tooManyRequests());
            }
        }
    }

    private static SearchException tooManyRequests() {
        return new SearchException(ErrorCode.REJECTED_EXECUTION, "the user has too many connections with a request");
    }

    /** A request with a large body begins before the end of the body, which flows on to the worker. */
    private void addToBody(Incoming current, HttpContent part) {
        if (part.decoderResult().isFailure()) {
            throw invalid("the request body is not valid");
        }
        if (current.login().refusal() != null) {
            return;
        }
        RequestBodies.Body body = current.body();
        if (!current.login().isGuest()) {
            headBytes().admit(0); // of the chunked encoding
            if (!current.isStreamed()
                    && connections.dispatcher().hasWorker()
                    && body.exceeds(Placement.MAX_BODY_BYTES, part.content())) {
                body.continueIn(new BodyStream(() -> context().executor().execute(() -> {
                    lastRead = System.nanoTime();
                    drainQueue();
                })));
                process(current, null);
            }
        }
        body.add(part.content());
    }

    private void reject(Incoming current, RuntimeException reason) {
        BodyStream rest = current.body().rest();
        if (rest == null) {
            process(current, reason);
        } else {
            rest.fail(reason);
        }
    }

    /**
     * @param rejection why the request is rejected; null: it is processed. The rest of a rejected request's body is
     *     discarded
     */
    private void process(Incoming current, @Nullable Exception rejection) {
        isProcessing = true;
        processed = current.body().memory();
        // The heads of a guest count towards the limit of RequestHeads until its connection ends.
        boolean keepAlive = rejection == null
                && (hasLoggedIn || !current.login().isGuest())
                && headHeap <= LARGE_HEAD_BYTES
                && (headBytes().peak() <= LARGE_HEAD_BYTES || !queued.isEmpty())
                && !connections.stopping()
                && HttpUtil.isKeepAlive(current.request());
        FrontScope started = new FrontScope(current.since(), current.body().memory(), connections.budget());
        scope = started;
        HttpResponseStream response = new HttpResponseStream(this, current.request(), keepAlive);
        connections
                .dispatcher()
                .dispatch(
                        current.request(),
                        current.login(),
                        current.body(),
                        rejection,
                        response,
                        started,
                        context().channel().eventLoop());
    }

    @Override
    public ByteBuf newBuffer(int bytes) {
        return context().alloc().ioBuffer(bytes);
    }

    @Override
    public ChannelFuture write(HttpObject part) {
        long bytes =
                headHeap + (part instanceof HttpContent body ? body.content().capacity() : 0);
        ChannelFuture sent = context().writeAndFlush(part);
        connections.unsent().add(sent, user, bytes);
        return sent;
    }

    /** Sends the last part of a response and continues with the next request. */
    @Override
    public void finish(HttpObject last, boolean keepAlive) {
        if (!onLoop()) {
            context().executor().execute(() -> finish(last, keepAlive));
            return;
        }
        ChannelFuture sent = write(last);
        lastRead = System.nanoTime(); // a long request is no idle time
        isProcessing = false;
        processed = null;
        scope = null;
        boolean wasCounted = counted != null;
        counted = null; // no account pays for what an idle connection holds
        if (keepAlive && !connections.stopping()) {
            if (!wasCounted) {
                awaitsNextPass = true;
                var _ = context().executor().schedule(this::onNextPass, 0, TimeUnit.NANOSECONDS);
            }
            drainQueue();
        } else if (incoming == null || headHeap > LARGE_HEAD_BYTES) {
            isClosing = incoming != null;

            dropQueue();
            sent.addListener(ChannelFutureListener.CLOSE);
        } else {
            isClosing = true;
        }
    }

    private void onNextPass() {
        awaitsNextPass = false;
        drainQueue();
    }

    private void drainQueue() {
        if (isDrainingQueue) {
            return; // a response was sent at once, from within the loop below, which goes on
        }
        isDrainingQueue = true;
        while (!queued.isEmpty() && mayReceive()) {
            headBytes().countQueued(queued.element(), -1);
            receive((HttpObject) queued.remove());
        }
        isDrainingQueue = false;
        if (queued.isEmpty() && !context().channel().config().isAutoRead()) {
            context().channel().config().setAutoRead(true);
        }
    }

    private void dropQueue() {
        queued.forEach(ReferenceCountUtil::release);
        queued.clear();
    }

    @Override
    public boolean isMemoryShort() {
        return connections.isMemoryShort();
    }

    private boolean onLoop() {
        return context().channel().eventLoop().inEventLoop();
    }

    @Override
    public void close() {
        var _ = context().close();
    }

    /** Closes the connection now, or after the request of a user that is in progress. */
    void stop() {
        context().executor().execute(() -> {
            if (isRefused || !isBusy()) {
                close();
            }
        });
    }

    /** Closes the connection to make room, unless a request has occupied it meanwhile. */
    void evict(Runnable then) {
        context().executor().execute(() -> {
            if (!isOccupied()) {
                abort(context().channel());
            }
            then.run();
        });
    }

    /** Whether the connection counts in the share of a user. After an early answer, it does not. */
    boolean isOccupied() {
        RequestMemory request = counted;
        return request != null && !isClosing && (isProcessing || (incoming != null && !request.isClosed()));
    }

    private boolean isBusy() {
        return isProcessing || loggingIn != null || incoming != null;
    }

    @Nullable
    FrontScope scope() {
        return scope;
    }

    boolean isRefused() {
        return isRefused;
    }

    long lastRead() {
        return lastRead;
    }

    /** Closes idle connections and rejects requests whose body arrives too slowly. */
    void checkTimeouts(long now, HttpConnections.Limits limits) {
        long silent = now - lastRead;
        Incoming current = incoming;
        FrontScope running = scope;
        if (running != null) {
            running.checkDeadline(now);
        }
        if (isProcessing && (current == null || !current.isStreamed() || current.waitsForWorker())) {
            return;
        }
        if (isClosing) {
            boolean takesTooLong =
                    current != null && now - current.since() > TimeUnit.SECONDS.toNanos(MIN_RATE_AFTER_SECONDS);
            if (takesTooLong || silent > limits.readTimeout().toNanos()) {
                close();
            }
        } else if (current == null && silent > limits.idleTimeout().toNanos()) {
            stop();
        } else if (current != null && isTooSlow(current, now, limits)) {
            context().executor().execute(() -> {
                Incoming late = incoming;
                if (late != null && late.isStreamed()) {
                    close();
                } else if (late != null && !isProcessing && isTooSlow(late, now, limits)) {
                    incoming = null;
                    process(late, new SocketTimeoutException("request body arrives too slowly"));
                }
            });
        }
    }

    private boolean isTooSlow(Incoming request, long now, HttpConnections.Limits limits) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(now - request.since());
        return now - lastRead > limits.readTimeout().toNanos()
                || (seconds > MIN_RATE_AFTER_SECONDS && request.body().receivedBytes() < seconds * MIN_BYTES_PER_SECOND)
                || seconds > limits.budget().timeLimit().toSeconds();
    }

    /** Runs within the close. Netty calls {@code channelInactive} only after the reads of all other connections. */
    private void release() {
        dropQueue();
        CompletableFuture<RestSecurity.Login> login = loggingIn;
        if (login != null) {
            login.cancel(false); // nothing counts the head any more, so nothing may hold it
        }
        Incoming current = incoming;
        incoming = null;
        if (current != null && current.isStreamed()) {
            reject(current, CancelReason.DISCONNECT.toException());
        } else if (current != null && !isProcessing) {
            current.body().close();
        }
        if (processed != null) {
            processed.abandon();
            Objects.requireNonNull(scope).abandon();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        close(); // the client has disconnected or does not send HTTP
    }
}
