package io.diagon.benchmarks.cluster;

import io.diagon.testing.LocalCluster;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import javax.net.SocketFactory;

/** An HTTP client of one coordinator. Every status from 300 on is a failure. */
public final class Endpoint {
    private final HttpClient http;
    private final String url;
    private final String authorization;

    public Endpoint(String url) {
        this(url, HttpClient.newBuilder());
    }

    /** The first coordinator of a cluster. With security, the endpoint logs in as {@code admin}. */
    public static Endpoint of(LocalCluster cluster) {
        String url = cluster.rest().base();
        if (!url.startsWith("https:")) {
            return new Endpoint(url);
        }
        RestClient.Login admin = cluster.admin();
        return new Endpoint(url, HttpClient.newBuilder().sslContext(admin.tls())).as(admin.user(), admin.password());
    }

    private Endpoint(String url, HttpClient.Builder http) {
        this(
                url,
                http.version(HttpClient.Version.HTTP_1_1)
                        .executor(Executors.newFixedThreadPool(
                                2, Thread.ofPlatform().daemon().factory()))
                        .build(),
                "");
    }

    private Endpoint(String url, HttpClient http, String authorization) {
        this.url = url;
        this.http = http;
        this.authorization = authorization;
    }

    /** The same endpoint with basic authentication. */
    public Endpoint as(String user, String password) {
        return new Endpoint(
                url,
                http,
                "Basic "
                        + Base64.getEncoder().encodeToString((user + ':' + password).getBytes(StandardCharsets.UTF_8)));
    }

    /** The value of the header; empty: none. */
    public String authorization() {
        return authorization;
    }

    /** Opens a connection for a client that writes HTTP itself. */
    public Socket connect() throws IOException {
        URI server = URI.create(url);
        SocketFactory sockets =
                server.getScheme().equals("https") ? http.sslContext().getSocketFactory() : SocketFactory.getDefault();
        return sockets.createSocket(server.getHost(), server.getPort());
    }

    public String send(String method, String path, String body) {
        return sendAsync(method, path, body).join();
    }

    public CompletableFuture<String> sendAsync(String method, String path, String body) {
        return request(method, path, body).thenApply(Endpoint::body);
    }

    /** Returns the response, also if its status is an error. */
    public HttpResponse<String> exchange(String method, String path, String body) {
        return request(method, path, body).join();
    }

    private CompletableFuture<HttpResponse<String>> request(String method, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(2))
                .header("Content-Type", path.contains("_bulk") ? "application/x-ndjson" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return http.sendAsync(request.build(), BodyHandlers.ofString());
    }

    private static String body(HttpResponse<String> response) {
        if (response.statusCode() >= 300) {
            throw new IllegalStateException(
                    response.request().uri() + " answered " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }
}
