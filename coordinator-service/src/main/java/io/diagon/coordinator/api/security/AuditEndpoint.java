package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.Resource.AuditFilter;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestMethod;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.tls.NetworkSettings;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * {@code api/audit}: which events the audit log leaves out. The other options of OpenSearch are read-only, and describe
 * what the log does.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class AuditEndpoint implements RestEndpoint {
    private static final Json READ_ONLY = ResourceKind.parse("""
        {"audit": {"enable_transport": false, "disabled_transport_categories": [], "resolve_bulk_requests": false,
          "log_request_body": false,
                   "resolve_indices": true, "exclude_sensitive_headers": true, "ignore_headers": [],
                   "ignore_url_params": []},
         "compliance": {"enabled": false, "internal_config": false, "external_config": false,
          "read_metadata_only": true, "read_watched_fields": {},
                        "read_ignore_users": [], "write_metadata_only": true, "write_log_diffs": false,
                        "write_watched_indices": [],
                        "write_ignore_users": []}}""");

    /** Those that OpenSearch knows for REST requests. The log has events of only some. */
    private static final List<String> CATEGORIES = List.of(
            "AUTHENTICATED",
            "BAD_HEADERS",
            "FAILED_LOGIN",
            "GRANTED_PRIVILEGES",
            "MISSING_PRIVILEGES",
            "SSL_EXCEPTION");

    private final SecurityStore store;

    AuditEndpoint(SecurityStore store) {
        this.store = store;
    }

    @Override
    public void register(RestRoutes routes) {
        String path = SecurityApi.PATH + "audit";
        SecurityApi.on(
                routes,
                RestMethod.GET,
                path,
                Action.MANAGE_AUDIT,
                _ -> SecurityApi.json(200, show(store.current().auditFilter())));
        SecurityApi.on(
                routes,
                RestMethod.PUT,
                path + "/config",
                Action.MANAGE_AUDIT,
                request -> change(_ -> SecurityApi.body(request)));
        SecurityApi.on(
                routes,
                RestMethod.PATCH,
                path,
                Action.MANAGE_AUDIT,
                request -> change(before -> ResourceEndpoint.apply(SecurityApi.body(request), before)
                        .at("config")));
    }

    private static List<String> readOnlyPaths() {
        return READ_ONLY.members().entrySet().stream()
                .flatMap(group ->
                        group.getValue().members().keySet().stream().map(name -> "/" + group.getKey() + "/" + name))
                .toList();
    }

    private static Json show(AuditFilter filter) {
        Json own = ResourceKind.toJson(filter);
        Json config = READ_ONLY
                .with("enabled", own.at("enabled"))
                .with("audit", READ_ONLY.at("audit").withAll(own.with("enabled", null)));
        return ResourceKind.toJson(Map.of("_readonly", readOnlyPaths(), "config", config));
    }

    /** @param edit gets the response of a GET, and returns the new configuration */
    private RestResponse change(UnaryOperator<Json> edit) {
        store.change(known -> List.of(
                ResourceKind.AUDIT.change(SecuritySnapshot.CONFIG, parse(edit.apply(show(known.auditFilter()))))));
        return SecurityApi.status(200, "'config' updated.");
    }

    private static AuditFilter parse(Json config) {
        for (String path : readOnlyPaths()) {
            String[] names = path.substring(1).split("/");
            if (!config.at(names).isNull() && !config.at(names).isSameAs(READ_ONLY.at(names))) {
                throw new SearchException(
                        ErrorCode.VERSION_CONFLICT, "Attempted to update read-only property [" + path + "].");
            }
        }
        if (!config.isObject()
                || !List.of("enabled", "audit", "compliance")
                        .containsAll(config.members().keySet())) {
            throw invalid("the configuration is an object with [enabled], [audit] and [compliance]");
        }
        Json own = ResourceKind.toJson(AuditFilter.NONE)
                .withAll(config.at("audit"))
                .withAll(config.at("enabled").under("enabled"));
        for (String name : READ_ONLY.at("audit").members().keySet()) {
            own = own.with(name, null);
        }
        AuditFilter filter = ResourceKind.read(own, AuditFilter.class);
        if (!CATEGORIES.containsAll(filter.disabledRestCategories())) {
            throw invalid("[disabled_rest_categories] takes " + CATEGORIES);
        }
        return filter;
    }
}
