package io.diagon.testing;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An HTTP proxy before a cluster, with which a test changes, adds or loses responses. */
public final class Relay implements AutoCloseable {
    private final HttpServer server;

    /** @param path with its parameters */
    public record Call(String method, String path, String body, String login, RestClient cluster) {
        public RestClient.Response forward() {
            return cluster.send(method, path, body);
        }
    }

    /** @param handler returns the response; the status 0 closes the connection instead */
    public Relay(RestClient cluster, Function<Call, RestClient.Response> handler) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", exchange -> {
            try (exchange) {
                RestClient.Response response = handler.apply(new Call(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                        String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                        cluster));
                if (response.status() != 0) {
                    exchange.getResponseHeaders().add("Location", cluster.base() + exchange.getRequestURI());
                    exchange.sendResponseHeaders(response.status(), 0);
                    exchange.getResponseBody().write(response.text().getBytes(StandardCharsets.UTF_8));
                }
            }
        });
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
