package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.api.security.Authenticator;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.tracing.Tracing;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Over 400 lines, because the tests share one fixture: the event loop, the connections and their routes. */
class HttpConnectionTest {
    private static final Parameter<String> NUMBER = Parameter.text("n");

    private static final int MAX_BYTES = 1000;
    private static final int MEMORY_BYTES = 1 << 20;
    private static final int MAX_HEAD_BYTES = 200_000;

    /** Completes the responses to {@code /later}. */
    private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(10);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final HttpConnections connections = connections();
    private final CountDownLatch abandoned = new CountDownLatch(1);
    private final CompletableFuture<RestSecurity.Login> slowLogin = new CompletableFuture<>();
    private final StringBuilder received = new StringBuilder();
    private volatile boolean isHeapFull;
    private Channel server;
    private Socket client;

    private record Refused(SearchException refusal) implements RestSecurity.Login {
        @Override
        public Access authorize(Action action) {
            throw refusal;
        }
    }

    private record Remote(int heapBytes) implements RestSecurity.Login {
        @Override
        public Access authorize(Action action) {
            return Access.UNRESTRICTED;
        }
    }

    private HttpConnections connections() {
        RestRoutes routes = new RestRoutes();
        routes.onNonBlocking(
                RestMethod.GET,
                "/now",
                Action.MAIN,
                request -> RestResponse.text("now " + request.get(NUMBER, "")),
                NUMBER);
        routes.post(
                "/echo",
                Action.MAIN,
                request -> RestResponse.text(request.body().toStringUtf8()));
        routes.get("/long", Action.MAIN, request -> RestResponse.text("x".repeat(1 << 20)));
        routes.onNonBlocking(
                RestMethod.GET,
                "/buckets",
                Action.MAIN,
                _ -> RestResponse.object(json -> {
                    json.writeStringProperty("long", "x".repeat(1 << 20));
                    json.writeBooleanProperty(
                            "may_block", Thread.currentThread().isVirtual());
                }));
        routes.get("/broken", Action.MAIN, request -> {
            throw new NoClassDefFoundError("missing");
        });
        routes.onNonBlocking(RestMethod.GET, "/later", Action.MAIN, request -> later(true));
        routes.onNonBlocking(RestMethod.GET, "/search", Action.MAIN, request -> {
            request.memory().onAbandon(abandoned::countDown);
            return later(true);
        });
        routes.get("/page", Action.MAIN, request -> {
            request.memory().add(MEMORY_BYTES * 3 / 4, "<hits>");
            request.memory().onClose(abandoned::countDown);
            return RestResponse.text("x".repeat(32 << 20));
        });
        routes.onNonBlocking(RestMethod.GET, "/trouble", Action.MAIN, request -> later(false));
        return new HttpConnections(
                new RestDispatcher(
                        routes,
                        new RestMetrics(new SimpleMeterRegistry()),
                        new Cors(true, "/https://.*\\.example/", 60, "GET", "", false),
                        Tracing.OFF,
                        null),
                (request, _) -> request.uri().equals("/guess")
                        ? slowLogin
                        : request.uri().equals("/stranger")
                                ? CompletableFuture.completedFuture(new Refused(Authenticator.unauthorized()))
                                : request.headers().contains("user")
                                        ? CompletableFuture.completedFuture(new OpenAccess.InGroup(
                                                request.headers().get("user")))
                                        : RestSecurity.Login.UNRESTRICTED,
                new Ledger(),
                new RequestBodies(
                        MAX_BYTES, new FairShare(() -> 10 * MAX_BYTES), new RequestBreaker(() -> MEMORY_BYTES)),
                new ConnectionStats(),
                new HttpConnections.Limits(
                        10,
                        MAX_HEAD_BYTES,
                        MEMORY_BYTES,
                        Duration.ofHours(1),
                        Duration.ofHours(1),
                        new FrontBudget(MEMORY_BYTES, () -> ClusterState.UNKNOWN, System::nanoTime),
                        () -> isHeapFull),
                "/actuator",
                loop);
    }

    private RestResponse later(boolean isComplete) {
        PendingResult.Responses responses = new PendingResult.Responses() {
            @Override
            public void whenReady(Runnable action) {
                waiting.add(action);
            }

            @Override
            public long wakeAt() {
                return NEVER;
            }

            @Override
            public boolean tryComplete() {
                return isComplete;
            }
        };
        return new RestResponse.PendingResponse(PendingResult.after(
                responses,
                () -> RestResponse.text(
                        Thread.currentThread().isVirtual() ? "by another thread" : "by the same thread")));
    }

    @BeforeEach
    void connect() throws IOException {
        server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new HttpServerCodec(
                                                new HttpDecoderConfig()
                                                        .setMaxInitialLineLength(MAX_HEAD_BYTES)
                                                        .setMaxHeaderSize(MAX_HEAD_BYTES),
                                                HttpConnection.MAX_PIPELINED),
                                        new HttpConnection(connections));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        client = open("");
    }

    private Socket open(String request) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) server.localAddress()).getPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close().syncUninterruptibly();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void send(String text) throws IOException {
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads until everything received so far matches. Fails if the connection ends before. */
    private String received(Predicate<String> expected) throws IOException {
        byte[] part = new byte[1 << 16];
        while (!expected.test(received.toString())) {
            int length = client.getInputStream().read(part);
            if (length < 0) {
                throw new EOFException("closed after " + received);
            }
            received.append(new String(part, 0, length, StandardCharsets.US_ASCII));
        }
        return received.toString();
    }

    private boolean closed() throws IOException {
        return client.getInputStream().read() < 0;
    }

    @ParameterizedTest
    @CsvSource({"false, 8", "true, 4"})
    void oneUserCannotOccupyAllConnections(boolean isFull, int admitted) throws IOException {
        isHeapFull = isFull;
        String upload = "POST /echo HTTP/1.1\r\nuser: %s\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n";
        List<Socket> sockets = new ArrayList<>();
        List<String> statuses = new ArrayList<>();
        for (int i = 0; i <= 20; i++) {
            sockets.add(open(upload.formatted(i < 20 ? "greedy" : "other")));
            statuses.add(new String(sockets.getLast().getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
        }
        for (Socket socket : sockets) {
            socket.close();
        }

        assertThat(statuses.subList(admitted, 20)).containsOnly("HTTP/1.1 429");
        assertThat(statuses.getLast()).isEqualTo("HTTP/1.1 100");
    }

    @Test
    void requestsThatHaveBegunEarlierDoNotPassAFullHeap() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            sockets.add(open("POST /echo HTTP/1.1\r\nuser: greedy\r\nExpect: 100-continue\r\nContent-Length: 1\r\n"
                    + "content-type: application/json\r\nConnection: close\r\n\r\n"));
            sockets.getLast().getInputStream().readNBytes(12);
        }
        isHeapFull = true;

        sockets.getLast().getOutputStream().write('1');

        assertThat(new String(sockets.getLast().getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                .contains("HTTP/1.1 429");
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void aLoginEndsWithItsConnection() {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpServerCodec(), new HttpConnection(connections));
        channel.writeInbound(Unpooled.copiedBuffer("GET /guess HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII));

        HttpConnection.abort(channel); // the event loop has not run its tasks yet

        assertThat(slowLogin).isCancelled();
    }

    @Test
    void answersPipelinedRequestsInOrder() throws IOException, InterruptedException {
        send("POST /echo HTTP/1.1\r\ncontent-type: application/json\r\ncontent-length: 3\r\n\r\none"
                + "GET /now?n=2 HTTP/1.1\r\n\r\nGET /later HTTP/1.1\r\n\r\nGET /now?n=4 HTTP/1.1\r\n\r\n");
        received(text -> text.endsWith("now 2"));
        waiting.take().run();
        assertThat(received(text -> text.endsWith("now 4")))
                .containsSubsequence("one", "now 2", "same thread", "now 4");
    }

    @Test
    void onlyAnAllowedOriginMayReadResponses() throws IOException {
        send("GET /now?n=1 HTTP/1.1\r\norigin: https://evil.test\r\n\r\n");
        assertThat(received(text -> text.endsWith("now 1"))).doesNotContain("access-control");

        send("OPTIONS /now HTTP/1.1\r\norigin: https://a.example\r\naccess-control-request-method: GET\r\n\r\n"
                + "GET /now?n=2 HTTP/1.1\r\norigin: https://a.example\r\n\r\n");
        assertThat(received(text -> text.endsWith("now 2")))
                .containsSubsequence(
                        "access-control-allow-methods: GET",
                        "200 OK",
                        "access-control-allow-origin: https://a.example");
    }

    @Test
    void aRequestIsAbandonedWhenItsClientGoes() throws IOException, InterruptedException {
        send("GET /search HTTP/1.1\r\n\r\n");
        var _ = waiting.take();
        assertThat(abandoned.getCount()).isOne();

        client.close();

        assertThat(abandoned.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aClientThatDoesNotReadLosesItsMemoryWhenOthersNeedIt() throws IOException, InterruptedException {
        send("GET /page HTTP/1.1\r\n\r\n");

        assertThat(abandoned.await(50, TimeUnit.SECONDS))
                .as("before the ordinary timeout")
                .isTrue();
    }

    @Test
    void aLongResponseLeavesTheEventLoop() throws IOException {
        send("GET /buckets HTTP/1.1\r\n\r\n");

        String response = received(text -> text.endsWith("\r\n0\r\n\r\n"));

        assertThat(response).containsOnlyOnce("{\"long\"").contains("\"may_block\":true");
    }

    @Test
    void answersManyPipelinedRequests() throws IOException, InterruptedException {
        send("GET /now HTTP/1.1\r\n\r\n".repeat(5_000) + "GET /now?n=last HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("last"))).hasSizeGreaterThan(100_000);
    }

    @Test
    void startsNoRequestWhileTheClientDoesNotRead() {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpServerCodec(), new HttpConnection(connections));
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        channel.writeInbound(Unpooled.copiedBuffer("GET /now HTTP/1.1\r\n\r\n", StandardCharsets.US_ASCII));
        assertThat(channel.outboundMessages()).isEmpty();
        assertThat(channel.config().isAutoRead()).isFalse();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();
        assertThat(channel.outboundMessages()).isNotEmpty();
        channel.finishAndReleaseAll();
    }

    @Test
    void closesTheConnectionWithTheLargestUnfinishedHead() {
        assertTheLargestOfThreeCloses(filler -> List.of("GET /" + filler));
    }

    private void assertTheLargestOfThreeCloses(Function<String, List<String>> reads) {
        List<EmbeddedChannel> channels = Stream.of(100, MAX_HEAD_BYTES * 2 / 3, MAX_HEAD_BYTES / 2)
                .map(bytes -> {
                    EmbeddedChannel channel = new EmbeddedChannel(
                            new HttpServerCodec(MAX_HEAD_BYTES, MAX_HEAD_BYTES, 8192), new HttpConnection(connections));
                    reads.apply("a".repeat(bytes))
                            .forEach(read ->
                                    channel.writeInbound(Unpooled.copiedBuffer(read, StandardCharsets.US_ASCII)));
                    return channel;
                })
                .toList();
        assertThat(channels).extracting(Channel::isOpen).containsExactly(true, false, true);
    }

    @Test
    void aLargeHeadDoesNotWaitForTheEndOfTls() {
        ChannelHandler tls = new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext ctx, ChannelPromise promise) {}
        };
        EmbeddedChannel channel = new EmbeddedChannel(
                tls, new HttpServerCodec(2 * MAX_HEAD_BYTES, MAX_HEAD_BYTES, 8192), new HttpConnection(connections));

        channel.writeInbound(Unpooled.copiedBuffer("GET /" + "a".repeat(MAX_HEAD_BYTES), StandardCharsets.US_ASCII));

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aRequestPaysForAnIdentityOfItsOwn() throws IOException {
        slowLogin.complete(new Remote(2 * MEMORY_BYTES));
        send("GET /guess HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.contains("\r\n\r\n"))).startsWith("HTTP/1.1 429");
    }

    @Test
    void aUserPaysForTheHeadOfARequest() throws IOException {
        send("GET /now HTTP/1.1\r\n" + "a:b\r\n".repeat(10_000) + "\r\n");
        assertThat(received(text -> text.contains("\r\n\r\n"))).startsWith("HTTP/1.1 429");
    }

    @Test
    void closesAConnectionWhoseDecoderHasGrown() throws IOException {
        send("GET /now HTTP/1.1\r\na:" + " ".repeat(100_000) + "b\r\n\r\n");
        assertThat(received(text -> text.endsWith("now "))).contains("connection: close");
    }

    @Test
    void theLongLineOfAChunkCountsUntilItsConnectionEnds() {
        assertTheLargestOfThreeCloses(filler -> List.of(
                "POST /echo HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n",
                "1;" + filler + "\r\n \r\n",
                "1\r\n \r\n"));
    }

    @Test
    void aLoginDoesNotCoverTheHeadsBehindIt() {
        EmbeddedChannel channel = new EmbeddedChannel(
                new HttpServerCodec(MAX_HEAD_BYTES, MAX_HEAD_BYTES, 8192), new HttpConnection(connections));
        String request = "GET /later?n=" + "1".repeat(MAX_HEAD_BYTES / 2) + " HTTP/1.1\r\n\r\n";
        channel.writeInbound(
                Unpooled.copiedBuffer("GET /later HTTP/1.1\r\n\r\n" + request.repeat(3), StandardCharsets.US_ASCII));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void theUserWithMostUnsentBytesLosesTheConnectionThatHasWaitedLongest() {
        List<EmbeddedChannel> channels =
                Stream.generate(EmbeddedChannel::new).limit(4).toList();
        connections.unsent().add(channels.getFirst().newPromise(), "slow", MEMORY_BYTES / 3);
        channels.subList(1, 4).forEach(channel -> connections.unsent().add(channel.newPromise(), "", MEMORY_BYTES / 3));
        assertThat(channels).extracting(Channel::isOpen).containsExactly(true, false, true, true);
    }

    @Test
    void dropsTheBodyOfARefusedRequestAndKeepsTheConnection() throws IOException {
        int bytes = 2 * MAX_HEAD_BYTES;
        send("POST /stranger HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n" + Integer.toHexString(bytes) + "\r\n"
                + "x".repeat(bytes) + "\r\n0\r\n\r\nGET /now HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("now "))).startsWith("HTTP/1.1 401");
    }

    @Test
    void closesRefusedConnectionsBeforeThoseOfUsers() throws IOException {
        send("GET /now HTTP/1.1\r\n\r\n");
        received(text -> text.endsWith("now "));
        List<Socket> strangers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            strangers.add(open("GET /stranger HTTP/1.1\r\n\r\nPOST /stranger HTTP/1.1\r\ncontent-length: 9\r\n\r\n"));
            assertThat(strangers.getLast().getInputStream().read()).isPositive();
        }
        assertThat(strangers.getFirst().getInputStream().readAllBytes()).isNotEmpty();
        send("GET /now?n=again HTTP/1.1\r\n\r\n");
        received(text -> text.endsWith("now again"));
        for (Socket stranger : strangers) {
            stranger.close();
        }
    }

    @Test
    void finishesIncompleteResultOnAVirtualThread() throws IOException, InterruptedException {
        send("GET /trouble HTTP/1.1\r\n\r\n");
        waiting.take().run();
        received(text -> text.endsWith("by another thread"));
    }

    @Test
    void sendsLongResponseInChunks() throws IOException, InterruptedException {
        send("GET /long HTTP/1.1\r\n\r\nGET /now HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("now ")))
                .contains("transfer-encoding: chunked")
                .hasSizeGreaterThan(1 << 20);
    }

    @Test
    void answersHeadWithHeadersOnly() throws IOException, InterruptedException {
        send("HEAD /now?n=1 HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("\r\n\r\n"))).contains("content-length: 5");
    }

    @Test
    void closesHttp10ConnectionAfterLongResponse() throws IOException, InterruptedException {
        send("GET /long HTTP/1.0\r\n\r\n");
        assertThat(received(text -> text.length() > 1 << 20)).doesNotContain("chunked");
        while (!closed()) {} // read the rest of the response
    }

    @Test
    void answersExpect100Continue() throws IOException, InterruptedException {
        send("POST /echo HTTP/1.1\r\ncontent-type: application/json\r\ncontent-length: 2\r\n"
                + "expect: 100-continue\r\n\r\n");
        received(text -> text.startsWith("HTTP/1.1 100 Continue"));
        send("ok");
        received(text -> text.endsWith("ok"));
    }

    @Test
    void rejectsTooLongBodyAtOnceAndClosesTheConnectionAfterIt() throws IOException, InterruptedException {
        send("POST /echo HTTP/1.1\r\ncontent-type: application/json\r\ncontent-length: 1001\r\n\r\n");
        assertThat(received(text -> text.endsWith("}")))
                .startsWith("HTTP/1.1 413")
                .contains("connection: close");
        send("x".repeat(1001));
        assertThat(closed()).isTrue();
    }

    @Test
    void answersWhenTheJvmThrowsAnError() throws IOException, InterruptedException {
        send("GET /broken HTTP/1.1\r\n\r\nGET /now HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("now "))).startsWith("HTTP/1.1 500");
    }

    @Test
    void rejectsMalformedRequestLine() throws IOException, InterruptedException {
        send("GET /a b c HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("}")))
                .startsWith("HTTP/1.1 400")
                .contains("illegal_argument");
    }

    @Test
    void passesOnlyTheManagementPathToSpringBoot() throws IOException, InterruptedException {
        send("GET /actuators HTTP/1.1\r\n\r\n");
        assertThat(received(text -> text.endsWith("}"))).contains("no handler found for uri [/actuators]");
    }
}
