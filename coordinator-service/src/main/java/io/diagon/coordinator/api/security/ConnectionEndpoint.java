package io.diagon.coordinator.api.security;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.Peer;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.tls.NetworkSettings;
import io.netty.handler.ssl.SslContext;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * {@code health}, {@code whoami} and {@code sslinfo}: whether users can log in, and what TLS tells about the client.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class ConnectionEndpoint implements RestEndpoint {
    private static final Parameter<String> MODE = Parameter.text("mode");
    private static final Parameter<Boolean> SHOW_DN = Parameter.flag("show_dn");

    record Health(@Nullable String message, String mode, String status) {}

    private final SecurityStore store;

    ConnectionEndpoint(SecurityStore store) {
        this.store = store;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.getOrPost(SecurityApi.ROOT + "/health", Action.LOGIN, this::health, MODE);
        routes.getOrPost(SecurityApi.ROOT + "/whoami", Action.LOGIN, ConnectionEndpoint::whoAmI);
        routes.get(SecurityApi.ROOT + "/whoamiprotected", Action.WHO_AM_I, ConnectionEndpoint::whoAmI);
        routes.get(SecurityApi.ROOT + "/sslinfo", Action.ACCOUNT, ConnectionEndpoint::describeTls, SHOW_DN);
    }

    private RestResponse health(RestRequest request) {
        String mode = request.get(MODE, "strict");
        return mode.equalsIgnoreCase("strict") && store.current().version() == 0
                ? SecurityApi.json(503, new Health("Not initialized", mode, "DOWN"))
                : SecurityApi.json(200, new Health(null, mode, "UP"));
    }

    /** Only roles give permissions on the REST API: no certificate makes its client an administrator or a node. */
    private static RestResponse whoAmI(RestRequest request) {
        String subject = CertificateNames.subject(request.peer());
        return RestResponse.object(json -> json.writeStringProperty("dn", subject)
                .writeBooleanProperty("is_admin", false)
                .writeBooleanProperty("is_node_certificate_request", false));
    }

    private static RestResponse describeTls(RestRequest request) {
        Peer client = request.peer();
        SSLSession tls = client.tls();
        Map<String, @Nullable Object> body = describe(client);
        body.put("ssl_protocol", tls == null ? null : tls.getProtocol());
        body.put("ssl_cipher", tls == null ? null : tls.getCipherSuite());
        body.put("ssl_provider_http", tls == null ? null : SslContext.defaultServerProvider());
        body.put("ssl_provider_transport_server", SslContext.defaultServerProvider());
        body.put("ssl_provider_transport_client", SslContext.defaultClientProvider());
        if (request.get(SHOW_DN, false)) {
            body.put(
                    "peer_certificates_list",
                    client.certificates().stream()
                            .map(CertificateNames::subject)
                            .toList());
        }
        return SecurityApi.json(200, body);
    }

    /** The members that {@code authinfo} has too. */
    static Map<String, @Nullable Object> describe(Peer client) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("principal", CertificateNames.subject(client));
        body.put("peer_certificates", Integer.toString(client.certificates().size()));
        return body;
    }
}
