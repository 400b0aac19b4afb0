package io.diagon.spark;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP proxy before the cluster, with which a test causes a fault at an exact moment. */
final class Proxy implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    record Call(String method, String path, String body) {
        byte[] forward() throws IOException {
            return Clusters.ADMIN.open(method, path, body).getInputStream().readAllBytes();
        }
    }

    /** Returns the response. A {@link StatusException} sends its status, and any other closes the connection. */
    interface Handler {
        byte[] handle(Call call, int number) throws IOException, InterruptedException;
    }

    /** The handler gets the calls with this text in their path or body, and their number from 1. */
    Proxy(String text, Handler handler) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        server.createContext("/", exchange -> {
            Call call = new Call(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            try {
                boolean isHandled = (call.path + call.body).contains(text);
                respond(exchange, 200, isHandled ? handler.handle(call, calls.incrementAndGet()) : call.forward());
            } catch (StatusException refused) {
                respond(exchange, refused.status(), refused.getMessage().getBytes(StandardCharsets.UTF_8));
            } catch (InterruptedException closed) {
                throw new IOException(closed);
            }
        });
        server.setExecutor(threads);
        server.start();
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body);
        }
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
