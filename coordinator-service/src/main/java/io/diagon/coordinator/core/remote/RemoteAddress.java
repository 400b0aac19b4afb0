package io.diagon.coordinator.core.remote;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.client.Response;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to one address of a remote cluster, with a circuit breaker and a bulkhead. A working cluster sends a
 * heartbeat within each response, so only silence ends a call, and never its length. Unlike that of a data node, the
 * breaker is tested by pings alone: a test call would make a user wait again. Thread-safe.
 */
final class RemoteAddress implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteAddress.class);

    private final String url;
    private final RemoteLogin login;
    private final Semaphore calls = new Semaphore(RemoteClusters.MAX_CALLS);

    /** Null unless pings wait for an answer. */
    private final AtomicReference<@Nullable Long> suspendedFromNanos = new AtomicReference<>();

    private @Nullable HttpClient http;
    private volatile boolean isClosed;

    RemoteAddress(URI url, RemoteLogin login) {
        this.url = url.toString();
        this.login = login;
    }

    /** @throws RemoteFailure if there is no response; at once while the address is suspended */
    Response send(String path, Map<String, String> headers, byte[] body, RemoteCluster.Listener listener) {
        Long from = suspendedFromNanos.get();
        if (from != null && System.nanoTime() - from >= 0) {
            throw new RemoteFailure(RemoteFailure.NO_RESPONSE, "[" + url + "] answers no pings");
        }
        if (!calls.tryAcquire()) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "too many calls to the remote cluster are in flight [" + url + "]");
        }
        try {
            return post(path, headers, body, listener);
        } finally {
            calls.release();
        }
    }

    private Response post(String path, Map<String, String> headers, byte[] body, RemoteCluster.Listener listener) {
        try {
            Map<String, String> all = new HashMap<>(headers);
            all.putAll(login.headers());
            all.put("Content-Type", RemoteClusters.CONTENT_TYPE);
            return new RemoteCluster(connect(), url, all, RemoteClusters.MAX_SILENCE, Duration.ZERO, listener)
                    .send("POST", path, body);
        } catch (IOException unreadable) {
            throw new RemoteFailure(
                    RemoteFailure.NO_RESPONSE, "a file of the login cannot be read [" + unreadable.getMessage() + "]");
        } catch (RemoteFailure failure) {
            if (failure.status() == RemoteFailure.NO_RESPONSE && !listener.isCancelled()) {
                disconnect();
            }
            throw failure;
        }
    }

    private synchronized HttpClient connect() throws IOException {
        if (http == null) {
            http = RemoteCluster.connect(login.tls(), RemoteClusters.MAX_SILENCE);
        }
        return http;
    }

    /** Running calls go on. Later ones get new connections, which resolve the name and read the authorities again. */
    private synchronized void disconnect() {
        if (http != null) {
            http.shutdown();
            http = null;
        }
    }

    /** Pings the address until it answers. Calls are rejected if that takes longer than the delay. */
    void suspendAfter(Duration delay) {
        if (suspendedFromNanos.compareAndSet(null, System.nanoTime() + delay.toNanos())) {
            Thread.startVirtualThread(() -> {
                while (!isClosed && !answersPing()) {
                    Uninterruptibles.sleepUninterruptibly(RemoteClusters.HEARTBEAT);
                }
                suspendedFromNanos.set(null);
            });
        }
    }

    private boolean answersPing() {
        try {
            var _ = post(RemoteClusters.SEARCH, Map.of(), new byte[0], RemoteCluster.Listener.NONE);
            return true;
        } catch (RuntimeException failure) {
            LOG.debug("ping of a remote cluster failed", failure);
            return false;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        disconnect();
    }
}
