package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.protocol.script.Script;
import io.diagon.settings.TimeValues;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Parses the pipeline aggregations, which are computed from the buckets of other aggregations. */
final class PipelineAggregations {
    private static final List<Double> PERCENTS = List.of(1d, 5d, 25d, 50d, 75d, 95d, 99d);
    private static final int MOVING_AVG_WINDOW = 5;
    private static final double SIGMA = 2;

    private static final Map<PipelineAggregation.Type, Script.Context> SCRIPTED = Map.of(
            PipelineAggregation.Type.MOVING_FN,
            Script.Context.MOVING_FUNCTION,
            PipelineAggregation.Type.BUCKET_SCRIPT,
            Script.Context.BUCKET_AGGREGATION,
            PipelineAggregation.Type.BUCKET_SELECTOR,
            Script.Context.AGGREGATION_SELECTOR);

    private PipelineAggregations() {}

    static PipelineAggregation parse(PipelineAggregation.Type type, String name, Json body, QueryContext context) {
        PipelineAggregation.Builder pipeline =
                PipelineAggregation.newBuilder().setType(type).setKeyed(true).setSigma(SIGMA);
        if (type == PipelineAggregation.Type.MOVING_AVG) {
            pipeline.setWindow(MOVING_AVG_WINDOW);
        } else if (type == PipelineAggregation.Type.SERIAL_DIFF) {
            pipeline.setWindow(1);
        }
        Script.Context scripted = SCRIPTED.get(type);
        if (scripted != null) {
            pipeline.setScript(context.script(body.required("script"), scripted));
        }
        body.members().forEach((key, value) -> {
            if (!readOwn(type, key, value, name, pipeline) && !readShared(type, key, value, name, pipeline)) {
                throw AggregationParameters.unknownField(typeName(type), key, value);
            }
        });
        if (type == PipelineAggregation.Type.PERCENTILES_BUCKET
                && !body.members().containsKey("percents")) {
            pipeline.addAllPercents(PERCENTS);
        }
        if (type == PipelineAggregation.Type.MOVING_AVG) {
            pipeline.setModel(MovingAverageParser.parse(body));
        }
        if (type == PipelineAggregation.Type.MOVING_FN && pipeline.getWindow() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [window]");
        }
        if (type != PipelineAggregation.Type.BUCKET_SORT && !body.members().containsKey("buckets_path")) {
            throw body.error(
                    ErrorCode.PARSING,
                    "Missing required field [buckets_path] for " + typeName(type) + " aggregation [" + name + "]");
        }
        return pipeline.build();
    }

    static String typeName(PipelineAggregation.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** Reads the parameters that only some types have. */
    private static boolean readOwn(
            PipelineAggregation.Type type, String key, Json value, String name, PipelineAggregation.Builder pipeline) {
        switch (typeName(type) + '.' + key) {
            case "derivative.unit" -> pipeline.setUnitMillis(unit(value));
            case "serial_diff.lag", "moving_fn.window", "moving_avg.window" -> pipeline.setWindow(positive(key, value));
            case "moving_fn.shift" -> pipeline.setShift(value.asInt());
            case "moving_fn.script", "bucket_script.script", "bucket_selector.script" -> {} // read first
            case "bucket_script.buckets_path", "bucket_selector.buckets_path" -> variables(value, pipeline);
            case "moving_avg.predict" -> pipeline.setPredict(positive(key, value));
            case "moving_avg.model", "moving_avg.settings", "moving_avg.minimize" -> {} // read last
            case "bucket_sort.sort" -> value.asList().forEach(sort -> pipeline.addOrder(order(sort)));
            case "bucket_sort.from" -> pipeline.setFrom((int) AggregationParameters.nonNegative(value, key, name));
            case "bucket_sort.size" -> pipeline.setSize(AggregationParameters.positive(value, key, name));
            case "percentiles_bucket.percents" ->
                value.asList().forEach(percent -> pipeline.addPercents(percent(percent)));
            case "percentiles_bucket.keyed" -> pipeline.setKeyed(value.asBoolean());
            case "extended_stats_bucket.sigma" -> pipeline.setSigma(sigma(value));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** One path is the parameter {@code _value}, and those of an array are {@code _value0} and so on. */
    private static void variables(Json paths, PipelineAggregation.Builder pipeline) {
        paths.members().forEach((name, path) -> pipeline.putVariables(name, path.asText()));
        paths.elements().forEach(path -> pipeline.putVariables("_value" + pipeline.getVariablesCount(), path.asText()));
        if (paths.isScalar()) {
            pipeline.putVariables("_value", paths.asText());
        }
    }

    private static boolean readShared(
            PipelineAggregation.Type type, String key, Json value, String name, PipelineAggregation.Builder pipeline) {
        if (type == PipelineAggregation.Type.BUCKET_SORT && !key.equals("gap_policy")) {
            return false;
        }
        switch (key) {
            case "buckets_path" -> pipeline.setBucketsPath(bucketsPath(type, value, name));
            case "gap_policy" -> pipeline.setInsertZeros(insertsZeros(value));
            case "format" -> {
                ValueFormatter.checkPattern(value.asText(), false);
                pipeline.setFormat(value.asText());
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static String bucketsPath(PipelineAggregation.Type type, Json value, String name) {
        List<String> paths = value.asTexts();
        if (paths.isEmpty() || (type == PipelineAggregation.Type.CUMULATIVE_SUM && paths.size() > 1)) {
            throw value.error(
                    ErrorCode.ACTION_REQUEST_VALIDATION,
                    "Validation Failed: 1: buckets_path must contain a single entry for aggregation [" + name + "];");
        }
        return paths.getFirst(); // the others are ignored
    }

    private static boolean insertsZeros(Json value) {
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "insert_zeros" -> true;
            case "skip" -> false;
            default ->
                throw value.error(
                        ErrorCode.PARSING,
                        "Invalid gap policy: [" + value.asText() + "], accepted values: [insert_zeros, skip]");
        };
    }

    /** Calendar units have their average length. */
    private static long unit(Json value) {
        return switch (value.asText()) {
            case "second", "1s" -> 1_000;
            case "minute", "1m" -> 60_000;
            case "hour", "1h" -> 3_600_000;
            case "day", "1d" -> 86_400_000;
            case "week", "1w" -> 604_800_000;
            case "month", "1M" -> 2_629_746_000L;
            case "quarter", "1q" -> 7_889_238_000L;
            case "year", "1y" -> 31_556_952_000L;
            default -> TimeValues.millis(value.asText(), "derivative.unit");
        };
    }

    private static int positive(String key, Json value) {
        int number = value.asInt();
        if (number <= 0) {
            throw value.error(ErrorCode.PARSING, "[" + key + "] must be a positive, non-zero integer.");
        }
        return number;
    }

    private static BucketOrder order(Json sort) {
        if (!sort.isObject()) {
            return BucketOrderParser.order(sort.asText(), true);
        }
        if (sort.members().size() != 1) {
            throw sort.error(ErrorCode.PARSING, "[bucket_sort] expects one field in each element of [sort]");
        }
        Map.Entry<String, Json> member = sort.members().entrySet().iterator().next();
        Json direction = member.getValue();
        if (direction.isObject()) {
            direction.members().forEach((key, value) -> {
                if (!key.equals("order")) {
                    throw AggregationParameters.unknownField("field_sort", key, value);
                }
            });
            direction = direction.members().getOrDefault("order", Json.scalar(Json.Kind.STRING, "asc"));
        }
        return BucketOrderParser.order(member.getKey(), BucketOrderParser.ascending(direction));
    }

    private static double percent(Json value) {
        double percent = value.asDouble();
        if (!(percent >= 0 && percent <= 100)) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT, "percents must only contain non-null doubles from 0.0-100.0 inclusive");
        }
        return percent;
    }

    private static double sigma(Json value) {
        double sigma = value.asDouble();
        if (!(sigma >= 0)) {
            throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "sigma must be a non-negative double");
        }
        return sigma;
    }
}
