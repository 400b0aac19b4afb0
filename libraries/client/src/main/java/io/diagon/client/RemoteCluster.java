package io.diagon.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The REST API of a cluster. It follows no redirects. It repeats a request after a lost connection, a timeout and a
 * {@linkplain Retries#isTransient transient} status, so a request may run twice. All failures are a
 * {@link RemoteFailure}. Thread-safe.
 *
 * @param url without credentials and without a slash at its end
 * @param headers of each request
 * @param timeout the longest silence of the server within a request
 * @param retryTime how long a request is repeated
 */
public record RemoteCluster(
        HttpClient http,
        String url,
        Map<String, String> headers,
        Duration timeout,
        Duration retryTime,
        Listener listener)
        implements AutoCloseable {
    /** As in OpenSearch's {@code _reindex}. */
    private static final int MAX_RESPONSE_BYTES = 100 << 20;

    private static final long CANCELLATION_CHECK_MILLIS = 100;

    /** Follows the requests of a client. */
    public interface Listener {
        Listener NONE = new Listener() {};

        /** A part of a response has arrived. An exception fails the request. */
        default void onBytes(long bytes) {}

        default void onRetry(String reason) {}

        /** Runs ten times a second on the calling thread, until the response is complete. */
        default void onWait() {}

        default boolean isCancelled() {
            return false;
        }
    }

    /** Builds an HTTP/1.1 client. It opens no connection before its first request. */
    public static HttpClient connect(SSLContext tls, Duration connectTimeout) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .executor(Thread::startVirtualThread)
                .connectTimeout(connectTimeout)
                .build();
    }

    /** The header {@code Authorization} for {@code name:password}. */
    public static String basicLogin(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    /** Escapes a name as one element of a path. */
    public static String escape(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Escapes a path as people type it, with spaces, quotes and brackets in query strings. The result begins with a
     * slash.
     */
    public static String escapePath(String path) {
        return "/"
                + Pattern.compile("[^\\w/?&=,:*@%+.~-]|%(?!\\p{XDigit}{2})")
                        .matcher(path.replaceFirst("^/", ""))
                        .replaceAll(found -> escape(found.group()));
    }

    /** Shares the connections with this client, like the other copies. */
    public RemoteCluster with(Listener other) {
        return new RemoteCluster(http, url, headers, timeout, retryTime, other);
    }

    /** Returns a copy that sends these headers instead of the current ones, over the same connections. */
    public RemoteCluster withHeaders(Map<String, String> others) {
        return new RemoteCluster(http, url, others, timeout, retryTime, listener);
    }

    /** Returns a copy with a retry time of zero. It shares the connections with this client. */
    public RemoteCluster withoutRetries() {
        return new RemoteCluster(http, url, headers, timeout, Duration.ZERO, listener);
    }

    /** They end after the retry time, or when the listener cancels. */
    public Retries retries() {
        return new Retries(retryTime, listener::isCancelled);
    }

    /** Blocks for the JSON response. Fails unless the status is 2xx. */
    public JsonNode get(String path) {
        return call("GET", path, null);
    }

    /** The number of shards that a GET of the path reads. */
    public int countShards(String path) {
        return get(path).at("/_shards/total").asInt(1);
    }

    /** Fails unless the status is 2xx. */
    public JsonNode call(String method, String path, @Nullable Object body) {
        return send(method, path, body).requireOk().json();
    }

    /**
     * Returns a response of any status.
     *
     * @param path with a slash at its start, and escaped
     * @param body bytes, or a value that is written as JSON; null: none
     */
    public Response send(String method, String path, @Nullable Object body) {
        HttpRequest request = request(method, path, body);
        String origin = "[" + url + "] " + method + " " + path.split("\\?", 2)[0];
        AtomicReference<String> problem = new AtomicReference<>();
        Supplier<Response> attempt = () -> {
            Optional.ofNullable(problem.get()).ifPresent(listener::onRetry);
            try {
                Response response = attempt(request, origin);
                problem.set(origin + " has the status " + response.status());
                return response;
            } catch (IOException failure) {
                String reason = origin + " has no response: "
                        + (failure instanceof ConnectException ? "cannot connect" : failure.getMessage());
                problem.set(reason);
                throw new RemoteFailure(RemoteFailure.NO_RESPONSE, reason, failure);
            }
        };
        return retries()
                .until(
                        attempt,
                        response -> !Retries.isTransient(response.status()),
                        failure -> failure.getCause() instanceof IOException cause && !(cause instanceof SSLException));
    }

    private HttpRequest request(String method, String path, @Nullable Object body) {
        HttpRequest.BodyPublisher content =
                switch (body) {
                    case null -> HttpRequest.BodyPublishers.noBody();
                    case byte[] bytes -> HttpRequest.BodyPublishers.ofByteArray(bytes);
                    default -> HttpRequest.BodyPublishers.ofByteArray(Response.JSON.writeValueAsBytes(body));
                };
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                    .header("Content-Type", "application/json")
                    .method(method, content);
            headers.forEach(request::setHeader);
            return request.build();
        } catch (IllegalArgumentException invalid) { // its message would quote the value of a header
            throw new RemoteFailure(400, "[" + url + "] a header or the path is not valid [" + path + "]");
        }
    }

    private Response attempt(HttpRequest request, String origin) throws IOException {
        AtomicLong lastBytesNanos = new AtomicLong(System.nanoTime());
        AtomicLong received = new AtomicLong();
        Future<HttpResponse<byte[]>> call = http.sendAsync(
                request,
                _ -> new ResponseBody(bytes -> {
                    if (received.addAndGet(bytes) > MAX_RESPONSE_BYTES) {
                        throw new RemoteFailure(RemoteFailure.TOO_LARGE, origin + " has a response above [100mb]");
                    }
                    lastBytesNanos.set(System.nanoTime());
                    listener.onBytes(bytes);
                }));
        try {
            while (!listener.isCancelled()) {
                try {
                    HttpResponse<byte[]> response = call.get(CANCELLATION_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                    return new Response(origin, response.statusCode(), response.body());
                } catch (TimeoutException pending) {
                    listener.onWait();
                    if (System.nanoTime() - lastBytesNanos.get() > timeout.toNanos()) {
                        throw new IOException("timed out after [" + timeout.toMillis() + "ms]", pending);
                    }
                }
            }
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case RuntimeException refused -> throw refused;
                case IOException lost -> throw lost;
                case null, default -> throw new IOException(failed);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            call.cancel(true);
        }
        throw new RemoteFailure(RemoteFailure.NO_RESPONSE, origin + " was cancelled");
    }

    /** Also ends the copies of this client. */
    @Override
    public void close() {
        http.shutdownNow();
    }

    /** Leaves out the headers, which have credentials. */
    @Override
    public String toString() {
        return url;
    }
}
