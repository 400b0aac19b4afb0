package io.diagon.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.pem.PemContent;

/**
 * The key and the certificates in a directory with the files of a Kubernetes TLS Secret: {@code tls.key},
 * {@code tls.crt} and {@code ca.crt}. New connections use the files as they are now; open connections go on. While the
 * files are invalid or half replaced, the earlier ones stay in use. Thread-safe.
 */
public final class Certificates implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    /** Polling also notices the symbolic links that Kubernetes swaps, and files on network file systems. */
    private static final long POLL_SECONDS = 2;

    private record Contents(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {}

    private final String use;
    private final Path directory;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final List<AdvancedTlsX509TrustManager> trusts = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("certificates").factory());
    private volatile Contents current;
    private String lastFailure = "";

    /** @param use {@code transport} or {@code http} */
    public Certificates(String use, Path directory) throws IOException, GeneralSecurityException {
        this.use = use;
        this.directory = directory;
        current = read();
        install(current);
        var _ = timer.scheduleWithFixedDelay(this::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
    }

    /** Always the same manager. It presents the key and the chain that were loaded last. */
    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /** The certificate of this node, and those of its issuers. */
    public List<X509Certificate> chain() {
        return current.chain;
    }

    /**
     * Trusts the certificates that the authorities have signed and that {@code accepts} agrees to. Host names are not
     * checked, because pods have no fixed ones.
     */
    public synchronized X509ExtendedTrustManager trust(BiPredicate<X509Certificate, SSLEngine> accepts)
            throws IOException, GeneralSecurityException {
        AdvancedTlsX509TrustManager trust = AdvancedTlsX509TrustManager.newBuilder()
                .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_ONLY_VERIFICATION)
                .setSslSocketAndEnginePeerVerifier(new AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier() {
                    @Override
                    public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
                            throws CertificateException {
                        if (!accepts.test(chain[0], engine)) {
                            throw new CertificateException(
                                    "certificate has the wrong role [" + chain[0].getSubjectX500Principal() + "]");
                        }
                    }

                    @Override
                    public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
                            throws CertificateException {
                        throw new CertificateException("blocking sockets are not supported");
                    }
                })
                .build();
        trust.updateTrustCredentials(current.authorities.toArray(X509Certificate[]::new));
        trusts.add(trust);
        return trust;
    }

    /** Reads the files now, instead of at the next poll. */
    public synchronized void reload() throws IOException, GeneralSecurityException {
        Contents next = read();
        if (!next.equals(current)) {
            install(next);
            current = next;
            LOG.info("loaded new {} certificates from [{}]", use, directory);
        }
    }

    private void poll() {
        try {
            reload();
            lastFailure = "";
        } catch (IOException | GeneralSecurityException failure) {
            if (!failure.toString().equals(lastFailure)) {
                LOG.warn("the earlier {} certificates stay in use: {}", use, failure.toString());
            }
            lastFailure = failure.toString();
        }
    }

    /** Without {@code ca.crt}, only the node's own certificate is trusted. Public authorities deliver none. */
    private Contents read() throws IOException, GeneralSecurityException {
        try {
            List<X509Certificate> chain =
                    PemContent.load(directory.resolve("tls.crt")).getCertificates();
            Path authorities = directory.resolve("ca.crt");
            boolean hasAuthorities = use.equals("transport") || Files.exists(authorities);
            return new Contents(
                    Objects.requireNonNull(
                            PemContent.load(directory.resolve("tls.key")).getPrivateKey()),
                    chain,
                    hasAuthorities ? PemContent.load(authorities).getCertificates() : chain.subList(0, 1));
        } catch (RuntimeException malformed) {
            throw new CertificateException("files are not valid PEM [" + directory + "]", malformed);
        }
    }

    private void install(Contents next) throws IOException, GeneralSecurityException {
        X509Certificate own = next.chain.getFirst();
        own.checkValidity();
        Signature signature =
                Signature.getInstance(next.key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
        signature.initSign(next.key);
        byte[] signed = signature.sign();
        signature.initVerify(own.getPublicKey());
        if (!signature.verify(signed)) {
            throw new CertificateException("tls.key is not the key of tls.crt [" + directory + "]");
        }
        for (AdvancedTlsX509TrustManager trust : trusts) {
            trust.updateTrustCredentials(next.authorities.toArray(X509Certificate[]::new));
        }
        keys.updateIdentityCredentials(next.chain.toArray(X509Certificate[]::new), next.key);
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        bind(meters, use, () -> current.chain);
        bind(meters, use + "-ca", () -> current.authorities);
    }

    private static void bind(MeterRegistry meters, String name, Supplier<List<X509Certificate>> certificates) {
        Gauge.builder(
                        "diagon.certificate.expiry.timestamp.seconds",
                        () -> certificates.get().stream()
                                .mapToLong(
                                        each -> each.getNotAfter().toInstant().getEpochSecond())
                                .min()
                                .orElseThrow())
                .description("when the first of the certificates in use expires")
                .tag("certificate", name)
                .register(meters);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
