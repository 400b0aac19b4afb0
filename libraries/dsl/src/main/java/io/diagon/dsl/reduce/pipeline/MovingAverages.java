package io.diagon.dsl.reduce.pipeline;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.MovingAverageModel;
import io.diagon.protocol.aggregation.MovingAverageModel.Name;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Applies the model of {@code moving_avg} to windows of a series. */
final class MovingAverages {
    /** Limits the time that the windows of one series take to a fraction of a second. */
    private static final long MAX_VALUES = 50_000_000;

    private static final int ROUNDS = 4;
    private static final int GRID = 50;

    private final MovingAverageModel model;
    private final double[] series;
    private long valuesRead;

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
        int end = Math.clamp(to, 0, series.length);
        double[] window = Arrays.copyOfRange(series, Math.clamp(from, 0, end), end);
        valuesRead += window.length;
        if (valuesRead > MAX_VALUES) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "the windows of a moving function have more than [" + MAX_VALUES
                            + "] values together. Use a smaller [window]");
        }
        return window;
    }

    private static double[] forecast(MovingAverageModel model, double[] window, int count) {
        double[] results = new double[count];

        switch (model.getName()) {
            case HOLT -> holt(model, window, results);
            case HOLT_WINTERS -> holtWinters(model, window, results);
            case LINEAR_WEIGHTED_AVG -> Arrays.fill(results, linearAverage(window));
            case EWMA -> Arrays.fill(results, exponentialAverage(window, model.getAlpha()));
            default -> Arrays.fill(results, average(window));
        }
        return results;
    }

    private static double average(double[] window) {
        double sum = 0;
        for (double value : window) {
            sum += value;
        }
        return sum / window.length;
    }

    /** The i-th value has the weight i. The sum of the weights is one too high, as in OpenSearch. */
    private static double linearAverage(double[] window) {
        double sum = 0;
        long weights = 1;
        for (int i = 0; i < window.length; i++) {
            sum += window[i] * (i + 1);
            weights += i + 1;
        }
        return window.length == 0 ? Double.NaN : sum / weights;
    }

    private static double exponentialAverage(double[] window, double alpha) {
        double average = window.length == 0 ? Double.NaN : window[0];
        for (int i = 1; i < window.length; i++) {
            average = window[i] * alpha + average * (1 - alpha);
        }
        return average;
    }

    /** Double exponential smoothing: of the level and of the trend. */
    private static void holt(MovingAverageModel model, double[] window, double[] results) {
        double level = window.length == 0 ? Double.NaN : window[0];
        double trend = 0;
        for (int i = 1; i < window.length; i++) {
            double last = level;
            level = model.getAlpha() * window[i] + (1 - model.getAlpha()) * (last + trend);
            trend = model.getBeta() * (level - last) + (1 - model.getBeta()) * trend;
        }
        for (int i = 0; i < results.length; i++) {
            results[i] = level + i * trend;
        }
    }

    /** Triple exponential smoothing: of the level, the trend and the seasons. */
    private static void holtWinters(MovingAverageModel model, double[] window, double[] results) {
        if (window.length == 0) {
            Arrays.fill(results, Double.NaN);
            return;
        }
        int period = model.getPeriod();
        if (window.length < 2L * period) {
            throw new SearchException(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "Holt-Winters aggregation requires at least (2 * period == 2 * " + period + " == " + 2L * period
                            + ") data-points to model.  Only [" + window.length + "] were provided.");
        }
        boolean multiplicative = model.getMultiplicative();
        double[] values =
                Arrays.stream(window).map(value -> value + model.getPadding()).toArray();
        double level = average(Arrays.copyOf(values, period));
        double trend = 0;
        double[] seasons = new double[values.length];
        for (int i = 0; i < period && level != 0; i++) {
            seasons[i] = values[i] / level;
        }
        for (int i = period; i < values.length; i++) {
            double last = level;
            double lastTrend = trend;
            double season = seasons[i - period];
            double unseasonal = multiplicative ? values[i] / season : values[i] - season;
            level = model.getAlpha() * unseasonal + (1 - model.getAlpha()) * (last + lastTrend);
            trend = model.getBeta() * (level - last) + (1 - model.getBeta()) * lastTrend;
            double seasonal = multiplicative ? values[i] / (last + lastTrend) : values[i] - (last - lastTrend);
            seasons[i] = model.getGamma() * seasonal + (1 - model.getGamma()) * season;
        }
        for (int i = 0; i < results.length; i++) {
            double season = seasons[values.length - period + i % period];
            double base = level + (i + 1) * trend;
            results[i] = multiplicative ? base * season : base + season;
        }
    }
}
