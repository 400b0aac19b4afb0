package io.diagon.coordinator.http;

import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestMemory;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * All client connections. They stay open between requests. If there are more than the limit, those with only failed
 * logins are closed first, then those that have been idle longest. One user cannot keep all of them busy.
 * During shutdown each connection closes after its
 * current response.
 */
final class HttpConnections implements SmartLifecycle {
    /** One sixteenth of the connections is closed at a time, so that the search for idle ones runs rarely. */
    private static final int CLOSE_FRACTION = 16;

    /**
     * A connection holds up to 100 KB that nothing counts: records of TLS, one read and a waiting thread. The JVM gives
     * such buffers as much memory as the heap.
     */
    static final int DEFAULT_LIMIT = (int) Math.min(8192, Runtime.getRuntime().maxMemory() / (128 << 10));

    /** The requests that each user may have in progress while the heap is nearly full. */
    private static final int FEW_REQUESTS = 4;

    /**
     * @param connections maximum number of open connections
     * @param headBytes of all request heads that have not logged in
     * @param unsentBytes of all responses that wait for their clients
     * @param idleTimeout how long a connection may be idle between requests
     * @param readTimeout how long a client may send nothing within a request
     */
    record Limits(
            int connections,
            long headBytes,
            long unsentBytes,
            Duration idleTimeout,
            Duration readTimeout,
            FrontBudget budget,
            BooleanSupplier isHeapFull) {}

    private final RestDispatcher dispatcher;
    private final RestSecurity security;
    private final RequestBodies bodies;
    private final RequestBodies guestBodies;
    private final RequestHeads heads;
    private final UnsentResponses unsent;
    private final FairShare busy;
    private final ConnectionStats stats;
    private final Limits limits;
    private final String managementPath;
    private final ScheduledExecutorService timer;
    private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();
    /** Their event loops close them soon. Meanwhile each new connection would choose them again. */
    private final Set<HttpConnection> evicted = ConcurrentHashMap.newKeySet();

    private @Nullable ScheduledFuture<?> checks;
    private volatile boolean stopping;
    /** Called once, when the server stops and no connection is left. */
    private final AtomicReference<@Nullable Runnable> stopped = new AtomicReference<>();

    /** @param managementPath Spring Boot handles this path and all paths below it, without a login; empty: none */
    HttpConnections(
            RestDispatcher dispatcher,
            RestSecurity security,
            Ledger ledger,
            RequestBodies bodies,
            ConnectionStats stats,
            Limits limits,
            String managementPath,
            ScheduledExecutorService timer) {
        this.dispatcher = dispatcher;
        this.security = security;
        this.busy = ledger.share(Ledger.Item.CONNECTIONS, limits::connections);
        this.bodies = bodies;
        this.guestBodies = bodies.ofGuests();
        this.stats = stats;
        this.heads = new RequestHeads(limits.headBytes());
        this.unsent = new UnsentResponses(limits.unsentBytes());
        this.limits = limits;
        this.managementPath = managementPath;
        this.timer = timer;
    }

    void opened(HttpConnection connection) {
        open.add(connection);
        stats.opened.increment();
        if (open.size() - evicted.size() > limits.connections()) {
            closeIdle();
        }
    }

    private void closeIdle() {
        record Candidate(HttpConnection connection, boolean isRefused, long lastRead) {}
        open.stream()
                .filter(connection -> !connection.isOccupied() && !evicted.contains(connection))
                .map(connection -> new Candidate(connection, connection.isRefused(), connection.lastRead()))
                .sorted(Comparator.comparing(Candidate::isRefused).reversed().thenComparingLong(Candidate::lastRead))
                .limit(limits.connections() / CLOSE_FRACTION + 1L)
                .map(Candidate::connection)
                .filter(evicted::add)
                .forEach(connection -> connection.evict(() -> evicted.remove(connection)));
    }

    void closed(HttpConnection connection) {
        open.remove(connection);
        stats.closed.increment();
        reportStopped();
    }

    boolean isForManagement(String uri) {
        int end = managementPath.length();
        return end > 0 && uri.startsWith(managementPath) && (uri.length() == end || "/?".indexOf(uri.charAt(end)) >= 0);
    }

    RestSecurity security() {
        return security;
    }

    UnsentResponses unsent() {
        return unsent;
    }

    FrontBudget budget() {
        return limits.budget();
    }

    /** The requests in progress whose clients are connected. */
    Stream<FrontScope> requests() {
        return open.stream().flatMap(connection -> Stream.ofNullable(connection.scope()));
    }

    RequestHeads heads() {
        return heads;
    }

    RequestBodies.Body openBody(RestSecurity.Login login, boolean isOfGuest) {
        return (isOfGuest ? guestBodies : bodies).open(login.user());
    }

    /** Counts the connection for its user until the request ends. An idle one needs no share: it may be closed. */
    boolean tryOccupy(RequestMemory request) {
        boolean isAdmitted = hasHeapFor(request.user(), 1) && busy.tryAcquire(request.user(), 1);
        if (isAdmitted) {
            request.onClose(() -> busy.release(request.user(), 1));
        }
        return isAdmitted;
    }

    /** Whether the user may go on with the requests in progress and so many more. */
    boolean hasHeapFor(String user, int more) {
        return !limits.isHeapFull().getAsBoolean() || busy.heldBy(user) + more <= FEW_REQUESTS;
    }

    boolean isMemoryShort() {
        return bodies.isMemoryShort() || limits.isHeapFull().getAsBoolean();
    }

    RestDispatcher dispatcher() {
        return dispatcher;
    }

    @Override
    public void start() {
        long period = Math.clamp(limits.readTimeout().toMillis() / 4, 1, 1000);
        checks = timer.scheduleWithFixedDelay(
                () -> {
                    long now = System.nanoTime();
                    open.forEach(connection -> connection.checkTimeouts(now, limits));
                },
                period,
                period,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isRunning() {
        return checks != null && !stopping;
    }

    boolean stopping() {
        return stopping;
    }

    /** After Spring Boot's server stops accepting connections, and before it terminates. */
    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE - 1;
    }

    @Override
    public void stop(Runnable callback) {
        stopping = true;
        stopped.set(callback);
        open.forEach(HttpConnection::stop);
        reportStopped();
    }

    private void reportStopped() {
        Runnable callback = open.isEmpty() ? stopped.getAndSet(null) : null;
        if (callback != null) {
            callback.run();
        }
    }

    @Override
    public void stop() {
        stop(() -> {});
    }
}
