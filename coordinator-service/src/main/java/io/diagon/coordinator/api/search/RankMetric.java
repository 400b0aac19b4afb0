package io.diagon.coordinator.api.search;

import io.diagon.dsl.json.Json;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * A measure of how well the hits of a search agree with ratings by people. The definitions are those of Manning,
 * Raghavan and Schütze, Introduction to Information Retrieval, chapter 8, and of Chapelle and others, Expected
 * Reciprocal Rank for Graded Relevance (2009).
 */
record RankMetric(String name, Json options) {

    /** @param details the numbers that the score comes from, by their names in the response */
    record Score(double value, Map<String, Number> details) {}

    private static final String THRESHOLD = "relevant_rating_threshold";
    private static final String UNKNOWN = "unknown_doc_rating";

    static RankMetric parse(Json metric) {
        if (metric.members().size() != 1) {
            throw metric.malformed("[_na] missing required metric");
        }
        String name = metric.members().keySet().iterator().next();
        Json options = metric.required(name);
        switch (name) {
            case "precision" -> options.allowOnly(name, "k", THRESHOLD, "ignore_unlabeled");
            case "recall", "mean_reciprocal_rank" -> options.allowOnly(name, "k", THRESHOLD);
            case "dcg" -> options.allowOnly(name, "k", UNKNOWN, "normalize");
            case "expected_reciprocal_rank" -> {
                options.allowOnly(name, "k", UNKNOWN, "maximum_relevance");
                options.required("maximum_relevance").asInt();
            }
            default -> throw options.malformed("unknown metric [" + name + "]");
        }
        RankMetric parsed = new RankMetric(name, options);
        if (parsed.hits() <= 0 || parsed.option(THRESHOLD, 1) < 0) {
            throw options.invalid("[k] must be positive, and [" + THRESHOLD + "] not negative");
        }
        return parsed;
    }

    /** How many hits it looks at. */
    int hits() {
        return option("k", 10);
    }

    private int option(String option, int otherwise) {
        return options.find(option).map(Json::asInt).orElse(otherwise);
    }

    /**
     * @param found the rating of each hit, best hit first
     * @param all the ratings of all rated documents
     */
    Score score(List<OptionalInt> found, Collection<Integer> all) {
        int threshold = option(THRESHOLD, 1);
        List<Boolean> areRelevant = found.stream()
                .map(rating -> rating.orElse(Integer.MIN_VALUE) >= threshold)
                .toList();
        long relevant = Collections.frequency(areRelevant, true);
        long unrated = found.stream().filter(OptionalInt::isEmpty).count();
        List<Integer> grades =
                found.stream().map(rating -> rating.orElse(option(UNKNOWN, 0))).toList();
        long ungraded = options.find(UNKNOWN).isPresent() ? 0 : unrated;
        return switch (name) {
            case "precision" ->
                share(
                        relevant,
                        "docs_retrieved",
                        found.size() - (options.flag("ignore_unlabeled", false) ? unrated : 0));
            case "recall" ->
                share(
                        relevant,
                        "relevant_docs",
                        all.stream().filter(rating -> rating >= threshold).count());
            case "mean_reciprocal_rank" -> {
                int rank = areRelevant.indexOf(true) + 1;
                yield new Score(rank == 0 ? 0 : 1.0 / rank, Map.of("first_relevant", rank == 0 ? -1 : rank));
            }
            case "dcg" -> gain(grades, all, ungraded);
            default -> new Score(expectedReciprocalRank(grades), Map.of("unrated_docs", ungraded));
        };
    }

    private static Score share(long relevant, String whole, long of) {
        return new Score(of == 0 ? 0 : (double) relevant / of, Map.of("relevant_docs_retrieved", relevant, whole, of));
    }

    private Score gain(List<Integer> grades, Collection<Integer> all, long ungraded) {
        double gain = discountedGain(grades);
        boolean normalizes = options.flag("normalize", false);
        double ideal = discountedGain(all.stream()
                .sorted(Comparator.reverseOrder())
                .limit(grades.size())
                .toList());
        return normalizes && ideal != 0
                ? new Score(
                        gain / ideal,
                        Map.of(
                                "dcg",
                                gain,
                                "ideal_dcg",
                                ideal,
                                "normalized_dcg",
                                gain / ideal,
                                "unrated_docs",
                                ungraded))
                : new Score(normalizes ? 0 : gain, Map.of("dcg", gain, "unrated_docs", ungraded));
    }

    private static double discountedGain(List<Integer> grades) {
        double sum = 0;
        for (int i = 0; i < grades.size(); i++) {
            sum += (Math.pow(2, grades.get(i)) - 1) / (Math.log(i + 2) / Math.log(2));
        }
        return sum;
    }

    private double expectedReciprocalRank(List<Integer> grades) {
        double sum = 0;
        double readsOn = 1;
        for (int i = 0; i < grades.size(); i++) {
            double stops = (Math.pow(2, grades.get(i)) - 1) / Math.pow(2, option("maximum_relevance", 0));
            sum += readsOn * stops / (i + 1);
            readsOn *= 1 - stops;
        }
        return sum;
    }
}
