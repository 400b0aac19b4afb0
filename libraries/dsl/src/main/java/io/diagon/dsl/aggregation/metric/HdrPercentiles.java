package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.HdrHistogramPartial;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Merges the HDR histograms of shards, and reads percentiles and ranks from them. The results are those of the library
 * HdrHistogram, but its arrays would take up to several megabytes for each bucket.
 */
final class HdrPercentiles {
    private final TreeMap<Double, Long> counts = new TreeMap<>();
    private final long total;
    /** The width of a cell in units of the last place of its values. */
    private final double cellUlps;

    /** @param digits the significant digits of values */
    HdrPercentiles(HdrHistogramPartial cells, int digits) {
        for (int i = 0; i < cells.getValuesCount(); i++) {
            counts.merge(cells.getValues(i), cells.getCounts(i), Long::sum);
        }
        total = counts.values().stream().mapToLong(Long::longValue).sum();
        int leadingBits = Long.SIZE - Long.numberOfLeadingZeros(2 * (long) Math.pow(10, digits) - 1);
        cellUlps = Math.pow(2, 53 - leadingBits);
    }

    /** Uses arrays, because a map would take ten times the bytes that the merge has paid for. */
    static HdrHistogramPartial merge(List<EncodedPartial> partials) {
        List<HdrHistogramPartial> shards = EncodedPartial.readAll(partials, HdrHistogramPartial.parser());
        double[] values = shards.stream()
                .flatMapToDouble(
                        shard -> IntStream.range(0, shard.getValuesCount()).mapToDouble(shard::getValues))
                .toArray();
        Arrays.sort(values);
        long[] sums = new long[values.length];
        for (HdrHistogramPartial shard : shards) {
            for (int i = 0; i < shard.getValuesCount(); i++) {
                sums[Arrays.binarySearch(values, shard.getValues(i))] += shard.getCounts(i); // the same for equal ones
            }
        }
        HdrHistogramPartial.Builder merged = HdrHistogramPartial.newBuilder();
        for (int i = 0; i < values.length; i++) {
            if (sums[i] > 0) {
                merged.addValues(values[i]).addCounts(sums[i]);
            }
        }
        return merged.build();
    }

    /** Returns the highest value of the cell with the percentile, or NaN if there are no values. */
    double percentile(double percent) {
        double wanted = Math.max(1, Math.ceil(Math.max(0, Math.nextDown(percent)) * total / 100));
        long before = 0;
        for (Map.Entry<Double, Long> cell : counts.entrySet()) {
            before += cell.getValue();
            if (before >= wanted) {
                double lowest = cell.getKey();
                return percent == 0 || lowest == 0 ? lowest : lowest + width(lowest) - resolution();
            }
        }
        return Double.NaN;
    }

    private double width(double value) {
        return Math.ulp(value) * cellUlps;
    }

    /** Returns the distance between values that the histogram tells apart. It depends on the lowest value above 0. */
    private double resolution() {
        return width(counts.tailMap(0.0, false).firstKey());
    }

    /**
     * Returns the percentage of the values whose cell is not above that of the value, or NaN if there are no values.
     */
    double rank(double value) {
        double below = 0;
        for (long count : counts.headMap(value, true).values()) {
            below += count;
        }
        return 100 * below / total;
    }
}
