package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.http.Peer;
import io.diagon.index.Wildcards;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/** Reads the name and the backend roles of a user from a client certificate. Immutable. */
final class CertificateNames {
    /** The types of alternative names that are texts, with their tags in RFC 5280. */
    private static final Map<String, Integer> ALTERNATIVE_TYPES = Map.of(
            "rfc822name",
            1,
            "dnsname",
            2,
            "directoryname",
            4,
            "uniformresourceidentifier",
            6,
            "ipaddress",
            7,
            "registeredid",
            8);

    private final Function<X509Certificate, List<String>> names;
    private final Function<X509Certificate, List<String>> roles;
    private final Predicate<String> isSkipped;

    /** Fails with status 400 if the settings are invalid. */
    CertificateNames(AuthenticationConfig.ClientCertificates settings) {
        names = reader(settings.usernameAttribute());
        roles = reader(settings.rolesAttribute());
        isSkipped = NamePatterns.anyOf(settings.skipUsers());
    }

    boolean isSkipped(X509Certificate certificate) {
        return isSkipped.test(subject(certificate));
    }

    String user(X509Certificate certificate) {
        return names.apply(certificate).stream()
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElseGet(() -> subject(certificate));
    }

    List<String> backendRoles(X509Certificate certificate) {
        return roles.apply(certificate);
    }

    /** Null if the client has sent no certificate. */
    static @Nullable String subject(Peer client) {
        return client.certificates().stream()
                .findFirst()
                .map(CertificateNames::subject)
                .orElse(null);
    }

    /**
     * In the spelling that the role mappings of OpenSearch have, such as {@code EMAILADDRESS=ann@example.com,CN=Ann}.
     */
    static String subject(X509Certificate certificate) {
        return parts(certificate).map(Rdn::toString).collect(Collectors.joining(","));
    }

    private static Stream<Rdn> parts(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().toString()).getRdns().reversed().stream();
        } catch (InvalidNameException malformed) {
            throw Authenticator.unauthorized();
        }
    }

    /** @param setting {@code TYPE}, {@code dn:TYPE}, {@code san:TYPE} or {@code san:TYPE:PATTERN} */
    private static Function<X509Certificate, List<String>> reader(String setting) {
        String attribute = setting.strip().toLowerCase(Locale.ROOT).replaceFirst("^dn:", "");
        if (!attribute.startsWith("san:")) {
            return certificate -> parts(certificate)
                    .filter(part -> part.getType().equalsIgnoreCase(attribute))
                    .map(part -> part.getValue().toString())
                    .toList();
        }
        String[] words = attribute.split(":", 3);
        Integer tag = ALTERNATIVE_TYPES.get(words[1]);
        if (tag == null) {
            throw invalid(
                    "[san:] takes one of " + new TreeSet<>(ALTERNATIVE_TYPES.keySet()) + ", not [" + words[1] + "]");
        }
        return certificate -> alternativeNames(certificate)
                .filter(name -> name.getFirst().equals(tag))
                .map(name -> name.get(1).toString())
                .filter(name -> words.length < 3 || Wildcards.matches(words[2], name.toLowerCase(Locale.ROOT)))
                .toList();
    }

    /** Each has a tag and a value. */
    static Stream<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames()).flatMap(Collection::stream);
        } catch (CertificateParsingException malformed) {
            throw Authenticator.unauthorized();
        }
    }
}
