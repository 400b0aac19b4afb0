package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.COUNT;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.MemberType.POSITIVE;
import static io.diagon.dsl.json.JsonMembers.writeTexts;

import io.diagon.dsl.aggregation.type.BucketOrders;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.format.ValueFormatter;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.BucketOrder;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PipelineAggregation;
import io.diagon.protocol.aggregation.PipelineResult;
import io.diagon.protocol.script.Script;
import io.diagon.settings.TimeValues;
import io.diagon.text.LowerCase;
import io.diagon.text.UpperCase;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** The aggregations that the package {@code reduce.pipeline} computes from the buckets of others. */
final class PipelineAggregations {
    private static final int MOVING_AVG_WINDOW = 5;
    private static final String OF_PARENT = "{'buckets_path': 'total'}";
    private static final String OF_SIBLING = "{'buckets_path': 'days>total'}";
    private static final String NORMALIZED = "normalized_value";

    private static final MemberType<Integer> WINDOW = new MemberType<>(
            POSITIVE.description(), POSITIVE.examples(), (value, place) -> positive(place.key(), value));
    private static final Members<PipelineAggregation.Builder> GAPS = new Members<PipelineAggregation.Builder>()
            .optional(
                    "gap_policy",
                    MemberType.choice("choice", PipelineAggregations::insertsZeros, "skip", "insert_zeros"),
                    PipelineAggregation.Builder::setInsertZeros);
    private static final Members<PipelineAggregation.Builder> ONE_PATH = GAPS.optional(
                    "buckets_path", MemberType.json("path"), PipelineAggregations::readPath)
            .optional("format", MemberType.text("format", "0.0"), (pipeline, format) -> {
                ValueFormatter.checkPattern(format, false);
                pipeline.setFormat(format);
            })
            .then((_, body, place) -> {
                if (!body.members().containsKey("buckets_path")) {
                    throw body.malformed("Missing required field [buckets_path] for " + place.key() + " aggregation ["
                            + place.name() + "]");
                }
            });
    private static final Members<PipelineAggregation.Builder> VARIABLES = ONE_PATH.optional(
            "buckets_path", MemberType.json("paths", "{'_value': '_count'}"), PipelineAggregations::variables);

    private static final Members<PipelineAggregation.Builder> DERIVATIVE = ONE_PATH.optional(
            "unit",
            MemberType.choice("time", PipelineAggregations::unit, "hour", "90m"),
            PipelineAggregation.Builder::setUnitMillis);
    private static final Members<PipelineAggregation.Builder> MOVING_FN = ONE_PATH.with(
                    script(Script.Context.MOVING_FUNCTION))
            .required("window", WINDOW, PipelineAggregation.Builder::setWindow)
            .optional("shift", INTEGER, PipelineAggregation.Builder::setShift);
    private static final Members<PipelineAggregation.Builder> MOVING_AVG = window("window", MOVING_AVG_WINDOW)
            .optional("predict", WINDOW, PipelineAggregation.Builder::setPredict)
            .deferred("model", MemberType.text("choice", "simple", "linear", "ewma", "holt", "holt_winters"))
            .deferred("settings", MemberType.json("object", "{}"))
            .deferred("minimize", BOOLEAN.like("false"))
            .then((pipeline, body, _) -> pipeline.setModel(MovingAverageParser.parse(body)));
    private static final Members<PipelineAggregation.Builder> BUCKET_SORT = GAPS.optional(
                    "sort",
                    MemberType.of("sort", Json::asList, "[{'total': {'order': 'desc'}}]"),
                    (pipeline, sorts) -> sorts.forEach(sort -> pipeline.addOrder(order(sort))))
            .optional(
                    "from",
                    COUNT.map(from -> Math.clamp(from, 0, Integer.MAX_VALUE)),
                    PipelineAggregation.Builder::setFrom)
            .optional("size", POSITIVE, PipelineAggregation.Builder::setSize);
    private static final Members<PipelineAggregation.Builder> PERCENTILES = ONE_PATH.optional(
                    "keyed", BOOLEAN, PipelineAggregation.Builder::setKeyed)
            .deferred("percents", MemberType.json("numbers", "[10, 90]"))
            .then((pipeline, body, _) -> pipeline.addAllPercents(
                    body.members().containsKey("percents")
                            ? body.required("percents").asList().stream()
                                    .map(PipelineAggregations::percent)
                                    .toList()
                            : Percentiles.PERCENTS));

    static final List<Metric> ALL = List.of(
            single("derivative", OF_PARENT, DERIVATIVE)
                    .typedAs(_ -> "derivative")
                    .otherValues(
                            name -> name.equals(NORMALIZED) ? (_, result) -> normalized(result.getPipeline()) : null)
                    .writtenBy(out -> {
                        out.writeFinite(Metric.VALUE);
                        if (out.result().getPipeline().hasNormalizedValue()) {
                            out.writeFinite(NORMALIZED);
                        }
                    }),
            single("cumulative_sum", OF_PARENT, ONE_PATH.without("gap_policy")),
            single("serial_diff", OF_PARENT, window("lag", 1)),
            single(
                    "moving_fn",
                    "{'buckets_path': 'total', 'window': 3, 'script': 'MovingFunctions.max(values)'}",
                    MOVING_FN),
            single("moving_avg", OF_PARENT, MOVING_AVG),
            single(
                    "bucket_script",
                    "{'buckets_path': 'total', 'script': 'params._value * 2'}",
                    VARIABLES.with(script(Script.Context.BUCKET_AGGREGATION))),
            pipeline(
                    "bucket_selector",
                    "{'buckets_path': 'total', 'script': 'params._value > 9'}",
                    VARIABLES.without("format").with(script(Script.Context.AGGREGATION_SELECTOR))),
            pipeline("bucket_sort", "{'size': 3}", BUCKET_SORT),
            single("avg_bucket", OF_SIBLING, ONE_PATH),
            single("sum_bucket", OF_SIBLING, ONE_PATH),
            withKeys("min_bucket"),
            withKeys("max_bucket"),
            Stats.withValues(pipeline("stats_bucket", OF_SIBLING, ONE_PATH)),
            ExtendedStats.withValues(
                    pipeline(
                            "extended_stats_bucket",
                            OF_SIBLING,
                            ONE_PATH.optional("sigma", ExtendedStats.SIGMA, PipelineAggregation.Builder::setSigma)),
                    request -> request.getPipeline().getSigma()),
            pipeline("percentiles_bucket", OF_SIBLING, PERCENTILES)
                    .otherValues(name -> (request, result) -> percentile(request, name, result))
                    .writtenBy(out -> {
                        PipelineAggregation request = out.request().getPipeline();
                        Iterator<Double> values =
                                out.result().getPipeline().getPercentilesList().iterator();
                        Percentiles.write(out, request.getPercentsList(), _ -> values.next(), request.getKeyed());
                    }));

    private PipelineAggregations() {}

    private static Metric pipeline(String name, String example, Members<PipelineAggregation.Builder> members) {
        PipelineAggregation.Type type = PipelineAggregation.Type.valueOf(UpperCase.of(name));
        return Metric.of(
                        name,
                        example,
                        members,
                        each -> each.getPipelineBuilder()
                                .setType(type)
                                .setKeyed(true)
                                .setSigma(ExtendedStats.DEFAULT_SIGMA))
                .formattedBy(request -> request.getPipeline().getFormat());
    }

    private static Metric single(String name, String example, Members<PipelineAggregation.Builder> members) {
        return pipeline(name, example, members)
                .value(Metric.VALUE, (_, result) -> result.getPipeline().getValue())
                .typedAs(_ -> "simple_value");
    }

    private static Metric withKeys(String name) {
        return single(name, OF_SIBLING, ONE_PATH)
                .typedAs(_ -> "bucket_metric_value")
                .writtenBy(out -> {
                    out.writeFinite(Metric.VALUE);
                    writeTexts(out.json(), "keys", out.result().getPipeline().getKeysList());
                });
    }

    private static Members<PipelineAggregation.Builder> window(String member, int otherwise) {
        return ONE_PATH.optional(member, WINDOW, PipelineAggregation.Builder::setWindow)
                .then((pipeline, _, _) ->
                        pipeline.setWindow(pipeline.getWindow() == 0 ? otherwise : pipeline.getWindow()));
    }

    private static Members<PipelineAggregation.Builder> script(Script.Context context) {

        return new Members<PipelineAggregation.Builder>()
                .required("script", MemberType.script(context), PipelineAggregation.Builder::setScript);
    }

    private static double normalized(PipelineResult result) {
        if (!result.hasNormalizedValue()) {
            throw Metric.unknown(NORMALIZED);
        }
        return result.getNormalizedValue();
    }

    private static double percentile(Aggregation request, String name, PartialAggregation result) {
        int position = request.getPipeline().getPercentsList().indexOf(Percentiles.number(name));
        if (position < 0) {
            throw Metric.unknown(name);
        }
        return result.getPipeline().getPercentiles(position);
    }

    private static void readPath(PipelineAggregation.Builder pipeline, Json value, Place place) {
        List<String> paths = value.asTexts();
        if (paths.isEmpty() || (pipeline.getType() == PipelineAggregation.Type.CUMULATIVE_SUM && paths.size() > 1)) {
            throw value.error(
                    ErrorCode.ACTION_REQUEST_VALIDATION,
                    "Validation Failed: 1: buckets_path must contain a single entry for aggregation [" + place.name()
                            + "];");
        }
        pipeline.setBucketsPath(paths.getFirst()); // OpenSearch ignores the others too
    }

    /** One path is the parameter {@code _value}, and those of an array are {@code _value0} and so on. */
    private static void variables(PipelineAggregation.Builder pipeline, Json paths) {
        paths.members().forEach((name, path) -> pipeline.putVariables(name, path.asText()));
        paths.elements().forEach(path -> pipeline.putVariables("_value" + pipeline.getVariablesCount(), path.asText()));
        if (paths.isScalar()) {
            pipeline.putVariables("_value", paths.asText());
        }
    }

    private static boolean insertsZeros(Json value) {
        return switch (LowerCase.of(value.asText())) {
            case "insert_zeros" -> true;
            case "skip" -> false;
            default ->
                throw value.malformed(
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
            throw value.malformed("[" + key + "] must be a positive, non-zero integer.");
        }
        return number;
    }

    private static BucketOrder order(Json sort) {
        if (!sort.isObject()) {
            return BucketOrders.order(sort.asText(), true);
        }
        if (sort.members().size() != 1) {
            throw sort.malformed("[bucket_sort] expects one field in each element of [sort]");
        }
        Map.Entry<String, Json> member = sort.members().entrySet().iterator().next();
        Json direction = member.getValue();
        if (direction.isObject()) {
            direction.allowOnly("field_sort", "order");
            direction = direction.members().getOrDefault("order", Json.of("asc"));
        }
        return BucketOrders.order(member.getKey(), BucketOrders.ascending(direction));
    }

    private static double percent(Json value) {
        double percent = value.asDouble();
        if (!(percent >= 0 && percent <= 100)) {
            throw value.invalid("percents must only contain non-null doubles from 0.0-100.0 inclusive");
        }
        return percent;
    }
}
