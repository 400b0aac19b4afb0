package io.diagon.coordinator.api.security;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import io.diagon.coordinator.core.access.resources.LdapSettings;
import io.diagon.coordinator.core.access.resources.NamePatterns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups of users in a directory: those that name the user, and those that the user's entry names.
 * Thread-safe.
 */
final class LdapGroups {
    private final LdapDirectory directory;
    private final LdapSettings settings;
    private final Predicate<String> isSkipped;
    private final Predicate<String> isExcluded;
    private final Predicate<String> endsNesting;
    /** Without the members of a group, which may be thousands. */
    private final String[] attributes;

    LdapGroups(LdapSettings settings) {
        this.directory = new LdapDirectory(settings);
        this.settings = settings;
        this.isSkipped = NamePatterns.anyOf(settings.skipUsers());
        this.isExcluded = NamePatterns.anyOf(settings.excludeRoles());
        this.endsNesting = NamePatterns.anyOf(settings.nestedRoleFilter());
        this.attributes = Stream.concat(Stream.of(settings.rolename()), directory.membershipAttributes())
                .toArray(String[]::new);
    }

    /**
     * Blocks. A user who is not in the directory has no roles.
     *
     * @param login the entry whose password the user has given; null: the user is looked up by name
     */
    Set<String> rolesOf(String name, @Nullable Entry login) throws LDAPException {
        if (isSkipped.test(name) || (login != null && isSkipped(login, name))) {
            return Set.of();
        }
        try (LDAPConnection connection = directory.connect()) {
            Entry user = login == null
                    ? directory
                            .findUser(connection, name)
                            .filter(found -> !isSkipped(found, name))
                            .orElse(null)
                    : read(connection, login.getDN(), directory.userAttributes());
            return user == null
                    ? Set.of()
                    : walk(connection, user, accountName(Objects.requireNonNullElse(login, user), name));
        }
    }

    private boolean isSkipped(Entry user, String name) {
        return isSkipped.test(accountName(user, name)) || isSkipped.test(user.getDN());
    }

    /**
     * From the entry. Otherwise a user could leave {@code skip_users}, or a group with {@code memberUid}, by another
     * spelling or by a mail address.
     */
    private static String accountName(Entry user, String name) {
        return Stream.of("sAMAccountName", "uid")
                .filter(user::hasAttribute)
                .map(user::getAttributeValue)
                .findFirst()
                .orElse(name);
    }

    /** Goes breadth first and visits a group once, so cycles end. */
    private Set<String> walk(LDAPConnection connection, Entry user, String name) throws LDAPException {
        Set<String> roles = new TreeSet<>();
        memberships(user).stream().filter(value -> !DN.isValidDN(value)).forEach(roles::add);
        Set<DN> seen = new HashSet<>();
        List<Entry> level = groupsOf(
                connection,
                user,
                name,
                Objects.requireNonNullElse(user.getAttributeValue(settings.userroleattribute()), user.getDN()));
        for (int depth = 0; !level.isEmpty(); depth++) {
            List<Entry> next = new ArrayList<>();
            for (Entry group : level) {
                if (!seen.add(group.getParsedDN())) {
                    continue;
                }
                if (seen.size() + next.size() > LdapDirectory.MAX_ENTRIES) {
                    throw new LDAPException(
                            ResultCode.SIZE_LIMIT_EXCEEDED,
                            "a user has more groups than [" + LdapDirectory.MAX_ENTRIES + "]");
                }
                String role = settings.rolename().equalsIgnoreCase("dn")
                        ? group.getDN()
                        : group.getAttributeValue(settings.rolename());
                if (role != null) {
                    roles.add(role);
                }
                if (settings.resolveNestedRoles()
                        && depth < settings.maxNestedDepth()
                        && !endsNesting.test(group.getDN())) {
                    next.addAll(groupsOf(connection, group, group.getDN(), group.getDN()));
                }
            }
            level = next;
        }
        roles.removeIf(isExcluded);
        return roles;
    }

    private List<Entry> groupsOf(LDAPConnection connection, Entry member, String name, String attribute)
            throws LDAPException {
        List<Entry> groups =
                LdapDirectory.search(connection, settings.roleSearches(), attributes, member.getDN(), name, attribute);
        for (String value : memberships(member)) {
            Entry group = DN.isValidDN(value) ? read(connection, value, attributes) : null;
            if (group != null) {
                groups.add(group);
            }
        }
        return groups;
    }

    private List<String> memberships(Entry member) {
        return directory
                .membershipAttributes()
                .flatMap(attribute -> Stream.ofNullable(member.getAttributeValues(attribute)))
                .flatMap(Stream::of)
                .toList();
    }

    /** Null if this server lacks the entry. Active Directory answers with a referral for an entry of another domain. */
    private static @Nullable Entry read(LDAPConnection connection, String dn, String[] attributes)
            throws LDAPException {
        try {
            return connection.getEntry(dn, attributes);
        } catch (LDAPException failure) {
            if (failure.getResultCode().equals(ResultCode.REFERRAL)) {
                return null;
            }
            throw failure;
        }
    }
}
