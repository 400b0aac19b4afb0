package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.MovingAverageModel;
import io.diagon.protocol.aggregation.MovingAverageModel.Name;

/** Parses the model of {@code moving_avg}. */
final class MovingAverageParser {
    /** The constant that keeps multiplicative seasons from dividing by zero. */
    private static final double PADDING = 1e-10;

    private MovingAverageParser() {}

    /** Parses {@code model}, {@code settings} and {@code minimize} of {@code moving_avg}. */
    static MovingAverageModel parse(Json body) {
        Json model = body.members().get("model");
        String name = model == null ? "simple" : model.asText();
        MovingAverageModel.Builder function = MovingAverageModel.newBuilder();
        switch (name) {
            case "simple" -> function.setName(Name.UNWEIGHTED_AVG);
            case "linear" -> function.setName(Name.LINEAR_WEIGHTED_AVG);
            case "ewma" -> function.setName(Name.EWMA).setAlpha(0.3);
            case "holt" -> function.setName(Name.HOLT).setAlpha(0.3).setBeta(0.1);
            case "holt_winters" ->
                function.setName(Name.HOLT_WINTERS)
                        .setAlpha(0.3)
                        .setBeta(0.1)
                        .setGamma(0.3)
                        .setPeriod(1);
            default -> throw body.malformed("no [moving_avg_model] registered for [" + name + "]");
        }
        Json settings = body.members().get("settings");
        if (settings != null) {
            settings.members().forEach((key, value) -> readSetting(name, key, value, function));
            function.setPadding(settings.flag("pad", function.getMultiplicative()) ? PADDING : 0);
        }
        function.setMinimize(body.flag("minimize", name.equals("holt_winters")));
        if (function.getMinimize() && (name.equals("simple") || name.equals("linear"))) {
            throw SearchException.validation("The [" + name + "] model cannot be minimized");
        }
        return function.build();
    }

    private static void readSetting(String model, String key, Json value, MovingAverageModel.Builder function) {
        boolean seasonal = function.getName() == Name.HOLT_WINTERS;
        boolean known =
                switch (key) {
                    case "alpha" -> function.getAlpha() > 0;
                    case "beta" -> function.getBeta() > 0;
                    case "gamma", "period", "type", "pad" -> seasonal;
                    default -> false;
                };
        if (!known) {
            throw value.malformed("Could not parse settings for model [" + model + "]: unknown [" + key + "]");
        }
        switch (key) {
            case "alpha" -> function.setAlpha(share(key, value));
            case "beta" -> function.setBeta(share(key, value));
            case "gamma" -> function.setGamma(share(key, value));
            case "period" -> function.setPeriod(period(value.asInt(), value));
            case "type" ->
                function.setMultiplicative(
                        switch (value.asText()) {
                            case "mult" -> true;
                            case "add" -> false;
                            default -> throw value.malformed("Unknown seasonality type [" + value.asText() + "]");
                        });
            default -> {} // pad
        }
    }

    private static double share(String key, Json value) {
        double share = value.asDouble();
        if (!(share >= 0 && share <= 1)) {
            throw value.malformed("Parameter [" + key + "] must be between 0-1 inclusive");
        }
        return share;
    }

    private static int period(double period, Json at) {
        if (!(period >= 1 && period <= Integer.MAX_VALUE)) {
            throw at.invalid("[period] must be a positive integer, got [" + period + "]");
        }
        return (int) period;
    }
}
