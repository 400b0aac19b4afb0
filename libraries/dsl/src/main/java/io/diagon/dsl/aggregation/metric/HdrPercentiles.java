package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.protocol.aggregation.HdrHistogramPartial;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
        add(cells, counts);
        total = counts.values().stream().mapToLong(Long::longValue).sum();
        int leadingBits = Long.SIZE - Long.numberOfLeadingZeros(2 * (long) Math.pow(10, digits) - 1);
        cellUlps = Math.pow(2, 53 - leadingBits);
    }

    private static void add(HdrHistogramPartial cells, Map<Double, Long> counts) {
        for (int i = 0; i < cells.getValuesCount(); i++) {
            counts.merge(cells.getValues(i), cells.getCounts(i), Long::sum);
        }
    }

    static HdrHistogramPartial merge(List<EncodedPartial> partials) {
        Map<Double, Long> counts = new HashMap<>();
        EncodedPartial.readAll(partials, HdrHistogramPartial.parser()).forEach(shard -> add(shard, counts));
        return HdrHistogramPartial.newBuilder()
                .addAllValues(counts.keySet())
                .addAllCounts(counts.values())
                .build();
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
