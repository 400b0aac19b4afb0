package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.ResourceRules;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.tls.NetworkSettings;
import jakarta.json.spi.JsonProvider;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * {@code internalusers}, {@code roles}, {@code rolesmapping}, {@code actiongroups}, {@code tenants} and
 * {@code securityconfig}: gets, puts, patches and deletes them.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class ResourceEndpoint implements RestEndpoint {
    private static final JsonProvider PATCHES = JsonProvider.provider();
    private static final List<String> FLAGS = List.of("reserved", "hidden", "static");

    private final SecurityStore store;

    ResourceEndpoint(SecurityStore store) {
        this.store = store;
    }

    @Override
    public void register(RestRoutes routes) {
        register(routes, ResourceKind.USERS, Action.MANAGE_USERS);
        register(routes, SecurityApi.OLD_USERS, ResourceKind.USERS, Action.MANAGE_USERS);
        register(routes, ResourceKind.ROLES, Action.MANAGE_ROLES);
        register(routes, ResourceKind.MAPPINGS, Action.MANAGE_ROLE_MAPPINGS);
        register(routes, ResourceKind.ACTION_GROUPS, Action.MANAGE_ACTION_GROUPS);
        register(routes, ResourceKind.TENANTS, Action.MANAGE_TENANTS);
        register(routes, ResourceKind.CONFIG, Action.MANAGE_AUTHENTICATION);
    }

    private void register(RestRoutes routes, ResourceKind<?> kind, Action action) {
        register(routes, kind.path(), kind, action);
    }

    private void register(RestRoutes routes, String path, ResourceKind<?> kind, Action action) {
        String all = SecurityApi.PATH + path;
        String one = all + "/{name}";
        SecurityApi.on(routes, RestMethod.GET, all, action, _ -> SecurityApi.json(200, show(kind, store.current())));
        SecurityApi.on(routes, RestMethod.PATCH, all, action, request -> patchAll(kind, request));
        SecurityApi.on(routes, RestMethod.PUT, one, action, request -> put(kind, request));
        if (!kind.equals(ResourceKind.CONFIG)) {
            SecurityApi.on(routes, RestMethod.GET, one, action, request -> get(kind, request.variable("name")));
            SecurityApi.on(routes, RestMethod.PATCH, one, action, request -> patchOne(kind, request));
            SecurityApi.on(routes, RestMethod.DELETE, one, action, request -> delete(kind, request.variable("name")));
        }
    }

    private RestResponse get(ResourceKind<?> kind, String name) {
        return SecurityApi.json(200, Map.of(name, show(kind, name, store.current())));
    }

    private RestResponse put(ResourceKind<?> kind, RestRequest request) {
        String name = request.variable("name");
        Json body = SecurityApi.body(request);
        return store.change(known -> List.of(change(kind, name, body, known)))
                        .all(kind)
                        .containsKey(name)
                ? SecurityApi.status(200, "'" + name + "' updated.")
                : SecurityApi.status(201, "'" + name + "' created.");
    }

    private RestResponse delete(ResourceKind<?> kind, String name) {
        store.change(known -> List.of(change(kind, name, null, known)));
        return SecurityApi.status(200, "'" + name + "' deleted.");
    }

    private RestResponse patchOne(ResourceKind<?> kind, RestRequest request) {
        String name = request.variable("name");
        Json patch = SecurityApi.body(request);
        store.change(known -> List.of(change(kind, name, apply(patch, show(kind, name, known)), known)));
        return SecurityApi.status(200, "'" + name + "' updated.");
    }

    private RestResponse patchAll(ResourceKind<?> kind, RestRequest request) {
        Json patch = SecurityApi.body(request);
        store.change(known -> {
            Json before = show(kind, known);
            Json after = apply(patch, before);
            return Stream.concat(before.members().keySet().stream(), after.members().keySet().stream())
                    .distinct()
                    .filter(name -> !before.members().containsKey(name)
                            || !before.at(name).isSameAs(after.at(name)))
                    .map(name -> change(kind, name, after.members().get(name), known))
                    .toList();
        });
        return SecurityApi.status(200, "Resource updated.");
    }

    /** As in OpenSearch, a JSON Patch may add, replace and remove. Copies could make a document grow exponentially. */
    static Json apply(Json patch, Json target) {
        if (!patch.isArray()
                || !patch.elements().stream()
                        .allMatch(step -> List.of("add", "replace", "remove")
                                .contains(step.at("op").text()))) {
            throw invalid("a patch is an array of the operations [add, replace, remove]");
        }
        try (var steps = PATCHES.createReader(new StringReader(patch.asTextOrJson()));
                var document = PATCHES.createReader(new StringReader(target.asTextOrJson()))) {
            return ResourceKind.parse(PATCHES.createPatch(steps.readArray())
                    .apply(document.readObject())
                    .toString());
        } catch (RuntimeException inapplicable) { // its message would repeat the document
            throw invalid("the patch does not fit the resource");
        }
    }

    private static Json show(ResourceKind<?> kind, SecuritySnapshot known) {
        Map<String, Json> all = new LinkedHashMap<>();
        known.all(kind).keySet().forEach(name -> all.put(name, show(kind, name, known)));
        return ResourceKind.toJson(all);
    }

    private static Json show(ResourceKind<?> kind, String name, SecuritySnapshot known) {
        Resource resource = known.require(kind, name);
        Json json = ResourceKind.toJson(resource instanceof Resource.User user ? user.withHash("") : resource);
        Json isBuiltIn = ResourceKind.toJson(known.isBuiltIn(kind, name));
        return resource instanceof AuthenticationConfig
                ? json
                : json.with("reserved", isBuiltIn)
                        .with("hidden", ResourceKind.toJson(false))
                        .with("static", isBuiltIn);
    }

    /** @param definition null: removes the resource */
    private <T extends Resource> SecurityResource change(
            ResourceKind<T> kind, String name, @Nullable Json definition, SecuritySnapshot known) {
        if (known.isBuiltIn(kind, name) || (definition == null && kind.equals(ResourceKind.CONFIG))) {
            throw new SearchException(ErrorCode.FORBIDDEN, "Resource '" + name + "' is reserved.");
        }
        if (definition == null) {
            known.require(kind, name);
            return kind.change(name, null);
        }
        if (!definition.isObject()
                || FLAGS.stream()
                        .anyMatch(flag ->
                                definition.find(flag).map(Json::asBoolean).orElse(false))) {
            throw invalid("the definition must be a JSON object that is none of " + FLAGS);
        }
        Json json = definition.without(FLAGS);
        if (kind.equals(ResourceKind.USERS)) {
            json = withHash(json, known.all(ResourceKind.USERS).get(name));
        }
        T resource = ResourceKind.read(json, kind.type());
        ResourceRules.check(name, resource, known);
        if (resource instanceof Resource.Role role) {
            store.requireGroupOf(role);
        }
        if (resource instanceof AuthenticationConfig config) {
            AuthenticationConfig.Domains domains = config.domains();
            domains.issuers().values().forEach(JwtVerifier::new);
            var _ = new LdapLogins(domains);
            domains.saml().ifPresent(SamlProvider::new);
            domains.certificates().ifPresent(CertificateNames::new);
            if (domains.saml().isPresent() || domains.certificates().isPresent()) {
                store.requireUpgrade("saml, clientcert");
            }
        }
        return kind.change(name, resource);
    }

    /** A user who gets neither a password nor a hash keeps the old one. */
    private static Json withHash(Json user, Resource.@Nullable User old) {
        String hash = user.find("password")
                .map(password -> Passwords.hash(password.text()))
                .orElseGet(() -> user.textOr("hash", ""));
        return user.with("password", null)
                .with("hash", ResourceKind.toJson(hash.isEmpty() && old != null ? old.hash() : hash));
    }
}
