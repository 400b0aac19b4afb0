package io.diagon.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The certificates of a cluster, in the directory layout of {@code bin/certificates}. */
public final class Certificates {
    private Certificates() {}

    /** Issues a certificate for each role, and creates the authority if the directory has none. */
    public static void issue(Path directory) {
        Tools.run(Map.of(), List.of(Repository.ROOT.resolve("bin/certificates").toString(), directory.toString()));
    }

    /** A client context that trusts the authorities of the directory. */
    public static SSLContext trusting(Path directory, KeyManager... own) {
        try (InputStream authorities = Files.newInputStream(directory.resolve("ca/ca.crt"))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(authorities)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(own, trust.getTrustManagers(), null);
            return tls;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
