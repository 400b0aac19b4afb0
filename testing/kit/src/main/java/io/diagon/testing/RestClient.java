package io.diagon.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A minimal HTTP client with JSON responses. */
public final class RestClient {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String base;
    private final HttpClient http;
    private final @Nullable Login login;
    private final Duration timeout;

    /** How to reach a cluster with security. */
    public record Login(SSLContext tls, String user, String password) {
        public String header() {
            return "Basic "
                    + Base64.getEncoder().encodeToString((user + ':' + password).getBytes(StandardCharsets.UTF_8));
        }
    }

    public RestClient(String base) {
        this(base, null);
    }

    public RestClient(String base, @Nullable Login login) {
        this(base, login, Duration.ofMinutes(2));
    }

    private RestClient(String base, @Nullable Login login, Duration timeout) {
        this.timeout = timeout;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(10));
        this.base = base;
        this.http = (login == null ? builder : builder.sslContext(login.tls)).build();
        this.login = login;
    }

    /** A response. */
    public record Response(int status, String text) {
        public JsonNode json() {
            return JSON.readTree(text);
        }
    }

    /** A client of the same secure cluster for another user. */
    public RestClient as(String user, String password) {
        return new RestClient(base, new Login(Objects.requireNonNull(login).tls, user, password));
    }

    /** A client that waits this long for a response. */
    public RestClient withTimeout(Duration other) {
        return new RestClient(base, login, other);
    }

    public String base() {
        return base;
    }

    /** @param headers alternating names and values */
    public Response send(String method, String path, String body, String... headers) {
        return send(method, path, body.getBytes(StandardCharsets.UTF_8), HttpResponse.BodyHandlers.ofString(), headers);
    }

    /** Reads the whole response, but keeps its text only if the status is 500. */
    public Response sendAndDiscard(String method, String path, String body) {
        return sendAndDiscard(method, path, body.getBytes(StandardCharsets.UTF_8));
    }

    /** The same for a body of any format. */
    public Response sendAndDiscard(String method, String path, byte[] body, String... headers) {
        return send(
                method,
                path,
                body,
                response -> response.statusCode() == 500
                        ? HttpResponse.BodySubscribers.ofString(StandardCharsets.UTF_8)
                        : HttpResponse.BodySubscribers.replacing(""),
                headers);
    }

    private Response send(
            String method, String path, byte[] body, HttpResponse.BodyHandler<String> reader, String... headers) {
        String type = path.contains("_bulk") || path.contains("_msearch") ? "application/x-ndjson" : "application/json";
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .timeout(timeout)
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (login != null) {
            request.header("Authorization", login.header());
        }
        for (int at = 0; at < headers.length; at += 2) {
            request.setHeader(headers[at], headers[at + 1]);
        }
        try {
            HttpResponse<String> response = http.send(request.build(), reader);
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sends a request and fails if the status is not 2xx. */
    public String text(String method, String path, String body) {
        Response answer = send(method, path, body);
        assertThat(answer.status()).as("%s %s: %s", method, path, answer.text()).isBetween(200, 299);
        return answer.text();
    }

    /** Like {@link #text}, for a response in JSON. */
    public JsonNode ok(String method, String path, String body) {
        return JSON.readTree(text(method, path, body));
    }

    public JsonNode get(String path) {
        return ok("GET", path, "");
    }

    public JsonNode put(String path, String body) {
        return ok("PUT", path, body);
    }

    public JsonNode post(String path, String body) {
        return ok("POST", path, body);
    }

    public JsonNode search(String index, String body) {
        return post("/" + index + "/_search", body);
    }

    /** Sends a bulk request and fails if an item fails. */
    public JsonNode bulk(String path, String ndjson) {
        JsonNode answer = post(path, ndjson);
        assertThat(answer.get("errors").asBoolean())
                .as(answer.toString()
                        .substring(0, Math.min(2000, answer.toString().length())))
                .isFalse();
        return answer;
    }

    /** The sum of the series of one of the node's own metrics. */
    public double metric(String name) {
        return text("GET", "/actuator/prometheus", "")
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }
}
