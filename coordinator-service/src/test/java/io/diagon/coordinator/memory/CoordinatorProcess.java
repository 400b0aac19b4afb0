package io.diagon.coordinator.memory;

import com.sun.net.httpserver.HttpServer;
import io.diagon.coordinator.CoordinatorApplication;
import io.diagon.protocol.cluster.ClusterStateMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A coordinator in its own process with a small heap, and a master that returns a fixed cluster state. */
final class CoordinatorProcess implements AutoCloseable {
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer master;
    private final Process process;
    private final int port;

    CoordinatorProcess(ClusterStateMessage state, List<String> jvmOptions, String... settings) throws IOException {
        byte[] body = state.toByteArray();
        master = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        master.createContext("/cluster/state", exchange -> {
            boolean known = exchange.getRequestHeaders().containsKey("If-None-Match");
            exchange.sendResponseHeaders(known ? 304 : 200, known ? -1 : body.length);
            if (!known) {
                exchange.getResponseBody().write(body);
            }
            exchange.close();
        });
        master.start();
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                CoordinatorApplication.class.getName(),
                "--spring.config.name=coordinator",
                "--server.port=" + port,
                "--diagon.masters=127.0.0.1:1",
                "--diagon.master-http=http://127.0.0.1:" + master.getAddress().getPort(),
                "--diagon.discovery.long-poll=false"));
        command.addAll(1, jvmOptions);
        command.addAll(List.of(settings));
        process = new ProcessBuilder(command).inheritIO().start();
        awaitReady();
    }

    private void awaitReady() throws IOException {
        long end = System.nanoTime() + START_NANOS;
        while (!ready()) {
            if (!process.isAlive() || System.nanoTime() - end > 0) {
                close();
                throw new IOException("the coordinator did not start");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private boolean ready() {
        try {
            return send("GET", "/", new byte[0]).statusCode() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    int port() {
        return port;
    }

    long pid() {
        return process.pid();
    }

    boolean alive() {
        return process.isAlive();
    }

    HttpResponse<String> send(String method, String target, byte[] body, String... headers) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .header("Content-Type", "application/json");
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    @Override
    public void close() {
        http.close();
        process.destroyForcibly();
        master.stop(0);
    }
}
