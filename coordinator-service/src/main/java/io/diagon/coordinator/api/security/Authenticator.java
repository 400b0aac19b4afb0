package io.diagon.coordinator.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Privileges;
import io.diagon.coordinator.core.access.Tenants;
import io.diagon.coordinator.core.access.resources.AuthenticationConfig;
import io.diagon.coordinator.core.access.resources.Resource;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SamlSettings;
import io.diagon.coordinator.core.access.resources.SecuritySnapshot;
import io.diagon.coordinator.core.access.resources.UserVariables;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.remote.RemoteUser;
import io.diagon.protocol.worker.ForwardedUser;
import io.diagon.text.LowerCase;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the user of an {@code Authorization} header or of a client certificate. Never blocks; the result is complete at
 * once if the credentials were checked before. Thread-safe.
 *
 * <p>The file has over 400 lines because all kinds of logins share one cache, which ends with the security state.
 */
public final class Authenticator implements AutoCloseable {
    private static final String TOKEN_REALM = "token";
    private static final int CACHED_BYTES = 10 << 20;

    static final int MAX_BASIC_LENGTH = 1024;
    private static final Duration RECHECK = Duration.ofMinutes(5);
    private static final Duration NODE_SIGNATURE_LIFETIME = Duration.ofMinutes(1);
    private static final Identity COORDINATOR = Identity.of(
            "node",
            "coordinator",
            Privileges.of(Set.of(
                    Action.LIST_TASKS,
                    Action.CANCEL_TASKS,
                    Action.RETHROTTLE,
                    Action.NODES_INFO,
                    Action.NODES_STATS,
                    Action.NODES_USAGE,
                    Action.WORKLOAD_STATS,
                    Action.TOP_QUERIES)));

    /** The users of one version of the resources. */
    private record Logins(
            SecuritySnapshot resources,
            Supplier<AuthenticationConfig.Domains> domains,
            Supplier<LdapLogins> ldap,
            Supplier<Optional<CertificateNames>> certificates,
            Cache<Object, Login> cache) {
        Identity get(Object key, Supplier<Identity> create) {
            return cache.get(key, _ -> new Login(create.get(), Long.MAX_VALUE)).user;
        }
    }

    /** A longer token takes several places in the queue of checks. */
    private static final int TOKEN_LENGTH_PER_PLACE = 4 << 10;

    private record Login(Identity user, long expiresMillis) {}

    private final Supplier<SecuritySnapshot> resources;
    private final Passwords passwords;
    private final LongSupplier clock;
    private final LoginQueue tokenThread = new LoginQueue("token-checks", 1, 1024);
    private final LoginQueue directories = new LoginQueue("ldap", 8);

    /** Used only by the token thread. */
    private final Map<AuthenticationConfig.Issuer, JwtVerifier> verifiers = new HashMap<>();

    private volatile @Nullable Logins logins;

    /** @param clock milliseconds since the epoch */
    public Authenticator(Supplier<SecuritySnapshot> resources, Passwords passwords, LongSupplier clock) {
        this.resources = resources;
        this.passwords = passwords;
        this.clock = clock;
    }

    /**
     * @param address of the client
     * @param uri of the request
     */
    public CompletableFuture<Identity> authenticate(String header, String address, String uri) {
        try {
            Logins current = logins();
            int space = header.indexOf(' ');
            String credentials = header.substring(space + 1).strip();
            return switch (LowerCase.of(header.substring(0, Math.max(0, space)))) {
                case "basic" -> byPassword(current, header, address);
                case "bearer" -> byJwt(current, credentials, address);
                case "apikey" -> CompletableFuture.completedFuture(byApiToken(current, Passwords.sha256(credentials)));
                case "node" -> CompletableFuture.completedFuture(bySignature(header, credentials, uri));
                default -> throw unauthorized();
            };
        } catch (SearchException refused) {
            return CompletableFuture.failedFuture(refused);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(Passwords.tooMany());
        }
    }

    /** @param certificate which the TLS handshake has verified */
    CompletableFuture<Identity> authenticate(X509Certificate certificate, String address) {
        return CompletableFuture.completedFuture(certificate).thenCompose(_ -> {
            Logins current = logins();
            CertificateNames names = current.certificates.get().orElseThrow(Authenticator::unauthorized);
            // A connection can outlive its certificate.
            long expiry = certificate.getNotAfter().toInstant().toEpochMilli();
            return cached(current, certificate, () -> {
                if (expiry <= clock.getAsLong() || names.isSkipped(certificate)) {
                    throw unauthorized();
                }
                return withGroups(
                        "certificate",
                        new Subject(
                                names.user(certificate), names.backendRoles(certificate), Map.of(), Set.of(), expiry),
                        current,
                        address);
            });
        });
    }

    /** Whether the certificate stands for a user. Otherwise its client has sent no credentials. */
    boolean isUser(X509Certificate certificate) {
        try {
            Logins current = logins();
            return current.cache.getIfPresent(certificate) != null
                    || current.certificates
                            .get()
                            .filter(names -> !names.isSkipped(certificate))
                            .isPresent();
        } catch (SearchException refused) {
            return true; // the login reports it
        }
    }

    /** Null unless SAML is enabled. */
    @Nullable
    SamlSettings saml() {
        return resources.get().version() == 0
                ? null
                : logins().domains.get().saml().orElse(null);
    }

    @SuppressWarnings("ReferenceEquality") // a snapshot is an immutable object
    private Logins logins() {
        SecuritySnapshot now = resources.get();
        if (now.version() == 0) {
            throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "security is not initialized yet");
        }
        Logins known = logins;
        if (known == null || known.resources != now) {
            // Internal users do not need the configuration, so they can log in to mend one that a snapshot has brought.
            Supplier<AuthenticationConfig.Domains> domains =
                    SingletonSupplier.of(() -> now.config().domains())::obtain;
            known = new Logins(
                    now,
                    domains,
                    SingletonSupplier.of(() -> new LdapLogins(domains.get()))::obtain,
                    SingletonSupplier.of(() -> domains.get().certificates().map(CertificateNames::new))::obtain,
                    Caffeine.newBuilder()
                            .maximumWeight(CACHED_BYTES)
                            .<Object, Login>weigher((_, login) -> login.user.heapBytes())
                            .executor(Runnable::run)
                            .build());
            logins = known;
        }
        return known;
    }

    private CompletableFuture<Identity> byPassword(Logins current, String header, String address) {
        String[] basic = decodeBasic(header);
        if (basic.length < 2) {
            throw unauthorized();
        }
        String name = basic[0];
        Resource.User user = current.resources.all(ResourceKind.USERS).get(name);
        if (user == null && !current.domains.get().directories().isEmpty()) {
            Supplier<Login> check =
                    () -> new Login(current.ldap.get().login(name, basic[1], current.resources), recheckMillis());
            return passwords.checkElsewhere(
                    address,
                    name,
                    basic[1],
                    key -> cached(current, "ldap " + key, () -> directories.submit(address, check)));
        }
        return passwords
                .check(address, name, basic[1], user == null ? null : user.hash())
                .thenApply(isRight -> {
                    if (!isRight || user == null) {
                        throw unauthorized();
                    }
                    return current.get("user " + name, () -> internalUser(name, user, List.of(), current.resources));
                });
    }

    private static Identity internalUser(
            String name, Resource.User user, List<String> moreBackendRoles, SecuritySnapshot resources) {
        Map<String, String> attributes = new TreeMap<>();
        user.attributes().forEach((key, value) -> attributes.put("attr.internal." + key, value));
        return Identity.of(
                        Identity.INTERNAL,
                        name,
                        Stream.concat(user.backendRoles().stream(), moreBackendRoles.stream())
                                .distinct()
                                .toList(),
                        user.opendistroSecurityRoles(),
                        attributes,
                        attributes.keySet(), // only administrators write them
                        resources)
                .createdIn(resources.createdVersion(name));
    }

    /**
     * The user that another cluster names. An internal user with an account here also has its roles, so that their
     * rules hide as much as after a login.
     *
     * @param header a {@link RemoteUser} in Base64
     */
    Identity remoteUser(Identity token, String header, String uri) {
        if (!uri.startsWith(RemoteClusters.PATH)
                || !token.realm().equals(TOKEN_REALM)
                || !token.privileges().permits(Action.REMOTE_READ)) {
            throw new SearchException(
                    ErrorCode.FORBIDDEN,
                    "only the token of another cluster with [" + Action.REMOTE_READ.permission() + "] may name a user");
        }
        Logins current = logins();
        return current.get(List.of(token.privileges(), Passwords.sha256(header)), () -> {
            RemoteUser named;
            try {
                named = RemoteUser.parseFrom(Base64.getDecoder().decode(header));
            } catch (InvalidProtocolBufferException malformed) {
                throw unauthorized();
            }
            // The creator of a token chooses its name, which must not get the roles of a user.
            String name = (named.getRealm().equals(TOKEN_REALM) ? "token:" : "") + named.getName();
            Resource.User account = current.resources.all(ResourceKind.USERS).get(name);
            Identity user = account != null && named.getRealm().equals(Identity.INTERNAL)
                    ? internalUser(name, account, named.getBackendRolesList(), current.resources)
                    : Identity.of(
                            named.getRealm(),
                            name,
                            named.getBackendRolesList(),
                            List.of(),
                            Map.of(),
                            Set.of(),
                            current.resources);
            return user.through(token);
        });
    }

    /** The name that a client claims by basic authentication; empty if there is none. */
    public static String claimedName(String header) {
        String[] basic = decodeBasic(header);
        return basic.length < 2 ? "" : basic[0];
    }

    private static String[] decodeBasic(String header) {
        String scheme = "Basic ";
        try {
            return header.length() <= MAX_BASIC_LENGTH && header.regionMatches(true, 0, scheme, 0, scheme.length())
                    ? new String(
                                    Base64.getDecoder()
                                            .decode(header.substring(scheme.length())
                                                    .strip()),
                                    UTF_8)
                            .split(":", 2)
                    : new String[0];
        } catch (IllegalArgumentException malformed) {
            return new String[0];
        }
    }

    /** The user whom the front of this worker has logged in. */
    Identity forwarded(ForwardedUser user) {
        Logins current = logins();
        if (!user.hasRealm()) {
            return byApiToken(current, user.getApiToken());
        }
        Identity token = user.getApiToken().isEmpty() ? null : byApiToken(current, user.getApiToken());
        return current.get(user, () -> {
            Identity own = Identity.of(
                    user.getRealm(),
                    user.getName(),
                    user.getBackendRolesList(),
                    user.getOwnRolesList(),
                    user.getAttributesMap(),
                    Set.copyOf(user.getListsList()),
                    current.resources);
            return token == null ? own.createdIn(user.getCreatedVersion()) : own.through(token);
        });
    }

    /** The same user with the current roles. Fails if the account or the token is gone, also if its name is back. */
    Identity renewed(Identity user) {
        if (user.realm().equals(COORDINATOR.realm())) {
            return user;
        }
        if (!user.realm().equals(Identity.INTERNAL)) {
            return forwarded(user.origin());
        }
        Logins current = logins();
        Resource.User account = current.resources.all(ResourceKind.USERS).get(user.name());
        if (account == null
                || current.resources.createdVersion(user.name())
                        != user.origin().getCreatedVersion()) {
            throw unauthorized();
        }
        return current.get(
                "user " + user.name(), () -> internalUser(user.name(), account, List.of(), current.resources));
    }

    private Identity byApiToken(Logins current, String id) {
        Resource.ApiToken token = current.resources.all(ResourceKind.API_TOKENS).get(id);
        if (token == null || token.expiresAt() <= clock.getAsLong()) {
            throw unauthorized();
        }
        return current.get(
                "token " + id,
                () -> Identity.of(
                                TOKEN_REALM,
                                token.name(),
                                Privileges.of(
                                        token.clusterPermissions(),
                                        token.indexPermissions(),
                                        Tenants.none(current.resources.tenancy()),
                                        new UserVariables(_ -> null, _ -> false),
                                        current.resources))
                        .ofApiToken(id));
    }

    private CompletableFuture<Identity> cached(Logins current, Object key, Supplier<CompletableFuture<Login>> check) {
        Login known = current.cache.getIfPresent(key);
        if (known != null && clock.getAsLong() < known.expiresMillis) {
            return CompletableFuture.completedFuture(known.user);
        }
        return check.get().thenApply(login -> {
            current.cache.put(key, login);
            return login.user;
        });
    }

    private long recheckMillis() {
        return clock.getAsLong() + RECHECK.toMillis();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose returns the inner future
    private CompletableFuture<Identity> byJwt(Logins current, String token, String address) {
        return cached(
                current,
                "jwt " + Passwords.sha256(token),
                () -> tokenThread
                        .submit(
                                address,
                                1 + token.length() / TOKEN_LENGTH_PER_PLACE,
                                () -> verify(token, current, address))
                        .thenCompose(login -> login));
    }

    private CompletableFuture<Login> verify(String token, Logins current, String address) {
        Map<String, AuthenticationConfig.Issuer> issuers = new LinkedHashMap<>();
        current.domains
                .get()
                .saml()
                .ifPresent(saml -> issuers.put(saml.realm(), new SamlTokens(saml, current.resources).issuer()));
        current.domains.get().issuers().forEach((name, issuer) -> issuers.put("jwt:" + name, issuer));
        verifiers.keySet().retainAll(issuers.values());
        for (Map.Entry<String, AuthenticationConfig.Issuer> domain : issuers.entrySet()) {
            Subject subject = verifiers
                    .computeIfAbsent(domain.getValue(), JwtVerifier::new)
                    .verify(token)
                    .orElse(null);
            if (subject != null) {
                return withGroups(domain.getKey(), subject, current, address);
            }
        }
        throw unauthorized();
    }

    /** Adds the backend roles that directories have for the name. */
    private CompletableFuture<Login> withGroups(String realm, Subject subject, Logins current, String address) {
        Function<List<String>, Login> withRoles = roles -> new Login(
                Identity.of(
                        realm,
                        subject.name(),
                        roles,
                        List.of(),
                        subject.attributes(),
                        subject.lists(),
                        current.resources),
                Math.min(subject.expiresMillis(), recheckMillis()));
        return current.domains.get().groups().isEmpty()
                ? CompletableFuture.completedFuture(withRoles.apply(subject.backendRoles()))
                : directories.submit(
                        address,
                        () -> withRoles.apply(
                                current.ldap.get().withGroups(subject.backendRoles(), subject.name(), null)));
    }

    /**
     * The header with which a coordinator asks another one about its tasks or statistics. It is valid for this URI and
     * for a minute.
     */
    public String sign(String uri) {
        return signature(Long.toString(clock.getAsLong() + NODE_SIGNATURE_LIFETIME.toMillis()), uri);
    }

    private String signature(String expiry, String uri) {
        return "Node " + expiry + '.'
                + HexFormat.of()
                        .formatHex(resources
                                .get()
                                .sign("request " + expiry + '.' + uri)
                                .toByteArray());
    }

    private Identity bySignature(String header, String credentials, String uri) {
        String expiry = credentials.split("\\.", 2)[0];
        if (!MessageDigest.isEqual(
                        header.getBytes(UTF_8), signature(expiry, uri).getBytes(UTF_8))
                || Long.parseLong(expiry) < clock.getAsLong()) {
            throw unauthorized();
        }
        return COORDINATOR;
    }

    /** An {@code UNAUTHENTICATED} error that does not reveal the reason. */
    public static SearchException unauthorized() {
        return new SearchException(ErrorCode.UNAUTHENTICATED, "Unauthorized");
    }

    @Override
    public void close() {
        tokenThread.close();
        directories.close();
    }
}
