package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.SearchException;
import io.diagon.tls.NetworkSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;
import tools.jackson.core.JacksonException;

/** {@code authtoken}: exchanges a SAML response for a token. */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class AuthTokenEndpoint implements RestEndpoint {
    private final SamlLogins saml;
    private final AuditLog audit;

    AuthTokenEndpoint(SamlLogins saml, AuditLog audit) {
        this.saml = saml;
        this.audit = audit;
    }

    @Override
    public void register(RestRoutes routes) {
        SecurityApi.on(
                routes,
                RestMethod.POST,
                SecurityApi.PATH + "authtoken",
                Action.LOGIN,
                this::exchange,
                SecurityApi.AUTH_TYPE);
    }

    private RestResponse exchange(RestRequest request) {
        if (!saml.isEnabled()) {
            throw invalid("the cluster has no saml authenticator");
        }
        long refuseAt = System.nanoTime() + RequestLogins.FAILURE_DELAY_NANOS;
        AuditLog.Request logged =
                new AuditLog.Request(request.peer().address(), request.method().name(), request.path());
        try {
            SamlLogins.Session session =
                    saml.exchange(logged.address(), parse(request)).join();
            audit.answered(logged, session.user(), Action.LOGIN, List.of(), List.of(), 200);
            return SecurityApi.json(200, Map.of("authorization", "bearer " + session.token()));
        } catch (CompletionException failure) {
            SearchException refusal = RequestLogins.refusal(failure);
            audit.failedLogin(logged, "", refusal.code().status());
            Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(refuseAt - System.nanoTime()));
            throw refusal;
        }
    }

    /** Builds no tree, which would let a client without a login take many times the memory of its body. */
    private static SamlLogins.Exchange parse(RestRequest request) {
        try {
            return ResourceKind.JSON.readValue(request.requiredBody().newInput(), SamlLogins.Exchange.class);
        } catch (JacksonException malformed) {
            throw invalid("the body is an object with the texts [SAMLResponse, RequestId, acsEndpoint]");
        }
    }
}
