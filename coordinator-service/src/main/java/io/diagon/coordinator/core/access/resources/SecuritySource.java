package io.diagon.coordinator.core.access.resources;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.StateUpdateParser;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.error.SearchException;
import io.diagon.membership.LeaderClient;
import io.diagon.protocol.cluster.WatchStateRequest;
import io.diagon.protocol.cluster.WatchStateResponse;
import io.diagon.protocol.security.SecurityState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches the cluster state and the security state from the masters, in one long poll over mutual TLS. Thread-safe. */
public final class SecuritySource implements ClusterStateWatcher.Source, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecuritySource.class);

    /** Time for the response, in addition to the time that the master may hold the poll. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(5);

    private final BiFunction<ClusterState, WatchStateRequest, WatchStateResponse> poll;
    private final Runnable disconnect;
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private volatile SecuritySnapshot current = new SecuritySnapshot(SecurityState.getDefaultInstance());
    private volatile SecuritySnapshot rules = current;
    private String clusterUuid = "";

    public SecuritySource(LeaderClient masters) {
        this.poll = (known, request) -> masters.call(
                RESPONSE_TIME.plusMillis(request.getWaitMillis()),
                Duration.ZERO,
                stub -> new StateUpdateParser(known).watch(stub, request));
        this.disconnect = masters::close;
    }

    /** For a worker, which polls its front. */
    public SecuritySource(Function<WatchStateRequest, WatchStateResponse> front) {
        this.poll = (_, request) -> front.apply(request);
        this.disconnect = () -> {};
    }

    /** At least as new as the cluster state. */
    public SecuritySnapshot current() {
        return current;
    }

    /** Like {@link #current}, but stays the same object after a SAML login, so that the caches of logins stay too. */
    public SecuritySnapshot rules() {
        return rules;
    }

    @Override
    public Optional<ClusterState> fetch(ClusterState known, Duration wait) throws IOException {
        WatchStateRequest request = known.watchRequest()
                .setWaitMillis(wait.toMillis())
                .setSecurityVersion(current.version())
                .build();
        WatchStateResponse response;
        try {
            response = poll.apply(known, request);
        } catch (SearchException failure) {
            if (!hasFailed.getAndSet(true)) {
                LOG.warn("no master responds: {}", failure.getMessage());
            }
            throw new IOException(failure);
        }
        hasFailed.set(false);
        Optional<ClusterState> next = known.updated(response);
        if (response.hasSecurity() && next.orElse(known).admits(known.clusterUuid())) {
            accept(response.getClusterUuid(), response.getSecurity());
        }
        return next;
    }

    /** A late response must not bring back a deleted user. */
    private synchronized void accept(String cluster, SecurityState next) {
        if (next.getVersion() > current.version() || !cluster.equals(clusterUuid)) {
            SecuritySnapshot changed = new SecuritySnapshot(next);
            if (!cluster.equals(clusterUuid) || !UsedAssertions.areOnlyChanges(current, changed)) {
                rules = changed;
            }
            current = changed;
            clusterUuid = cluster;
        }
    }

    @Override
    public void close() {
        disconnect.run();
    }
}
