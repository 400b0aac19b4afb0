package io.diagon.coordinator.api.security;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.FailoverServerSet;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.ServerSet;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import com.unboundid.ldap.sdk.SingleServerSet;
import com.unboundid.ldap.sdk.StartTLSPostConnectProcessor;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import io.diagon.coordinator.core.access.resources.LdapSettings;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * The servers of one LDAP backend. Each login opens its own connection, because logins are cached and rare.
 * Thread-safe.
 */
final class LdapDirectory {
    static final int MAX_ENTRIES = 5000;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

    final LdapSettings settings;
    private final ServerSet servers;

    /** Connects to nothing yet. Fails with status 400 if the settings are invalid. */
    LdapDirectory(LdapSettings settings) {
        this.settings = settings;
        try {
            for (LdapSettings.Search search : settings.userSearches()) {
                request(search, "name");
            }
            for (LdapSettings.Search search : settings.roleSearches()) {
                request(search, "dn", "name", "attribute");
            }
            this.servers = servers();
        } catch (LDAPException | GeneralSecurityException | IOException | IllegalArgumentException invalid) {
            throw SearchException.invalid("an ldap backend is invalid: " + invalid.getMessage());
        }
    }

    private ServerSet servers() throws LDAPException, GeneralSecurityException, IOException {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setUseSynchronousMode(true);
        options.setConnectTimeoutMillis(settings.connectTimeout());
        options.setResponseTimeoutMillis(settings.responseTimeout());
        if (settings.verifyHostnames()) {
            options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true));
        }
        SSLSocketFactory tls = TrustedServers.tls(settings.pemtrustedcasFilepath(), settings.pemtrustedcasContent());
        List<ServerSet> hosts = new ArrayList<>();
        for (String host : settings.hosts()) {
            LDAPURL url = new LDAPURL((settings.enableSsl() ? "ldaps://" : "ldap://") + host);
            if (!url.hostProvided() || host.contains("/")) {
                throw new IllegalArgumentException("a host must be NAME or NAME:PORT, not [" + host + "]");
            }
            hosts.add(new SingleServerSet(
                    url.getHost(),
                    url.getPort(),
                    settings.enableSsl() ? tls : null,
                    options,
                    settings.bindDn().isEmpty() ? null : new SimpleBindRequest(settings.bindDn(), settings.password()),
                    settings.enableStartTls() ? new StartTLSPostConnectProcessor(tls) : null));
        }
        FailoverServerSet failover = new FailoverServerSet(hosts);
        failover.setReOrderOnFailover(true);
        return failover;
    }

    /** Bound as {@code bind_dn}, to the first host that works. */
    LDAPConnection connect() throws LDAPException {
        return servers.getConnection();
    }

    /** Empty unless exactly one entry has the name. */
    Optional<Entry> findUser(LDAPConnection connection, String name) throws LDAPException {
        Map<DN, Entry> found = new HashMap<>();
        for (Entry entry : search(connection, settings.userSearches(), userAttributes(), name)) {
            found.put(entry.getParsedDN(), entry);
        }
        return found.size() == 1 ? found.values().stream().findFirst() : Optional.empty();
    }

    /** OpenLDAP returns {@code memberOf} only if it is named. */
    String[] userAttributes() {
        return Stream.concat(
                        Stream.of("*", settings.usernameAttribute(), settings.userroleattribute()),
                        membershipAttributes())
                .filter(name -> !name.isEmpty())
                .toArray(String[]::new);
    }

    Stream<String> membershipAttributes() {
        return Stream.of(settings.userrolename().split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty() && !name.equals("disabled"));
    }

    /** @throws LDAPException also if a server cuts a result off */
    static List<Entry> search(
            LDAPConnection connection, Collection<LdapSettings.Search> searches, String[] attributes, String... values)
            throws LDAPException {
        List<Entry> found = new ArrayList<>();
        for (LdapSettings.Search search : searches) {
            SearchRequest request = request(search, values);
            request.setAttributes(attributes);
            request.setSizeLimit(MAX_ENTRIES);
            found.addAll(connection.search(request).getSearchEntries());
        }
        return found;
    }

    /** Escapes the values as RFC 4515 says, in one pass. So a name can contain neither a filter nor a placeholder. */
    private static SearchRequest request(LdapSettings.Search search, String... values) throws LDAPException {
        if (!PLACEHOLDER.matcher(search.search()).find()) {
            throw new IllegalArgumentException("a search needs a placeholder such as {0} [" + search.search() + "]");
        }
        String filter = PLACEHOLDER.matcher(search.search()).replaceAll(placeholder -> {
            int number = Integer.parseInt(placeholder.group(1));
            if (number >= values.length) {
                throw new IllegalArgumentException("a placeholder is unknown [" + search.search() + "]");
            }
            return Matcher.quoteReplacement(Filter.encodeValue(values[number]));
        });
        return new SearchRequest(new DN(search.base()).toString(), SearchScope.SUB, filter);
    }
}
