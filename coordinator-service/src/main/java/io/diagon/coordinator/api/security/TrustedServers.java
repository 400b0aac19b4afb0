package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;

/** Decides which servers may vouch for users. Whoever can change their answers on the way can log in as anybody. */
final class TrustedServers {
    private TrustedServers() {}

    /** Fails with status 400 unless the URL has TLS or is local. */
    static URL url(String text) {
        try {
            URL url = new URI(text).toURL();
            if (url.getProtocol().equals("https")
                    || (url.getProtocol().equals("http")
                            && List.of("localhost", "127.0.0.1").contains(url.getHost()))) {
                return url;
            }
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException malformed) {
            // reported below
        }
        throw invalid("keys must come from an https URL [" + text + "]");
    }

    /** Trusts the authorities in the file, or else those in the text, or else those of the JDK. */
    static SSLSocketFactory tls(String file, String text) throws GeneralSecurityException, IOException {
        try {
            var stores = pem(file, text)
                    .map(pem -> new PemSslStoreBundle(null, PemSslStore.of(pem.getCertificates(), null)));
            return SslBundle.of(stores.orElse(null)).createSslContext().getSocketFactory();
        } catch (IllegalStateException malformed) {
            throw new GeneralSecurityException("the trusted authorities are no certificates in PEM", malformed);
        }
    }

    /** The content of the file, or else the text; empty if both are. */
    static Optional<PemContent> pem(String file, String text) throws IOException {
        return Optional.ofNullable(file.isEmpty() ? PemContent.of(text) : PemContent.load(Path.of(file)))
                .filter(pem -> !pem.toString().isEmpty());
    }
}
