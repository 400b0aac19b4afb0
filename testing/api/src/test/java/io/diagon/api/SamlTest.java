package io.diagon.api;

import static io.diagon.testing.IdentityProvider.CONSUMER;
import static io.diagon.testing.IdentityProvider.assertion;
import static io.diagon.testing.IdentityProvider.exchange;
import static io.diagon.testing.IdentityProvider.response;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.diagon.coordinator.core.access.resources.SecuritySource;
import io.diagon.testing.IdentityProvider;
import java.io.ByteArrayInputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.security.Signature;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Logins by SAML, with the requests of OpenSearch Dashboards. {@code MutualTlsTest} has a second coordinator. */
class SamlTest extends SecureClusterTest {
    private static final String WHO = "/_plugins/_security/authinfo";
    private static final String TOKEN = API + "authtoken?auth_type=saml";
    private static final String SIGNATURE = "(?s)<Signature .*</Signature>";
    private static final IdentityProvider provider = new IdentityProvider(directory);

    /** Its key is that of the cluster, which must not vouch for users. */
    private static final IdentityProvider other = new IdentityProvider(directory);

    @BeforeEach
    void enable() {
        assertThat(configure(Map.of())).isEqualTo(200);
    }

    @AfterAll
    static void disable() {
        removeAuthenticator("saml");
    }

    private static int configure(Map<String, Object> changes) {
        Map<String, Object> settings = provider.settings();
        settings.put("sp.signature_private_key", other.privateKey());
        settings.putAll(changes);
        return putAuthenticator("saml", settings).statusCode();
    }

    private static Client logIn(String body) {
        return Client.authorized(
                STRANGER.ok("POST", TOKEN, body).path("authorization").asString());
    }

    private static String name(Client user) {
        return user.ok("GET", WHO, "").path("user_name").asString();
    }

    /** Checks the signature of a redirect, and returns its XML. */
    private static String request(String url) throws Exception {
        String[] signed = URI.create(url).getRawQuery().split("&Signature=");
        Function<String, byte[]> decode = text -> Base64.getDecoder().decode(URLDecoder.decode(text, UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initVerify(other.certificate());
        signature.update(signed[0].getBytes(UTF_8));
        assertThat(signature.verify(decode.apply(signed[1]))).isTrue();
        byte[] deflated = decode.apply(signed[0].split("[=&]")[1]);
        return new String(
                new InflaterInputStream(new ByteArrayInputStream(deflated), new Inflater(true)).readAllBytes(), UTF_8);
    }

    @Test
    void dashboardsLogsAUserInAndOut() throws Exception {
        ADMIN.ok("PUT", API + "rolesmapping/readall", "{\"backend_roles\": [\"sales\"]}");
        String challenge = STRANGER.send("GET", WHO + "?auth_type=saml", "")
                .headers()
                .firstValue("WWW-Authenticate")
                .orElseThrow();
        Matcher parts = Pattern.compile("location=\"(https://idp.test/in.*?)\" requestId=\"(.*?)\"")
                .matcher(challenge);
        assertThat(parts.find()).as(challenge).isTrue();
        assertThat(request(parts.group(1))).contains("AuthnRequest", parts.group(2), CONSUMER, "urn:search");

        SecuritySource source = cluster.coordinator().getBean(SecuritySource.class);
        Object cachedRules = source.rules();
        Client ann = logIn(exchange(response(provider.sign(assertion()))));
        assertThat(source.rules()).isSameAs(cachedRules);

        JsonNode user = ann.ok("GET", WHO, "");
        assertThat(user.path("user").asString()).contains("name=ann.lee, backend_roles=[sales, cn=a,o=b]");
        assertThat(request(user.path("sso_logout_url").asString())).contains("LogoutRequest", "ann.lee", "session-7");
        assertThat(ann.status("GET", "/_search", "")).isEqualTo(200);
        assertThat(ann.status("PUT", "/books", "")).isEqualTo(403);
    }

    @Test
    void aProviderMayEncryptAndMayBeginTheLogin() {
        assertThat(name(logIn(exchange(provider.sign(response(other.encrypt(assertion(), true)))))))
                .isEqualTo("ann.lee");
        assertThat(name(logIn(
                        unasked(CONSUMER + "/idpinitiated", "/base/_opendistro/_security/saml/acs/idpinitiated"))))
                .isEqualTo("ann.lee");
    }

    private static String unasked(String recipient, String endpoint) {
        return exchange(provider.sign(response(assertion())
                        .replace("InResponseTo=\"asked\"", "")
                        .replace(CONSUMER, recipient)))
                .replace("\"RequestId\": \"asked\"", "\"acsEndpoint\": \"" + endpoint + '"');
    }

    /** Signatures leave comments out. */
    @Test
    void aCommentDoesNotShortenAName() {
        assertThat(name(logIn(exchange(response(provider.sign(assertion()).replace("ann.lee", "ann<!---->.lee"))))))
                .isEqualTo("ann.lee");
    }

    @Test
    void forgedReplayedExpiredAndWrappedAssertionsLetNobodyIn() {
        String used = provider.sign(assertion());
        logIn(exchange(response(used)));
        String valid = provider.sign(assertion());
        Map<String, String> attacks = new TreeMap<>();
        attacks.put("replayed in a new response", used);
        attacks.put("replayed with encryption", other.encrypt(used, true));
        attacks.put("unsigned", assertion());
        attacks.put("only encrypted", other.encrypt(assertion(), true));
        attacks.put("signed by another key", other.sign(assertion()));
        attacks.put("changed", valid.replace("ann.lee", "admin"));
        attacks.put("expired", signedWith("(Data NotOnOrAfter=\")\\d+", "$12000"));
        attacks.put("expired conditions", signedWith("(Conditions NotOnOrAfter=\")\\d+", "$12000"));
        attacks.put("expired encrypted conditions", other.encrypt(attacks.get("expired conditions"), true));
        attacks.put("not valid yet", other.encrypt(signedWith("(NotBefore=\")\\d+", "$12400"), true));
        attacks.put("older than the stored ids", signedWith("(IssueInstant=\")\\d+", "$12000"));
        attacks.put("of another issuer", signedWith("urn:idp", "urn:other"));
        attacks.put("for another audience", signedWith("urn:search", "urn:other"));
        attacks.put("for any audience", signedWith("<AudienceRestriction>.*</AudienceRestriction>", ""));
        attacks.put("for another recipient", signedWith("dashboards.test", "other.test"));
        attacks.put("for another request", signedWith("asked", "other"));
        attacks.put("with RSA 1.5", other.encrypt(provider.sign(assertion()), false));
        attacks.put(
                "with a transform of the key",
                provider.sign(assertion())
                        .replace(
                                "</KeyInfo>",
                                "<RetrievalMethod><Transforms><Transform Algorithm=\"a\"/>"
                                        + "</Transforms></RetrievalMethod></KeyInfo>"));
        String typed = """
            <a xmlns:i="http://www.w3.org/2001/XMLSchema-instance" xmlns:s="http://www.w3.org/2001/XMLSchema" \
            i:type="s:anyType">""";
        attacks.put("with nested types", signedWith("</AttributeValue>", typed.repeat(3) + "</a>".repeat(3) + "$0"));
        attacks.replaceAll((_, assertion) -> response(assertion));
        attacks.put("with a DOCTYPE", "<!DOCTYPE a SYSTEM \"file:///dev/null\">" + response(valid));
        attacks.put("deep", response("<a>".repeat(10_000) + "</a>".repeat(10_000)));
        wrapped(valid).forEach(response -> attacks.put("wrapped " + attacks.size(), response));
        attacks.replaceAll((_, response) -> exchange(response));
        attacks.put("as if unasked", exchange(response(valid)).replace("\"asked\"", "null"));
        attacks.put("through another service", unasked("https://other.test/acs", "https://other.test/acs"));

        Map<String, CompletableFuture<HttpResponse<String>>> answers = new TreeMap<>();
        attacks.forEach((name, body) -> answers.put(
                name,
                CompletableFuture.supplyAsync(() -> STRANGER.send("POST", TOKEN, body), Thread::startVirtualThread)));

        assertThat(answers.keySet())
                .filteredOn(name -> answers.get(name).join().statusCode() != 401)
                .isEmpty();
        assertThat(answers.values().stream().map(answer -> answer.join().body()).distinct())
                .hasSize(1);
        assertThat(name(logIn(exchange(response(other.encrypt(valid, true)))))).isEqualTo("ann.lee");
    }

    private static String signedWith(String pattern, String replacement) {
        return provider.sign(assertion().replaceFirst(pattern, replacement));
    }

    /**
     * A signed element stays intact somewhere, beside a forged one (Somorovsky and others, "On Breaking SAML", 2012).
     */
    private static List<String> wrapped(String valid) {
        String forged = assertion().replace("ann.lee", "admin");
        String sameId = valid.replace("ann.lee", "admin");
        String whole = provider.sign(response(assertion()));
        String empty = provider.sign(response(""));
        BinaryOperator<String> inSignature = (xml, hidden) ->
                xml.replace("</Signature>", "<Object>" + hidden.replaceFirst(SIGNATURE, "") + "</Object></Signature>");
        BinaryOperator<String> inExtensions = (xml, hidden) -> xml.replace(
                "<p:Status>", "<p:Extensions><x xmlns=\"urn:x\">" + hidden + "</x></p:Extensions><p:Status>");
        return List.of(
                response(forged + valid),
                response(valid + forged),
                response(other.encrypt(forged, true) + valid),
                response(other.encrypt(forged + valid, true)),
                response(forged.replace("</Conditions>", "</Conditions><Advice>" + valid + "</Advice>")),
                response(inSignature.apply(sameId, valid)),
                inExtensions.apply(response(sameId), valid.replaceFirst(SIGNATURE, "")),
                inExtensions.apply(response(forged), empty),
                inSignature.apply(whole.replace("ann.lee", "admin"), whole),
                inSignature.apply(empty, forged),
                inSignature.apply(empty.replace("</p:Status>", "</p:Status>" + forged), empty));
    }

    @Test
    @Tag("full")
    void metadataComesFromAUrlAndANewExchangeKeyEndsAllSessions() throws Exception {
        Client before = logIn(exchange(response(provider.sign(assertion()))));
        assertThat(name(before)).isEqualTo("ann.lee");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", call -> {
            call.sendResponseHeaders(200, 0);
            call.getResponseBody().write(("\uFEFF" + provider.settings().get("idp.metadata_content")).getBytes(UTF_8));
            call.close();
        });
        server.start();
        try {
            configure(Map.of(
                    "idp.metadata_content",
                    "",
                    "idp.metadata_url",
                    "http://127.0.0.1:" + server.getAddress().getPort(),
                    "exchange_key",
                    "new",
                    "subject_key",
                    "mail",
                    "roles_separator",
                    ",",
                    "jwt.expiry",
                    "SESSION+1"));
            Client ann = logIn(
                    exchange(response(signedWith("SessionIndex", "SessionNotOnOrAfter=\"2400-01-01T00:00:00Z\" $0"))));

            assertThat(ann.ok("GET", WHO, "").path("user").asString())
                    .contains("name=ann@example.com, backend_roles=[sales, cn=a, o=b]");
            assertThat(SignedJWT.parse(ann.headers().getLast().split(" ")[1])
                            .getJWTClaimsSet()
                            .getExpirationTime()
                            .toInstant())
                    .isEqualTo("2400-01-01T00:01:00Z");
            assertThat(before.status("GET", WHO, "")).isEqualTo(401);
        } finally {
            server.stop(0);
        }

        // A new worker verifies with the metadata that the front has kept.
        assertThat(WorkerVisibilityTest.workers()).isNotEmpty().allMatch(ProcessHandle::destroyForcibly);
        assertThat(name(logIn(exchange(
                        response(signedWith("SessionIndex", "SessionNotOnOrAfter=\"2400-01-01T00:00:00Z\" $0"))))))
                .isEqualTo("ann@example.com");
    }

    @Test
    void unsafeAndWrongSettingsAreRefused() {
        assertThat(Stream.<Map<String, Object>>of(
                        Map.of("idp.metadata_content", "", "idp.metadata_url", "http://idp.test"),
                        Map.of(
                                "idp.metadata_content",
                                provider.settings()
                                        .get("idp.metadata_content")
                                        .toString()
                                        .replace("signing", "encryption")),
                        Map.of("idp.entity_id", "urn:other"),
                        Map.of("validator.strict", false),
                        Map.of("jwt.expiry", "never"),
                        Map.of("kibana_url", "dashboards")))
                .map(SamlTest::configure)
                .containsOnly(400);
    }
}
