package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A domain with a {@code saml} authenticator. {@code docs/guides/saml.md} describes its settings.
 *
 * @param values by the dotted names of OpenSearch, which takes them flat or nested
 */
public record SamlSettings(String domain, Map<String, String> values) {
    private static final List<String> REQUIRED = List.of("idp.entity_id", "sp.entity_id", "kibana_url");
    private static final List<String> METADATA =
            List.of("idp.metadata_url", "idp.metadata_file", "idp.metadata_content");
    private static final List<String> OPTIONAL = List.of(
            "idp.pemtrustedcas_content",
            "idp.pemtrustedcas_filepath",
            "sp.signature_private_key",
            "sp.signature_private_key_filepath",
            "sp.signature_private_key_password",
            "subject_key",
            "roles_key",
            "roles_separator",
            "exchange_key");

    /** The settings that take only the values of a regular expression. */
    private static final Map<String, String> RESTRICTED = Map.of(
            "idp.enable_ssl", "true",
            "idp.verify_hostnames", "true",
            "sp.forceAuthn", "true|false",
            "sp.signature_algorithm", "http://www.w3.org/2001/04/xmldsig-more#rsa-sha(256|384|512)",
            "jwt.expiry", "(?i)(AUTO|NOW|SESSION)( *\\+ *\\d{1,6})?",
            "jwt.jwt_clock_skew_tolerance_seconds", "\\d{1,6}");

    static SamlSettings of(String domain, Json config) {
        Map<String, String> values = new HashMap<>();
        config.members().forEach((name, value) -> add(name, value, values));
        if (!values.keySet().containsAll(REQUIRED)
                || METADATA.stream().filter(values::containsKey).count() != 1) {
            throw invalid("a saml authenticator needs " + REQUIRED + " and one of " + METADATA);
        }
        return new SamlSettings(domain, Map.copyOf(values));
    }

    private static void add(String name, Json value, Map<String, String> values) {
        if (value.isObject()) {
            value.members().forEach((member, inner) -> add(name + '.' + member, inner, values));
        } else if (!value.isNull() && !value.asText().isEmpty()) {
            String pattern = RESTRICTED.get(name);
            if (pattern == null) {
                ResourceRules.refuseIf(
                        Stream.of(REQUIRED, METADATA, OPTIONAL).noneMatch(names -> names.contains(name)), name);
            } else if (!value.text().matches(pattern)) {
                throw invalid("[" + name + "] must match [" + pattern + "]");
            }
            values.put(name, value.text());
        }
    }

    /** Empty if the setting is missing. */
    public String get(String name) {
        return values.getOrDefault(name, "");
    }

    /** The realm of the users of this domain. */
    public String realm() {
        return "saml:" + domain;
    }

    /** Leaves the keys out. */
    @Override
    public String toString() {
        return domain;
    }
}
