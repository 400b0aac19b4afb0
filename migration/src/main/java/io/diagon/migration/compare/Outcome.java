package io.diagon.migration.compare;

import io.diagon.client.RemoteFailure;
import io.diagon.client.Response;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The comparison of two responses.
 *
 * @param detail the first difference, or the error; empty if they are equal
 */
record Outcome(Verdict verdict, String detail) {
    /** From good to bad. */
    enum Verdict {
        EQUAL,
        /**
         * Only scores and ranks differ, and a cluster has deleted documents. These count in the statistics of terms
         * until a merge.
         */
        EQUAL_BUT_SCORES,
        FAILED_IN_BOTH,
        DIFFERENT,
        REFUSED
    }

    private static final int MAX_DETAIL = 600;
    private static final Outcome EQUAL = new Outcome(Verdict.EQUAL, "");

    /** They differ between any two clusters, or between versions. */
    private static final List<String> INCIDENTAL = List.of(
            "took",
            "_shards",
            "_type",
            "_seq_no",
            "_primary_term",
            "_shard",
            "_node",
            "profile",
            "_scroll_id",
            "phase_took");

    /** Finds the name of an approximate aggregation. */
    private static final Set<String> APPROXIMATE =
            Set.of("cardinality", "percentiles", "percentile_ranks", "median_absolute_deviation");

    Outcome {
        detail = detail.length() > MAX_DETAIL ? detail.substring(0, MAX_DETAIL) + "…" : detail;
    }

    /** @param hasDeletions asked only if the scores differ */
    static Outcome of(Request request, Response old, Response diagon, BooleanSupplier hasDeletions) {
        if (old.body().length == 0 || diagon.body().length == 0) {
            return old.status() == diagon.status() ? EQUAL : statuses(old.status(), diagon.status());
        }
        JsonNode theirs = parse(old);
        JsonNode ours = parse(diagon);
        if (!theirs.has("responses") || !ours.has("responses")) {
            return of(request, theirs, ours, hasDeletions);
        }
        return IntStream.range(0, theirs.path("responses").size())
                .mapToObj(i -> of(
                        request,
                        theirs.path("responses").path(i),
                        ours.path("responses").path(i),
                        hasDeletions))
                .max(Comparator.comparing(Outcome::verdict))
                .orElse(EQUAL);
    }

    private static Outcome statuses(int old, int diagon) {
        return new Outcome(Verdict.DIFFERENT, "the status " + old + " and " + diagon);
    }

    /** Gives every failure the member {@code $error}, which no source has. A missing document is no failure. */
    private static JsonNode parse(Response response) {
        JsonNode json;
        try {
            json = response.json();
        } catch (RemoteFailure text) {
            json = Response.JSON.createObjectNode().put("text", new String(response.body(), StandardCharsets.UTF_8));
        }
        if (!response.isOk() && !json.has("found")) {
            return Response.JSON
                    .createObjectNode()
                    .put("$error", "status " + response.status() + ": " + response.reason());
        }
        json.path("responses")
                .valueStream()
                .filter(each -> each.has("error"))
                .forEach(each -> each.asObject().put("$error", Response.reason(each.path("error"))));
        return json;
    }

    private static Outcome of(Request request, JsonNode theirs, JsonNode ours, BooleanSupplier hasDeletions) {
        if (theirs.has("$error")) {
            String error = theirs.path("$error").asString();
            return ours.has("$error")
                    ? new Outcome(Verdict.FAILED_IN_BOTH, error)
                    : new Outcome(Verdict.DIFFERENT, "only the old cluster fails: " + error);
        }
        if (ours.has("$error")) {
            return new Outcome(Verdict.REFUSED, ours.path("$error").asString());
        }

        Set<String> estimates =
                request.lines().stream().flatMap(Outcome::estimates).collect(Collectors.toSet());
        AnswerComparison comparison = new AnswerComparison(estimates);
        // The order of the index is that of the segments.
        boolean ignoresRanks = request.lines().stream()
                        .flatMap(line -> line.findValues("sort").stream())
                        .flatMap(sort -> sort.isArray() ? sort.valueStream() : Stream.of(sort))
                        .anyMatch(key -> key.has("_doc") || key.asString("").equals("_doc"))
                || request.path().contains("sort=_doc");
        String difference = difference(comparison, theirs, ours, ignoresRanks);
        if (difference == null) {
            return EQUAL;
        }
        boolean isScored = theirs.findValues("_score").stream().anyMatch(JsonNode::isNumber);
        return isScored && difference(comparison, theirs, ours, true) == null && hasDeletions.getAsBoolean()
                ? new Outcome(Verdict.EQUAL_BUT_SCORES, difference)
                : new Outcome(
                        Verdict.DIFFERENT, (estimates.isEmpty() ? "" : "the request has estimates: ") + difference);
    }

    private static @Nullable String difference(
            AnswerComparison comparison, JsonNode theirs, JsonNode ours, boolean ignoresRanks) {
        JsonNode one = normalize(theirs.deepCopy(), ignoresRanks, false);
        JsonNode other = normalize(ours.deepCopy(), ignoresRanks, false);
        return one.path("hits").has("hits")
                ? comparison.difference(one, other)
                : comparison.values("response", one, other);
    }

    /** @param isInAggregation outside of its hits, a user has chosen the names of the members */
    private static JsonNode normalize(JsonNode json, boolean ignoresRanks, boolean isInAggregation) {
        if (json instanceof ObjectNode object) {
            if (!isInAggregation || object.has("_index")) {
                object.remove(INCIDENTAL);
            }
            if (ignoresRanks && object.has("_index")) {
                object.remove(List.of("_score", "sort"));
            }
            object.forEachEntry((name, member) -> {
                if (!name.equals("_source")) {
                    normalize(member, ignoresRanks, isInAggregation || name.equals("aggregations"));
                }
            });
        } else {
            json.forEach(element -> normalize(element, ignoresRanks, isInAggregation));
        }
        return json;
    }

    /** The names of the approximate aggregations, at any depth. */
    private static Stream<String> estimates(JsonNode object) {
        return object.propertyStream()
                .flatMap(member -> Stream.concat(
                        Stream.of(member.getKey())
                                .filter(_ -> APPROXIMATE.stream().anyMatch(member.getValue()::has)),
                        estimates(member.getValue())));
    }
}
