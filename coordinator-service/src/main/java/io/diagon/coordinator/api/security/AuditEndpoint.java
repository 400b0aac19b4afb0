package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.resources.Resource.AuditFilter;
import io.diagon.coordinator.core.access.resources.Resource.Compliance;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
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
 * {@code api/audit}: which events the audit log leaves out, and what the compliance log watches. The other options of
 * OpenSearch are read-only, and describe what the log does.
 */
@Component
@ConditionalOnBooleanProperty(NetworkSettings.SECURITY)
final class AuditEndpoint implements RestEndpoint {
    private static final Json READ_ONLY = ResourceKind.parse("""
        {"audit": {"enable_transport": false, "resolve_bulk_requests": false, "log_request_body": false,
                   "exclude_sensitive_headers": true, "ignore_headers": [], "ignore_url_params": []}}""");

    /** Those that OpenSearch knows for REST requests. The log has events of only some. */
    private static final List<String> CATEGORIES = List.of(
            "AUTHENTICATED",
            "BAD_HEADERS",
            "FAILED_LOGIN",
            "GRANTED_PRIVILEGES",
            "MISSING_PRIVILEGES",
            "SSL_EXCEPTION");

    private final SecurityStore store;
    private final ClusterStateWatcher watcher;

    AuditEndpoint(SecurityStore store, ClusterStateWatcher watcher) {
        this.watcher = watcher;
        this.store = store;
    }

    @Override
    public void register(RestRoutes routes) {
        String path = SecurityApi.PATH + "audit";
        SecurityApi.on(
                routes, RestMethod.GET, path, Action.MANAGE_AUDIT, _ -> SecurityApi.json(200, show(store.current())));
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

    private static Json show(SecuritySnapshot known) {
        AuditFilter filter = known.auditFilter();
        Json own = ResourceKind.toJson(filter)
                .with("omits_indices", null)
                .with("resolve_indices", ResourceKind.toJson(!filter.omitsIndices()))
                .with("disabled_transport_categories", ResourceKind.toJson(filter.disabledTransportCategories()));
        Json config = READ_ONLY
                .with("enabled", own.at("enabled"))
                .with("compliance", ResourceKind.toJson(known.compliance()))
                .with("audit", READ_ONLY.at("audit").withAll(own.with("enabled", null)));
        return ResourceKind.toJson(Map.of("_readonly", readOnlyPaths(), "config", config));
    }

    /** @param edit gets the response of a GET, and returns the new configuration */
    private RestResponse change(UnaryOperator<Json> edit) {
        store.change(known -> {
            Json config = edit.apply(show(known));
            var filter = ResourceKind.AUDIT.change(SecuritySnapshot.CONFIG, parse(config));
            Compliance compliance = parseCompliance(config);
            if (compliance.equals(known.compliance())) {
                return List.of(filter);
            }
            FeatureLevels.requireReached(watcher.current().featureLevel(), FeatureLevels.VERSION_1_1, "compliance");
            return List.of(filter, ResourceKind.COMPLIANCE.change(SecuritySnapshot.CONFIG, compliance));
        });
        return SecurityApi.status(200, "'config' updated.");
    }

    private static Json writable(Json config, String group) {
        Json options = config.at(group);
        var _ = options.asObject(group);
        return options.without(READ_ONLY.at(group).members().keySet());
    }

    /** As in OpenSearch, only {@code enabled} is true by default. A part of {@code OFF} means all of it, as in 1.0. */
    private static Compliance parseCompliance(Json config) {
        Json options = writable(config, "compliance");
        Json off = ResourceKind.toJson(Compliance.OFF);
        return options.isNull() || off.withAll(options).isSameAs(off)
                ? Compliance.OFF
                : ResourceKind.read(
                        options.with("enabled", ResourceKind.toJson(options.flag("enabled", true))), Compliance.class);
    }

    private AuditFilter parse(Json config) {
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
                .withAll(writable(config, "audit"))
                .withAll(config.at("enabled").under("enabled"));
        Json omitsIndices = ResourceKind.toJson(!own.flag("resolve_indices", true));
        AuditFilter filter = ResourceKind.read(
                own.with("resolve_indices", null).with("omits_indices", omitsIndices), AuditFilter.class);
        if (filter.omitsIndices() || !filter.disabledTransportCategories().isEmpty()) {
            FeatureLevels.requireReached(
                    watcher.current().featureLevel(),
                    FeatureLevels.VERSION_1_1,
                    "resolve_indices, disabled_transport_categories");
        }
        if (!CATEGORIES.containsAll(filter.disabledRestCategories())) {
            throw invalid("[disabled_rest_categories] takes " + CATEGORIES);
        }
        return filter;
    }
}
