package io.diagon.coordinator.api.security;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.Streams;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.http.Peer;
import io.diagon.index.Wildcards;
import io.diagon.text.LowerCase;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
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

    private static final Map<String, String> KEYWORDS =
            Map.of("1.2.840.113549.1.9.1", "EMAILADDRESS", "2.5.4.5", "SERIALNUMBER");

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
        return Stream.concat(names.apply(certificate).stream(), Stream.of(subject(certificate)))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElseThrow(Authenticator::unauthorized);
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

    /**
     * The readable form of a subject drops the quotes around a value and the spaces at its end, so two users could get
     * one name. It is used only for the rare types that the exact form has in hexadecimal.
     */
    private static Stream<Rdn> parts(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        return Streams.zip(
                parse(subject.getName(X500Principal.RFC2253, KEYWORDS)),
                parse(subject.toString()),
                CertificateNames::exactWherePossible);
    }

    /** A part may have several attributes, and a rare one must not change the others. */
    private static Rdn exactWherePossible(Rdn exact, Rdn readable) {
        if (!exact.toString().contains("=#")) {
            return exact;
        }
        StringJoiner part = new StringJoiner("+");
        for (String type : Collections.list(readable.toAttributes().getIDs())) {
            boolean isExact = values(exact, type).anyMatch(String.class::isInstance);
            values(isExact ? exact : readable, type).forEach(value -> part.add(type + '=' + Rdn.escapeValue(value)));
        }
        return parse(part.toString()).toList().getFirst();
    }

    /** Each is a text or an array of bytes. */
    private static Stream<?> values(Rdn part, String type) {
        Attribute attribute = part.toAttributes().get(type);
        try {
            return attribute == null ? Stream.empty() : Collections.list(attribute.getAll()).stream();
        } catch (NamingException malformed) {
            throw Authenticator.unauthorized();
        }
    }

    private static Stream<Rdn> parse(String name) {
        try {
            return new LdapName(name).getRdns().reversed().stream();
        } catch (InvalidNameException malformed) {
            throw Authenticator.unauthorized();
        }
    }

    /** @param setting {@code TYPE}, {@code dn:TYPE}, {@code san:TYPE} or {@code san:TYPE:PATTERN} */
    private static Function<X509Certificate, List<String>> reader(String setting) {
        String attribute = LowerCase.of(setting.strip()).replaceFirst("^dn:", "");
        if (!attribute.startsWith("san:")) {
            return certificate -> parts(certificate)
                    .flatMap(part -> values(part, attribute))
                    .map(Object::toString)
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
                .filter(name -> words.length < 3 || Wildcards.matches(words[2], LowerCase.of(name)))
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
