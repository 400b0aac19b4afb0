package io.diagon.dsl.reduce.pipeline;

import static io.diagon.error.SearchException.invalid;

import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.MovingAverageModel;
import io.diagon.protocol.aggregation.MovingAverageModel.Name;
import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.opensearch.search.aggregations.pipeline.MovingFunctions;

/** Applies the model of {@code moving_avg} to windows of a series. */
final class MovingAverages {
    private static final int ROUNDS = 4;
    private static final int GRID = 50;

    private final MovingAverageModel model;
    private final double[] series;

    /** @param series NaN values are left out */
    MovingAverages(MovingAverageModel model, double[] series, int window) {
        this.series =
                Arrays.stream(series).filter(value -> !Double.isNaN(value)).toArray();
        this.model = model.getMinimize() && this.series.length >= 2L * window ? fitted(model, window) : model;
    }

    /**
     * Returns the model that best predicts the last window from the one before it. OpenSearch searches at random. This
     * search tries one parameter after the other on a grid, so its result is always the same.
     */
    private MovingAverageModel fitted(MovingAverageModel given, int window) {
        MovingAverageModel best = given;
        double leastError = error(given, window);
        for (int turn = 0; turn < 3 * ROUNDS; turn++) {
            for (int step = 0; step <= GRID; step++) {
                double share = (double) step / GRID;
                MovingAverageModel.Builder next = best.toBuilder();
                MovingAverageModel tried = (turn % 3 == 0
                                ? next.setAlpha(share)
                                : turn % 3 == 1 ? next.setBeta(share) : next.setGamma(share))
                        .build();
                double error = error(tried, window);
                if (error < leastError) {
                    best = tried;
                    leastError = error;
                }
            }
        }
        return best;
    }

    private double error(MovingAverageModel tried, int window) {
        int last = series.length - window;
        double[] predicted = forecast(tried, read(last - window, last), window);
        return IntStream.range(0, window)
                .mapToDouble(i -> Math.abs(series[last + i] - predicted[i]))
                .sum();
    }

    /** Returns the number of values that a window needs to have a result. */
    long leastValues() {
        return model.getName() == Name.HOLT_WINTERS ? 2L * model.getPeriod() : 1;
    }

    /**
     * Returns the results of the window for the next {@code count} positions. The part of the window outside of the
     * series is ignored.
     */
    double[] forecast(long from, long to, int count) {
        return forecast(model, read(from, to), count);
    }

    private double[] read(long from, long to) {
        RequestScope.current().checkCancelled();
        int end = Math.clamp(to, 0, series.length);
        return Arrays.copyOfRange(series, Math.clamp(from, 0, end), end);
    }

    private static double[] forecast(MovingAverageModel model, double[] window, int count) {
        if (window.length == 0) {
            return repeated(Double.NaN, count);
        }
        return switch (model.getName()) {
            case HOLT -> MovingFunctions.holtForecast(window, model.getAlpha(), model.getBeta(), count);
            case HOLT_WINTERS -> holtWinters(model, window, count);
            case LINEAR_WEIGHTED_AVG -> repeated(MovingFunctions.linearWeightedAvg(window), count);
            case EWMA -> repeated(MovingFunctions.ewma(window, model.getAlpha()), count);
            default -> repeated(MovingFunctions.unweightedAvg(window), count);
        };
    }

    private static double[] repeated(double value, int count) {
        return DoubleStream.generate(() -> value).limit(count).toArray();
    }

    /** The check of the library overflows with a long period. */
    private static double[] holtWinters(MovingAverageModel model, double[] window, int count) {
        int period = model.getPeriod();
        if (window.length < 2L * period) {
            throw invalid("Holt-Winters aggregation requires at least (2 * period == 2 * " + period + " == "
                    + 2L * period + ") data-points to model.  Only [" + window.length + "] were provided.");
        }
        return MovingFunctions.holtWintersForecast(
                window,
                model.getAlpha(),
                model.getBeta(),
                model.getGamma(),
                period,
                model.getPadding(),
                model.getMultiplicative(),
                count);
    }
}
