package io.diagon.tls;

import io.diagon.protocol.cluster.NodeRole;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;

/** The roles of a node are the organizational units (OU) in the subject of its certificate. */
public final class CertificateRoles {
    private static final Map<NodeRole, String> UNITS = Map.of(
            NodeRole.MASTER,
            "diagon-master",
            NodeRole.COORDINATOR,
            "diagon-coordinator",
            NodeRole.DATA,
            "diagon-data-node");

    private CertificateRoles() {}

    /** Empty if the subject is malformed or names no role. It does not verify the certificate. */
    public static Set<NodeRole> of(X509Certificate certificate) {
        Set<NodeRole> roles = EnumSet.noneOf(NodeRole.class);
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                var units = part.toAttributes().get("OU");
                UNITS.forEach((role, unit) -> {
                    if (units != null && units.contains(unit)) {
                        roles.add(role);
                    }
                });
            }
        } catch (InvalidNameException malformed) {
            return Set.of();
        }
        return roles;
    }

    /** In a channel, the role of the peer takes the place of the host name, which {@link #isExpected} reads. */
    static String authority(NodeRole role) {
        return Objects.requireNonNull(UNITS.get(role));
    }

    /** Whether a server has the role that its client expects. */
    static boolean isExpected(X509Certificate server, SSLEngine client) {
        return of(server).stream().map(UNITS::get).toList().contains(client.getPeerHost());
    }
}
