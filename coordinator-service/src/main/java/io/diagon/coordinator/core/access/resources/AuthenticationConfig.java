package io.diagon.coordinator.core.access.resources;

import io.diagon.dsl.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.io.NumberInput;

/**
 * OpenSearch's {@code config.yml}. It adds issuers of JSON Web Tokens, LDAP directories, SAML and client certificates;
 * internal users and API tokens always work.
 *
 * @param dynamic as the user sent it, because such files usually have many parts that are turned off
 */
public record AuthenticationConfig(Json dynamic) implements Resource {
    static final String INITIAL = """
    {"dynamic": {"authc": {"basic_internal_auth_domain": {"http_enabled": true, "order": 0,
      "http_authenticator": {"type": "basic", "challenge": true}, "authentication_backend": {"type": "intern"}}}}}""";

    private static final List<String> UNSUPPORTED_FLAGS =
            List.of("http.anonymous_auth_enabled", "http.xff.enabled", "on_behalf_of.enabled");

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
     * The {@code config} of a {@code clientcert} authenticator.
     *
     * @param skipUsers patterns of the subjects that do not log in
     */
    public record ClientCertificates(String usernameAttribute, String rolesAttribute, List<String> skipUsers) {}

    /**
     * The enabled domains by name, in their {@code order}.
     *
     * @param directories check passwords
     * @param groups give backend roles to the users of all these domains
     */
    public record Domains(
            Map<String, Issuer> issuers,
            Map<String, LdapSettings> directories,
            Optional<SamlSettings> saml,
            Optional<ClientCertificates> certificates,
            List<LdapSettings> groups) {}

    /** Fails if anything is enabled that is not supported. */
    public Domains domains() {
        for (String flag : UNSUPPORTED_FLAGS) {
            ResourceRules.refuseIf(isTrue(dynamic.at(flag.split("\\.")), false), flag);
        }
        Json listeners = dynamic.at("auth_failure_listeners");
        ResourceRules.refuseIf(
                !listeners.members().isEmpty() || !listeners.elements().isEmpty(), "auth_failure_listeners");
        Map<String, Issuer> issuers = new LinkedHashMap<>();
        Map<String, LdapSettings> directories = new LinkedHashMap<>();
        List<SamlSettings> saml = new ArrayList<>();
        List<ClientCertificates> certificates = new ArrayList<>();
        boolean hasBasic = false;
        for (Map.Entry<String, Json> domain : enabled("authc")) {
            Json authenticator = domain.getValue().at("http_authenticator");
            String type = authenticator.textOr("type", "");
            String backend = textOr(domain.getValue().at("authentication_backend", "type"), "intern");
            switch (type + " " + backend) {
                case "basic intern", "basic internal" -> hasBasic = true;
                case "basic ldap" ->
                    directories.put(
                            domain.getKey(), LdapSettings.of(domain.getValue().at("authentication_backend", "config")));
                case "jwt noop", "openid noop" -> issuers.put(domain.getKey(), issuer(authenticator.at("config")));
                case "saml noop" -> saml.add(SamlSettings.of(domain.getKey(), authenticator.at("config")));
                case "clientcert noop" ->
                    certificates.add(ResourceKind.read(
                            authenticator.find("config").orElse(Json.EMPTY_OBJECT), ClientCertificates.class));
                default -> ResourceRules.refuseIf(true, type + " authenticator with " + backend + " backend");
            }
        }
        ResourceRules.refuseIf(!hasBasic, "authc without internal users");
        ResourceRules.refuseIf(saml.size() > 1 || certificates.size() > 1, "a second saml or clientcert authenticator");
        List<LdapSettings> groups = new ArrayList<>();
        for (Map.Entry<String, Json> domain : enabled("authz")) {
            Json backend = domain.getValue().at("authorization_backend");
            ResourceRules.refuseIf(!backend.textOr("type", "").equals("ldap"), "authz without an ldap backend");
            groups.add(LdapSettings.of(backend.at("config")));
        }
        return new Domains(
                issuers,
                directories,
                saml.stream().findFirst(),
                certificates.stream().findFirst(),
                groups);
    }

    private List<Map.Entry<String, Json>> enabled(String part) {
        return dynamic.at(part).members().entrySet().stream()
                .filter(domain -> isTrue(domain.getValue().at("http_enabled"), true))
                .sorted(Comparator.comparingInt(domain ->
                        NumberInput.parseAsInt(domain.getValue().at("order").text(), 0)))
                .toList();
    }

    /** Version 1.0 stored any value, so no value may fail here. A whole number is true unless it is 0. */
    static boolean isTrue(Json value, boolean otherwise) {
        return switch (value.text()) {
            case "true" -> true;
            case "false" -> false;
            default -> value.kind() == Json.Kind.INTEGER ? value.asDouble() != 0 : otherwise;
        };
    }

    /** Like {@link #isTrue}, for a text. */
    static String textOr(Json value, String otherwise) {
        return value.isScalar() && !value.isNull() ? value.text() : otherwise;
    }

    private static Issuer issuer(Json config) {
        Issuer issuer = ResourceKind.read(config, Issuer.class);
        ResourceRules.refuseIf(
                !issuer.jwtHeader.isEmpty() && !issuer.jwtHeader.equalsIgnoreCase("Authorization"), "jwt_header");
        ResourceRules.refuseIf(!issuer.jwtUrlParameter.isEmpty(), "jwt_url_parameter");
        return issuer;
    }
}
