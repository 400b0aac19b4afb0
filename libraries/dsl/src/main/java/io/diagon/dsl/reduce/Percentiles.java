package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PercentilesAggregation;
import java.util.function.DoubleUnaryOperator;

/** The results of {@code percentiles} and {@code percentile_ranks}. */
final class Percentiles {
    private Percentiles() {}

    static PercentilesAggregation request(Aggregation aggregation) {
        return aggregation.hasPercentiles() ? aggregation.getPercentiles() : aggregation.getPercentileRanks();
    }

    /**
     * Returns the function from a percentage to its percentile, or from a value to its rank. The result is NaN if there
     * are no values.
     */
    static DoubleUnaryOperator results(Aggregation aggregation, PartialAggregation partial) {
        PercentilesAggregation request = request(aggregation);
        boolean ranks = aggregation.hasPercentileRanks();
        if (request.hasHdrDigits()) {
            HdrPercentiles histogram = new HdrPercentiles(partial.getHdr(), request.getHdrDigits());
            return ranks ? histogram::rank : histogram::percentile;
        }
        TDigest digest = new TDigest(partial.getPercentiles());
        return ranks ? value -> digest.rank(value) * 100 : percent -> digest.quantile(percent / 100);
    }
}
