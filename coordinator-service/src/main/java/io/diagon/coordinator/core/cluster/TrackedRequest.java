package io.diagon.coordinator.core.cluster;

import io.diagon.error.ConnectionLoss;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks one request through all its calls to data nodes, to detect that it crashes them. Used by one thread. */
public final class TrackedRequest {
    private final CrashingRequests crashes;
    private final Supplier<RequestFingerprint> request;
    private @Nullable RequestFingerprint fingerprint;
    private @Nullable SearchException refusal;
    private boolean isSuspect;
    private boolean wasLate;

    /** @throws SearchException if the request is blocked */
    public TrackedRequest(CrashingRequests crashes, Supplier<RequestFingerprint> request) {
        this.crashes = crashes;
        this.request = request;
        crashes.check(this::fingerprint);
    }

    private RequestFingerprint fingerprint() {
        RequestFingerprint known = fingerprint;
        if (known == null) {
            known = request.get();
            fingerprint = known;
        }
        return known;
    }

    /** Records a failed call. */
    public void onFailure(Node node, Throwable failure) {
        if (ConnectionLoss.duringCall(failure)) {
            refusal = crashes.onFailure(this::fingerprint, node, failure, isSuspect);
            isSuspect = true;
        }
    }

    /** Records that a call has a response, which may contain failures. */
    public void onResponse(Node node) {
        crashes.onResponse(node);
    }

    /** Why the request must not be sent to any more nodes; null if it may be. */
    public @Nullable SearchException refusal() {
        return refusal;
    }

    /** @throws SearchException if the request must not be sent to any more nodes */
    public void requireAllowed() {
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Records that a node has processed the request without a crash. */
    public void onSurvived() {
        isSuspect = false;
    }

    /** Whether a node has crashed on the request and no node has processed it since. */
    public boolean isSuspect() {
        return isSuspect;
    }

    /**
     * Whether a late request may be sent to a second node as well, before it is clear that the first one is not
     * crashing. It may be if one like it has been late and was answered.
     */
    public boolean isHarmless() {
        wasLate = true;
        return crashes.isHarmless(fingerprint());
    }

    /** Waits until the request may be sent, see {@link CrashingRequests#awaitTurn}. */
    public CrashingRequests.Turn awaitTurn(Node node) {
        return isSuspect ? crashes.awaitTurn(this::fingerprint, node) : failure -> {};
    }

    /** Records that the request is sent to a second node, while the first one may be crashing. */
    public CrashingRequests.Turn startHedge(Node node) {
        return crashes.startTurn(this::fingerprint, node);
    }

    /** Records that the request was answered completely. */
    public void onAnswered() {
        if (wasLate) {
            crashes.addHarmless(fingerprint());
        }
        crashes.onAnswered(this::fingerprint);
    }
}
