package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.diagon.protocol.security.SecurityResource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A kind of resource, and its JSON.
 *
 * @param path its name in the security API and in the Raft log
 * @param builtIn the read-only resources of every cluster
 */
public record ResourceKind<T extends Resource>(String path, Class<T> type, Map<String, T> builtIn) {
    public static final ResourceKind<Resource.User> USERS =
            new ResourceKind<>("internalusers", Resource.User.class, Map.of());
    public static final ResourceKind<Resource.Role> ROLES =
            new ResourceKind<>("roles", Resource.Role.class, BuiltInResources.roles());
    public static final ResourceKind<Resource.RoleMapping> MAPPINGS =
            new ResourceKind<>("rolesmapping", Resource.RoleMapping.class, Map.of());
    public static final ResourceKind<Resource.ActionGroup> ACTION_GROUPS =
            new ResourceKind<>("actiongroups", Resource.ActionGroup.class, BuiltInResources.actionGroups());
    public static final ResourceKind<Resource.ApiToken> API_TOKENS =
            new ResourceKind<>("apitokens", Resource.ApiToken.class, Map.of());
    public static final ResourceKind<AuthenticationConfig> CONFIG =
            new ResourceKind<>("securityconfig", AuthenticationConfig.class, Map.of());

    public static final ResourceKind<Resource.Tenant> TENANTS = new ResourceKind<>(
            "tenants", Resource.Tenant.class, Map.of(Tenancy.GLOBAL, new Resource.Tenant("Global tenant")));
    public static final ResourceKind<Resource.PrivateTenant> PRIVATE_TENANTS =
            new ResourceKind<>("privatetenants", Resource.PrivateTenant.class, Map.of());

    public static final ResourceKind<Resource.AuditFilter> AUDIT =
            new ResourceKind<>("audit", Resource.AuditFilter.class, Map.of());

    static final List<ResourceKind<?>> ALL =
            List.of(USERS, ROLES, MAPPINGS, ACTION_GROUPS, API_TOKENS, CONFIG, TENANTS, PRIVATE_TENANTS, AUDIT);

    public static final JsonMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL))
            .build();

    /**
     * Reads a JSON object strictly: a misspelt {@code dls} must not show all documents. Errors repeat no values, which
     * may be secrets.
     */
    public static <R> R read(JsonNode json, Class<R> type) {
        if (!json.isObject()) {
            throw invalid("the definition must be a JSON object");
        }
        try {
            return JSON.treeToValue(json, type);
        } catch (UnrecognizedPropertyException unknown) {
            throw invalid("unknown field [" + unknown.getPropertyName() + "]");
        } catch (JacksonException wrong) {
            throw invalid("wrong datatype of field "
                    + wrong.getPath().stream()
                            .map(JacksonException.Reference::getPropertyName)
                            .filter(Objects::nonNull)
                            .toList());
        }
    }

    /** The change that stores the resource; null: that removes it. */
    public SecurityResource change(String name, @Nullable T resource) {
        return SecurityResource.newBuilder()
                .setKind(path)
                .setName(name)
                .setDefinition(resource == null ? "" : JSON.writeValueAsString(resource))
                .build();
    }
}
