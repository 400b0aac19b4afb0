package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the JSON Web Tokens of one issuer, and reads their users. May block while it fetches keys. Used by one
 * thread.
 */
public final class JwtVerifier {
    /** The prefix of the attributes of a user that hold claims. */
    static final String CLAIM = "attr.jwt.";

    private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);
    private static final DefaultResourceRetriever HTTP = new DefaultResourceRetriever(3000, 3000, 1 << 20);
    private static final Duration DISCOVERY_PAUSE = Duration.ofSeconds(10);
    private static final int MIN_SECRET_BYTES = 32;
    private static final int DEFAULT_SKEW_SECONDS = 30;

    private final AuthenticationConfig.Issuer issuer;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    private @Nullable JWSKeySelector<SecurityContext> published;
    private long nextDiscovery = System.nanoTime();

    /** Fails if the settings are not valid. */
    public JwtVerifier(AuthenticationConfig.Issuer issuer) {
        this.issuer = issuer;
        if (Stream.of(issuer.signingKey(), issuer.jwksUri(), issuer.openidConnectUrl())
                        .filter(source -> !source.isEmpty())
                        .count()
                != 1) {
            throw invalid("an authenticator needs one of [signing_key, jwks_uri, openid_connect_url]");
        }
        if (issuer.signingKey().isEmpty()) {
            var _ = TrustedServers.url(issuer.jwksUri() + issuer.openidConnectUrl());
            processor.setJWSKeySelector((header, context) -> publishedKeys().selectJWSKeys(header, context));
        } else {
            List<Key> keys =
                    split(issuer.signingKey()).map(JwtVerifier::parseKey).toList();
            processor.setJWSKeySelector((header, _) ->
                    keys.stream().filter(key -> fits(key, header)).toList());
        }
        Set<String> audiences = issuer.requiredAudience().stream()
                .flatMap(JwtVerifier::split)
                .collect(Collectors.toCollection(HashSet::new));
        DefaultJWTClaimsVerifier<SecurityContext> claims = new DefaultJWTClaimsVerifier<>(
                audiences.isEmpty() ? null : audiences,
                issuer.requiredIssuer().isEmpty()
                        ? null
                        : new JWTClaimsSet.Builder()
                                .issuer(issuer.requiredIssuer())
                                .build(),
                null,
                null);
        claims.setMaxClockSkew(
                issuer.jwtClockSkewToleranceSeconds() > 0
                        ? issuer.jwtClockSkewToleranceSeconds()
                        : DEFAULT_SKEW_SECONDS);
        processor.setJWTClaimsSetVerifier(claims);
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
    }

    /** Empty if this issuer has not signed the token, or if it is not valid now. */
    Optional<Subject> verify(String token) {
        JWTClaimsSet claims;
        try {
            claims = processor.process(SignedJWT.parse(token), null);
        } catch (ParseException | BadJOSEException | JOSEException | RuntimeException invalid) {
            LOG.debug("token is refused: {}", invalid.toString());
            return Optional.empty();
        }
        Map<String, Object> json = claims.toJSONObject();
        if (!(claim(json, issuer.subjectKey().isEmpty() ? List.of("sub") : issuer.subjectKey()) instanceof String name)
                || name.isEmpty()) {
            return Optional.empty();
        }
        List<String> roles =
                switch (claim(json, issuer.rolesKey())) {
                    case String text -> split(text).toList();
                    case List<?> list -> list.stream().map(String::valueOf).toList();
                    case null, default -> List.of();
                };
        Map<String, String> attributes = new TreeMap<>();
        json.forEach((claim, value) -> attributes.put(
                CLAIM + claim, value instanceof String text ? text : ResourceKind.JSON.writeValueAsString(value)));
        return Optional.of(new Subject(
                name,
                roles,
                attributes,
                json.keySet().stream()
                        .filter(claim -> json.get(claim) instanceof List)
                        .map(claim -> CLAIM + claim)
                        .collect(Collectors.toSet()),
                claims.getExpirationTime() == null
                        ? Long.MAX_VALUE
                        : claims.getExpirationTime().toInstant().toEpochMilli()));
    }

    private static @Nullable Object claim(Map<String, Object> claims, List<String> path) {
        Object value = claims;
        for (String name : path) {
            value = value instanceof Map<?, ?> members ? members.get(name) : null;
        }
        return value;
    }

    /** The library caches the keys, and limits how often an unknown key id fetches them again. */
    private JWSKeySelector<SecurityContext> publishedKeys() throws KeySourceException {
        if (published == null && System.nanoTime() - nextDiscovery >= 0) {
            nextDiscovery = System.nanoTime() + DISCOVERY_PAUSE.toNanos();
            try {
                String keys = issuer.jwksUri().isEmpty()
                        ? JSONObjectUtils.getString(
                                JSONObjectUtils.parse(
                                        HTTP.retrieveResource(TrustedServers.url(issuer.openidConnectUrl()))
                                                .getContent()),
                                "jwks_uri")
                        : issuer.jwksUri();
                published = new JWSVerificationKeySelector<>(
                        JWSAlgorithm.Family.SIGNATURE,
                        JWKSourceBuilder.create(TrustedServers.url(String.valueOf(keys)), HTTP)
                                .refreshAheadCache(false)
                                .outageTolerant(true)
                                .build());
            } catch (IOException | ParseException | SearchException failure) {
                LOG.warn("OpenID Connect discovery failed [{}]: {}", issuer.openidConnectUrl(), failure.toString());
            }
        }
        if (published == null) {
            throw new KeySourceException("the keys of the issuer are not known yet");
        }
        return published;
    }

    /** A public key must never serve as an HMAC secret, so the type of the key decides on the algorithm. */
    private static boolean fits(Key key, JWSHeader header) {
        JWSAlgorithm.Family family =
                switch (key.getAlgorithm()) {
                    case "RSA" -> JWSAlgorithm.Family.RSA;
                    case "EC" -> JWSAlgorithm.Family.EC;
                    default -> JWSAlgorithm.Family.HMAC_SHA;
                };
        return family.contains(header.getAlgorithm());
    }

    private static Key parseKey(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text.replaceAll("-----(BEGIN|END) PUBLIC KEY-----|\\s", ""));
        } catch (IllegalArgumentException malformed) {
            throw invalid("signing_key is neither Base64 nor a public key in PEM");
        }
        for (String algorithm : List.of("RSA", "EC")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(bytes));
            } catch (GeneralSecurityException otherType) {
                // the next type is tried
            }
        }
        if (bytes.length < MIN_SECRET_BYTES
                || text.contains("-----")
                || new String(bytes, UTF_8).contains("-----BEGIN")) {
            throw invalid("signing_key must be an RSA or EC public key, or a secret of at least " + MIN_SECRET_BYTES
                    + " bytes");
        }
        return new SecretKeySpec(bytes, "HMAC");
    }

    private static Stream<String> split(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).filter(part -> !part.isEmpty());
    }
}
