package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.ResourceRules;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.tls.NetworkSettings;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/** {@code apitokens}: creates, lists and revokes API tokens. Only the response that creates a token contains it. */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class ApiTokenEndpoint implements RestEndpoint {
    private static final Duration MAX_LIFETIME = Duration.ofDays(90);

    /** @param durationSeconds 0: the maximum */
    record Definition(
            String name,
            List<String> clusterPermissions,
            List<Resource.IndexPermission> indexPermissions,
            long durationSeconds) {}

    private final SecurityStore store;

    ApiTokenEndpoint(SecurityStore store) {
        this.store = store;
    }

    @Override
    public void register(RestRoutes routes) {
        String path = SecurityApi.PATH + ResourceKind.API_TOKENS.path();
        SecurityApi.on(routes, RestMethod.POST, path, Action.MANAGE_API_TOKENS, this::create);
        SecurityApi.on(routes, RestMethod.GET, path, Action.MANAGE_API_TOKENS, _ -> list());
        SecurityApi.on(routes, RestMethod.DELETE, path + "/{id}", Action.MANAGE_API_TOKENS, this::revoke);
    }

    private RestResponse create(RestRequest request) {
        Definition wanted = ResourceKind.read(SecurityApi.body(request), Definition.class);
        if (wanted.durationSeconds < 0 || wanted.durationSeconds > MAX_LIFETIME.toSeconds()) {
            throw invalid("duration_seconds must be between 1 and [" + MAX_LIFETIME.toSeconds() + "]");
        }
        Duration lifetime = wanted.durationSeconds == 0 ? MAX_LIFETIME : Duration.ofSeconds(wanted.durationSeconds);
        long now = System.currentTimeMillis();
        Resource.ApiToken token = new Resource.ApiToken(
                wanted.name, wanted.clusterPermissions, wanted.indexPermissions, now, now + lifetime.toMillis());
        String secret = "os_" + Base64.getUrlEncoder().withoutPadding().encodeToString(SecurityStore.randomSecret());
        String id = Passwords.sha256(secret);
        store.change(known -> {
            ResourceRules.check(token.name(), token, known);
            if (known.all(ResourceKind.API_TOKENS).values().stream()
                    .anyMatch(other -> other.name().equals(token.name()) && !other.equals(token))) {
                throw invalid("a token with this name exists already [" + token.name() + "]");
            }
            return List.of(ResourceKind.API_TOKENS.change(id, token));
        });
        return SecurityApi.json(200, Map.of("id", id, "token", secret));
    }

    private RestResponse list() {
        return SecurityApi.json(
                200,
                store.current().all(ResourceKind.API_TOKENS).entrySet().stream()
                        .map(token ->
                                ResourceKind.toJson(token.getValue()).with("id", ResourceKind.toJson(token.getKey())))
                        .toList());
    }

    private RestResponse revoke(RestRequest request) {
        String id = request.variable("id");
        store.change(known -> {
            known.require(ResourceKind.API_TOKENS, id);
            return List.of(ResourceKind.API_TOKENS.change(id, null));
        });
        return SecurityApi.status(200, "Token " + id + " revoked successfully.");
    }
}
