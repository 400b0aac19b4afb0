package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.security.SecurityResource;
import io.diagon.script.runtime.SharedJsonFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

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
    public static final ResourceKind<Resource.Compliance> COMPLIANCE =
            new ResourceKind<>("compliance", Resource.Compliance.class, Map.of());

    static final ResourceKind<Resource.UsedAssertion> USED_ASSERTIONS =
            new ResourceKind<>("usedassertions", Resource.UsedAssertion.class, Map.of());

    public static final List<ResourceKind<?>> ALL = List.of(
            USERS,
            ROLES,
            MAPPINGS,
            ACTION_GROUPS,
            API_TOKENS,
            CONFIG,
            TENANTS,
            PRIVATE_TENANTS,
            COMPLIANCE,
            AUDIT,
            USED_ASSERTIONS);

    public static final JsonMapper JSON = JsonMapper.builder(new SharedJsonFactory(JsonFactory.builder()))
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL))
            .addModule(new SimpleModule()
                    .addSerializer(Json.class, new TreeWriter())
                    .addDeserializer(Json.class, new TreeReader()))
            .build();

    private static final class TreeWriter extends ValueSerializer<Json> {
        @Override
        public void serialize(Json value, JsonGenerator json, SerializationContext context) {
            value.writeTo(json);
        }
    }

    private static final class TreeReader extends ValueDeserializer<Json> {
        @Override
        public Json deserialize(JsonParser json, DeserializationContext context) {
            return Json.read(json);
        }

        @Override
        public Json getNullValue(DeserializationContext context) {
            return Json.EMPTY_OBJECT;
        }
    }

    /** Parses a text whose size is already bounded. Throws {@link JacksonException} if it is malformed. */
    public static Json parse(String text) {
        return JSON.readValue(text, Json.class);
    }

    /** The JSON of a record, a map, a list or a scalar. */
    public static Json toJson(Object value) {
        return parse(JSON.writeValueAsString(value));
    }

    /**
     * Reads a JSON object strictly: a misspelt {@code dls} must not show all documents. Errors repeat no values, which
     * may be secrets.
     */
    public static <R> R read(Json json, Class<R> type) {
        if (!json.isObject()) {
            throw invalid("the definition must be a JSON object");
        }
        try {
            return JSON.readValue(json.toBytes().newInput(), type);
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
