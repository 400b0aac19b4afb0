package io.diagon.dsl.reduce;

import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Significance;
import io.diagon.script.Scripts;
import java.util.Objects;

/**
 * How much more frequent a term is in the documents of a bucket than in the background. The engine computes the same of
 * the documents of a shard.
 *
 * @param with number of documents in the bucket with the term
 * @param without the others of the bucket
 * @param othersWith number of documents with the term that are not in the bucket
 * @param othersWithout the others of the background
 */
record TermSignificance(double with, double without, double othersWith, double othersWithout) {
    private static final double LOG_2 = Math.log(2);

    static double of(
            Significance spec, long count, long documents, long backgroundCount, long background, Scripts scripts) {
        return switch (spec.getHeuristic()) {
            case SCRIPT_HEURISTIC ->
                (Double) Objects.requireNonNull(scripts.run(
                        spec.getScript(),
                        variables -> variables.values = new double[] {count, documents, backgroundCount, background}));
            case JLH, UNRECOGNIZED -> jlh(count, documents, backgroundCount, background);
            case PERCENTAGE -> backgroundCount == 0 ? 0 : (double) count / backgroundCount;
            case GND -> of(count, documents, backgroundCount, background, spec).closeness();
            case CHI_SQUARE -> {
                TermSignificance term = of(count, documents, backgroundCount, background, spec);
                yield term.isExcluded(spec) ? Double.NEGATIVE_INFINITY : term.chiSquare();
            }
            case MUTUAL_INFORMATION -> {
                TermSignificance term = of(count, documents, backgroundCount, background, spec);
                yield term.isExcluded(spec) ? Double.NEGATIVE_INFINITY : term.mutualInformation();
            }
        };
    }

    /** The difference between the two shares, times their quotient. */
    private static double jlh(long count, long documents, long backgroundCount, long background) {
        if (documents == 0 || background == 0) {
            return 0;
        }
        double share = (double) count / documents;
        double usual = (double) Math.max(1, backgroundCount) / background;
        return share <= usual ? 0 : (share - usual) * (share / usual);
    }

    private static TermSignificance of(
            long count, long documents, long backgroundCount, long background, Significance spec) {
        long othersWith = spec.getSeparateBackground() ? backgroundCount : backgroundCount - count;
        long others = spec.getSeparateBackground() ? background : background - documents;
        if (othersWith < 0 || others < othersWith) {
            throw SearchException.invalid(
                    "the background does not include all documents in the bucket. If it is intentional, "
                            + "set \"background_is_superset\": false");
        }
        return new TermSignificance(count, (double) documents - count, othersWith, (double) others - othersWith);
    }

    private boolean isExcluded(Significance spec) {
        return !spec.getIncludeNegatives() && with / (with + without) < othersWith / (othersWith + othersWithout);
    }

    /** The Google normalized distance (Cilibrasi and Vitányi 2007), inverted. */
    private double closeness() {
        if (with == 0) {
            return 0;
        }
        if (without == 0 && othersWith == 0) {
            return 1;
        }
        double term = Math.log(with + othersWith);
        double bucket = Math.log(with + without);
        return Math.exp((Math.log(with) - Math.max(term, bucket)) / (Math.log(all()) - Math.min(term, bucket)));
    }

    /** Manning, Raghavan, Schütze: Introduction to Information Retrieval, 13.19. */
    private double chiSquare() {
        double difference = with * othersWithout - without * othersWith;
        return all()
                * difference
                * difference
                / ((with + without) * (with + othersWith) * (without + othersWithout) * (othersWith + othersWithout));
    }

    /** The same book, 13.17. */
    private double mutualInformation() {
        double sum = part(othersWithout, without, othersWith)
                + part(without, othersWithout, with)
                + part(othersWith, with, othersWithout)
                + part(with, othersWith, without);
        return Double.isNaN(sum) ? Double.NEGATIVE_INFINITY : sum;
    }

    /**
     * The part of a group of documents.
     *
     * @param sameTerm number of documents that have the term, or do not have it, like those of the group, but differ in
     *     the bucket
     * @param sameBucket the same with term and bucket exchanged
     */
    private double part(double group, double sameTerm, double sameBucket) {
        double expected = (group + sameTerm) * (group + sameBucket) / all();
        return group == 0 ? 0 : group / all() * Math.log(group / expected) / LOG_2;
    }

    private double all() {
        return with + without + othersWith + othersWithout;
    }
}
