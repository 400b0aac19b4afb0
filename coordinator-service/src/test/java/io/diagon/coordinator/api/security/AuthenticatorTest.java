package io.diagon.coordinator.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.protocol.security.SecurityState;
import io.diagon.testing.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.pem.PemContent;

class AuthenticatorTest {
    @Test
    void aLoginEndsWithItsCertificateAlthoughTheConnectionStays(@TempDir Path directory) throws IOException {
        Certificates.issue(directory);
        X509Certificate certificate = PemContent.load(directory.resolve("master/tls.crt"))
                .getCertificates()
                .getFirst();
        AuthenticationConfig config = new AuthenticationConfig(ResourceKind.parse("""
            {"authc": {"a": {"http_authenticator": {"type": "basic"}},
              "b": {"http_authenticator": {"type": "clientcert"}, "authentication_backend": {"type": "noop"}}}}"""));
        SecuritySnapshot known = new SecuritySnapshot(SecurityState.newBuilder()
                .setVersion(1)
                .setSecret(ByteString.copyFromUtf8("secret"))
                .addResources(ResourceKind.CONFIG.change(SecuritySnapshot.CONFIG, config))
                .build());
        AtomicLong now = new AtomicLong(certificate.getNotAfter().toInstant().toEpochMilli() - 1);
        try (Passwords passwords = new Passwords(System::nanoTime);
                Authenticator logins = new Authenticator(() -> known, passwords, now::get)) {
            assertThat(logins.authenticate(certificate, "").join().name()).startsWith("CN=master");
            now.addAndGet(2);
            assertThat(logins.authenticate(certificate, "")).isCompletedExceptionally();
        }
    }
}
