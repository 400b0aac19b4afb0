package io.diagon.coordinator.api.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SamlSettings;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.text.UpperCase;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.codelibs.saml2.core.logout.LogoutRequestParams;
import org.jspecify.annotations.Nullable;

/**
 * The JSON Web Tokens that Dashboards gets for SAML assertions. Their key also depends on the secret of the cluster, so
 * a reader of the configuration cannot forge one.
 */
record SamlTokens(SamlSettings settings, SecuritySnapshot resources) {
    private static final String ROLES = "roles";
    private static final String NAME_ID = "saml_ni";
    private static final String NAME_FORMAT = "saml_nif";
    private static final String SESSION = "saml_si";

    private byte[] key() {
        return resources
                .sign(String.join("\n", settings.realm(), settings.get("idp.entity_id"), settings.get("exchange_key")))
                .toByteArray();
    }

    /** Verifies these tokens. */
    AuthenticationConfig.Issuer issuer() {
        return ResourceKind.JSON.convertValue(
                Map.of(
                        "signing_key", Base64.getEncoder().encodeToString(key()),
                        "roles_key", ROLES,
                        "jwt_clock_skew_tolerance_seconds",
                                settings.values().getOrDefault("jwt.jwt_clock_skew_tolerance_seconds", "0")),
                AuthenticationConfig.Issuer.class);
    }

    String user(SamlAssertion assertion) {
        return settings.get("subject_key").isEmpty()
                ? assertion.getNameId()
                : values(assertion, "subject_key")
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalArgumentException("the assertion lacks the attribute of subject_key"));
    }

    String create(SamlAssertion assertion) {
        String separator = settings.get("roles_separator");
        List<String> roles = values(assertion, "roles_key")
                .flatMap(value -> separator.isEmpty() ? Stream.of(value) : Stream.of(value.split(separator, -1)))
                .filter(role -> !role.isEmpty())
                .toList();
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.HS256),
                new JWTClaimsSet.Builder()
                        .subject(user(assertion))
                        .claim("exp", expiry(assertion.getSessionNotOnOrAfter()).getEpochSecond())
                        .claim(ROLES, roles)
                        .claim(NAME_ID, assertion.getNameId())
                        .claim(NAME_FORMAT, assertion.getNameIdFormat())
                        .claim(SESSION, assertion.getSessionIndex())
                        .build());
        try {
            token.sign(new MACSigner(key()));
        } catch (JOSEException impossible) {
            throw new IllegalStateException(impossible);
        }
        return token.serialize();
    }

    /** The session at the provider, from the claims of a user's token. */
    static LogoutRequestParams session(Identity user) {
        Map<String, String> claims = user.attributes();
        return new LogoutRequestParams(
                claims.get(JwtVerifier.CLAIM + SESSION),
                claims.get(JwtVerifier.CLAIM + NAME_ID),
                claims.get(JwtVerifier.CLAIM + NAME_FORMAT));
    }

    private Stream<String> values(SamlAssertion assertion, String setting) {
        return assertion.getAttributes().getOrDefault(settings.get(setting), List.of()).stream();
    }

    private Instant expiry(@Nullable Instant sessionEnd) {
        String[] rule = UpperCase.of(settings.get("jwt.expiry")).split(" *\\+ *", 2);
        Duration offset = Duration.ofMinutes(rule.length > 1 ? Integer.parseInt(rule[1]) : 0);
        return switch (rule[0]) {
            case "NOW" -> Instant.now().plus(offset);
            case "SESSION" ->
                Objects.requireNonNull(sessionEnd, "jwt.expiry needs SessionNotOnOrAfter")
                        .plus(offset);
            default ->
                sessionEnd != null ? sessionEnd : Instant.now().plus(offset.isZero() ? Duration.ofHours(1) : offset);
        };
    }
}
