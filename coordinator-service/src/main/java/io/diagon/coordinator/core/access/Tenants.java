package io.diagon.coordinator.core.access;

import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.Tenancy;
import io.diagon.coordinator.core.access.resources.UserVariables;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The tenants of one user.
 *
 * @param isServer whether the user is the Dashboards server, whose permissions on indices also apply to those of
 *     tenants
 * @param mayWrite by the name of each tenant that the user may read; without the private one
 * @param privateAlias the alias of the private tenant; empty unless the user owns it
 */
public record Tenants(Tenancy tenancy, boolean isServer, SortedMap<String, Boolean> mayWrite, String privateAlias) {

    static final Tenants NONE = none(Tenancy.DEFAULT);

    /** For a user who may read no tenant, not even a private one. */
    public static Tenants none(Tenancy tenancy) {
        return new Tenants(tenancy, false, Collections.emptySortedMap(), "");
    }

    static Tenants of(
            String principal, String user, Set<String> roles, UserVariables variables, SecuritySnapshot resources) {
        Tenancy tenancy = resources.tenancy();
        SortedMap<String, Boolean> mayWrite = new TreeMap<>();
        for (String role : tenancy.isEnabled() ? roles : Set.<String>of()) {
            for (Resource.TenantPermission permission :
                    resources.require(ResourceKind.ROLES, role).tenantPermissions()) {
                Predicate<String> names = NamePatterns.anyOf(variables.inPatterns(permission.tenantPatterns()));
                boolean writes = permission.allowedActions().contains(Resource.TenantPermission.WRITE);
                if (writes || permission.allowedActions().contains(Resource.TenantPermission.READ)) {
                    resources.all(ResourceKind.TENANTS).keySet().stream()
                            .filter(names)
                            .forEach(tenant -> mayWrite.merge(tenant, writes, Boolean::logicalOr));
                }
            }
        }
        Tenants shared = new Tenants(
                tenancy,
                roles.contains("kibana_server")
                        || principal.equals(Identity.principal(Identity.INTERNAL, tenancy.serverUser())),
                mayWrite,
                "");
        String alias = tenancy.aliasOf(user);
        Resource.PrivateTenant owned =
                resources.all(ResourceKind.PRIVATE_TENANTS).get(alias);
        return shared.mayHavePrivate() && owned != null && owned.principal().equals(principal)
                ? new Tenants(tenancy, shared.isServer, mayWrite, alias)
                : shared;
    }

    /** A private tenant is an index that its user can fill, so only the users of Dashboards get one. */
    public boolean mayHavePrivate() {
        return tenancy.hasPrivateTenants() && !mayWrite.isEmpty();
    }

    /**
     * The alias that a request with this {@code securitytenant} header means by the index of Dashboards; empty: it is
     * not replaced.
     */
    String aliasFor(String header, String user) {
        String alias = tenancy.aliasOf(header.equals(Tenancy.PRIVATE) ? user : header);
        return !tenancy.isEnabled() || isServer || alias.equals(tenancy.index()) ? "" : alias;
    }
}
