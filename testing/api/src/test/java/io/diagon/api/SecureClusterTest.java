package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.standalone.StandaloneApplication;
import io.diagon.testing.Certificates;
import io.diagon.testing.ClusterContents;
import io.diagon.testing.Poll;
import io.diagon.testing.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Base of tests that share a cluster with security. A class finds it without indices, and with the built-in users and
 * roles.
 */
abstract class SecureClusterTest {
    static final String API = "/_plugins/_security/api/";
    static final String PASSWORD = "correct horse";
    static final Client ADMIN = Client.basic("admin", PASSWORD);
    static final Client STRANGER = new Client(List.of());

    static final JsonMapper JSON = JsonMapper.builder().build();

    static final StandaloneCluster addresses = StandaloneCluster.untilExit();
    static final Path directory = addresses.directory().resolve("security");
    static final StandaloneApplication cluster = start();

    static final String URL = "https://127.0.0.1:" + addresses.ports().getFirst();
    static final RestClient.Login LOGIN = new RestClient.Login(Certificates.trusting(directory), "admin", PASSWORD);

    private static final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(LOGIN.tls())
            .build();

    private static StandaloneApplication start() {
        Certificates.issue(directory);
        Certificates.issue(directory.resolve("clients"));
        try {
            return StandaloneApplication.start(addresses.arguments(
                    "--diagon.security.enabled=true",
                    "--diagon.security.transport.directory=" + directory.resolve("standalone"),
                    "--diagon.security.admin.password-file="
                            + Files.writeString(directory.resolve("password"), PASSWORD),
                    "--diagon.security.audit.file=" + directory.resolve("audit.json"),
                    "--diagon.security.http.client-authorities=" + directory.resolve("clients/ca/ca.crt"),
                    "--reindex.remote.whitelist=127.0.0.1:*",
                    "--diagon.remote-clusters.self.urls=https://127.0.0.1:"
                            + addresses.ports().getFirst(),
                    "--diagon.remote-clusters.self.token-file=" + directory.resolve("token"),
                    "--diagon.remote-clusters.self.certificate-authorities=" + directory.resolve("ca/ca.crt"),
                    "--reindex.ssl.certificate_authorities=" + directory.resolve("ca/ca.crt"),
                    "--diagon.security.trusted-proxies=127.0.0.1/32",
                    "--coordinator.diagon.security.metrics-port="
                            + addresses.ports().get(6)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @BeforeAll
    static void borrowCluster() {
        Poll.until("the user admin exists", () -> ADMIN.status("GET", "/", "") == 200);
        ADMIN.ok("GET", "/_cluster/health?wait_for_nodes=3", "");
    }

    @AfterAll
    static void returnCluster() {
        ClusterContents.delete(new RestClient(URL, LOGIN));
        for (String kind : List.of("internalusers", "rolesmapping", "roles", "actiongroups", "tenants")) {
            ADMIN.ok("GET", API + kind, "").forEachEntry((name, resource) -> {
                if (!name.equals("admin") && !resource.path("reserved").asBoolean(false)) {
                    ADMIN.ok("DELETE", API + kind + "/" + name, "");
                }
            });
        }
    }

    /** Creates a user with a role of the same name. */
    static Client user(String name, String role) {
        ADMIN.ok("PUT", API + "roles/" + name, role);
        ADMIN.ok("PUT", API + "internalusers/" + name, """
            {"password": "%s", "opendistro_security_roles": ["%s"]}""".formatted(PASSWORD, name));
        return Client.basic(name, PASSWORD);
    }

    /** Adds or replaces a domain of logins that needs no backend. Returns the response. */
    static HttpResponse<String> putAuthenticator(String type, Map<String, ?> config) {
        String json = JSON.writeValueAsString(config);
        return ADMIN.send("PATCH", API + "securityconfig", """
            [{"op": "add", "path": "/config/dynamic/authc/%1$s", "value": {"authentication_backend": {"type": "noop"},
              "http_authenticator": {"type": "%1$s", "config": %2$s}}}]""".formatted(type, json));
    }

    static void removeAuthenticator(String type) {
        ADMIN.ok("PATCH", API + "securityconfig", """
            [{"op": "remove", "path": "/config/dynamic/authc/%s"}]""".formatted(type));
    }

    /** @param headers alternating names and values */
    record Client(List<String> headers) {
        static Client basic(String name, String password) {
            return authorized("Basic " + Base64.getEncoder().encodeToString((name + ':' + password).getBytes(UTF_8)));
        }

        static Client authorized(String credentials) {
            return new Client(List.of("Authorization", credentials));
        }

        Client with(String header, String value) {
            return new Client(
                    Stream.concat(headers.stream(), Stream.of(header, value)).toList());
        }

        HttpResponse<String> send(String method, String path, String body) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(URL + path))
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
            if (!headers.isEmpty()) {
                request.headers(headers.toArray(String[]::new));
            }
            try {
                return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        int status(String method, String path, String body) {
            return send(method, path, body).statusCode();
        }

        /** Sends a request and requires a success status. */
        JsonNode ok(String method, String path, String body) {
            HttpResponse<String> response = send(method, path, body);
            assertThat(response.statusCode())
                    .as("%s %s: %s", method, path, response.body())
                    .isBetween(200, 299);
            return JSON.readTree(response.body());
        }
    }
}
