package io.diagon.testing;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;

/** An HTTP server that keeps all requests. By default it listens on the loopback interface. Thread-safe. */
public final class WebhookReceiver implements AutoCloseable {
    /** The body of the cluster settings that lets channels call it. */
    public static final String ALLOW = """
        {"persistent": {"opensearch.notifications.core.http.host_deny_list": "169.254.0.0/16"}}""";

    private final HttpServer server;
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private volatile ToIntFunction<String> statusOfPath = _ -> 200;

    /** @param status of the response */
    public record Call(String method, String uri, Headers headers, String body, int status) {
        /** The same in each repeat of a message. */
        public String key() {
            return String.valueOf(headers.getFirst("Idempotency-Key"));
        }
    }

    public WebhookReceiver() {
        this("127.0.0.1");
    }

    public WebhookReceiver(String address) {
        try {
            server = HttpServer.create(new InetSocketAddress(address, 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::answer);
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String uri = exchange.getRequestURI().toString();
            int status = statusOfPath.applyAsInt(uri);
            calls.add(new Call(exchange.getRequestMethod(), uri, exchange.getRequestHeaders(), body, status));
            byte[] response = "a secret of the receiver".getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Location", "/redirected");
            exchange.sendResponseHeaders(status, response.length);
            exchange.getResponseBody().write(response);
        }
    }

    /** The function gets the path of each later request, and may block. */
    public void answerWith(ToIntFunction<String> status) {
        statusOfPath = status;
    }

    /** The body of a request that creates a channel, whose messages go to the path with its id. */
    public String channel(String id, String type) {
        return """
            {"config_id": "%1$s", "config": {"name": "%1$s", "config_type": "%2$s", "%2$s": {"url":
              "%3$s"}}}""".formatted(id, type, url(id));
    }

    /** The URL of the path with this name. */
    public String url(String name) {
        return "http://" + server.getAddress().getHostString() + ":"
                + server.getAddress().getPort() + "/" + name;
    }

    /** The requests to the path with this name, oldest first. */
    public List<Call> calls(String name) {
        return calls.stream().filter(call -> call.uri.equals("/" + name)).toList();
    }

    /** The bodies of those that it has accepted. */
    public List<String> accepted(String name) {
        return calls(name).stream()
                .filter(call -> call.status == 200)
                .map(Call::body)
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
