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
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.tls.NetworkSettings;
import jakarta.json.spi.JsonProvider;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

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
        register(routes, ResourceKind.ROLES, Action.MANAGE_ROLES);
        register(routes, ResourceKind.MAPPINGS, Action.MANAGE_ROLE_MAPPINGS);
        register(routes, ResourceKind.ACTION_GROUPS, Action.MANAGE_ACTION_GROUPS);
        register(routes, ResourceKind.TENANTS, Action.MANAGE_TENANTS);
        register(routes, ResourceKind.CONFIG, Action.MANAGE_AUTHENTICATION);
    }

    private void register(RestRoutes routes, ResourceKind<?> kind, Action action) {
        String all = SecurityApi.PATH + kind.path();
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
        JsonNode body = SecurityApi.body(request);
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
        JsonNode patch = SecurityApi.body(request);
        store.change(known -> List.of(change(kind, name, apply(patch, show(kind, name, known)), known)));
        return SecurityApi.status(200, "'" + name + "' updated.");
    }

    private RestResponse patchAll(ResourceKind<?> kind, RestRequest request) {
        JsonNode patch = SecurityApi.body(request);
        store.change(known -> {
            JsonNode before = show(kind, known);
            JsonNode after = apply(patch, before);
            return Stream.concat(before.propertyNames().stream(), after.propertyNames().stream())
                    .distinct()
                    .filter(name -> !before.path(name).equals(after.path(name)))
                    .map(name -> change(kind, name, after.get(name), known))
                    .toList();
        });
        return SecurityApi.status(200, "Resource updated.");
    }

    /** As in OpenSearch, a JSON Patch may add, replace and remove. Copies could make a document grow exponentially. */
    static JsonNode apply(JsonNode patch, JsonNode target) {
        if (!patch.isArray()
                || !patch.valueStream()
                        .allMatch(step -> List.of("add", "replace", "remove")
                                .contains(step.path("op").asString("")))) {
            throw invalid("a patch is an array of the operations [add, replace, remove]");
        }
        try (var steps = PATCHES.createReader(new StringReader(patch.toString()));
                var document = PATCHES.createReader(new StringReader(target.toString()))) {
            return ResourceKind.JSON.readTree(PATCHES.createPatch(steps.readArray())
                    .apply(document.readObject())
                    .toString());
        } catch (RuntimeException inapplicable) { // its message would repeat the document
            throw invalid("the patch does not fit the resource");
        }
    }

    private static JsonNode show(ResourceKind<?> kind, SecuritySnapshot known) {
        ObjectNode all = ResourceKind.JSON.createObjectNode();
        known.all(kind).keySet().forEach(name -> all.set(name, show(kind, name, known)));
        return all;
    }

    private static JsonNode show(ResourceKind<?> kind, String name, SecuritySnapshot known) {
        Resource resource = known.require(kind, name);
        ObjectNode json =
                ResourceKind.JSON.valueToTree(resource instanceof Resource.User user ? user.withHash("") : resource);
        boolean isBuiltIn = kind.builtIn().containsKey(name);
        return resource instanceof AuthenticationConfig
                ? json
                : json.put("reserved", isBuiltIn).put("hidden", false).put("static", isBuiltIn);
    }

    /** @param definition null: removes the resource */
    private static <T extends Resource> SecurityResource change(
            ResourceKind<T> kind, String name, @Nullable JsonNode definition, SecuritySnapshot known) {
        if (kind.builtIn().containsKey(name) || (definition == null && kind.equals(ResourceKind.CONFIG))) {
            throw new SearchException(ErrorCode.FORBIDDEN, "Resource '" + name + "' is reserved.");
        }
        if (definition == null) {
            known.require(kind, name);
            return kind.change(name, null);
        }
        if (!(definition.deepCopy() instanceof ObjectNode json)
                || FLAGS.stream().anyMatch(flag -> json.path(flag).asBoolean(false))) {
            throw invalid("the definition must be a JSON object that is none of " + FLAGS);
        }
        json.remove(FLAGS);
        if (kind.equals(ResourceKind.USERS)) {
            setHash(json, known.all(ResourceKind.USERS).get(name));
        }
        T resource = ResourceKind.read(json, kind.type());
        ResourceRules.check(name, resource, known);
        if (resource instanceof AuthenticationConfig config) {
            AuthenticationConfig.Domains domains = config.domains();
            domains.issuers().values().forEach(JwtVerifier::new);
            var _ = new LdapLogins(domains);
        }
        return kind.change(name, resource);
    }

    /** A user who gets neither a password nor a hash keeps the old one. */
    private static void setHash(ObjectNode user, Resource.@Nullable User old) {
        JsonNode password = user.remove("password");
        if (password != null && !password.isNull()) {
            user.put("hash", Passwords.hash(password.asString("")));
        } else if (old != null && user.path("hash").asString("").isEmpty()) {
            user.put("hash", old.hash());
        }
    }
}
