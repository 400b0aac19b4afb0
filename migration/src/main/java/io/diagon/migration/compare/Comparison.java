package io.diagon.migration.compare;

import io.diagon.client.RemoteCluster;
import io.diagon.client.RemoteFailure;
import io.diagon.client.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Sends requests to both clusters, one at a time, and collects the results by shape. Thread-safe. */
public final class Comparison {
    private static final int MAX_SHAPES = 1000;

    /** The first requests of a shape are sent once before they are measured. */
    private static final int WARM_UP_REQUESTS = 20;

    private final RemoteCluster old;
    private final RemoteCluster diagon;
    private final Duration confirmationDelay;
    private final Map<String, ShapeResult> shapes = new LinkedHashMap<>();
    private final AtomicLong ignored = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();

    private record Timed(Response response, long nanos) {}

    /**
     * @param confirmationDelay the time until a request with a difference is sent again. Diagon may lag behind writes
     */
    public Comparison(RemoteCluster old, RemoteCluster diagon, Duration confirmationDelay) {
        this.old = old.withoutRetries();
        this.diagon = diagon.withoutRetries();
        this.confirmationDelay = confirmationDelay;
    }

    /** Counts a request that is no comparable read. */
    public void ignore() {
        ignored.incrementAndGet();
    }

    /** Counts a read for which there was no time. */
    void drop() {
        dropped.incrementAndGet();
    }

    /** Blocks for both responses and records the outcome. It repeats the request to confirm a difference. */
    public synchronized void compare(Request original) throws InterruptedException {
        String shape = original.shape();
        shape = shapes.size() < MAX_SHAPES || shapes.containsKey(shape) ? shape : "all other shapes";
        ShapeResult known = shapes.get(shape);
        Request request = original.at(Instant.ofEpochMilli(System.currentTimeMillis()));
        if (known == null || known.total() < WARM_UP_REQUESTS) {
            send(old, request);
            send(diagon, request);
        }
        Timed theirs = send(old, request);
        Timed ours = send(diagon, request);
        Outcome outcome = Outcome.of(request, theirs.response, ours.response, () -> hasDeletions(request));
        if (outcome.verdict() == Outcome.Verdict.DIFFERENT) {
            // Only the first difference of a shape may hold up the others.
            Thread.sleep(
                    known != null && known.count(Outcome.Verdict.DIFFERENT) > 0 ? Duration.ZERO : confirmationDelay);
            Response later = send(diagon, request).response;
            Outcome caughtUp = Outcome.of(request, theirs.response, later, () -> hasDeletions(request));
            outcome = caughtUp.verdict() != Outcome.Verdict.DIFFERENT
                    ? caughtUp
                    : Outcome.of(request, send(old, request).response, later, () -> hasDeletions(request));
        }
        ShapeResult result = known == null ? new ShapeResult(shape, original, outcome) : known;
        shapes.put(shape, result);
        result.add(original, outcome, theirs.nanos, ours.nanos);
    }

    /** A client's own login keeps its rules for documents and fields. */
    private static Timed send(RemoteCluster cluster, Request request) {
        RemoteCluster client =
                request.login().isEmpty() ? cluster : cluster.withHeaders(Map.of("Authorization", request.login()));
        byte[] body = request.lines().isEmpty() ? null : request.body().getBytes(StandardCharsets.UTF_8);
        long start = System.nanoTime();
        Response response;
        try {
            response = client.send(request.method(), request.uncachedPath(), body);
        } catch (RemoteFailure failure) {
            response =
                    new Response("", 502, String.valueOf(failure.getMessage()).getBytes(StandardCharsets.UTF_8));
        }
        return new Timed(response, System.nanoTime() - start);
    }

    private boolean hasDeletions(Request request) {
        String indices = request.path().replaceFirst("/_(?!all/).*", "");
        return Stream.of(old, diagon)
                .anyMatch(cluster -> stats(cluster, indices + "/_stats/docs")
                                .at("/_all/total/docs/deleted")
                                .asLong(0)
                        > 0);
    }

    /** The page is also useful without statistics, for which the user may lack the permission. */
    private static JsonNode stats(RemoteCluster cluster, String path) {
        try {
            return cluster.get(path);
        } catch (RemoteFailure failure) {
            return MissingNode.getInstance();
        }
    }

    /** Whether something was compared, and nothing was different or refused. */
    public synchronized boolean isEqual() {
        return shapes.values().stream().anyMatch(shape -> shape.equal() > 0)
                && shapes.values().stream().allMatch(shape -> shape.problems() == 0);
    }

    /** The results so far, with the worst verdict first. It blocks to read the index sizes of both clusters. */
    public synchronized Page page() {
        String sizes = "/_stats/docs,store?expand_wildcards=open,hidden";
        return new Page(
                old.url(),
                diagon.url(),
                shapes.values().stream()
                        .sorted(Comparator.comparing((ShapeResult shape) -> shape.worst.verdict())
                                .thenComparingLong(ShapeResult::total)
                                .reversed())
                        .toList(),
                ignored.get(),
                dropped.get(),
                stats(old, sizes).path("indices"),
                stats(diagon, sizes).path("indices"));
    }
}
