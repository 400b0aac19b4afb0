package io.diagon.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** MinIO behind a proxy that throttles some requests and breaks the connections of others. */
public final class UnreliableS3 implements AutoCloseable {
    public static final String BUCKET = "backups";
    private static final String USER = "diagon";
    private static final String PASSWORD = "secret-of-the-test";

    /** The system properties in which the client of S3 looks for its credentials. */
    private static final Map<String, String> CREDENTIALS =
            Map.of("aws.accessKeyId", USER, "aws.secretAccessKey", PASSWORD);

    private static final byte[] SLOW_DOWN =
            "<Error><Code>SlowDown</Code><Message>Reduce the rate.</Message></Error>".getBytes(StandardCharsets.UTF_8);
    private static final Set<String> HOP_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding");

    private final Process minio;
    private final HttpClient client;
    private final HttpServer proxy;
    private final AtomicInteger requests = new AtomicInteger();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean isDown;
    private volatile boolean isReliable;

    public UnreliableS3(Path directory) throws IOException {
        this(directory, "127.0.0.1");
    }

    /** @param host the address of the proxy */
    public UnreliableS3(Path directory, String host) throws IOException {
        proxy = HttpServer.create(new InetSocketAddress(host, 0), 0);
        Files.createDirectories(directory.resolve(BUCKET));
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0)) {
            address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), free.getLocalPort());
        }
        ProcessBuilder server = new ProcessBuilder(
                        "minio",
                        "server",
                        "--quiet",
                        "--address",
                        "127.0.0.1:" + address.getPort(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        server.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        PASSWORD,
                        "MINIO_KMS_SECRET_KEY",
                        "key:" + Base64.getEncoder().encodeToString(new byte[32]),
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        minio = server.start();
        CREDENTIALS.forEach(System::setProperty);
        // The signature covers the Host header, which a request through an HTTP proxy keeps.
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(ProxySelector.of(address))
                .build();
        RestClient health = new RestClient("http://127.0.0.1:" + address.getPort());
        Poll.until(
                "MinIO is ready",
                () -> health.send("GET", "/minio/health/cluster", "").status() == 200);
        proxy.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        proxy.createContext("/", this::handle);
        proxy.start();
    }

    public String endpoint() {
        return "http://" + proxy.getAddress().getHostString() + ":"
                + proxy.getAddress().getPort();
    }

    /** Those of a repository in the bucket. */
    public Map<String, String> settings() {
        return Map.of("bucket", BUCKET, "endpoint", endpoint(), "path_style_access", "true");
    }

    /** A reliable proxy neither throttles nor breaks connections. */
    public void setReliable(boolean reliable) {
        isReliable = reliable;
    }

    /** The kinds of requests and faults so far. */
    public Set<String> seen() {
        return seen;
    }

    /** With it, other processes find the credentials. */
    public static Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", USER, "AWS_SECRET_ACCESS_KEY", PASSWORD);
    }

    /** Later requests wait for this time, and then fail if the server is down. */
    public void degrade(Duration wait, boolean down) {
        delay = wait;
        isDown = down;
    }

    private void handle(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        int number = requests.incrementAndGet();
        LockSupport.parkNanos(delay.toNanos());
        if (isDown || (!isReliable && number % 11 == 0)) {
            seen.add("throttled");
            exchange.sendResponseHeaders(503, SLOW_DOWN.length);
            exchange.getResponseBody().write(SLOW_DOWN);
            exchange.close();
            return;
        }
        HttpResponse<byte[]> response = forward(exchange, body);
        if (exchange.getRequestURI().toString().contains("partNumber=2")) {
            seen.add("multipart");
        }
        response.headers().firstValue("x-amz-server-side-encryption").ifPresent(seen::add);
        byte[] content = response.body();
        boolean breaks = !isReliable && (number % 5 == 0 || (content.length > 4 << 20 && seen.add("broken download")));
        if (breaks && content.length == 0) {
            seen.add("lost response");
            throw new IOException("the server closes the connection");
        }
        response.headers().map().forEach((name, values) -> {
            if (!HOP_HEADERS.contains(name)) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        exchange.sendResponseHeaders(response.statusCode(), content.length == 0 ? -1 : content.length);
        exchange.getResponseBody().write(content, 0, breaks ? content.length / 2 : content.length);
        exchange.getResponseBody().flush();
        exchange.getResponseBody().close(); // closes the connection if bytes are missing
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, byte[] body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(endpoint() + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        try {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        CREDENTIALS.keySet().forEach(System::clearProperty);
        proxy.stop(0);
        minio.destroyForcibly().onExit().join();
    }
}
