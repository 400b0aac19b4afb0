package io.diagon.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.protocol.cluster.NodeRole;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    @TempDir
    private Path directory;

    private void issue(int days) throws Exception {
        ProcessBuilder script = new ProcessBuilder("../../bin/certificates", directory.toString());
        script.environment().put("DAYS", Integer.toString(days));
        assertThat(script.start().waitFor()).isZero();
    }

    @Test
    void theMetricHasTheExpiryOfTheCertificateInUse() throws Exception {
        issue(20);
        try (Certificates certificates = new Certificates("transport", directory.resolve("master"))) {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            certificates.bindTo(meters);
            assertThat(daysLeft(meters, "transport")).isBetween(19L, 20L);
            assertThat(daysLeft(meters, "transport-ca")).isBetween(3649L, 3650L);
            issue(400);
            certificates.reload();
            assertThat(daysLeft(meters, "transport")).isBetween(399L, 400L);
        }
    }

    private static long daysLeft(SimpleMeterRegistry meters, String certificate) {
        double seconds = meters.get("diagon.certificate.expiry.timestamp.seconds")
                .tag("certificate", certificate)
                .gauge()
                .value();
        return Duration.between(Instant.now(), Instant.ofEpochSecond((long) seconds))
                .toDays();
    }

    @Test
    void halfReplacedFilesLeaveTheEarlierCertificateInUse() throws Exception {
        issue(1);
        Path own = directory.resolve("data-node");
        try (Certificates certificates = new Certificates("transport", own)) {
            X509Certificate before = certificates.chain().getFirst();
            Files.write(own.resolve("tls.crt"), Files.readAllBytes(directory.resolve("master/tls.crt")));
            assertThatThrownBy(certificates::reload).hasMessageContaining("tls.key is not the key of tls.crt");
            Files.writeString(own.resolve("tls.key"), "-----BEGIN");
            assertThatThrownBy(certificates::reload).hasMessageContaining("not valid PEM");
            assertThat(certificates.chain()).containsExactly(before);
            assertThat(CertificateRoles.of(before)).containsExactly(NodeRole.DATA);
        }
    }
}
