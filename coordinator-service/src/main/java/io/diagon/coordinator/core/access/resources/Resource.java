package io.diagon.coordinator.core.access.resources;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.diagon.index.Wildcards;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the security API stores. The members have the names of OpenSearch's JSON; missing ones are empty, never null.
 */
public sealed interface Resource
        permits Resource.User,
                Resource.Role,
                Resource.RoleMapping,
                Resource.ActionGroup,
                Resource.ApiToken,
                Resource.Tenant,
                Resource.PrivateTenant,
                Resource.AuditFilter,
                Resource.Compliance,
                Resource.UsedAssertion,
                AuthenticationConfig {
    /** @param hash of the password, by bcrypt */
    record User(
            String hash,
            List<String> backendRoles,
            Map<String, String> attributes,
            List<String> opendistroSecurityRoles,
            String description)
            implements Resource {
        /** A copy with another bcrypt password hash, which is not validated here. */
        public User withHash(String other) {
            return new User(other, backendRoles, attributes, opendistroSecurityRoles, description);
        }
    }

    /**
     * @param clusterPermissions patterns of actions, and names of action groups
     * @param workloadGroup empty: none. Version 1.0 refuses the member, so it is not stored then
     */
    record Role(
            List<String> clusterPermissions,
            List<IndexPermission> indexPermissions,
            List<TenantPermission> tenantPermissions,
            String description,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String workloadGroup)
            implements Resource {}

    /**
     * @param dls a query as JSON; empty: all documents
     * @param fls patterns of the visible fields, or of the hidden ones after {@code ~}
     */
    record IndexPermission(
            @JsonAlias("index_pattern") List<String> indexPatterns,
            String dls,
            List<String> fls,
            List<String> maskedFields,
            List<String> allowedActions) {}

    /**
     * Gives the role of the same name to the users with one of these names, one of these backend roles, or all of
     * {@code andBackendRoles}.
     */
    record RoleMapping(
            List<String> users,
            List<String> backendRoles,
            List<String> andBackendRoles,
            List<String> hosts,
            String description)
            implements Resource {}

    record ActionGroup(List<String> allowedActions, String type, String description) implements Resource {}

    /** Stored under its id, which is the SHA-256 of the token. Times are milliseconds since the epoch. */
    record ApiToken(
            String name,
            List<String> clusterPermissions,
            List<IndexPermission> indexPermissions,
            long iat,
            long expiresAt)
            implements Resource {}

    /** @param allowedActions {@link #READ} or {@link #WRITE} */
    record TenantPermission(List<String> tenantPatterns, List<String> allowedActions) {
        public static final String READ = "kibana_all_read";
        public static final String WRITE = "kibana_all_write";
    }

    /** A space for the saved objects of OpenSearch Dashboards. */
    record Tenant(String description) implements Resource {}

    /**
     * Stored under the alias of the tenant. It belongs to the first user who asks for it, because several names lead to
     * the same alias.
     */
    record PrivateTenant(String principal) implements Resource {}

    /**
     * A SAML assertion that has logged in, stored under the SHA-256 of its id.
     *
     * @param user the SHA-256 of the name
     * @param version of the resources in which it first appears
     */
    record UsedAssertion(String user, long expiresAt, long version) implements Resource {}

    /**
     * The reads and writes that the audit log records one by one.
     *
     * @param readWatchedFields patterns of fields by pattern of indices; none: all fields
     */
    record Compliance(
            boolean enabled,
            boolean internalConfig,
            boolean externalConfig,
            boolean readMetadataOnly,
            Map<String, List<String>> readWatchedFields,
            List<String> readIgnoreUsers,
            boolean writeMetadataOnly,
            boolean writeLogDiffs,
            List<String> writeWatchedIndices,
            List<String> writeIgnoreUsers)
            implements Resource {
        public static final Compliance OFF =
                new Compliance(false, false, false, true, Map.of(), List.of(), true, false, List.of(), List.of());
    }

    /**
     * The events that the audit log leaves out.
     *
     * @param ignoreRequests patterns of permissions and of paths
     * @param disabledTransportCategories drop nothing, because the log has no events of the transport layer
     * @param omitsIndices {@code resolve_indices} is false. Version 1.0 refuses the last two members, so their defaults
     *     are not stored
     */
    record AuditFilter(
            boolean enabled,
            boolean enableRest,
            List<String> disabledRestCategories,
            List<String> ignoreUsers,
            List<String> ignoreRequests,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> disabledTransportCategories,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean omitsIndices)
            implements Resource {
        public static final AuditFilter NONE =
                new AuditFilter(true, true, List.of(), List.of(), List.of(), List.of(), false);

        /** @param request its permission or its path */
        public boolean drops(String category, String user, String... request) {
            return !enabled
                    || !enableRest
                    || disabledRestCategories.contains(category)
                    || Wildcards.matchesAny(ignoreUsers, user)
                    || Stream.of(request).anyMatch(name -> Wildcards.matchesAny(ignoreRequests, name));
        }
    }
}
