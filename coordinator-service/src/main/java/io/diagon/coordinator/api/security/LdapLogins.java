package io.diagon.coordinator.api.security;

import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.text.LowerCase;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks passwords at LDAP directories, and gets backend roles from them. Its methods block. Thread-safe. */
final class LdapLogins {
    private static final Logger LOG = LoggerFactory.getLogger(LdapLogins.class);

    private record Domain(String name, LdapDirectory directory, Predicate<String> isShownAttribute) {}

    private final List<Domain> domains = new ArrayList<>();
    private final List<LdapGroups> groups;

    /** Fails with status 400 if the settings are invalid. */
    LdapLogins(AuthenticationConfig.Domains config) {
        config.directories()
                .forEach((name, settings) -> domains.add(new Domain(
                        name, new LdapDirectory(settings), NamePatterns.anyOf(settings.customAttrAllowlist()))));
        this.groups = config.groups().stream().map(LdapGroups::new).toList();
    }

    /**
     * @throws SearchException UNAUTHENTICATED; LOGIN_UNAVAILABLE if no directory accepts the password and one has
     *     failed
     */
    Identity login(String name, String password, SecuritySnapshot resources) {
        SearchException refusal = Authenticator.unauthorized();
        // A bind without a password is anonymous, and succeeds (RFC 4513, section 5.1.2). Some servers end a password
        // at a zero.
        if (name.isBlank() || password.isEmpty() || password.contains("\0")) {
            throw refusal;
        }
        for (Domain domain : domains) {
            try (LDAPConnection connection = domain.directory.connect()) {
                Entry user = domain.directory.findUser(connection, name).orElse(null);
                if (user != null && binds(connection, user, password)) {
                    return identity(domain, user, resources);
                }
            } catch (LDAPException failure) {
                refusal = unavailable(failure);
            }
        }
        throw refusal;
    }

    /** Servers have many codes for locked and expired accounts. */
    private static boolean binds(LDAPConnection connection, Entry user, String password) throws LDAPException {
        try {
            return connection.bind(user.getDN(), password).getResultCode().equals(ResultCode.SUCCESS);
        } catch (LDAPException refused) {
            if (!refused.getResultCode().isConnectionUsable()) {
                throw refused;
            }
            return false;
        }
    }

    private Identity identity(Domain domain, Entry user, SecuritySnapshot resources) {
        String name = Objects.requireNonNullElse(
                user.getAttributeValue(domain.directory.settings.usernameAttribute()), user.getDN());
        // Directories ignore case, so "ADMIN" could otherwise get the role mappings of the internal user.
        if (resources.all(ResourceKind.USERS).containsKey(name)) {
            throw Authenticator.unauthorized();
        }
        Map<String, String> attributes = new TreeMap<>();
        user.getAttributes().stream()
                .filter(attribute -> attribute.size() == 1
                        && domain.isShownAttribute.test(attribute.getName())
                        && !LowerCase.of(attribute.getName()).contains("password"))
                .forEach(attribute -> attributes.put("attr.ldap." + attribute.getName(), attribute.getValue()));
        return Identity.of(
                "ldap:" + domain.name,
                name,
                withGroups(List.of(), name, user),
                List.of(),
                attributes,
                Set.of(),
                resources);
    }

    /** Equal for the spellings that a directory takes for one name (RFC 4518). */
    static String fold(String name) {
        return LowerCase.of(Normalizer.normalize(name, Normalizer.Form.NFKD).replaceAll("[\\p{Z}\\p{C}\\p{M}]", ""));
    }

    /**
     * @throws SearchException LOGIN_UNAVAILABLE. A user never gets only some roles, because the missing one may
     *     restrict documents.
     */
    List<String> withGroups(List<String> own, String name, @Nullable Entry login) {
        Set<String> roles = new LinkedHashSet<>(own);
        try {
            for (LdapGroups directory : groups) {
                roles.addAll(directory.rolesOf(name, login));
            }
        } catch (LDAPException failure) {
            throw unavailable(failure);
        }
        return List.copyOf(roles);
    }

    private static SearchException unavailable(LDAPException cause) {
        LOG.warn(
                "an LDAP directory fails with [{}]: {}",
                cause.getResultCode(),
                String.valueOf(cause.getMessage()).replaceAll("\\R", " "));
        return new SearchException(
                ErrorCode.LOGIN_UNAVAILABLE,
                "the directory cannot check the login; the log of the coordinator says why");
    }
}
