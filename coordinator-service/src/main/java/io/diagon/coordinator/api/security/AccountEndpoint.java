package io.diagon.coordinator.api.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Tenants;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.tls.NetworkSettings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/** {@code authinfo} and {@code account}: tells users who they are, and changes their own password. */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class AccountEndpoint implements RestEndpoint {
    /** Each change is an entry in the Raft log and empties the caches of logins, and any user can make one. */
    private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(10);

    private static final Parameter<Void> VERBOSE =
            Parameter.withoutEffect("verbose", "Users are not sent between nodes, so they have no serialized size.");

    record PasswordChange(String currentPassword, String password) {}

    private final SecurityStore store;
    private final Passwords passwords;
    private final SamlLogins saml;
    private final Cache<String, Boolean> recentlyChanged =
            Caffeine.newBuilder().expireAfterWrite(CHANGE_INTERVAL).build();

    AccountEndpoint(SecurityStore store, Passwords passwords, SamlLogins saml) {
        this.store = store;
        this.passwords = passwords;
        this.saml = saml;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            SecurityApi.on(
                    routes,
                    method,
                    SecurityApi.ROOT + "/authinfo",
                    Action.ACCOUNT,
                    this::describeLogin,
                    SecurityApi.AUTH_TYPE,
                    VERBOSE);
        }
        SecurityApi.on(
                routes, RestMethod.GET, SecurityApi.PATH + "account", Action.ACCOUNT, AccountEndpoint::describeAccount);
        SecurityApi.on(routes, RestMethod.PUT, SecurityApi.PATH + "account", Action.ACCOUNT, this::changePassword);
    }

    private RestResponse describeLogin(RestRequest request) {
        Map<String, @Nullable Object> body = describe(request);
        body.put("user", request.access().user().toString());
        body.put("remote_address", request.peer().address());
        body.putAll(ConnectionEndpoint.describe(request.peer()));
        body.put("sso_logout_url", saml.logoutUrl(request.access().user()));
        return SecurityApi.json(200, body);
    }

    private static RestResponse describeAccount(RestRequest request) {
        Map<String, @Nullable Object> body = describe(request);
        body.put("is_reserved", false);
        body.put("is_hidden", false);
        body.put("is_internal_user", request.access().user().realm().equals(Identity.INTERNAL));
        return SecurityApi.json(200, body);
    }

    private static Map<String, @Nullable Object> describe(RestRequest request) {
        Identity user = request.access().user();
        Tenants tenants = user.privileges().tenants();
        Map<String, Boolean> mayWrite = new TreeMap<>(tenants.mayWrite());
        if (tenants.mayHavePrivate()) {
            mayWrite.putIfAbsent(user.name(), true);
        }
        Map<String, @Nullable Object> body = new LinkedHashMap<>();

        body.put("user_name", user.name());

        body.put(
                "user_requested_tenant",
                request.access().tenant().isEmpty() ? null : request.access().tenant());
        body.put("backend_roles", user.backendRoles());
        body.put("custom_attribute_names", user.attributes().keySet());
        body.put("roles", user.roles());
        body.put("tenants", mayWrite);
        return body;
    }

    private RestResponse changePassword(RestRequest request) {
        Identity user = request.access().user();
        if (!user.realm().equals(Identity.INTERNAL)) {
            throw new SearchException(ErrorCode.FORBIDDEN, "only internal users have a password");
        }
        PasswordChange change = ResourceKind.read(SecurityApi.body(request), PasswordChange.class);
        Passwords.checkLength(change.password);
        String name = user.name();
        String oldHash = store.current().require(ResourceKind.USERS, name).hash();
        if (!passwords
                .check(user.principal(), name, change.currentPassword, oldHash)
                .exceptionally(_ -> false)
                .join()) {
            throw wrongPassword();
        }
        if (recentlyChanged.asMap().putIfAbsent(name, true) != null) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    "a password can be changed once in [" + CHANGE_INTERVAL.toSeconds() + "s]");
        }
        String newHash = Passwords.hash(change.password);
        store.change(known -> {
            Resource.User stored = known.require(ResourceKind.USERS, name);
            if (!stored.hash().equals(oldHash) && !stored.hash().equals(newHash)) {
                throw wrongPassword(); // an administrator has just changed it
            }
            return List.of(ResourceKind.USERS.change(name, stored.withHash(newHash)));
        });
        return SecurityApi.status(200, "'" + name + "' updated.");
    }

    private static SearchException wrongPassword() {
        return SearchException.invalid("Could not validate your current password.");
    }
}
