package io.diagon.coordinator.config;

import io.diagon.coordinator.core.access.AuditLog;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** @param trustedProxies the networks, in CIDR notation, whose {@code X-Forwarded-For} is believed */
@ConfigurationProperties("diagon.security")
public record SecurityProperties(
        @DefaultValue Http http,
        @DefaultValue Admin admin,
        @DefaultValue Audit audit,
        @DefaultValue({}) List<String> trustedProxies) {
    /**
     * @param tls false: plain text, for a proxy or a service mesh that encrypts
     * @param directory has the certificate of the REST API; empty: that of the transport
     * @param clientAuthorities a file in PEM with the issuers of client certificates; empty: clients are not asked for
     *     one
     */
    public record Http(
            @DefaultValue("true") boolean tls,
            @DefaultValue("") String directory,
            @DefaultValue("") String clientAuthorities) {
        public Http {
            if (!tls && !clientAuthorities.isEmpty()) {
                throw new IllegalArgumentException("diagon.security.http.client-authorities needs TLS");
            }
        }
    }

    /**
     * @param passwordFile has the first password of the user {@code admin}
     * @param reset whether each start restores this user and this password
     */
    public record Admin(
            @DefaultValue("") String passwordFile,
            @DefaultValue("false") boolean reset) {}

    /** @param file empty: standard output */
    public record Audit(
            @DefaultValue("admin") AuditLog.Requests requests,
            @DefaultValue("") String file) {}
}
