package io.diagon.coordinator.core.cluster;

import io.diagon.error.ConnectionLoss;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers requests that were in flight on a data node when its process died. Most of them did not cause the crash, so
 * each may be sent to one other node, and a response clears it. After a second crash the request is rejected for a
 * while, so that it does not crash one copy of a shard after the other. Every coordinator knows its own requests only.
 * Thread-safe.
 */
public final class CrashingRequests {
    private static final int MAX_KEYS = 10_000;
    private static final int CRASHES_TO_REFUSE = 2;
    private static final long EXPIRY_NANOS = TimeUnit.HOURS.toNanos(2);
    /** Each crash after the second doubles the block time, up to this many times. */
    private static final int MAX_DOUBLINGS = 3;

    /**
     * Longer than a process needs to write its crash report. Until then its connections stay open, and it only seems to
     * be slow.
     */
    public static final Duration CRASH_REPORT_TIME = Duration.ofSeconds(3);

    private final LongSupplier nanoTime;
    /** Ordered by their last crash. */
    private final Map<String, Suspect> suspects = new LinkedHashMap<>();

    /** The kinds of requests that were late and answered nevertheless. Ordered by their last answer. */
    private final SequencedSet<String> harmless = new LinkedHashSet<>();

    /**
     * The keys of the repeated requests that each process has not answered, in the order of their calls, by ephemeral
     * node id. The first suspect among them is the cause of a crash. The later ones reached a process that was dying
     * already.
     */
    private final Map<String, List<String>> unanswered = new LinkedHashMap<>();

    /** The time of the last lost connection to each process, by ephemeral node id. */
    private final Map<String, Long> losses = new ConcurrentHashMap<>();

    private final Semaphore probe = new Semaphore(1);
    /** Without suspects, no fingerprint is computed. */
    private volatile boolean hasSuspects;

    public CrashingRequests() {
        this(System::nanoTime);
    }

    CrashingRequests(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A request and the processes that crashed on it, by ephemeral node id. */
    private static final class Suspect {
        private final Map<String, String> crashedNodes = new HashMap<>();
        private long lastCrash;
        private long blockNanos;

        void addCrash(Node node, long now, long shortestBlockNanos) {
            crashedNodes.put(node.getEphemeralId(), node.getName());
            lastCrash = now;
            blockNanos = shortestBlockNanos << Math.clamp(crashedNodes.size() - CRASHES_TO_REFUSE, 0, MAX_DOUBLINGS);
        }

        @Nullable
        SearchException refusal(long now) {
            long left = blockNanos - (now - lastCrash);
            return crashedNodes.size() < CRASHES_TO_REFUSE || left <= 0
                    ? null
                    : new SearchException(
                            ErrorCode.REQUEST_BLOCKED,
                            "data nodes " + new TreeSet<>(crashedNodes.values())
                                    + " crashed while they processed this request or one like it; it is refused for ["
                                    + Math.ceilDiv(left, TimeUnit.SECONDS.toNanos(1)) + "s]");
        }
    }

    /** @throws SearchException if the request is blocked */
    public void check(Supplier<RequestFingerprint> request) {
        SearchException refusal = hasSuspects ? refusal(request.get()) : null;
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Whether a node has crashed on the request and no node has answered it since. */
    public boolean isSuspect(Supplier<RequestFingerprint> request) {
        if (!hasSuspects) {
            return false;
        }
        String exact = exactKey(request.get());
        synchronized (suspects) {
            return suspects.containsKey(exact);
        }
    }

    /** Clears a request that was answered completely. */
    public void onAnswered(Supplier<RequestFingerprint> request) {
        if (hasSuspects) {
            RequestFingerprint harmless = request.get();
            synchronized (suspects) {
                harmless.keys().forEach(key -> suspects.remove(key.text()));
                hasSuspects = !suspects.isEmpty();
            }
        }
    }

    /** Records any response. A process that answers after a lost connection was only cut off, so it had no crash. */
    public void onResponse(Node node) {
        Long loss = hasSuspects ? losses.get(node.getEphemeralId()) : null;
        if (loss != null && nanoTime.getAsLong() - loss > CRASH_REPORT_TIME.toNanos()) {
            synchronized (suspects) {
                losses.remove(node.getEphemeralId());
                unanswered.remove(node.getEphemeralId());
                suspects.values().forEach(suspect -> suspect.crashedNodes.remove(node.getEphemeralId()));
                suspects.values().removeIf(suspect -> suspect.crashedNodes.isEmpty());
                hasSuspects = !suspects.isEmpty();
            }
        }
    }

    /** Whether a request of this kind has been late before and did not crash its node. */
    boolean isHarmless(RequestFingerprint request) {
        synchronized (suspects) {
            return harmless.contains(kind(request));
        }
    }

    /** Records that a request was late and was answered. */
    void addHarmless(RequestFingerprint request) {
        synchronized (suspects) {
            harmless.addLast(kind(request));
            if (harmless.size() > MAX_KEYS) {
                harmless.removeFirst();
            }
        }
    }

    /**
     * Records a failed call. Returns why the request must not be sent to another node; null if it may be.
     *
     * @param isRepeated whether a node has crashed on this very request before. Only then does a second crash count,
     *     because a search that many users send is in flight on every node that dies
     */
    public @Nullable SearchException onFailure(
            Supplier<RequestFingerprint> request, Node node, Throwable failure, boolean isRepeated) {
        if (!ConnectionLoss.duringCall(failure)) {
            return null;
        }
        RequestFingerprint suspect = request.get();
        synchronized (suspects) {
            losses.values().removeIf(loss -> nanoTime.getAsLong() - loss > EXPIRY_NANOS);
            losses.put(node.getEphemeralId(), nanoTime.getAsLong());
            harmless.remove(kind(suspect));
            boolean isExplained = unanswered.getOrDefault(node.getEphemeralId(), List.of()).stream()
                    .filter(suspects::containsKey)
                    .findFirst()
                    .filter(culprit -> !culprit.equals(exactKey(suspect)))
                    .isPresent();
            for (RequestFingerprint.Key key : suspect.keys()) {
                Suspect known = suspects.remove(key.text());
                Suspect now = known == null ? new Suspect() : known;
                if (known == null || (isRepeated && !isExplained)) {
                    now.addCrash(node, nanoTime.getAsLong(), key.blockTime().toNanos());
                }
                suspects.put(key.text(), now);
            }
            removeExpired();
            hasSuspects = true;
        }
        return refusal(suspect);
    }

    /**
     * Waits for a limited time until no other suspect is in flight, so that the next crash is attributed to the request
     * that causes it. The caller has to end the turn.
     */
    public Turn awaitTurn(Supplier<RequestFingerprint> request, Node node) {
        boolean isAlone = false;
        try {
            isAlone = probe.tryAcquire(CRASH_REPORT_TIME.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        Turn turn = startTurn(request, node);
        return !isAlone
                ? turn
                : failure -> {
                    turn.end(failure);
                    probe.release();
                };
    }

    /** Records that a request is sent to a further node, and does not wait. The caller has to end the turn. */
    Turn startTurn(Supplier<RequestFingerprint> request, Node node) {
        String key = exactKey(request.get());
        synchronized (suspects) {
            List<String> keys = unanswered.computeIfAbsent(node.getEphemeralId(), _ -> new ArrayList<>());
            keys.add(key);
            if (unanswered.size() > MAX_KEYS) {
                unanswered.remove(unanswered.keySet().iterator().next());
            }
            return failure -> {
                if (failure == null || !ConnectionLoss.duringCall(failure)) {
                    synchronized (suspects) {
                        keys.remove(key);
                    }
                }
            };
        }
    }

    /** The time in which a repeated request is in flight. */
    @FunctionalInterface
    public interface Turn {
        /** @param failure null if the node has answered */
        void end(@Nullable Throwable failure);
    }

    private static String exactKey(RequestFingerprint request) {
        return request.keys().getFirst().text();
    }

    /** The key that most requests like this one share. */
    private static String kind(RequestFingerprint request) {
        return request.keys().getLast().text();
    }

    private @Nullable SearchException refusal(RequestFingerprint request) {
        synchronized (suspects) {
            removeExpired();
            for (RequestFingerprint.Key key : request.keys()) {
                Suspect suspect = suspects.get(key.text());
                SearchException refusal = suspect == null ? null : suspect.refusal(nanoTime.getAsLong());
                if (refusal != null) {
                    return refusal;
                }
            }
            return null;
        }
    }

    /** Removes the oldest suspects if there are too many, and expired ones. */
    private void removeExpired() {
        Iterator<Suspect> oldest = suspects.values().iterator();
        while (oldest.hasNext()) {
            long age = nanoTime.getAsLong() - oldest.next().lastCrash;
            if (suspects.size() <= MAX_KEYS && age < EXPIRY_NANOS) {
                break;
            }
            oldest.remove();
        }
        hasSuspects = !suspects.isEmpty();
    }
}
