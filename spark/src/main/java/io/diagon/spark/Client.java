package io.diagon.spark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The REST API of the cluster. Thread-safe. It uses {@link HttpURLConnection}, because the newer client of Java 17 can
 * neither be closed nor limit the silence within a response.
 */
final class Client {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Logger LOG = LoggerFactory.getLogger(Client.class);
    private static final int CONNECT_MILLIS = 10_000;
    private static final int FIRST_PAUSE_MILLIS = 100;
    private static final int MAX_PAUSE_MILLIS = 5_000;
    private static final int MAX_ERROR_BYTES = 4096;

    private final Options options;
    private final Duration silence;
    private final SSLSocketFactory tls;
    private final AtomicInteger nextUrl =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());

    /** Work that does no harm if it runs twice. */
    interface Attempt<T> {
        T run() throws IOException;
    }

    Client(Options options) {
        this(options, options.timeout());
    }

    /** @param silence the longest one of a response */
    Client(Options options, Duration silence) {
        this.silence = silence;
        this.options = options;
        tls = options.authorities().isEmpty()
                ? HttpsURLConnection.getDefaultSSLSocketFactory()
                : trusting(options.authorities());
    }

    /** Repeats the attempt after a lost connection or a transient status, for the time of the option's timeout. */
    <T> T retry(Attempt<T> attempt) {
        long start = System.nanoTime();
        for (int pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            try {
                return attempt.run();
            } catch (IOException failure) {
                if (!isTransient(failure)
                        || System.nanoTime() - start > options.timeout().toNanos()) {
                    throw new UncheckedIOException(options + ": " + failure.getMessage(), failure);
                }
                LOG.warn("Repeating a request for {}: {}", options, failure.toString());
            }
            try {
                Thread.sleep(ThreadLocalRandom.current().nextInt(pause / 2, pause));
            } catch (InterruptedException killed) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("a request was interrupted", killed);
            }
        }
    }

    /** Like {@link #open}, for a response in JSON. */
    JsonNode call(String method, String path, String body) throws IOException {
        try (InputStream response = open(method, path, body).getInputStream()) {
            return JSON.readTree(response.readAllBytes());
        }
    }

    /**
     * Sends a request once, to the next coordinator, and waits for the head of its response.
     *
     * @throws StatusException unless the status is 2xx
     */
    HttpURLConnection open(String method, String path, String body) throws IOException {
        String url = options.urls()
                .get(Math.floorMod(nextUrl.getAndIncrement(), options.urls().size()));
        HttpURLConnection http = (HttpURLConnection)
                URI.create(url.replaceFirst("/$", "") + path).toURL().openConnection();
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls);
        }
        http.setConnectTimeout(CONNECT_MILLIS);
        http.setReadTimeout(Math.toIntExact(silence.toMillis()));
        http.setInstanceFollowRedirects(false);
        http.setRequestMethod(method);
        http.setRequestProperty("Accept", "*/*");
        http.setRequestProperty("Content-Type", "application/json");
        if (!options.authorization().isEmpty()) {
            http.setRequestProperty("Authorization", options.authorization().strip());
        }
        http.setDoOutput(true);
        try (OutputStream request = http.getOutputStream()) {
            request.write(body.getBytes(StandardCharsets.UTF_8));
        }
        if (http.getResponseCode() / 100 == 2) {
            return http;
        }
        try (InputStream error = Objects.requireNonNullElse(http.getErrorStream(), InputStream.nullInputStream())) {
            throw new StatusException(
                    http.getResponseCode(), new String(error.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8));
        }
    }

    private static boolean isTransient(IOException failure) {
        return failure instanceof StatusException refused
                ? refused.isTransient()
                : !(failure.getCause() instanceof CertificateException);
    }

    private static SSLSocketFactory trusting(String authorities) {
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            InputStream pem = new ByteArrayInputStream(authorities.getBytes(StandardCharsets.UTF_8));
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("authority " + trusted.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException malformed) {
            throw new IllegalArgumentException("the file of the option [ca] has no certificate", malformed);
        }
    }
}
