package io.diagon.coordinator.api.security;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.SearchException;
import io.diagon.tls.Certificates;
import io.diagon.tls.NetworkSettings;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * {@code ssl/certs} and {@code reloadcerts}, for the coordinator that answers. All nodes also reload their certificates
 * on their own.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class CertificateEndpoint implements RestEndpoint {
    private final Map<String, Certificates> byUse;

    CertificateEndpoint(Certificates transportCertificates, Certificates httpCertificates) {
        byUse = Map.of("transport", transportCertificates, "http", httpCertificates);
    }

    @Override
    public void register(RestRoutes routes) {
        SecurityApi.on(routes, RestMethod.GET, SecurityApi.PATH + "ssl/certs", Action.GET_CERTIFICATES, _ -> list());
        byUse.forEach((use, certificates) -> SecurityApi.on(
                routes,
                RestMethod.PUT,
                SecurityApi.PATH + "ssl/" + use + "/reloadcerts",
                Action.RELOAD_CERTIFICATES,
                _ -> reload(use, certificates)));
    }

    private RestResponse list() {
        Map<String, Object> lists = new TreeMap<>();
        byUse.forEach((use, certificates) -> lists.put(
                use + "_certificates_list",
                certificates.chain().stream().map(CertificateEndpoint::describe).toList()));
        return SecurityApi.json(200, lists);
    }

    private static Map<String, String> describe(X509Certificate certificate) {
        return Map.of(
                "subject_dn",
                certificate.getSubjectX500Principal().getName(),
                "issuer_dn",
                certificate.getIssuerX500Principal().getName(),
                "not_before",
                certificate.getNotBefore().toInstant().toString(),
                "not_after",
                certificate.getNotAfter().toInstant().toString());
    }

    private static RestResponse reload(String use, Certificates certificates) {
        try {
            certificates.reload();
            return SecurityApi.status(200, "updated " + use + " certs");
        } catch (IOException | GeneralSecurityException invalid) {
            throw SearchException.invalid("the earlier certificates stay in use: " + invalid);
        }
    }
}
