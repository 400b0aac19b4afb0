package io.diagon.coordinator.api.security;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.base.Ascii;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Privileges;
import io.diagon.coordinator.core.access.resources.SamlSettings;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.access.resources.UsedAssertions;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a SAML login in OpenSearch Dashboards: a challenge sends the browser to the provider, and Dashboards
 * exchanges the provider's response for a token. Anybody can ask for both, so they share one thread, and a worker
 * reads the XML if the coordinator has one. Thread-safe.
 */
public final class SamlLogins implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SamlLogins.class);
    private static final int MAX_LOGGED_REASON = 500;

    /** The body of {@code authtoken}. */
    record Exchange(
            @JsonProperty("SAMLResponse") String response,
            @JsonProperty("RequestId") String requestId,
            @JsonProperty("acsEndpoint") String endpoint) {}

    record Session(Identity user, String token) {}

    /** @param metadataXml of the front, which keeps it while its source fails. A new worker has none */
    record Check(Exchange request, String metadataXml) {}

    /** @param expiryMillis of the assertion, since the epoch */
    record Verified(String realm, String user, String token, String assertionId, long expiryMillis) {}

    private final Authenticator authenticator;
    private final SecurityStore store;
    private final LoginQueue queue = new LoginQueue("saml", 1);
    private final Function<Check, Verified> verification;
    private @Nullable SamlProvider provider;

    public SamlLogins(
            Authenticator authenticator, SecurityStore store, NodeProcesses processes, ClusterStateWatcher watcher) {
        this.verification = processes.guestCheck("saml", Check.class, Verified.class, watcher::current, this::verify);
        this.authenticator = authenticator;
        this.store = store;
    }

    boolean isEnabled() {
        return authenticator.saml() != null;
    }

    CompletableFuture<String> challenge(String address) {
        return queue.submit(address, () -> provider().challenge());
    }

    /** The log has the reason of a refusal. */
    CompletableFuture<Session> exchange(String address, Exchange request) {
        return queue.submit(address, () -> {
            try {
                return exchange(request);
            } catch (RuntimeException refused) {
                LOG.warn(
                        "a SAML response from [{}] is refused: {}",
                        address,
                        Ascii.truncate(String.valueOf(refused.getMessage()), MAX_LOGGED_REASON, "...")
                                .replaceAll("\\R", " "));
                throw refused;
            }
        });
    }

    private Session exchange(Exchange request) {
        Verified verified = verification.apply(new Check(request, provider().metadataXml()));
        store.change(known -> UsedAssertions.add(
                known,
                Passwords.sha256(verified.assertionId),
                Passwords.sha256(verified.user),
                Instant.ofEpochMilli(verified.expiryMillis),
                Instant.now()));
        return new Session(Identity.of(verified.realm, verified.user, Privileges.of(Set.of())), verified.token);
    }

    private Verified verify(Check check) {
        Exchange request = check.request;
        SamlProvider current = provider();
        try {
            SamlAssertion assertion =
                    current.verify(check.metadataXml, request.response, request.requestId, request.endpoint);
            SamlTokens tokens = new SamlTokens(current.settings, store.current());
            return new Verified(
                    current.settings.realm(),
                    tokens.user(assertion),
                    tokens.create(assertion),
                    assertion.getAssertionId(),
                    assertion.expiry().toEpochMilli());
        } catch (SearchException known) {
            throw known;
        } catch (IOException | RuntimeException refused) { // a worker would pass it on as an internal error
            throw SearchException.invalid(String.valueOf(refused.getMessage()));
        }
    }

    /** Where the browser ends the user's session at the provider; null: nowhere. May block. */
    @Nullable
    String logoutUrl(Identity user) {
        SamlSettings settings = authenticator.saml();
        try {
            return settings != null && user.realm().equals(settings.realm())
                    ? provider().logoutUrl(SamlTokens.session(user))
                    : null;
        } catch (SearchException unavailable) {
            return null; // a token stays valid while its provider is away
        }
    }

    private synchronized SamlProvider provider() {
        SamlSettings settings = authenticator.saml();
        if (settings == null) {
            throw Authenticator.unauthorized();
        }
        if (provider == null || !provider.settings.equals(settings)) {
            provider = new SamlProvider(settings);
        }
        return provider;
    }

    @Override
    public void close() {
        queue.close();
    }
}
