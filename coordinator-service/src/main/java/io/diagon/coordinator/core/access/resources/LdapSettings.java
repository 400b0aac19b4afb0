package io.diagon.coordinator.core.access.resources;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.json.Json;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The {@code config} of an {@code ldap} backend, with the names and defaults of OpenSearch. {@code docs/guides/ldap.md}
 * describes the members.
 *
 * @param connectTimeout in milliseconds, like {@code responseTimeout}
 */
public record LdapSettings(
        List<String> hosts,
        boolean enableSsl,
        boolean enableStartTls,
        boolean enableSslClientAuth,
        boolean verifyHostnames,
        String pemtrustedcasContent,
        String pemtrustedcasFilepath,
        boolean followReferrals,
        int connectTimeout,
        int responseTimeout,
        String bindDn,
        String password,
        String userbase,
        String usersearch,
        Map<String, Search> users,
        String usernameAttribute,
        List<String> customAttrAllowlist,
        boolean rolesearchEnabled,
        String rolebase,
        String rolesearch,
        Map<String, Search> roles,
        String userroleattribute,
        String userrolename,
        String rolename,
        boolean resolveNestedRoles,
        int maxNestedDepth,
        List<String> nestedRoleFilter,
        List<String> excludeRoles,
        List<String> skipUsers) {
    private static final String DEFAULTS = """
    {"verify_hostnames": true, "connect_timeout": 5000, "response_timeout": 10000, "usersearch": "(sAMAccountName={0})",
     "rolesearch_enabled": true, "rolesearch": "(member={0})", "userrolename": "memberOf", "rolename": "name",
     "max_nested_depth": 30}""";

    /** @param search a filter with placeholders such as <code>{0}</code> */
    public record Search(String base, String search) {}

    static LdapSettings of(Json config) {
        LdapSettings settings = ResourceKind.read(ResourceKind.parse(DEFAULTS).withAll(config), LdapSettings.class);
        ResourceRules.refuseIf(settings.enableSslClientAuth, "enable_ssl_client_auth");
        ResourceRules.refuseIf(settings.followReferrals, "follow_referrals");
        if (settings.hosts.isEmpty() || settings.connectTimeout <= 0 || settings.responseTimeout <= 0) {
            throw invalid("an ldap backend needs [hosts], and timeouts above 0");
        }
        if (settings.enableSsl && settings.enableStartTls) {
            throw invalid("an ldap backend has either [enable_ssl] or [enable_start_tls]");
        }
        if (settings.bindDn.isEmpty() != settings.password.isEmpty()) {
            throw invalid("an ldap backend has both [bind_dn] and [password], or neither");
        }
        return settings;
    }

    /** The entries of {@code users}; without any, one search from {@code userbase} and {@code usersearch}. */
    public Collection<Search> userSearches() {
        return users.isEmpty() ? List.of(new Search(userbase, usersearch)) : users.values();
    }

    /** The entries of {@code roles}, or else one search in {@code rolebase}. Empty if role search is disabled. */
    public Collection<Search> roleSearches() {
        if (!rolesearchEnabled) {
            return List.of();
        }
        return roles.isEmpty() ? List.of(new Search(rolebase, rolesearch)) : roles.values();
    }

    /** Leaves the password out. */
    @Override
    public String toString() {
        return hosts.toString();
    }
}
