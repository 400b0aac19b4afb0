package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.access.resources.Tenancy;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.tls.NetworkSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * What the security plugin of OpenSearch Dashboards asks at its start, at each login and on its pages about tenants.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class DashboardsEndpoint implements RestEndpoint {

    /** The endpoints of the security API by the names that Dashboards has for them. */
    private static final Map<String, Action> ENDPOINTS = Map.of(
            "INTERNALUSERS", Action.MANAGE_USERS,
            "ROLES", Action.MANAGE_ROLES,
            "ROLESMAPPING", Action.MANAGE_ROLE_MAPPINGS,
            "ACTIONGROUPS", Action.MANAGE_ACTION_GROUPS,
            "TENANTS", Action.MANAGE_TENANTS,
            "AUDIT", Action.MANAGE_AUDIT,
            "CONFIG", Action.MANAGE_AUTHENTICATION);

    /** The members that are null stay as they are. */
    record TenancyChange(
            @JsonSetter(nulls = Nulls.SET) @Nullable Boolean multitenancyEnabled,
            @JsonSetter(nulls = Nulls.SET) @Nullable Boolean privateTenantEnabled,
            @JsonSetter(nulls = Nulls.SET) @Nullable String defaultTenant,
            @JsonSetter(nulls = Nulls.SET) @Nullable List<String> signInOptions) {}

    private final SecurityStore store;
    private final ClusterStateWatcher watcher;

    DashboardsEndpoint(SecurityStore store, ClusterStateWatcher watcher) {
        this.store = store;
        this.watcher = watcher;
    }

    @Override
    public void register(RestRoutes routes) {
        for (RestMethod method : List.of(RestMethod.GET, RestMethod.POST)) {
            SecurityApi.on(routes, method, SecurityApi.ROOT + "/dashboardsinfo", Action.ACCOUNT, this::dashboardsInfo);
            SecurityApi.on(routes, method, SecurityApi.ROOT + "/tenantinfo", Action.ACCOUNT, this::tenantInfo);
        }
        SecurityApi.on(
                routes,
                RestMethod.GET,
                SecurityApi.PATH + "permissionsinfo",
                Action.ACCOUNT,
                DashboardsEndpoint::permissionsInfo);
        String config = SecurityApi.PATH + "tenancy/config";
        SecurityApi.on(routes, RestMethod.GET, config, Action.MANAGE_TENANTS, _ -> SecurityApi.json(200, tenancy()));
        SecurityApi.on(routes, RestMethod.PUT, config, Action.MANAGE_TENANTS, this::changeTenancy);
        for (String path : List.of("cache", "cache/user/{name}")) {
            SecurityApi.on(routes, RestMethod.DELETE, SecurityApi.PATH + path, Action.MANAGE_USERS, _ -> flushCaches());
        }
    }

    /** Each change empties the caches of logins on all coordinators, so this stores the same configuration again. */
    private RestResponse flushCaches() {
        store.change(known -> List.of(ResourceKind.CONFIG.change(SecuritySnapshot.CONFIG, known.config())));
        return SecurityApi.status(200, "Cache flushed successfully.");
    }

    private Map<String, Object> tenancy() {
        SecuritySnapshot known = store.current();
        Tenancy tenancy = known.tenancy();
        Json options = known.config().dynamic().at("kibana", "sign_in_options");
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("multitenancy_enabled", tenancy.isEnabled());
        body.put("private_tenant_enabled", tenancy.hasPrivateTenants());
        body.put("default_tenant", tenancy.defaultTenant());
        body.put("sign_in_options", options.isArray() ? options : List.of("BASIC"));
        return body;
    }

    private RestResponse dashboardsInfo(RestRequest request) {
        Tenancy tenancy = store.current().tenancy();
        Map<String, Object> body = tenancy();
        body.put("user_name", request.access().user().name());
        body.put("opensearch_dashboards_mt_enabled", tenancy.isEnabled());
        body.put("opensearch_dashboards_index", tenancy.index());
        body.put("opensearch_dashboards_server_user", tenancy.serverUser());
        body.put("not_fail_on_forbidden_enabled", true); // patterns find only permitted indices
        body.put("password_validation_regex", ".{8,}");
        body.put("password_validation_error_message", "A password has at least 8 characters.");
        body.put("resource_sharing_enabled", false);
        body.put("api_tokens_enabled", true);
        return SecurityApi.json(200, body);
    }

    /** The server migrates these indices when it starts. */
    private RestResponse tenantInfo(RestRequest request) {
        if (!request.access().user().privileges().tenants().isServer()) {
            request.access().require(Action.MANAGE_TENANTS);
        }
        Tenancy tenancy = store.current().tenancy();
        Map<String, String> names = store.current().tenantsByAlias();
        Map<String, String> existing = new TreeMap<>();
        watcher.current().indices().values().stream()
                .flatMap(index -> index.getAliasesMap().keySet().stream())
                .filter(alias -> tenancy.guards(alias) && !alias.equals(tenancy.index()))
                .forEach(alias -> existing.put(
                        alias, names.getOrDefault(alias, Tenancy.PRIVATE).replace(Tenancy.PRIVATE, "__private__")));
        return SecurityApi.json(200, existing);
    }

    private static RestResponse permissionsInfo(RestRequest request) {
        Identity user = request.access().user();
        Map<String, List<String>> disabled = new TreeMap<>();
        ENDPOINTS.forEach((name, action) -> {
            if (!user.privileges().permits(action)) {
                disabled.put(name, List.of("GET", "PUT", "POST", "DELETE", "PATCH"));
            }
        });
        boolean hasAccess = disabled.size() < ENDPOINTS.size();
        return SecurityApi.json(
                200,
                Map.of(
                        "user",
                        user.toString(),
                        "user_name",
                        user.name(),
                        "has_api_access",
                        hasAccess,
                        "disabled_endpoints",
                        hasAccess ? disabled : Map.of()));
    }

    /** Refuses an unknown default tenant or sign-in option, which would lock users out of Dashboards. */
    private static void checkTenancy(Json kibana, SecuritySnapshot known) {
        Tenancy tenancy = Tenancy.of(kibana);
        Stream<String> tenants = Stream.concat(
                known.all(ResourceKind.TENANTS).keySet().stream(),
                Stream.of("", "global", tenancy.hasPrivateTenants() ? "private" : ""));
        if (tenants.noneMatch(tenancy.defaultTenant()::equalsIgnoreCase)) {
            throw invalid("default_tenant is no available tenant [" + tenancy.defaultTenant() + "]");
        }
        AuthenticationConfig.Domains domains = known.config().domains();
        Map<String, Boolean> available = Map.of(
                "BASIC",
                true,
                "SAML",
                domains.saml().isPresent(),
                "OPENID",
                !domains.issuers().isEmpty());
        for (Json option : kibana.at("sign_in_options").elements()) {
            if (!available.getOrDefault(option.text(), false)) {
                throw invalid("sign_in_options has a login that securityconfig lacks [" + option.text() + "]");
            }
        }
    }

    private RestResponse changeTenancy(RestRequest request) {
        Json change = ResourceKind.toJson(ResourceKind.read(SecurityApi.body(request), TenancyChange.class));
        store.change(known -> {
            Json before = known.config().dynamic();
            Json dynamic = before.with("kibana", before.at("kibana").withAll(change));
            checkTenancy(dynamic.at("kibana"), known);
            return List.of(ResourceKind.CONFIG.change(SecuritySnapshot.CONFIG, new AuthenticationConfig(dynamic)));
        });
        return SecurityApi.json(200, tenancy());
    }
}
