package io.diagon.migration.compare;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Compares two responses to a search. Each tolerance has the name of an entry in the list of known differences of
 * {@code testing/comparison}. Hits that rank equally may have any order, so hits at both ends of a page may differ if
 * they rank equally, and the page lacks some matches.
 */
public final class AnswerComparison {
    /** For exact values: floating-point sums depend on the order of their parts. */
    public static final double EXACT = 1e-9;
    /** For percentiles and cardinality, which are approximate. */
    public static final double APPROXIMATE = 0.05;

    /** Below this size, the rounding of a sum is far less than 1. */
    private static final double MAX_EXACT_WHOLE = 1e13;

    /** By the path of a number. */
    private final ToDoubleFunction<String> tolerance;

    private final double scoreTolerance;
    private final Predicate<String> tolerates;
    private final Set<String> notCompared = new HashSet<>();

    /** Members of a hit that {@link #ranksLike} compares or that name a node. */
    private final Set<String> notComparedInHits = new HashSet<>(Set.of("_score", "sort", "_node"));

    /** Tolerates all known differences. Only the aggregations with these names are approximate. */
    public AnswerComparison(Set<String> estimates) {
        this(
                path -> path.contains("aggregations.")
                                && estimates.stream()
                                        .anyMatch(name ->
                                                path.contains("." + name + ".") || path.contains("#" + name + "."))
                        ? APPROXIMATE
                        : EXACT,
                _ -> true);
    }

    /** Tolerates all known differences. */
    public AnswerComparison(double tolerance) {
        this(tolerance, _ -> true);
    }

    /**
     * @param tolerance relative difference that aggregation values may have
     * @param tolerates whether the known difference with this name is tolerated
     */
    public AnswerComparison(double tolerance, Predicate<String> tolerates) {
        this(
                forAllPaths(
                        tolerates.test(tolerance > EXACT ? "approximate-aggregations" : "last-digits-of-sums")
                                ? tolerance
                                : 0),
                tolerates);
    }

    private static ToDoubleFunction<String> forAllPaths(double tolerance) {
        return _ -> tolerance;
    }

    private AnswerComparison(ToDoubleFunction<String> tolerance, Predicate<String> tolerates) {
        this.tolerance = tolerance;
        this.scoreTolerance = tolerates.test("last-digits-of-scores") ? 1e-5 : 0;
        this.tolerates = tolerates;
        if (tolerates.test("meta-of-empty-filters")) {
            notCompared.add("meta");
        }
        if (tolerates.test("texts-of-explanations")) {
            notComparedInHits.add("_explanation");
        }
    }

    /** Returns the first difference, or null. */
    public @Nullable String difference(JsonNode theirs, JsonNode ours) {
        if (!sameFailures(theirs.path("_shards"), ours.path("_shards"))) {
            return "_shards.failed";
        }
        String hits = hits("hits", theirs.path("hits"), ours.path("hits"));
        if (hits != null) {
            return hits;
        }
        String suggestions = values("suggest", theirs.path("suggest"), ours.path("suggest"));
        return suggestions != null
                ? suggestions
                : values("aggregations", theirs.path("aggregations"), ours.path("aggregations"));
    }

    /**
     * OpenSearch does not run the rest of a search on a shard whose query matches nothing, if it knows that another
     * shard answers. So a sort or a rescore that is wrong for this shard fails in Diagon only.
     */
    private boolean sameFailures(JsonNode theirs, JsonNode ours) {
        int more = ours.path("failed").asInt(0) - theirs.path("failed").asInt(0);
        boolean areWrongQueries = ours.path("failures").values().stream()
                .noneMatch(failure -> failure.at("/reason/type").asString().startsWith("shard_"));
        return more == 0
                || (more > 0
                        && areWrongQueries
                        && theirs.path("total").asInt(0) > 1
                        && tolerates.test("failure-of-shard-without-matches"));
    }

    /** Compares the hits of a search, of {@code inner_hits} or of {@code top_hits}. */
    private @Nullable String hits(String path, JsonNode theirs, JsonNode ours) {
        if (!theirs.path("total").equals(ours.path("total"))) {
            return path + ".total " + theirs.path("total") + " and " + ours.path("total");
        }
        JsonNode theirHits = theirs.path("hits");
        if (theirHits.size() != ours.path("hits").size()) {
            return "the number of " + path;
        }
        boolean hasAllMatches = theirs.at("/total/relation").asString("").equals("eq")
                && theirs.at("/total/value").asLong(-1) == theirHits.size();
        Map<String, JsonNode> byId = new HashMap<>();
        for (JsonNode hit : theirHits) {
            byId.put(identity(hit), hit);
        }
        for (int i = 0; i < theirHits.size(); i++) {
            JsonNode hit = ours.path("hits").get(i);
            boolean mayDiffer =
                    identity(hit).equals(identity(theirHits.get(i))) || tolerates.test("order-of-equal-hits");
            if (!mayDiffer || !ranksLike(theirHits.get(i), hit)) {
                return "the rank of " + path + "." + i;
            }
            if (!hit.has("_id")) {
                continue; // "stored_fields": "_none_"
            }
            JsonNode same = byId.get(identity(hit));
            if (same == null) {
                if (hasAllMatches
                        || (!ranksLike(theirHits.get(0), hit)
                                && !ranksLike(theirHits.get(theirHits.size() - 1), hit))) {
                    return path + "." + i;
                }
                continue;
            }
            String within = sortedLike(same.path("sort"), hit.path("sort")) && scoredLike(same, hit, "_score")
                    ? members(path + "." + i, same, hit, notComparedInHits)
                    : "the rank of " + path + "." + i;
            if (within != null) {
                return within;
            }
        }
        return null;
    }

    private static String identity(JsonNode hit) {
        return hit.path("_index") + "/" + hit.path("_id") + hit.path("_nested");
    }

    /** Scores do not matter for the rank if there is a sort. */
    private boolean ranksLike(JsonNode one, JsonNode other) {
        return one.has("sort")
                ? sortedLike(one.path("sort"), other.path("sort"))
                : !other.has("sort") && scoredLike(one, other, "_score");
    }

    private boolean sortedLike(JsonNode one, JsonNode other) {
        if (one.size() != other.size()) {
            return false;
        }
        for (int i = 0; i < one.size(); i++) {
            JsonNode a = one.get(i);
            JsonNode b = other.get(i);
            boolean scores = a.isFloatingPointNumber() && b.isFloatingPointNumber();
            if (scores ? !close(a.asDouble(), b.asDouble(), scoreTolerance) : !a.equals(b)) {
                return false;
            }
        }
        return true;
    }

    /** Compares the options of a suggester. Those with equal scores may have any order. */
    private @Nullable String options(String path, JsonNode theirs, JsonNode ours) {
        for (int i = 0; i < Math.max(theirs.size(), ours.size()); i++) {
            JsonNode option = ours.path(i);
            boolean ranksLikeLast = scoredLike(theirs.path(theirs.size() - 1), option, "score");
            if (!scoredLike(theirs.path(i), option, "score")
                    || (!ranksLikeLast
                            && theirs.values().stream()
                                    .noneMatch(each -> members(path, each, option, Set.of("score")) == null))) {
                return path + " " + theirs + " and " + ours;
            }
        }
        return null;
    }

    private boolean scoredLike(JsonNode one, JsonNode other, String member) {
        return close(one.path(member).asDouble(-1), other.path(member).asDouble(-1), scoreTolerance);
    }

    /** Compares any two values, and returns their first difference, or null. */
    @Nullable
    String values(String path, JsonNode theirs, JsonNode ours) {
        if (theirs.isNumber() && ours.isNumber()) {
            return areEqualNumbers(path, theirs, ours) ? null : path + " " + theirs + " and " + ours;
        }
        if (path.endsWith(".options") && tolerates.test("order-of-equal-suggestions")) {
            return options(path, theirs, ours);
        }
        boolean array = theirs.isArray() && theirs.size() != ours.size();
        if (theirs.getNodeType() != ours.getNodeType() || array) {
            return path + " " + theirs + " and " + ours;
        }
        if (path.endsWith("matched_queries") && tolerates.test("order-of-matched-queries")) {
            return new HashSet<>(theirs.values()).equals(new HashSet<>(ours.values())) ? null : path;
        }
        if (theirs.isArray()) {
            for (int i = 0; i < theirs.size(); i++) {
                String within = values(path + "." + i, theirs.get(i), ours.get(i));
                if (within != null) {
                    return within;
                }
            }
            return null;
        }
        if (theirs.has("bg_count")
                && theirs.path("score").equals(ours.path("score"))
                && tolerates.test("order-of-equal-significant-terms")) {
            return null;
        }
        if (theirs.path("hits").isArray()) {
            return hits(path, theirs, ours);
        }
        return theirs.isObject()
                ? members(path, theirs, ours, notCompared)
                : theirs.equals(ours) ? null : path + " " + theirs + " and " + ours;
    }

    /** A source has the digits that were sent, and a whole number has no error of rounding. */
    private boolean areEqualNumbers(String path, JsonNode theirs, JsonNode ours) {
        boolean isInSource = path.contains("._source.");
        double allowed = isInSource ? 0 : path.endsWith("score") ? scoreTolerance : tolerance.applyAsDouble(path);
        if (allowed <= EXACT && theirs.isIntegralNumber() && ours.isIntegralNumber()) {
            return theirs.bigIntegerValue().equals(ours.bigIntegerValue());
        }
        double one = theirs.asDouble();
        double other = ours.asDouble();
        boolean areWhole = one % 1 == 0 && other % 1 == 0 && Math.abs(one) < MAX_EXACT_WHOLE;
        return close(one, other, allowed <= EXACT && areWhole ? 0 : allowed);
    }

    private @Nullable String members(String path, JsonNode theirs, JsonNode ours, Set<String> leftOut) {
        Set<String> names = new HashSet<>(theirs.propertyNames());
        names.addAll(ours.propertyNames());
        names.removeAll(leftOut);
        for (String name : names) {
            String within = values(path + "." + name, theirs.path(name), ours.path(name));
            if (within != null) {
                return within;
            }
        }
        return null;
    }

    private static boolean close(double one, double other, double tolerance) {
        return one == other || Math.abs(one - other) <= tolerance * Math.max(Math.abs(one), Math.abs(other));
    }
}
