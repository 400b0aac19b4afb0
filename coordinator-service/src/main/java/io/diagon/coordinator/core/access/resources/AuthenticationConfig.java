package io.diagon.coordinator.core.access.resources;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * OpenSearch's {@code config.yml}. It adds issuers of JSON Web Tokens; internal users and API tokens always work.
 *
 * @param dynamic as the user sent it, because such files usually have many parts that are turned off
 */
public record AuthenticationConfig(JsonNode dynamic) implements Resource {
    static final String INITIAL = """
    {"dynamic": {"authc": {"basic_internal_auth_domain": {"http_enabled": true, "order": 0,
      "http_authenticator": {"type": "basic", "challenge": true}, "authentication_backend": {"type": "intern"}}}}}""";

    private static final List<String> UNSUPPORTED_FLAGS =
            List.of("/http/anonymous_auth_enabled", "/http/xff/enabled", "/on_behalf_of/enabled");

    /**
     * The {@code config} of a {@code jwt} or {@code openid} authenticator. It has one of the first three members.
     *
     * @param signingKey HMAC secrets in Base64 or public keys in PEM, separated by commas
     * @param subjectKey the path of the claim with the user's name; empty: {@code sub}
     * @param rolesKey the path of the claim with the backend roles
     */
    public record Issuer(
            String signingKey,
            String jwksUri,
            String openidConnectUrl,
            List<String> subjectKey,
            List<String> rolesKey,
            List<String> requiredAudience,
            String requiredIssuer,
            int jwtClockSkewToleranceSeconds,
            String jwtHeader,
            String jwtUrlParameter) {}

    /** The issuers that are enabled, by the name of their domain. Fails if anything is enabled that is not supported. */
    public Map<String, Issuer> issuers() {
        for (String flag : UNSUPPORTED_FLAGS) {
            ResourceRules.refuseIf(
                    dynamic.at(flag).asBoolean(false), flag.substring(1).replace('/', '.'));
        }
        ResourceRules.refuseIf(dynamic.path("authz").valueStream().anyMatch(AuthenticationConfig::isEnabled), "authz");
        ResourceRules.refuseIf(!dynamic.path("auth_failure_listeners").isEmpty(), "auth_failure_listeners");
        Map<String, Issuer> issuers = new TreeMap<>();
        boolean hasBasic = false;
        for (Map.Entry<String, JsonNode> domain : dynamic.path("authc").properties()) {
            if (!isEnabled(domain.getValue())) {
                continue;
            }
            JsonNode authenticator = domain.getValue().path("http_authenticator");
            String type = authenticator.path("type").asString("");
            String backend =
                    domain.getValue().at("/authentication_backend/type").asString("intern");
            switch (type + " " + backend) {
                case "basic intern", "basic internal" -> hasBasic = true;
                case "jwt noop", "openid noop" -> issuers.put(domain.getKey(), issuer(authenticator.path("config")));
                default -> ResourceRules.refuseIf(true, type + " authenticator with " + backend + " backend");
            }
        }
        ResourceRules.refuseIf(!hasBasic, "authc without internal users");
        return issuers;
    }

    private static boolean isEnabled(JsonNode domain) {
        return domain.path("http_enabled").asBoolean(true);
    }

    private static Issuer issuer(JsonNode config) {
        Issuer issuer = ResourceKind.read(config, Issuer.class);
        ResourceRules.refuseIf(
                !issuer.jwtHeader.isEmpty() && !issuer.jwtHeader.equalsIgnoreCase("Authorization"), "jwt_header");
        ResourceRules.refuseIf(!issuer.jwtUrlParameter.isEmpty(), "jwt_url_parameter");
        return issuer;
    }
}
