package io.diagon.dsl.reduce;

import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Significance;
import io.diagon.script.Scripts;
import java.util.Objects;
import org.opensearch.search.aggregations.bucket.terms.heuristic.ChiSquare;
import org.opensearch.search.aggregations.bucket.terms.heuristic.GND;
import org.opensearch.search.aggregations.bucket.terms.heuristic.MutualInformation;
import org.opensearch.search.aggregations.bucket.terms.heuristic.SignificanceHeuristic;

/**
 * How much more frequent a term is in the documents of a bucket than in the background. The engine computes the same of
 * the documents of a shard.
 */
final class TermSignificance {
    private TermSignificance() {}

    static double of(
            Significance spec, long count, long documents, long backgroundCount, long background, Scripts scripts) {
        return switch (spec.getHeuristic()) {
            case SCRIPT_HEURISTIC ->
                (Double) Objects.requireNonNull(scripts.run(
                        spec.getScript(),
                        variables -> variables.values = new double[] {count, documents, backgroundCount, background}));
            case JLH, UNRECOGNIZED -> jlh(count, documents, backgroundCount, background);
            case PERCENTAGE -> backgroundCount == 0 ? 0 : (double) count / backgroundCount;
            case GND, CHI_SQUARE, MUTUAL_INFORMATION -> {
                try {
                    yield heuristic(spec).getScore(count, documents, backgroundCount, background);
                } catch (IllegalArgumentException inconsistent) {
                    throw SearchException.invalid(String.valueOf(inconsistent.getMessage()), inconsistent);
                }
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

    private static SignificanceHeuristic heuristic(Significance spec) {
        boolean isSuperset = !spec.getSeparateBackground();
        return switch (spec.getHeuristic()) {
            case GND -> new GND(isSuperset);
            case CHI_SQUARE -> new ChiSquare(spec.getIncludeNegatives(), isSuperset);
            default -> new MutualInformation(spec.getIncludeNegatives(), isSuperset);
        };
    }
}
