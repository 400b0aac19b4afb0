package io.diagon.tls;

import io.diagon.protocol.cluster.NodeRole;
import io.grpc.ManagedChannelBuilder;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import org.springframework.grpc.client.ChannelBuilderOptions;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;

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

    /**
     * The options of a channel to a node with this role. The role takes the place of the host name, which
     * {@link #isExpected} reads.
     */
    public static <B extends ManagedChannelBuilder<B>> ChannelBuilderOptions channelTo(NodeRole role) {
        GrpcChannelBuilderCustomizer<B> authority = (_, builder) -> builder.overrideAuthority(UNITS.get(role));
        return ChannelBuilderOptions.defaults().withCustomizer(authority);
    }

    /** Whether a server has the role that its client expects. */
    static boolean isExpected(X509Certificate server, SSLEngine client) {
        return of(server).stream().map(UNITS::get).toList().contains(client.getPeerHost());
    }
}
