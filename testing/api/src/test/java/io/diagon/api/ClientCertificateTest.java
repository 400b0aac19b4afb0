package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.testing.Certificates;
import io.diagon.testing.Tools;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Logins by client certificate. */
class ClientCertificateTest extends SecureClusterTest {
    private static final SSLContext ANN = issue("clients/ca", "clientAuth", "/OU=sales/OU=a,OU=b/CN=ann");

    @AfterAll
    static void disable() {
        removeAuthenticator("clientcert");
    }

    /** The client sends this certificate whichever authorities the server asks for. */
    private static SSLContext issue(String authority, String usage, String subject) {
        try {
            Path own = Files.createTempDirectory(directory, "client");
            Tools.run(Map.of(), List.of("""
                openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes
                -keyout %1$s/key -out %1$s/crt -CA %2$s/tls.crt -CAkey %2$s/tls.key -subj %4$s
                -addext subjectAltName=critical,email:ann@other.test,email:ann@example.com
                -addext extendedKeyUsage=%3$s""".formatted(own, directory.resolve(authority), usage, subject)
                    .split("\\s")));
            AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
            keys.updateIdentityCredentials(
                    own.resolve("crt").toFile(), own.resolve("key").toFile());
            return Certificates.trusting(directory, keys);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Each request has a new connection, which may resume the TLS session. */
    private static String get(SSLContext tls, String endpoint, String... authorization) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(URL + "/_plugins/_security/" + endpoint));
        Stream.of(authorization).forEach(header -> request.header("Authorization", header));
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void aCertificateGivesTheNameAndTheBackendRoles() throws Exception {
        String subject = "CN=ann,OU=a\\,OU\\=b,OU=sales";
        ADMIN.ok("PUT", API + "rolesmapping/readall", "{\"backend_roles\": [\"sales\"]}");
        putAuthenticator("clientcert", Map.of());
        assertThat(JSON.readTree(get(ANN, "whoami")).path("dn").asString()).isEqualTo(subject);
        assertThat(JSON.readTree(get(ANN, "authinfo")).path("user_name").asString())
                .isEqualTo(subject);

        putAuthenticator("clientcert", Map.of("username_attribute", "cn", "roles_attribute", "ou"));
        assertThat(get(ANN, "authinfo")).contains("name=ann, backend_roles=[a,OU=b, sales]", "[\"readall\"]");
        assertThat(get(ANN, "sslinfo?show_dn")).contains("TLSv1.3", "[\"CN=ann,", "ssl_provider_http");
        assertThat(get(ANN, "api/roles")).contains("no permissions");
        assertThat(get(ANN, "authinfo", LOGIN.header())).contains("name=admin");

        putAuthenticator("clientcert", Map.of("username_attribute", "san:rfc822Name:*@Example.com"));
        assertThat(get(ANN, "authinfo")).contains("name=ann@example.com,");
    }

    /** Programs in Go put all units into one part of the subject. */
    @Test
    void allValuesOfTheSubjectAreReadExactly() throws Exception {
        putAuthenticator("clientcert", Map.of("username_attribute", "cn", "roles_attribute", "ou"));

        assertThat(get(issue("clients/ca", "clientAuth", "/OU=a+OU=b/CN=\"admin\""), "authinfo"))
                .contains("name=\\\"admin\\\", backend_roles=[a, b]");
        assertThat(get(issue("clients/ca", "clientAuth", "/OU=a+title=x/CN=\"admin\"+title=x"), "authinfo"))
                .contains("name=\\\"admin\\\", backend_roles=[a]");
        assertThat(get(issue("clients/ca", "clientAuth", "/"), "authinfo")).contains("Unauthorized");
    }

    @Test
    void otherCertificatesLetNobodyIn() throws Exception {
        putAuthenticator("clientcert", Map.of());
        assertThatThrownBy(() -> get(issue("ca", "clientAuth", "/CN=ann"), "authinfo"))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> get(issue("clients/ca", "serverAuth", "/CN=ann"), "authinfo"))
                .isInstanceOf(IOException.class);

        removeAuthenticator("clientcert");
        assertThat(get(ANN, "authinfo")).contains("Unauthorized");
        putAuthenticator("clientcert", Map.of("skip_users", "CN=ann,*"));
        assertThat(get(ANN, "authinfo")).contains("Unauthorized");
    }
}
