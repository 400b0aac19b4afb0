package io.diagon.coordinator.core.access.resources;

import io.diagon.dsl.json.Json;
import io.diagon.text.LowerCase;
import java.util.regex.Pattern;

/**
 * Where OpenSearch Dashboards keeps the saved objects of each tenant. It is {@code dynamic.kibana} of the security
 * configuration.
 *
 * @param index the name that Dashboards uses for all tenants, and the index of the global one
 * @param serverUser the user of the Dashboards server, who migrates the indices of all tenants
 * @param defaultTenant the tenant that Dashboards selects after a login
 */
public record Tenancy(
        boolean isEnabled, boolean hasPrivateTenants, String index, String serverUser, String defaultTenant) {

    public static final String GLOBAL = "global_tenant";

    /** A client asks by this name for the private tenant, which has the name of its user. */
    public static final String PRIVATE = "__user__";

    public static final Tenancy DEFAULT = of(Json.EMPTY_OBJECT);

    private static final Pattern TENANT_SUFFIX = Pattern.compile("_-?\\d+_[a-z0-9]*(_\\d+)?");
    private static final Pattern VERSION_SUFFIX = Pattern.compile("(_\\d+)?");

    /** Reads the section {@code kibana} of the configuration. */
    public static Tenancy of(Json kibana) {
        return new Tenancy(
                AuthenticationConfig.isTrue(kibana.at("multitenancy_enabled"), true),
                AuthenticationConfig.isTrue(kibana.at("private_tenant_enabled"), true),
                AuthenticationConfig.textOr(kibana.at("index"), ".kibana"),
                AuthenticationConfig.textOr(kibana.at("server_username"), "kibanaserver"),
                AuthenticationConfig.textOr(kibana.at("default_tenant"), ""));
    }

    /** The alias of the tenant's index, by the rule of OpenSearch. Two tenants can have the same one. */
    public String aliasOf(String tenant) {
        return tenant.isEmpty() || tenant.equals(GLOBAL)
                ? index
                : index + "_" + tenant.hashCode() + "_" + LowerCase.of(tenant).replaceAll("[^a-z0-9]", "");
    }

    /**
     * Whether only permissions on tenants open this index or alias. The indices of tenants stay closed while tenants
     * are turned off.
     */
    public boolean guards(String name) {
        return (isEnabled && isVersionOf(index, name))
                || (name.startsWith(index)
                        && TENANT_SUFFIX.matcher(name.substring(index.length())).matches());
    }

    /** Whether the name is the alias, or one of the numbered indices that Dashboards puts behind it. */
    public static boolean isVersionOf(String alias, String name) {
        return name.startsWith(alias)
                && VERSION_SUFFIX.matcher(name.substring(alias.length())).matches();
    }
}
