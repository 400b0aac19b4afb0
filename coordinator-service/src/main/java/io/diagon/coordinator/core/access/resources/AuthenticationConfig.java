package io.diagon.coordinator.core.access.resources;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * OpenSearch's {@code config.yml}. It adds issuers of JSON Web Tokens and LDAP directories; internal users and API
 * tokens always work.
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

    /**
     * The enabled domains by name, in their {@code order}.
     *
     * @param directories check passwords
     * @param groups give backend roles to the users of directories and issuers
     */
    public record Domains(
            Map<String, Issuer> issuers, Map<String, LdapSettings> directories, List<LdapSettings> groups) {}

    /** Fails if anything is enabled that is not supported. */
    public Domains domains() {
        for (String flag : UNSUPPORTED_FLAGS) {
            ResourceRules.refuseIf(
                    dynamic.at(flag).asBoolean(false), flag.substring(1).replace('/', '.'));
        }
        ResourceRules.refuseIf(!dynamic.path("auth_failure_listeners").isEmpty(), "auth_failure_listeners");
        Map<String, Issuer> issuers = new LinkedHashMap<>();
        Map<String, LdapSettings> directories = new LinkedHashMap<>();
        boolean hasBasic = false;
        for (Map.Entry<String, JsonNode> domain : enabled("authc")) {
            JsonNode authenticator = domain.getValue().path("http_authenticator");
            String type = authenticator.path("type").asString("");
            String backend =
                    domain.getValue().at("/authentication_backend/type").asString("intern");
            switch (type + " " + backend) {
                case "basic intern", "basic internal" -> hasBasic = true;
                case "basic ldap" ->
                    directories.put(
                            domain.getKey(), LdapSettings.of(domain.getValue().at("/authentication_backend/config")));
                case "jwt noop", "openid noop" -> issuers.put(domain.getKey(), issuer(authenticator.path("config")));
                default -> ResourceRules.refuseIf(true, type + " authenticator with " + backend + " backend");
            }
        }
        ResourceRules.refuseIf(!hasBasic, "authc without internal users");
        List<LdapSettings> groups = new ArrayList<>();
        for (Map.Entry<String, JsonNode> domain : enabled("authz")) {
            JsonNode backend = domain.getValue().path("authorization_backend");
            ResourceRules.refuseIf(!backend.path("type").asString("").equals("ldap"), "authz without an ldap backend");
            groups.add(LdapSettings.of(backend.path("config")));
        }
        return new Domains(issuers, directories, groups);
    }

    private List<Map.Entry<String, JsonNode>> enabled(String part) {
        return dynamic.path(part)
                .propertyStream()
                .filter(domain -> domain.getValue().path("http_enabled").asBoolean(true))
                .sorted(Comparator.comparingInt(
                        domain -> domain.getValue().path("order").asInt(0)))
                .toList();
    }

    private static Issuer issuer(JsonNode config) {
        Issuer issuer = ResourceKind.read(config, Issuer.class);
        ResourceRules.refuseIf(
                !issuer.jwtHeader.isEmpty() && !issuer.jwtHeader.equalsIgnoreCase("Authorization"), "jwt_header");
        ResourceRules.refuseIf(!issuer.jwtUrlParameter.isEmpty(), "jwt_url_parameter");
        return issuer;
    }
}
