package io.diagon.coordinator.http;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The client of a request.
 *
 * @param address behind trusted proxies, the one that they name
 * @param tls null: the connection has plain text
 */
public record Peer(String address, @Nullable SSLSession tls) {
    /** Every client while security is off. */
    public static final Peer UNKNOWN = new Peer("", null);

    /** The client's certificate, which the handshake has verified, and then its issuers; empty: it has sent none. */
    public List<X509Certificate> certificates() {
        try {
            return tls == null
                    ? List.of()
                    : Stream.of(tls.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }
}
