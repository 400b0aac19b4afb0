package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import io.diagon.testing.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Logins against OpenLDAP. Ann is in {@code readers}, which is in {@code staff}, which is in {@code readers} again. */
class LdapTest extends SecureClusterTest {
    private static final String WHO = "/_plugins/_security/authinfo";
    private static final String ROOT = "cn=root,o=shop";
    private static final List<Integer> PORTS = StandaloneCluster.freePorts(2);
    private static final String PLAIN = "\"hosts\": [\"127.0.0.1:1\", \"127.0.0.1:" + PORTS.getFirst() + "\"]";
    private static final Client ANN = Client.basic("ann", PASSWORD);

    private static Process slapd;
    private static LDAPConnection server;
    private static String configBefore;

    @BeforeAll
    static void startDirectory(@TempDir Path data) throws Exception {
        Tools.requirePrograms("slapd");
        String root = Tools.run(Map.of(), List.of("sh", "-c", "command -v slapd"))
                .strip()
                .replace("/usr/sbin/slapd", "");
        Path config =
                Files.writeString(data.resolve("slapd.conf"), """
    include %1$s/etc/ldap/schema/core.schema
    include %1$s/etc/ldap/schema/cosine.schema
    include %1$s/etc/ldap/schema/inetorgperson.schema
    attributetype (1.2.840.113556.1.4.221 NAME 'sAMAccountName' SUP name)
    modulepath %1$s/usr/lib/ldap
    moduleload back_mdb.so
    moduleload memberof.so
    allow bind_anon_dn
    TLSCertificateFile %2$s/tls.crt
    TLSCertificateKeyFile %2$s/tls.key
    database mdb
    directory %3$s
    suffix o=shop
    rootdn cn=root,o=shop
    rootpw secret
    overlay memberof
    """.formatted(root, directory.resolve("master"), data));
        // The package is only unpacked, so the system does not know its library.
        slapd = new ProcessBuilder(
                        "env",
                        "LD_LIBRARY_PATH=%1$s/usr/lib/x86_64-linux-gnu:%1$s/usr/lib/aarch64-linux-gnu".formatted(root),
                        "slapd",
                        "-d",
                        "none",
                        "-f",
                        config.toString(),
                        "-h",
                        "ldap://127.0.0.1:%1$d ldaps://127.0.0.1:%2$d".formatted(PORTS.toArray()))
                .start();
        List<String> output = new ArrayList<>();
        assertThat(slapd.errorReader().lines().peek(output::add).anyMatch(line -> line.endsWith("slapd starting")))
                .as(output::toString)
                .isTrue();
        Poll.until("slapd listens", () -> {
            try {
                server = new LDAPConnection("127.0.0.1", PORTS.getFirst(), ROOT, "secret");
                return true;
            } catch (LDAPException notYet) {
                return false;
            }
        });
        server.add("dn: o=shop", "objectClass: organization");
        for (String name : List.of("ann", "bob", "admin", "jörg (it)*")) {
            server.add(
                    "dn: cn=" + name + ",o=shop",
                    "objectClass: inetOrgPerson",
                    "objectClass: extensibleObject",
                    "sn: x",
                    "ou: sales",
                    "title: dear " + name,
                    "sAMAccountName: " + name,
                    "userPassword: " + PASSWORD);
        }
        server.add(
                "dn: cn=readers,o=shop",
                "objectClass: groupOfNames",
                "member: cn=ann,o=shop",
                "member: cn=jörg (it)*,o=shop",
                "member: cn=staff,o=shop");
        server.add("dn: cn=staff,o=shop", "objectClass: groupOfNames", "member: cn=readers,o=shop");
        configBefore =
                ADMIN.ok("GET", API + "securityconfig", "").path("config").toString();
    }

    @AfterAll
    static void stopDirectory() {
        if (slapd != null) {
            slapd.destroyForcibly();
            ADMIN.ok("PUT", API + "securityconfig/config", configBefore);
        }
    }

    private static void configure(String connection, String groups) {
        ADMIN.ok("PUT", API + "securityconfig/config", """
    {"dynamic": {"authc": {"internal": {"http_authenticator": {"type": "basic"}},
      "company": {"http_authenticator": {"type": "basic"}, "authentication_backend": {"type": "ldap", "config": {%1$s,
        "bind_dn": "%3$s", "password": "secret", "userbase": "o=shop", \
    "usersearch": "(|(sAMAccountName={0})(title={0}))",
                "username_attribute": "cn", "custom_attr_allowlist": ["ou", "user*"]}}}},
      "authz": {"groups": {"authorization_backend": {"type": "ldap", "config": {%1$s, "rolebase": "o=shop", \
    "rolename": "cn" %2$s}}}}}}""".formatted(connection, groups, ROOT));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    ["readers"]         | "userrolename": "disabled"
    ["readers"]         | "rolesearch_enabled": false
    ["readers","sales"] | "userrolename": "ou"
    ["readers","staff"] | "resolve_nested_roles": true, "userrolename": "disabled"
    ["readers","staff"] | "resolve_nested_roles": true, "rolesearch_enabled": false
    ["readers"]         | "resolve_nested_roles": true, "nested_role_filter": "cn=read*"
    ["staff"]           | "resolve_nested_roles": true, "exclude_roles": ["r*"]
    []                  | "skip_users": ["ann", "cn=j*"]
    """)
    void groupsBecomeBackendRoles(String roles, String settings) {
        configure(PLAIN, "," + settings);
        for (String name : List.of("ANN", "dear ann", "jörg (it)*")) {
            JsonNode user = Client.basic(name, PASSWORD).ok("GET", WHO, "");
            assertThat(user.path("user_name").asString())
                    .isEqualTo(name.toLowerCase(Locale.ROOT).replace("dear ", ""));
            assertThat(user.path("backend_roles")).hasToString(roles);
            assertThat(user.toString()).contains("attr.ldap.ou").doesNotContain("Password");
        }
    }

    @ParameterizedTest
    @CsvSource({"bob, 1", "ann, 0"})
    void skipUsersNamesTheEntryAndNotTheSubjectOfAToken(String skipped, int roles) throws JOSEException {
        configure(
                PLAIN,
                ", \"userbase\": \"o=shop\", \"bind_dn\": \"%s\", \"password\": \"secret\", \"skip_users\": [\"%s\"]"
                        .formatted(ROOT, skipped));
        byte[] key = new byte[32];
        putAuthenticator("jwt", Map.of("signing_key", Base64.getEncoder().encodeToString(key)));
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.HS256),
                new JWTClaimsSet.Builder().subject("ANN").build());
        token.sign(new MACSigner(key));

        assertThat(Client.authorized("Bearer " + token.serialize())
                        .ok("GET", WHO, "")
                        .path("backend_roles"))
                .hasSize(roles);
    }

    @Test
    void aChangeOfAGroupAppliesAfterAFlushOfTheCache() throws LDAPException {
        configure(PLAIN, "");
        Client bob = Client.basic("bob", PASSWORD);
        ADMIN.ok("PUT", API + "roles/watch", "{\"cluster_permissions\": [\"cluster_monitor\"]}");
        ADMIN.ok("PUT", API + "rolesmapping/watch", "{\"backend_roles\": [\"operators\"]}");
        assertThat(bob.status("GET", "/", "")).isEqualTo(403);
        server.add(new Entry(
                "cn=operators,o=shop",
                new Attribute("objectClass", "groupOfNames"),
                new Attribute("member", "cn=bob,o=shop")));
        ADMIN.ok("DELETE", API + "cache", "");
        bob.ok("GET", "/", "");
    }

    @ParameterizedTest
    @CsvSource({"ann,wrong", "ann,''", "an*,correct horse", "ann)(sn=x,correct horse", "ADMIN,correct horse"})
    void neitherAnEmptyPasswordNorAFilterNorTheNameOfAnInternalUserLogsIn(String name, String password) {
        configure(PLAIN, "");
        assertThat(Client.basic(name, password).status("GET", WHO, "")).isEqualTo(401);
    }

    /**
     * The certificate lacks the name {@code localhost}. The library accepts a loopback address with every certificate.
     */
    @ParameterizedTest
    @CsvSource({"enable_start_tls,0", "enable_ssl,1"})
    void tlsChecksTheAuthorityAndTheNameOfTheServer(String flag, int port) {
        String connection =
                "\"" + flag + "\": true, \"hosts\": \"%s:" + PORTS.get(port) + "\", \"pemtrustedcas_content\": %s";
        String authority = JSON.writeValueAsString(Repository.read(directory.resolve("ca/ca.crt")));
        configure(connection.formatted("127.0.0.1", authority), "");
        ANN.ok("GET", WHO, "");
        configure(connection.formatted("127.0.0.1", null), "");
        assertThat(ANN.status("GET", WHO, "")).isEqualTo(503);
        configure(connection.formatted("localhost", authority), "");
        assertThat(ANN.status("GET", WHO, "")).isEqualTo(503);
    }
}
