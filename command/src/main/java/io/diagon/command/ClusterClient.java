package io.diagon.command;

import io.diagon.client.RemoteCluster;
import io.diagon.client.Tls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The REST API of the cluster at {@code --url}, or else of the node in {@code --dir}. Only that node gets the password
 * from its directory.
 */
final class ClusterClient {
    @Mixin
    NodeDirectory directory = new NodeDirectory();

    @Option(
            names = "--url",
            paramLabel = "URL",
            defaultValue = "${env:DIAGON_URL}",
            description = "Of a coordinator. Default: DIAGON_URL, or the node of --dir")
    @Nullable
    String url;

    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME:PASSWORD",
            defaultValue = "${env:DIAGON_USER}",
            description = "Default: DIAGON_USER, or admin of the node of --dir")
    @Nullable
    String login;

    @Option(names = "--cacert", paramLabel = "FILE", description = "The certificate authority of the cluster, in PEM.")
    @Nullable
    Path authority;

    /** Null: requests wait as long as the cluster works on them. */
    @Nullable
    Duration timeout;

    private @Nullable HttpClient http;

    /** Returns a response of any status. */
    HttpResponse<String> send(String method, String path, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        return send(method, path, body, HttpResponse.BodyHandlers.ofString());
    }

    <T> HttpResponse<T> send(
            String method, String path, HttpRequest.BodyPublisher body, HttpResponse.BodyHandler<T> reader)
            throws IOException, InterruptedException {
        String base = base();
        boolean usesDirectory = url == null && directory.isSecure();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + RemoteCluster.escapePath(path)))
                .header("Content-Type", "application/json")
                .method(method, body);
        String user = login == null && usesDirectory
                ? "admin:" + Files.readString(directory.adminPassword()).strip()
                : login;
        if (user != null) {
            request.header("Authorization", RemoteCluster.basicLogin(user));
        }
        if (timeout != null) {
            request.timeout(timeout);
        }
        if (http == null) {
            Path trusted =
                    authority == null && usesDirectory ? directory.security().resolve("ca/ca.crt") : authority;
            http = RemoteCluster.connect(Tls.trusting(Stream.ofNullable(trusted).toList()), Duration.ofSeconds(10));
        }
        try {
            return http.send(request.build(), reader);
        } catch (IOException failure) {
            throw new CommandFailure(
                    "no answer from [" + base + "]: "
                            + Objects.requireNonNullElse(failure.getMessage(), "cannot connect"),
                    failure);
        }
    }

    private String base() throws IOException {
        if (url != null && !url.matches("https?://.+")) {
            throw new CommandFailure("--url must begin with http:// or https://");
        }
        return url != null
                ? url.replaceFirst("/+$", "")
                : directory
                        .lastLaunch()
                        .filter(launch -> launch.role().services().contains(Role.COORDINATOR))
                        .map(directory::url)
                        .orElseThrow(() -> new CommandFailure(
                                "give --url, because no coordinator was started in [" + directory.path() + "]"));
    }

    /** @throws CommandFailure with the reason of the cluster, unless the request succeeds */
    String text(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, HttpRequest.BodyPublishers.ofString(body));
        if (response.statusCode() >= 300) {
            throw failure(response.statusCode(), response.body());
        }
        return response.body();
    }

    static CommandFailure failure(int status, String body) {
        return new CommandFailure("status " + status + ": "
                + (body.startsWith("{")
                        ? JsonMapper.shared().readTree(body).at("/error/reason").asString(body)
                        : body));
    }

    JsonNode json(String method, String path, String body) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(text(method, path, body));
    }
}
