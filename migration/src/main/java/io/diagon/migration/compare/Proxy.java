package io.diagon.migration.compare;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.diagon.client.RemoteCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.zip.GZIPInputStream;

/**
 * Passes every request to the old cluster, and its response to the client. Reads then wait in a queue for the
 * {@link Comparison}, so Diagon never delays a client. The proxy adds no login: a client has only its own rights.
 */
public final class Proxy implements RequestSource {
    private static final int MAX_COMPARED_BYTES = 1 << 20;

    /** The bodies in the queue. A tree of JSON takes about ten times as much. */
    private static final int QUEUE_BYTES = 8 << 20;

    private static final int BYTES_OF_AN_ENTRY = 200;
    private static final int MAX_REQUESTS = 128;
    private static final Duration STOP_TIME = Duration.ofSeconds(10);

    /** They describe one connection, or the client of the JDK sets them. */
    private static final Set<String> OWN_HEADERS = Set.of(
            "connection",
            "content-length",
            "expect",
            "host",
            "keep-alive",
            "te",
            "transfer-encoding",
            "upgrade",
            "http2-settings");

    private record Waiting(Request request, int bytes) {}

    private final RemoteCluster old;
    private final Comparison comparison;
    private final HttpServer server;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(MAX_REQUESTS, Thread.ofVirtual().factory());
    private final BlockingQueue<Waiting> queue = new LinkedBlockingQueue<>();
    private final Semaphore freeBytes = new Semaphore(QUEUE_BYTES);

    public Proxy(InetSocketAddress address, RemoteCluster old, Comparison comparison) throws IOException {
        this.old = old;
        this.comparison = comparison;
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(address, 0, "/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** The bound port, which the system has chosen if the requested port was 0. */
    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public boolean compareSome() throws InterruptedException {
        compareFor(Duration.ofMillis(200), true);
        return true;
    }

    /** Compares reads for this long. Returns early if the queue is empty and {@code waits} is false. */
    private void compareFor(Duration time, boolean waits) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            Waiting next = queue.poll(waits ? left : 0, TimeUnit.NANOSECONDS);
            if (next == null) {
                return;
            }
            freeBytes.release(next.bytes);
            comparison.compare(next.request);
        }
    }

    /** Stops listening, and compares the waiting reads for a few seconds. */
    @Override
    public void stop() throws InterruptedException {
        server.stop(1);
        threads.shutdownNow();
        compareFor(STOP_TIME, false);
        queue.forEach(_ -> comparison.drop());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI uri = exchange.getRequestURI();
            String path = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
            InputStream rest = exchange.getRequestBody();
            byte[] head = rest.readNBytes(MAX_COMPARED_BYTES);
            boolean isWhole = head.length < MAX_COMPARED_BYTES;
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(old.url() + path))
                    .method(
                            exchange.getRequestMethod(),
                            isWhole
                                    ? HttpRequest.BodyPublishers.ofByteArray(head)
                                    : HttpRequest.BodyPublishers.ofInputStream(
                                            () -> new SequenceInputStream(new ByteArrayInputStream(head), rest)));
            copyHeaders(exchange.getRequestHeaders(), request::header);
            int status = forward(request.build(), exchange);
            // A client without a login must not make the comparison search with the login of the operator.
            if (isWhole && status != 401 && status != 403) {
                enqueue(exchange, path, head);
            } else {
                comparison.ignore();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static void copyHeaders(Map<String, List<String>> headers, BiConsumer<String, String> sink) {
        headers.forEach((name, values) -> {
            if (!OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> sink.accept(name, value));
            }
        });
    }

    /** Returns the status. */
    private int forward(HttpRequest request, HttpExchange exchange) throws IOException, InterruptedException {
        HttpResponse<InputStream> response;
        try {
            response = old.http().send(request, HttpResponse.BodyHandlers.ofInputStream());
        } catch (IOException unreachable) {
            exchange.sendResponseHeaders(502, -1);
            throw unreachable;
        }
        try (InputStream body = response.body()) {
            copyHeaders(response.headers().map(), exchange.getResponseHeaders()::add);
            long length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
            boolean isEmpty = length == 0 || request.method().equals("HEAD") || response.statusCode() == 204;
            // For this server, -1 means no body and 0 an unknown length.
            exchange.sendResponseHeaders(response.statusCode(), isEmpty ? -1 : Math.max(0, length));
            body.transferTo(exchange.getResponseBody());
        }
        return response.statusCode();
    }

    private void enqueue(HttpExchange exchange, String path, byte[] sent) throws IOException {
        byte[] body = sent;
        if ("gzip".equals(exchange.getRequestHeaders().getFirst("Content-Encoding")) && sent.length > 0) {
            try (InputStream unpacked = new GZIPInputStream(new ByteArrayInputStream(sent))) {
                body = unpacked.readNBytes(MAX_COMPARED_BYTES);
            }
        }
        String login = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), "");
        Optional<Request> request =
                Request.parse(exchange.getRequestMethod(), path, new String(body, StandardCharsets.UTF_8), login);
        int bytes = body.length + path.length() + BYTES_OF_AN_ENTRY;
        if (request.isEmpty()) {
            comparison.ignore();
        } else if (freeBytes.tryAcquire(bytes)) {
            queue.add(new Waiting(request.get(), bytes));
        } else {
            comparison.drop();
        }
    }
}
