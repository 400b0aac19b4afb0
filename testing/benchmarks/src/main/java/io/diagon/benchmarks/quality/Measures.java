package io.diagon.benchmarks.quality;

import io.diagon.benchmarks.quality.TestCollection.Hit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ranking quality, as the mean of all topics that have a relevant document.
 *
 * @param gain nDCG@10, with the grade as gain (Järvelin and Kekäläinen, 2002)
 * @param precision mean average precision (MAP)
 */
record Measures(int topics, double gain, double precision) {
    private static final int TOP = 10;

    static Measures of(Map<String, List<Hit>> run, Map<String, Map<String, Integer>> judgments) {
        int topics = 0;
        double gain = 0;
        double precision = 0;
        for (Map.Entry<String, Map<String, Integer>> topic : judgments.entrySet()) {
            if (topic.getValue().values().stream().anyMatch(grade -> grade > 0)) {
                List<String> ids = run.getOrDefault(topic.getKey(), List.of()).stream()
                        .map(Hit::id)
                        .toList();
                topics++;
                gain += gain(ids, topic.getValue());
                precision += precision(ids, topic.getValue());
            }
        }
        return new Measures(topics, gain / topics, precision / topics);
    }

    private static double gain(List<String> ids, Map<String, Integer> grades) {
        List<Integer> best =
                grades.values().stream().sorted(Collections.reverseOrder()).toList();
        return cumulated(ids.stream().map(id -> grades.getOrDefault(id, 0)).toList()) / cumulated(best);
    }

    private static double cumulated(List<Integer> grades) {
        double sum = 0;
        for (int i = 0; i < Math.min(TOP, grades.size()); i++) {
            sum += Math.max(0, grades.get(i)) / (Math.log(i + 2) / Math.log(2));
        }
        return sum;
    }

    private static double precision(List<String> ids, Map<String, Integer> grades) {
        double sum = 0;
        int found = 0;
        for (int i = 0; i < ids.size(); i++) {
            if (grades.getOrDefault(ids.get(i), 0) > 0) {
                sum += (double) ++found / (i + 1);
            }
        }
        return sum / grades.values().stream().filter(grade -> grade > 0).count();
    }

    /**
     * The difference between two runs that should be equal.
     *
     * @param score greatest relative difference of the scores at the same rank
     * @param hits number of hits that are missing or have another score, unless they are tied with the last hit
     */
    record RunDifference(double score, int hits) {
        /** Relative difference of float scores that comes from the order of summation. */
        private static final double TIED = 1e-5;

        static RunDifference of(Map<String, List<Hit>> run, Map<String, List<Hit>> golden) {
            double score = 0;
            int missing = 0;
            for (Map.Entry<String, List<Hit>> topic : golden.entrySet()) {
                List<Hit> theirs = topic.getValue();
                List<Hit> ours = run.getOrDefault(topic.getKey(), List.of());
                for (int i = 0; i < Math.min(theirs.size(), ours.size()); i++) {
                    score = Math.max(
                            score, relative(theirs.get(i).score(), ours.get(i).score()));
                }
                Map<String, Double> scores = new HashMap<>();
                ours.forEach(hit -> scores.put(hit.id(), hit.score()));
                missing += Math.max(0, theirs.size() - ours.size());
                double last = theirs.getLast().score();
                for (Hit hit : theirs) {
                    Double same = scores.get(hit.id());
                    boolean there = same == null
                            ? relative(hit.score(), last) <= TIED
                            : relative(hit.score(), same) <= 10 * TIED;
                    missing += there ? 0 : 1;
                }
            }
            return new RunDifference(score, missing);
        }

        private static double relative(double expected, double actual) {
            return Math.abs(expected - actual) / Math.max(Math.abs(expected), Math.abs(actual));
        }
    }
}
