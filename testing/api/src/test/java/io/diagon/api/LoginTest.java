package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.diagon.coordinator.api.security.Passwords;
import io.diagon.coordinator.core.access.resources.Resource.AuditFilter;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.RestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import tools.jackson.databind.JsonNode;

/**
 * Passwords, API tokens and JSON Web Tokens; the API that manages them; and the audit log.
 *
 * <p>The file has over 400 lines, because its cases share the secure cluster and its helpers for users.
 */
class LoginTest extends SecureClusterTest {
    private static final String WHO = "/_plugins/_security/authinfo";

    /** Refusals are delayed, so the requests run side by side. */
    private static List<Integer> statuses(Stream<Client> clients) {
        return clients
                .map(client ->
                        CompletableFuture.supplyAsync(() -> client.status("GET", WHO, ""), Thread::startVirtualThread))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static Client from(String address, Client client) {
        return client.with("X-Forwarded-For", address);
    }

    @Test
    void partsOfTheWrongTypeAreRefused() {
        assertThat(ADMIN.status("PUT", API + "audit/config", "{\"audit\": 3}")).isEqualTo(400);
        assertThat(ADMIN.status("PATCH", API + "roles", "[{\"op\": \"add\", \"path\": \"/new\", \"value\": null}]"))
                .isEqualTo(400);
    }

    @Test
    void aFloodOfWrongPasswordsSparesAConnectionThatHasLoggedIn() throws IOException {
        String request = "HEAD / HTTP/1.1\r\nX-Forwarded-For: 10.9.9.9\r\nAuthorization: %s\r\n\r\n"
                .formatted(ADMIN.headers().getLast());
        try (Socket socket = LOGIN.tls()
                .getSocketFactory()
                .createSocket("127.0.0.1", addresses.ports().getFirst())) {
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String hash = BCrypt.hashpw(PASSWORD, BCrypt.gensalt(4));
            for (int round = 0; round < 2; round++) {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                assertThat(lines.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .startsWith("HTTP/1.1 200 OK");
                for (int i = 0; i < 30; i++) {
                    var _ = cluster.coordinator().getBean(Passwords.class).check("10.9.9.9", "admin", "a" + i, hash);
                }
            }
        }
    }

    @Test
    void wrongCredentialsGetAChallenge() {
        HttpResponse<String> response = STRANGER.send("GET", "/", "");
        assertThat(response.headers().firstValue("WWW-Authenticate")).hasValue("Basic realm=\"Diagon Search\"");
        assertThat(statuses(Stream.concat(
                                Stream.of(Client.basic("admin", "wrong password"), Client.basic("absent", PASSWORD)),
                                Stream.of(
                                                "Basic",
                                                "Basic !",
                                                "Basic YQ==",
                                                "Bearer a.b.c",
                                                "ApiKey os_x",
                                                "Node 99999999999999.00",
                                                "Digest x")
                                        .map(Client::authorized))
                        .map(client -> from("10.0.0.1", client))))
                .containsOnly(401);
    }

    @Test
    void healthAndWhoamiNeedNoLoginAndOpenNothingElse() {
        assertThat(STRANGER.ok("GET", "/_plugins/_security/health?mode=strict", "")
                        .path("status")
                        .asString())
                .isEqualTo("UP");
        assertThat(STRANGER.ok("POST", "/_plugins/_security/whoami", "")
                        .path("dn")
                        .isNull())
                .isTrue();
        assertThat(Stream.of("/_plugins/_security/health/../api/roles", "/_search?q=/_plugins/_security/health"))
                .allMatch(path -> STRANGER.status("GET", path, "") == 401);
        assertThat(STRANGER.status("POST", "/_plugins/_security/health", " ".repeat(300_000)))
                .isEqualTo(413);
    }

    @Test
    void aRequestForAnotherUserDoesNotRunAsItsSender() {
        assertThat(ADMIN.with("opendistro_security_impersonate_as", "ann").status("GET", "/_search", ""))
                .isEqualTo(403);
    }

    @Test
    void theNamesAndGroupsOfOpenSearchWork() {
        Client user = user("CN=a,O=b", "{}");
        ADMIN.ok("PUT", API + "roles/team:a", """
            {"index_permissions": [{"index_patterns": ["a*"], "allowed_actions": ["manage_data_streams"]}]}""");
        ADMIN.ok("PUT", API + "rolesmapping/team:a", "{\"users\": [\"CN=a,O=b\"]}");
        user.ok("GET", "/_data_stream/a*", "");
    }

    private RestClient metricsClient() {
        return new RestClient("http://127.0.0.1:" + addresses.ports().get(6));
    }

    @Test
    void plainTextPortsHaveOnlyProbesAndMetrics() throws Exception {
        RestClient metrics = metricsClient();
        assertThat(metrics.text("GET", "/actuator/opensearch", "")).contains("opensearch_cluster_status");
        assertThat(metrics.text("GET", "/actuator/prometheus", ""))
                .contains("diagon_certificate_expiry_timestamp_seconds");
        assertThat(metrics.send("GET", "/_search", "").status()).isEqualTo(404);
        assertThat(metrics.send("GET", "/actuator/env", "").status()).isEqualTo(404);
        assertThat(new RestClient(addresses.master())
                        .send("GET", "/cluster/state", "")
                        .status())
                .isEqualTo(404);
        assertThatThrownBy(() -> new RestClient(addresses.coordinator()).get("/"))
                .hasCauseInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({"90, 200", "110, 400"})
    void bothPortsLimitTheNumberOfHeaders(int count, int status) {
        String[] headers = IntStream.range(0, 2 * count).mapToObj(i -> "h" + i).toArray(String[]::new);
        RestClient metrics = metricsClient();
        Client client = new Client(
                Stream.concat(ADMIN.headers().stream(), Stream.of(headers)).toList());

        assertThat(client.status("GET", "/", "")).isEqualTo(status);
        assertThat(metrics.send("GET", "/actuator/health/liveness", "", headers).status() == 200)
                .isEqualTo(status == 200);
    }

    @Test
    void abandonedScrapesLeaveRoomForTheNext() throws IOException {
        int port = addresses.ports().get(6);
        for (int i = 0; i < 30; i++) {
            try (Socket scrape = new Socket("127.0.0.1", port)) {
                scrape.getOutputStream()
                        .write("GET /actuator/prometheus HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            }
        }
        RestClient metrics = metricsClient();

        Poll.until(
                "a scrape passes",
                () -> metrics.send("GET", "/actuator/prometheus", "").status() == 200);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, 401", "DELETE PUT, 401", "PUT, 200"})
    void aDeletedUserCannotFinishARequest(String changes, String status) throws IOException {
        Client slow = user(
                "slow", "{\"index_permissions\": [{\"index_patterns\": [\"x*\"], \"allowed_actions\": [\"read\"]}]}");
        String head = "POST /x*/_search HTTP/1.1\r\nAuthorization: %s\r\nContent-Type: application/json\r\n"
                + "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n";
        try (Socket socket = LOGIN.tls()
                .getSocketFactory()
                .createSocket("127.0.0.1", addresses.ports().getFirst())) {
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            socket.getOutputStream()
                    .write(head.formatted(slow.headers().getLast()).getBytes(StandardCharsets.UTF_8));
            assertThat(List.of(lines.readLine(), lines.readLine())).containsExactly("HTTP/1.1 100 Continue", "");

            String account = "{\"password\": \"another long password\", \"opendistro_security_roles\": [\"readall\"]}";
            for (String method : changes.split(" ")) {
                ADMIN.ok(method, API + "internalusers/slow", method.equals("PUT") ? account : "");
            }
            socket.getOutputStream().write("{}".getBytes(StandardCharsets.UTF_8));

            assertThat(lines.readLine()).contains(status);
        }
    }

    @Test
    void changesOfAUserApplyToTheNextRequest() {
        Client old = from("10.0.0.2", user("changing", "{}"));
        assertThat(old.status("GET", "/", "")).isEqualTo(403);
        ADMIN.ok(
                "PATCH",
                API + "internalusers/changing",
                "[{\"op\": \"add\", \"path\": \"/backend_roles/-\", \"value\": \"ops\"}]");
        ADMIN.ok("PUT", API + "rolesmapping/readall_and_monitor", "{\"backend_roles\": [\"ops\"]}");
        old.ok("GET", "/", "");
        String change = "{\"current_password\": \"%s\", \"password\": \"battery staple\"}";
        assertThat(old.status("PUT", API + "account", change.formatted("wrong password")))
                .isEqualTo(400);
        old.ok("PUT", API + "account", change.formatted(PASSWORD));
        assertThat(old.status("GET", "/", "")).isEqualTo(401);
        Client renewed = from("10.0.0.2", Client.basic("changing", "battery staple"));
        renewed.ok("GET", "/", "");
        assertThat(ADMIN.ok("GET", API + "internalusers", "").findValuesAsString("hash"))
                .containsOnly("");
        ADMIN.ok("DELETE", API + "internalusers/changing", "");
        assertThat(renewed.status("GET", "/", "")).isEqualTo(401);
    }

    @Test
    @Tag("full")
    void guessingDoesNotBlockTheName() {
        Client victim = user("victim", "{}");
        victim.ok("GET", WHO, "");
        from("10.0.0.3", ADMIN).ok("GET", WHO, "");
        assertThat(statuses(IntStream.range(0, 10)
                        .mapToObj(i -> from("10.0.0.3", Client.basic("victim", "guess " + i)))))
                .containsOnly(401);
        assertThat(statuses(Stream.of(
                        from("10.0.0.3", victim),
                        from("1.2.3.4, 10.0.0.3", victim),
                        from("10.0.0.4", victim),
                        from("10.0.0.3", ADMIN))))
                .containsExactly(200, 200, 200, 200);
    }

    @Test
    void guessingDoesNotKeepOtherUsersOfTheAddressOut() {
        Client newcomer = user("newcomer", "{}");

        assertThat(statuses(Stream.concat(
                                IntStream.range(0, 30).mapToObj(i -> Client.basic("nobody" + i, "guess")),
                                Stream.of(newcomer))
                        .map(client -> from("10.0.0.6", client))))
                .doesNotContain(429)
                .endsWith(200);
    }

    @Test
    void theAuditLogNamesTheIndicesOfALongPath() {
        ADMIN.ok("PUT", "/audited-index", "");
        from("10.0.0.7", ADMIN).ok("DELETE", "/" + "none*,".repeat(100) + "audited-ind*", "");

        Poll.until(
                "the log has the index",
                () -> Repository.read(directory.resolve("audit.json"))
                        .lines()
                        .anyMatch(line -> line.contains("10.0.0.7") && line.contains("[\"audited-index\"]")));
    }

    @Test
    void theAuditLogLeavesOutIgnoredUsers() {
        String ignore = "[{\"op\": \"replace\", \"path\": \"/config/audit/ignore_users\", \"value\": [%s]}]";
        Client quiet = from("10.0.0.8", user("quiet", "{}"));
        ADMIN.ok("PATCH", API + "audit", ignore.formatted("\"qui*\""));
        quiet.send("DELETE", "/left-out", "");
        ADMIN.ok("PATCH", API + "audit", ignore.formatted(""));
        quiet.send("DELETE", "/logged", "");

        Poll.until(
                "the log has the event",
                () -> Repository.read(directory.resolve("audit.json")).contains("/logged"));
        assertThat(Repository.read(directory.resolve("audit.json"))).doesNotContain("/left-out");
        assertThat(ADMIN.status("PUT", API + "audit/config", "{\"audit\": {\"enable_transport\": true}}"))
                .isEqualTo(409);
        assertThat(ADMIN.status("PUT", API + "audit/config", "{\"audit\": {\"disabled_rest_categories\": [\"X\"]}}"))
                .isEqualTo(400);
    }

    @Test
    void theAuditLogCanLeaveOutResolvedIndices() {
        ADMIN.ok("PUT", API + "audit/config", """
            {"audit": {"resolve_indices": false, "disabled_transport_categories": ["AUTHENTICATED"]}}""");
        assertThat(ADMIN.ok("GET", API + "audit", "").toString())
                .contains("\"resolve_indices\":false", "[\"AUTHENTICATED\"]");
        ADMIN.ok("PUT", "/unresolved", "");
        ADMIN.ok("DELETE", "/unresolv*", "");

        Poll.until(
                "the log has the event",
                () -> Repository.read(directory.resolve("audit.json")).contains("/unresolv*"));
        ADMIN.ok("PUT", API + "audit/config", "{}");
        assertThat(Repository.read(directory.resolve("audit.json"))).doesNotContain("[\"unresolved\"]");
        assertThat(ResourceKind.toJson(AuditFilter.NONE).members())
                .as("the members that version 1.0 knows")
                .hasSize(5);
    }

    @Test
    void anApiTokenHasItsOwnPermissionsUntilItIsRevoked() {
        JsonNode created = ADMIN.ok(
                "POST", API + "apitokens", "{\"name\": \"probe\", \"cluster_permissions\": [\"cluster_monitor\"]}");
        Client token = Client.authorized("ApiKey " + created.get("token").asString());
        token.ok("GET", "/_cluster/health", "");
        assertThat(token.status("GET", "/_search", "")).isEqualTo(403);
        assertThat(ADMIN.ok("GET", API + "apitokens", "").toString())
                .contains("probe")
                .doesNotContain(created.get("token").asString());
        ADMIN.ok("DELETE", API + "apitokens/" + created.get("id").asString(), "");
        assertThat(token.status("GET", "/_cluster/health", "")).isEqualTo(401);
    }

    @Test
    void aJwtNeedsTheSignatureAndTheClaimsOfItsIssuer() throws Exception {
        RSAKey key = new RSAKeyGenerator(2048).keyID("k").generate();
        HttpServer provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        String url = "http://127.0.0.1:" + provider.getAddress().getPort();
        provider.createContext("/", exchange -> {
            byte[] body = (exchange.getRequestURI().getPath().equals("/keys")
                            ? new JWKSet(key).toString()
                            : "{\"jwks_uri\": \"" + url + "/keys\"}")
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        provider.start();
        try {
            ADMIN.ok("PUT", API + "rolesmapping/readall", "{\"backend_roles\": [\"analyst\"]}");
            byte[] publicKey = key.toPublicKey().getEncoded();
            for (String source : List.of(
                    "\"openid_connect_url\": \"" + url + "/.well-known/openid-configuration\"",
                    "\"signing_key\": \"" + Base64.getEncoder().encodeToString(publicKey) + '"')) {
                ADMIN.ok("PATCH", API + "securityconfig", """
                    [{"op": "add", "path": "/config/dynamic/authc/sso", \
                    "value": {"authentication_backend": {"type": "noop"},
                      "http_authenticator": {"type": "jwt", "config": {%s, "roles_key": "groups", \
                    "required_audience": "search"}}}}]""".formatted(source));
                JWSSigner signer = new RSASSASigner(key);
                JsonNode user = bearer(JWSAlgorithm.RS256, signer, claims()).ok("GET", WHO, "");
                assertThat(user.get("user_name") + " " + user.get("roles")).isEqualTo("\"admin\" [\"readall\"]");
                assertThat(statuses(Stream.of(
                                bearer(JWSAlgorithm.RS256, signer, claims().audience("other")),
                                bearer(
                                        JWSAlgorithm.RS256,
                                        signer,
                                        claims().expirationTime(
                                                        Date.from(Instant.now().minusSeconds(3600)))),
                                bearer(
                                        JWSAlgorithm.RS256,
                                        new RSASSASigner(new RSAKeyGenerator(2048).generate()),
                                        claims()),
                                bearer(JWSAlgorithm.HS256, new MACSigner(publicKey), claims()),
                                Client.authorized("Bearer " + new PlainJWT(claims().build()).serialize()))))
                        .containsOnly(401);
            }
        } finally {
            provider.stop(0);
        }
    }

    /** The name is that of an internal user, whose roles the token must not get. */
    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .subject("admin")
                .audience("search")
                .claim("groups", List.of("analyst"))
                .expirationTime(Date.from(Instant.now().plusSeconds(3600)));
    }

    private static Client bearer(JWSAlgorithm algorithm, JWSSigner signer, JWTClaimsSet.Builder claims)
            throws Exception {
        SignedJWT token =
                new SignedJWT(new JWSHeader.Builder(algorithm).keyID("k").build(), claims.build());
        token.sign(signer);
        return Client.authorized("Bearer " + token.serialize());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        roles/all_access | 403 | reserved           | {}
        roles/r          | 400 | dsl                | {"index_permissions": [{"dsl": "{}"}]}
        roles/r          | 400 | nonsense           | {"index_permissions": [{"dls": "{\\"nonsense\\": {}}"}]}
        rolesmapping/r   | 404 | not found          | {}
        internalusers/u  | 400 | password           | {"password": "short"}
        internalusers/u  | 400 | password           | {}
        securityconfig/config | 400 | ldap          \
        | {"dynamic": {"authc": {"a": {"http_authenticator": {"type": "basic"}, \
        "authentication_backend": {"type": "ldap"}}}}}
        """)
    void aRuleThatWouldNotBeEnforcedIsRefused(String path, int status, String reason, String body) {
        HttpResponse<String> response = ADMIN.send("PUT", API + path, body);
        assertThat(response.body()).contains(reason);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @Test
    void allClusterPermissionsDoNotManageUsers() {
        assertThat(user("operator", "{\"cluster_permissions\": [\"*\"]}").status("PUT", API + "roles/operator", "{}"))
                .isEqualTo(403);
    }

    @Test
    void aFormOfAnotherWebSiteIsRefused() {
        assertThat(ADMIN.with("Sec-Fetch-Site", "cross-site").status("POST", "/_refresh", ""))
                .isEqualTo(403);
    }

    @Test
    void theAuditLogTellsWhoDidWhatFromWhere() {
        Client audited = from(
                "10.0.0.5",
                user(
                        "audited",
                        "{\"index_permissions\": [{\"index_patterns\": [\"own\"], \"allowed_actions\": [\"*\"]}]}"));
        audited.ok("PUT", "/own", "");
        audited.ok("GET", "/own/_search", "");
        audited.send("DELETE", "/other?pretty", "");
        from("10.0.0.5", Client.basic("audited", "wrong password")).send("GET", "/", "");
        Poll.until("the log has the events", () -> events().size() >= 3);
        assertThat(events())
                .containsExactly(
                        "GRANTED_PRIVILEGES audited PUT /own 200",
                        "MISSING_PRIVILEGES audited DELETE /other 403",
                        "FAILED_LOGIN audited GET / 401");
    }

    private static List<String> events() {
        try {
            String log = Files.readString(directory.resolve("audit.json"));
            assertThat(log).doesNotContain(PASSWORD, "wrong password");
            return log.lines()
                    .map(JSON::readTree)
                    .filter(event ->
                            event.get("audit_request_remote_address").asString().equals("10.0.0.5"))
                    .map(event -> String.join(
                            " ",
                            Stream.of(
                                            "category",
                                            "request_effective_user",
                                            "rest_request_method",
                                            "rest_request_path",
                                            "rest_response_status")
                                    .map(name -> event.get("audit_" + name).asString())
                                    .toList()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
