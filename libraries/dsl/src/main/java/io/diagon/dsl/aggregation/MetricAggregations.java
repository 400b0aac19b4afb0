package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.CardinalityAggregation;
import io.diagon.protocol.aggregation.ExtendedStatsAggregation;
import io.diagon.protocol.aggregation.MatrixStatsAggregation;
import io.diagon.protocol.aggregation.PercentilesAggregation;
import io.diagon.protocol.aggregation.StringStatsAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.aggregation.WeightedAverageAggregation;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Parses the metric aggregations, which compute numbers instead of buckets. */
final class MetricAggregations {
    private static final List<Double> PERCENTS = List.of(1d, 5d, 25d, 50d, 75d, 95d, 99d);
    private static final double COMPRESSION = 100;
    /** OpenSearch raises lower ones to this. */
    private static final double MIN_COMPRESSION = 10;

    private static final double MAX_COMPRESSION = 10_000;
    private static final double DEVIATION_COMPRESSION = 1_000;
    private static final int HDR_DIGITS = 3;
    private static final int MAX_HDR_DIGITS = 5;
    private static final Set<String> MATRIX_MODES = Set.of("avg", "min", "max", "sum", "median");
    /**
     * The t-digests get the requested compression times this factor, because merging the digests of several shards adds
     * their errors. Over three shards the first percentile was off by 1.4 % without the factor and by 1.0 % with it.
     * The digests take twice the bytes.
     */
    private static final double COMPRESSION_FACTOR = 2;

    private static final int PRECISION_THRESHOLD = 3_000;
    private static final int MAX_PRECISION_THRESHOLD = 40_000;
    private static final double SIGMA = 2;

    private MetricAggregations() {}

    static void avg(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setAvg(valueSource("avg", body));
    }

    static void min(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setMin(valueSource("min", body));
    }

    static void max(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setMax(valueSource("max", body));
    }

    static void sum(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setSum(valueSource("sum", body));
    }

    static void valueCount(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setValueCount(valueSource("value_count", body));
    }

    static void stats(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        aggregation.setStats(valueSource("stats", body));
    }

    private static ValueSource valueSource(String type, Json body) {
        ValueSource.Builder source = ValueSource.newBuilder();
        body.members().forEach((key, value) -> {
            if (!AggregationParameters.readValueSource(key, value, source)) {
                throw AggregationParameters.unknownField(type, key, value);
            }
        });
        AggregationParameters.requireField(body, source);
        return source.build();
    }

    static void extendedStats(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        ExtendedStatsAggregation.Builder stats =
                ExtendedStatsAggregation.newBuilder().setSigma(SIGMA);
        body.members().forEach((key, value) -> {
            if (key.equals("sigma")) {
                stats.setSigma(sigma(value, name));
            } else if (!AggregationParameters.readValueSource(key, value, stats.getSourceBuilder())) {
                throw AggregationParameters.unknownField("extended_stats", key, value);
            }
        });
        AggregationParameters.requireField(body, stats.getSourceBuilder());
        aggregation.setExtendedStats(stats);
    }

    private static double sigma(Json value, String aggregation) {
        try {
            double sigma = value.asDouble();
            if (!(sigma >= 0)) {
                throw new SearchException(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "[sigma] must be greater than or equal to 0. Found [" + sigma + "] in [" + aggregation + "]");
            }
            return sigma;
        } catch (SearchException invalid) {
            throw value.failedToParse("extended_stats", "sigma", invalid);
        }
    }

    static void percentiles(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        PercentilesAggregation.Builder percentiles = distribution("percentiles", "percents", name, body);
        if (body.members().containsKey("percents") && percentiles.getPercentsCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[percents] must not be empty: [" + name + "]");
        }
        for (double percent : percentiles.getPercentsList()) {
            if (!(percent >= 0 && percent <= 100)) {
                throw body.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "percent must be in [0,100], got [" + percent + "]: [" + name + "]");
            }
        }
        aggregation.setPercentiles(
                percentiles.getPercentsCount() == 0 ? percentiles.addAllPercents(PERCENTS) : percentiles);
    }

    static void percentileRanks(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        PercentilesAggregation.Builder ranks = distribution("percentile_ranks", "values", name, body);
        if (ranks.getPercentsCount() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[values] must not be an empty array: [" + name + "]");
        }
        aggregation.setPercentileRanks(ranks);
    }

    static void medianAbsoluteDeviation(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        PercentilesAggregation.Builder deviation =
                PercentilesAggregation.newBuilder().setCompression(DEVIATION_COMPRESSION);
        body.members().forEach((key, value) -> {
            if (key.equals("compression")) {
                if (value.asDouble() <= 0) {
                    throw value.error(
                            ErrorCode.ILLEGAL_ARGUMENT,
                            "[compression] must be greater than 0. Found [" + value.asDouble() + "] in [" + name + "]");
                }
                deviation.setCompression(compression(value, name));
            } else if (!AggregationParameters.readValueSource(key, value, deviation.getSourceBuilder())) {
                throw AggregationParameters.unknownField("median_absolute_deviation", key, value);
            }
        });
        AggregationParameters.requireField(body, deviation.getSourceBuilder());
        aggregation.setMedianAbsoluteDeviation(deviation);
    }

    /** @param points the parameter with the percentages or values that the aggregation returns results for */
    private static PercentilesAggregation.Builder distribution(String type, String points, String name, Json body) {
        PercentilesAggregation.Builder percentiles = PercentilesAggregation.newBuilder()
                .setCompression(COMPRESSION_FACTOR * COMPRESSION)
                .setKeyed(true);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "keyed" -> percentiles.setKeyed(value.asBoolean());
                case "tdigest" -> tdigestOptions(value, name, percentiles);
                case "compression" -> percentiles.setCompression(compression(value, name));
                case "hdr" -> hdrOptions(value, name, percentiles);
                default -> {
                    if (key.equals(points)) {
                        percentiles.addAllPercents(value.asList().stream()
                                .map(Json::asDouble)
                                .sorted()
                                .toList());
                    } else if (!AggregationParameters.readValueSource(key, value, percentiles.getSourceBuilder())) {
                        throw AggregationParameters.unknownField(type, key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, percentiles.getSourceBuilder());
        return percentiles;
    }

    private static void tdigestOptions(Json body, String name, PercentilesAggregation.Builder percentiles) {
        body.members().forEach((key, value) -> {
            if (!key.equals("compression")) {
                throw AggregationParameters.unknownField("tdigest", key, value);
            }
            percentiles.setCompression(compression(value, name));
        });
    }

    private static double compression(Json value, String name) {
        double compression = value.asDouble();
        if (!(compression >= 0 && compression <= MAX_COMPRESSION)) {
            throw value.error(
                    ErrorCode.ILLEGAL_ARGUMENT,
                    "[compression] must be greater than or equal to 0. Found [" + compression + "] in [" + name
                            + "]. The maximum is [" + MAX_COMPRESSION + "]");
        }
        return COMPRESSION_FACTOR * Math.max(MIN_COMPRESSION, compression);
    }

    private static void hdrOptions(Json body, String name, PercentilesAggregation.Builder percentiles) {
        percentiles.setHdrDigits(HDR_DIGITS);
        body.members().forEach((key, value) -> {
            if (!key.equals("number_of_significant_value_digits")) {
                throw AggregationParameters.unknownField("hdr", key, value);
            }
            int digits = value.asInt();
            if (digits < 0 || digits > MAX_HDR_DIGITS) {
                throw value.error(
                        ErrorCode.ILLEGAL_ARGUMENT,
                        "[numberOfSignificantValueDigits] must be between 0 and 5: [" + name + "]");
            }
            percentiles.setHdrDigits(digits);
        });
    }

    static void weightedAvg(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        WeightedAverageAggregation.Builder average = WeightedAverageAggregation.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "value" -> average.getValueBuilder().mergeFrom(valueSource("value", value));
                case "weight" -> average.setWeight(valueSource("weight", value));
                case "format" -> average.getValueBuilder().setFormat(value.asText());
                case "value_type" -> value.asText();
                default -> throw AggregationParameters.unknownField("weighted_avg", key, value);
            }
        });
        for (String required : List.of("value", "weight")) {
            if (!body.members().containsKey(required)) {
                throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [" + required + "]");
            }
        }
        aggregation.setWeightedAvg(average);
    }

    static void stringStats(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        StringStatsAggregation.Builder stats = StringStatsAggregation.newBuilder();
        body.members().forEach((key, value) -> {
            if (key.equals("show_distribution")) {
                stats.setShowDistribution(value.asBoolean());
            } else if (!AggregationParameters.readValueSource(key, value, stats.getSourceBuilder())) {
                throw AggregationParameters.unknownField("string_stats", key, value);
            }
        });
        AggregationParameters.requireField(body, stats.getSourceBuilder());
        aggregation.setStringStats(stats);
    }

    static void matrixStats(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        // OpenSearch returns the fields in the order of a hash table.
        Map<String, ValueSource.Builder> sources = new HashMap<>();
        MatrixStatsAggregation.Builder stats =
                MatrixStatsAggregation.newBuilder().setMode("avg");
        Json fields = body.members().getOrDefault("fields", Json.scalar(Json.Kind.NULL, ""));
        if (fields.isNull() || fields.asTexts().isEmpty()) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "Required [fields], but none were specified. ");
        }
        fields.asTexts()
                .forEach(field -> sources.put(field, ValueSource.newBuilder().setField(field)));
        body.members().forEach((key, value) -> {
            switch (key) {
                case "fields" -> {}
                case "mode" -> {
                    String mode = value.asText().toLowerCase(Locale.ROOT);
                    if (!MATRIX_MODES.contains(mode)) {
                        throw value.error(ErrorCode.ILLEGAL_ARGUMENT, "Unknown MultiValueMode [" + mode + "]");
                    }
                    stats.setMode(mode);
                }
                case "missing" ->
                    value.members().forEach((field, missing) -> {
                        ValueSource.Builder source = sources.get(field);
                        if (source != null) {
                            source.setMissing(missing.asValue());
                        }
                    });
                default -> throw AggregationParameters.unknownField("matrix_stats", key, value);
            }
        });
        sources.values().forEach(stats::addSources);
        aggregation.setMatrixStats(stats);
    }

    static void cardinality(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        CardinalityAggregation.Builder cardinality =
                CardinalityAggregation.newBuilder().setPrecisionThreshold(PRECISION_THRESHOLD);
        body.members().forEach((key, value) -> {
            switch (key) {
                case "precision_threshold" -> {
                    long threshold = AggregationParameters.nonNegative(value, "precisionThreshold", name);
                    cardinality.setPrecisionThreshold((int) Math.min(MAX_PRECISION_THRESHOLD, threshold));
                }
                case "rehash" -> value.asBoolean();
                default -> {
                    if (!AggregationParameters.readValueSource(key, value, cardinality.getSourceBuilder())) {
                        throw AggregationParameters.unknownField("cardinality", key, value);
                    }
                }
            }
        });
        AggregationParameters.requireField(body, cardinality.getSourceBuilder());
        aggregation.setCardinality(cardinality);
    }
}
