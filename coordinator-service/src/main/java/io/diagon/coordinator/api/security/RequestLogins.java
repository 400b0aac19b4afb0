package io.diagon.coordinator.api.security;

import com.google.common.collect.Iterables;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Senders;
import io.diagon.coordinator.core.access.Tenants;
import io.diagon.coordinator.core.access.resources.ResourceKind;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.access.resources.Tenancy;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.remote.RemoteClusters;
import io.diagon.coordinator.http.Peer;
import io.diagon.coordinator.http.RestSecurity;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.worker.ForwardedUser;
import io.diagon.protocol.worker.ResponsePart;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes each request, and reports it to the audit log.
 *
 * <p>The file has over 400 lines, because the outcomes of a login share its authenticator and its audit log.
 */
public final class RequestLogins implements RestSecurity {
    /**
     * Wrong credentials are answered this long after their arrival. So a client that tries again at once makes few
     * requests, and does not see how long the check took.
     */
    static final long FAILURE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_LOGGED_DENIALS = 10;
    /** The front keeps them while the request waits, and logs them if the worker ends. The response names all. */
    private static final int MAX_ANNOUNCED_INDICES = 20;

    /** The routes of {@link Action#LOGIN}. A request logs in before it has a route. */
    private static final Predicate<String> IS_FOR_GUESTS = securityUri("health|whoami|api/authtoken");

    /** Dashboards begins a SAML login with this request. Other clients wait for the basic challenge. */
    private static final Predicate<String> BEGINS_SAML = securityUri("authinfo");

    private record Credentials(String header, String address) {}

    private record Claim(String user, String principal) {}

    private static final AttributeKey<@Nullable Credentials> LAST_LOGIN = AttributeKey.valueOf("last login");

    private final Authenticator authenticator;
    private final SamlLogins saml;
    private final SecurityStore store;
    private final Supplier<ClusterState> state;
    private final AuditLog audit;
    private final List<IpSubnetFilterRule> proxies;
    private final Map<Claim, CompletableFuture<Void>> claims = new ConcurrentHashMap<>();

    /** @param trustedProxies the networks, in CIDR notation, whose {@code X-Forwarded-For} is believed */
    public RequestLogins(
            Authenticator authenticator,
            SamlLogins saml,
            SecurityStore store,
            Supplier<ClusterState> state,
            AuditLog audit,
            List<String> trustedProxies) {
        this.authenticator = authenticator;
        this.saml = saml;
        this.store = store;
        this.state = state;
        this.audit = audit;
        this.proxies = trustedProxies.stream()
                .map(network -> new IpSubnetFilterRule(network, IpFilterRuleType.ACCEPT))
                .toList();
    }

    private static Predicate<String> securityUri(String paths) {
        Pattern pattern = Pattern.compile("/_(plugins|opendistro)/_security/(" + paths + ")/?(\\?.*)?");
        return uri -> uri.contains("/_security/") && pattern.matcher(uri).matches();
    }

    @Override
    public CompletableFuture<Login> login(HttpRequest request, Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        Peer peer = new Peer(
                clientAddress(request, channel),
                tls == null ? null : tls.engine().getSession());
        if (IS_FOR_GUESTS.test(request.uri())) {
            return CompletableFuture.completedFuture(new Guest(peer));
        }
        if (request.headers().contains("opendistro_security_impersonate_as")) {
            // Otherwise the request would run with the permissions of its sender, who expects fewer.
            return CompletableFuture.completedFuture(new Refused(
                    new SearchException(ErrorCode.FORBIDDEN, "impersonation is not supported"), BASIC_CHALLENGE));
        }
        // The header comes first, because a proxy with a certificate passes on the credentials of its users.
        String header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        if (header != null) {
            return login(
                    request,
                    channel,
                    peer,
                    () -> authenticate(header, peer.address(), request.uri(), channel.attr(LAST_LOGIN)),
                    () -> Authenticator.claimedName(header));
        }
        return peer.certificates().stream()
                .findFirst()
                .filter(authenticator::isUser)
                .map(certificate -> login(
                        request,
                        channel,
                        peer,
                        () -> authenticator.authenticate(certificate, peer.address()),
                        () -> certificate.getSubjectX500Principal().getName()))
                .orElseGet(() -> challenge(request, peer));
    }

    /**
     * A connection that repeats its last accepted password does not guess. So it does not take turns with the guesses
     * from its address. Any other password ends this, because the clients of a proxy share connections.
     */
    private CompletableFuture<Identity> authenticate(
            String header, String address, String uri, Attribute<@Nullable Credentials> last) {
        Credentials given = new Credentials(header, address);
        boolean isRepeated = given.equals(last.getAndSet(null));
        return authenticator
                .authenticate(header, isRepeated ? address + " again" : address, uri)
                .thenApply(user -> {
                    last.set(header.length() <= Authenticator.MAX_BASIC_LENGTH ? given : null);
                    return user;
                });
    }

    @Override
    public Login forwarded(HttpRequest request, ForwardedUser user, String address) {
        AuditLog.Request logged = new AuditLog.Request(address, request.method().name(), request.uri());
        return new Accepted(
                authenticator.forwarded(user), CurrentUser.name(), tenantOf(request), logged, new Peer(address, null));
    }

    private static String tenantOf(HttpRequest request) {
        return request.headers().get("securitytenant", request.headers().get("security_tenant", ""));
    }

    /** This is no failed login: many clients wait for a challenge. */
    private CompletableFuture<Login> challenge(HttpRequest request, Peer peer) {
        return (BEGINS_SAML.test(request.uri()) && !request.headers().contains(CONSOLE_HEADER) && saml.isEnabled()
                        ? saml.challenge(peer.address())
                        : CompletableFuture.completedFuture(BASIC_CHALLENGE))
                .handle((challenge, failure) -> failure == null
                        ? new Refused(Authenticator.unauthorized(), challenge)
                        : new Refused(refusal(failure), BASIC_CHALLENGE));
    }

    /** The error that the client may see. */
    static SearchException refusal(Throwable failure) {
        Throwable reason = failure instanceof CompletionException ? failure.getCause() : failure;
        return reason instanceof SearchException known && known.code().status() > 401
                ? known
                : Authenticator.unauthorized();
    }

    private CompletableFuture<Login> login(
            HttpRequest request,
            Channel channel,
            Peer peer,
            Supplier<CompletableFuture<Identity>> authenticate,
            Supplier<String> claimedName) {
        AuditLog.Request logged =
                new AuditLog.Request(peer.address(), request.method().name(), request.uri());
        CompletableFuture<Login> login = new CompletableFuture<>();
        long refuseAt = System.nanoTime() + FAILURE_DELAY_NANOS;
        String tenant = tenantOf(request);

        String remoteUser = request.headers().get(RemoteClusters.USER_HEADER);
        var _ = until(login, authenticate.get())
                .thenCompose(user -> needsPrivateTenant(user, tenant)
                        ? until(login, claimPrivateTenant(user)).thenCompose(_ -> until(login, authenticate.get()))
                        : CompletableFuture.completedFuture(user))
                .thenApply(
                        user -> remoteUser == null ? user : authenticator.remoteUser(user, remoteUser, request.uri()))
                .whenComplete((user, failure) -> {
                    if (failure == null) {
                        login.complete(accept(user, tenant, request.headers().get(Senders.HEADER), logged, peer));
                        return;
                    }
                    if (login.isCancelled()) {
                        return;
                    }
                    SearchException refusal = refusal(failure);
                    audit.failedLogin(logged, claimedName.get(), refusal.code().status());
                    var _ = channel.eventLoop()
                            .schedule(
                                    () -> login.complete(new Refused(refusal, BASIC_CHALLENGE)),
                                    refuseAt - System.nanoTime(),
                                    TimeUnit.NANOSECONDS);
                });
        return login;
    }

    /** A copy that ends with the login. The step may go on for long, and must not keep the request meanwhile. */
    private static <T> CompletableFuture<T> until(CompletableFuture<Login> login, CompletableFuture<T> step) {
        CompletableFuture<T> copy = step.copy();
        if (!copy.isDone()) {
            var _ = login.whenComplete((_, _) -> copy.cancel(false));
        }
        return copy;
    }

    /** The requests of a user share one call to the master. */
    private CompletableFuture<Void> claimPrivateTenant(Identity user) {
        return claims.computeIfAbsent(
                new Claim(user.name(), user.principal()),
                claim -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                store.claimPrivateTenant(claim.user(), claim.principal());
                            } finally {
                                claims.remove(claim);
                            }
                        },
                        Thread::startVirtualThread));
    }

    private Login accept(Identity user, String tenant, @Nullable String group, AuditLog.Request logged, Peer peer) {
        try {
            String sender = Senders.keyOf(user, store.current().all(ResourceKind.ROLES), group, state.get());
            return new Accepted(user, sender, tenant, logged, peer);
        } catch (SearchException refusal) {
            if (refusal.code() == ErrorCode.FORBIDDEN) {
                audit.refused(logged, user, Action.UPDATE_WORKLOAD_GROUP, Senders.HEADER + ' ' + group);
            }
            return new Refused(refusal, BASIC_CHALLENGE);
        }
    }

    private boolean needsPrivateTenant(Identity user, String tenant) {
        Tenants tenants = user.privileges().tenants();
        return (tenant.equals(Tenancy.PRIVATE) || tenant.equals(user.name()))
                && tenants.mayHavePrivate()
                && tenants.privateAlias().isEmpty()
                && !store.current()
                        .tenantsByAlias()
                        .containsKey(tenants.tenancy().aliasOf(user.name()));
    }

    /** Each proxy appends the address of its client. The entries before the last untrusted one may be forged. */
    private String clientAddress(HttpRequest request, Channel channel) {
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        if (isProxy(address)) {
            String[] hops = String.join(",", request.headers().getAll("X-Forwarded-For"))
                    .split(",", -1);
            for (int i = hops.length - 1; i >= 0 && isProxy(address); i--) {
                InetAddress hop = NetUtil.createInetAddressFromIpAddressString(hops[i].strip());
                if (hop == null) {
                    break;
                }
                address = hop;
            }
        }
        return NetUtil.toAddressString(address);
    }

    private boolean isProxy(InetAddress address) {
        return !proxies.isEmpty()
                && proxies.stream().anyMatch(network -> network.matches(new InetSocketAddress(address, 0)));
    }

    private static List<String> matching(ClusterState state, String expression) {
        try {
            return IndexResolver.resolve(
                            state, expression, new IndexOptions(true, true, true, true, true).lenientIf(true))
                    .stream()
                    .map(resolved -> resolved.index().getName())
                    .toList();
        } catch (SearchException invalid) {
            return List.of(); // the handler rejects the request
        }
    }

    private record Guest(Peer peer) implements Login {
        @Override
        public Access authorize(Action action) {
            if (action.scope() != Action.Scope.GUEST) {
                throw Authenticator.unauthorized();
            }
            return Access.GUEST;
        }

        @Override
        public boolean isGuest() {
            return true;
        }

        @Override
        public String user() {
            return "guest:" + peer.address();
        }
    }

    private record Refused(SearchException refusal, String challenge) implements Login {
        @Override
        public Access authorize(Action action) {
            throw refusal;
        }
    }

    private final class Accepted implements Login {
        private final Identity user;
        private final String sender;
        private final String tenant;
        private final AuditLog.Request request;
        private final Peer peer;
        private final Set<String> denials = new CopyOnWriteArraySet<>();

        /** Null if the request has no route. */
        private @Nullable Action action;

        private final Set<String> matched = new ConcurrentSkipListSet<>();

        /** A later refusal, such as that of a background task, gets an event of its own. */
        private volatile boolean isAnswered;

        Accepted(Identity user, String sender, String tenant, AuditLog.Request request, Peer peer) {
            this.sender = sender;
            this.peer = peer;
            this.tenant = tenant;
            this.user = user;
            this.request = request;
        }

        @Override
        public Access authorize(Action ofRoute) {
            action = ofRoute;
            return Access.toRoute(
                    authenticator.renewed(user), // a slow body may end minutes after the login
                    authenticator::renewed,
                    tenant,
                    ofRoute,
                    denial -> {
                        if (denials.size() < MAX_LOGGED_DENIALS && denials.add(denial) && isAnswered) {
                            audit.refused(request, user, ofRoute, denial);
                        }
                    },
                    matched::add,
                    audit.compliance(request, user.name()));
        }

        @Override
        public int heapBytes() {
            return user.isRemote() ? user.heapBytes() : 0;
        }

        @Override
        public void checkIndices(Access access, String indices) {
            access.checkExpression(state.get(), indices);
            if (!indices.isEmpty() && audit.isLogged(Objects.requireNonNull(action), request.method())) {
                matched.addAll(matching(access.view(state.get()), indices));
            }
        }

        @Override
        public String user() {
            return sender;
        }

        @Override
        public Peer peer() {
            return peer;
        }

        @Override
        public void reportTo(ResponsePart.Builder head) {
            isAnswered = head.getStatus() != 0;
            head.addAllDenials(Iterables.transform(denials, AuditLog::shortened))
                    .addAllTargets(isAnswered ? matched : Iterables.limit(matched, MAX_ANNOUNCED_INDICES));
        }

        @Override
        public void answered(int status) {
            isAnswered = true;
            if (action != null) {
                audit.answered(request, user, action, List.copyOf(matched), denials, status);
            }
            matched.clear(); // the client may take its response slowly
        }
    }
}
