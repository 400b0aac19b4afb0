package io.diagon.dsl.aggregation.metric;

import io.diagon.protocol.aggregation.PercentilesPartial;
import java.util.List;

/**
 * Reads a t-digest (Dunning and Ertl 2019). The engine's {@code quantile} returns the same
 * values, because shards choose their first terms by them.
 */
final class TDigest {
    private final PercentilesPartial digest;
    private final double totalWeight;

    TDigest(PercentilesPartial digest) {
        this.digest = digest;
        double total = 0;
        for (int i = 0; i < digest.getWeightsCount(); i++) {
            total += digest.getWeights(i);
        }
        this.totalWeight = total;
    }

    /** Interpolates between two numbers. Their distance can exceed the range of a double. */
    static double interpolate(double from, double to, double part) {
        double distance = to - from;
        return Double.isInfinite(distance) ? from * (1 - part) + to * part : from + distance * part;
    }

    /**
     * Interpolates between centroids. Single values, the minimum and the maximum are exact. Returns NaN if there are no
     * values.
     */
    double quantile(double quantile) {
        int count = digest.getMeansCount();
        if (count == 0) {
            return Double.NaN;
        }
        if (count == 1 && digest.getWeights(0) == 1) {
            return digest.getMeans(0);
        }
        double index = quantile * totalWeight;
        double firstWeight = digest.getWeights(0);
        double lastWeight = digest.getWeights(count - 1);
        if (index < 1) {
            return digest.getMin();
        }
        if (index > totalWeight - 1) {
            return digest.getMax();
        }
        if (firstWeight > 1 && index < firstWeight / 2) {
            // one value of the cluster is the minimum
            return interpolate(digest.getMin(), digest.getMeans(0), (index - 1) / (firstWeight / 2 - 1));
        }
        if (lastWeight > 1 && totalWeight - index <= lastWeight / 2) {
            double fromEnd = (totalWeight - index - 1) / Math.max(lastWeight / 2 - 1, 0.5); // never 0 / 0
            return interpolate(digest.getMax(), digest.getMeans(count - 1), fromEnd);
        }
        return amongCentroids(index, firstWeight / 2);
    }

    /** Returns the share of the values that are below a value, with half of those that are equal to it. */
    double rank(double value) {
        int count = digest.getMeansCount();
        if (count == 0) {
            return Double.NaN;
        }
        if (value < digest.getMin() || value > digest.getMax()) {
            return value < digest.getMin() ? 0 : 1;
        }
        double below = 0;
        double equal = 0;
        int next = 0;
        for (; next < count && digest.getMeans(next) <= value; next++) {
            if (digest.getMeans(next) < value) {
                below += digest.getWeights(next);
            } else {
                equal += digest.getWeights(next);
            }
        }
        if (equal > 0) {
            return (below + equal / 2) / totalWeight;
        }
        // The minimum and the maximum are single values within the outermost clusters.
        if (value == digest.getMin() || value == digest.getMax()) {
            return value == digest.getMin() ? 0.5 / totalWeight : 1 - 0.5 / totalWeight;
        }
        double left = next == 0 ? digest.getMin() : digest.getMeans(next - 1);
        double right = next == count ? digest.getMax() : digest.getMeans(next);
        double from = next == 0 ? 1 : below - halfOfCluster(next - 1);
        double to = next == count ? totalWeight - 1 : below + halfOfCluster(next);
        return interpolate(from, to, (value - left) / (right - left)) / totalWeight;
    }

    /** A cluster of one value is exact: the ranks around it are not interpolated. */
    private double halfOfCluster(int i) {
        return digest.getWeights(i) == 1 ? 0 : digest.getWeights(i) / 2;
    }

    double medianAbsoluteDeviation() {
        double median = quantile(0.5);
        PercentilesPartial.Builder deviations =
                PercentilesPartial.newBuilder().setMin(Double.POSITIVE_INFINITY).addAllWeights(digest.getWeightsList());
        for (double mean : digest.getMeansList()) {
            double deviation = Math.abs(mean - median);
            deviations.addMeans(deviation);
            deviations
                    .setMin(Math.min(deviations.getMin(), deviation))
                    .setMax(Math.max(deviations.getMax(), deviation));
        }
        return new TDigest(new Centroids(List.of(deviations.build())).compress(digest.getCompression())).quantile(0.5);
    }

    private double amongCentroids(double index, double firstMiddle) {
        double middle = firstMiddle;
        for (int i = 0; i + 1 < digest.getMeansCount(); i++) {
            double step = (digest.getWeights(i) + digest.getWeights(i + 1)) / 2;
            if (middle + step > index) {
                boolean leftSingle = digest.getWeights(i) == 1;
                boolean rightSingle = digest.getWeights(i + 1) == 1;
                if (leftSingle && index - middle < 0.5) {
                    return digest.getMeans(i);
                }
                if (rightSingle && middle + step - index <= 0.5) {
                    return digest.getMeans(i + 1);
                }
                double fromLeft = index - middle - (leftSingle ? 0.5 : 0);
                double fromRight = middle + step - index - (rightSingle ? 0.5 : 0);
                double left = digest.getMeans(i);
                double right = digest.getMeans(i + 1);
                double between = interpolate(left, right, fromLeft / (fromLeft + fromRight));
                return Math.max(left, Math.min(between, right)); // 0.0 may precede -0.0, which Math.clamp refuses
            }
            middle += step;
        }
        return digest.getMax();
    }
}
