package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PercentilesPartial;
import java.util.List;

/**
 * Merges the t-digests that the engines of the shards have built. Coordinators also run on platforms without the
 * engine's native library, so they merge in Java.
 */
final class Centroids {
    /** An unfinished result keeps all centroids up to this many times its compression: those of about 30 shards. */
    private static final int LOSSLESS_FACTOR = 16;
    /** Beyond that, it is this many times finer than the last result, because each compression adds to the error. */
    private static final int FINER = 4;

    /** Ascending by mean, then by weight, so that the order of the shards does not matter. */
    private final double[] means;

    private final double[] weights;
    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    private double total;

    Centroids(List<PercentilesPartial> digests) {
        int count = digests.stream().mapToInt(PercentilesPartial::getMeansCount).sum();
        means = new double[count];
        weights = new double[count];
        int at = 0;
        for (PercentilesPartial digest : digests) {
            if (digest.getMeansCount() > 0) {
                min = Math.min(min, digest.getMin());
                max = Math.max(max, digest.getMax());
            }
            for (int i = 0; i < digest.getMeansCount(); i++, at++) {
                means[at] = digest.getMeans(i);
                weights[at] = digest.getWeights(i);
                total += weights[at];
            }
        }
        sort();
    }

    static void merge(List<EncodedPartial> shards, double compression, PartialAggregation.Builder merged) {
        Centroids all = new Centroids(EncodedPartial.readAll(shards, PercentilesPartial.parser()));
        double early =
                all.means.length <= LOSSLESS_FACTOR * compression ? Double.POSITIVE_INFINITY : FINER * compression;
        merged.setPercentiles(all.compress(merged.getIsUnfinished() ? early : compression));
    }

    /** Merges pairs of ascending runs until one is left. A digest is mostly one run. */
    private void sort() {
        while (endOfRun(0) < means.length) {
            double[] oldMeans = means.clone();
            double[] oldWeights = weights.clone();
            for (int at = 0; at < means.length; ) {
                int middle = endOfRun(at);
                int end = endOfRun(middle);
                for (int left = at, right = middle; at < end; at++) {
                    boolean takesRight = left == middle || (right < end && isBefore(oldMeans, oldWeights, right, left));
                    int next = takesRight ? right++ : left++;
                    means[at] = oldMeans[next];
                    weights[at] = oldWeights[next];
                }
            }
        }
    }

    private int endOfRun(int from) {
        int end = Math.min(from + 1, means.length);
        while (end < means.length && !isBefore(means, weights, end, end - 1)) {
            end++;
        }
        return end;
    }

    private static boolean isBefore(double[] means, double[] weights, int a, int b) {
        int byMean = Double.compare(means[a], means[b]);
        return byMean == 0 ? weights[a] < weights[b] : byMean < 0;
    }

    /**
     * Joins adjacent centroids while their cluster stays within one unit of the scale function k1(q) = compression / (2
     * pi) * asin(2q - 1). Clusters of different shards overlap, but quantiles need disjoint ones.
     */
    PercentilesPartial compress(double compression) {
        PercentilesPartial.Builder merged =
                PercentilesPartial.newBuilder().setMin(min).setMax(max).setCompression(compression);
        double unit = Math.min(Math.PI, 2 * Math.PI / compression);
        double sin = Math.sin(unit);
        double cos = Math.cos(unit);
        double before = 0;
        for (int i = 0; i < means.length; ) {
            double x = 2 * before / total - 1;
            // sin(asin(x) + unit), without these slow functions
            double limit = x >= cos ? total : total * (x * cos + Math.sqrt(1 - x * x) * sin + 1) / 2;
            double mean = means[i];
            double weight = weights[i];
            while (++i < means.length && before + weight + weights[i] <= limit) {
                weight += weights[i];
                mean = TDigest.interpolate(mean, means[i], weights[i] / weight);
            }
            merged.addMeans(mean).addWeights(weight);
            before += weight;
        }
        return merged.build();
    }
}
