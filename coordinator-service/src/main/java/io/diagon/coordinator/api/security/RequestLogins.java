package io.diagon.coordinator.api.security;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.AuditLog;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Tenants;
import io.diagon.coordinator.core.access.resources.SecurityStore;
import io.diagon.coordinator.core.access.resources.Tenancy;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.http.RestSecurity;
import io.diagon.error.SearchException;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates and authorizes each request, and reports it to the audit log. */
public final class RequestLogins implements RestSecurity {
    /**
     * Wrong credentials are answered this long after their arrival. So a client that tries again at once makes few
     * requests, and does not see how long the check took.
     */
    private static final long FAILURE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_LOGGED_DENIALS = 10;

    private final Authenticator authenticator;
    private final SecurityStore store;
    private final Supplier<ClusterState> state;
    private final AuditLog audit;
    private final List<IpSubnetFilterRule> proxies;

    /** @param trustedProxies the networks, in CIDR notation, whose {@code X-Forwarded-For} is believed */
    public RequestLogins(
            Authenticator authenticator,
            SecurityStore store,
            Supplier<ClusterState> state,
            AuditLog audit,
            List<String> trustedProxies) {
        this.authenticator = authenticator;
        this.store = store;
        this.state = state;
        this.audit = audit;
        this.proxies = trustedProxies.stream()
                .map(network -> new IpSubnetFilterRule(network, IpFilterRuleType.ACCEPT))
                .toList();
    }

    @Override
    public CompletableFuture<Login> login(HttpRequest request, Channel channel) {
        String header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        if (header == null) { // no failed login: many clients wait for this challenge
            return CompletableFuture.completedFuture(new Refused(Authenticator.unauthorized()));
        }
        AuditLog.Request logged = new AuditLog.Request(
                clientAddress(request, channel), request.method().name(), request.uri());
        CompletableFuture<Login> login = new CompletableFuture<>();
        long refuseAt = System.nanoTime() + FAILURE_DELAY_NANOS;
        String tenant =
                request.headers().get("securitytenant", request.headers().get("security_tenant", ""));
        Supplier<CompletableFuture<Identity>> authenticate =
                () -> authenticator.authenticate(header, logged.address(), request.uri());
        var _ = authenticate
                .get()
                .thenCompose(user -> needsPrivateTenant(user, tenant)
                        ? CompletableFuture.runAsync(
                                        () -> store.claimPrivateTenant(user.name(), user.principal()),
                                        Thread::startVirtualThread)
                                .thenCompose(_ -> authenticate.get())
                        : CompletableFuture.completedFuture(user))
                .whenComplete((user, failure) -> {
                    if (failure == null) {
                        login.complete(new Accepted(user, tenant, logged));
                        return;
                    }
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    SearchException refusal =
                            cause instanceof SearchException known ? known : Authenticator.unauthorized();
                    audit.failedLogin(
                            logged,
                            Authenticator.claimedName(header),
                            refusal.code().status());
                    var _ = channel.eventLoop()
                            .schedule(
                                    () -> login.complete(new Refused(refusal)),
                                    refuseAt - System.nanoTime(),
                                    TimeUnit.NANOSECONDS);
                });
        return login;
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

    private record Refused(SearchException refusal) implements Login {
        @Override
        public Access authorize(Action action, String indices) {
            throw refusal;
        }
    }

    private final class Accepted implements Login {
        private final Identity user;
        private final String tenant;
        private final AuditLog.Request request;
        private final Set<String> denials = new CopyOnWriteArraySet<>();

        /** Null if the request has no route. */
        private @Nullable Action action;

        private final Set<String> matched = new ConcurrentSkipListSet<>();

        Accepted(Identity user, String tenant, AuditLog.Request request) {
            this.tenant = tenant;
            this.user = user;
            this.request = request;
        }

        @Override
        public Access authorize(Action ofRoute, String expression) {
            action = ofRoute;
            Access access = Access.toRoute(
                    user,
                    tenant,
                    ofRoute,
                    denial -> {
                        if (denials.size() < MAX_LOGGED_DENIALS) {
                            denials.add(denial);
                        }
                    },
                    matched::add);
            String indices = access.inTenant(expression);
            access.checkExpression(state.get(), indices);
            if (!indices.isEmpty() && audit.isLogged(ofRoute, request.method())) {
                matched.addAll(matching(access.view(state.get()), indices));
            }
            return access;
        }

        @Override
        public String user() {
            return user.name();
        }

        @Override
        public void answered(int status) {
            if (action != null) {
                audit.answered(request, user, action, List.copyOf(matched), denials, status);
            }
        }
    }
}
