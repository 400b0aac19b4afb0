package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.INTEGER;
import static io.diagon.dsl.declaration.MemberType.NUMBER;
import static io.diagon.dsl.json.JsonMembers.writeObjects;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.PercentilesAggregation;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/** {@code percentiles}, {@code percentile_ranks} and {@code median_absolute_deviation}. */
final class Percentiles {
    static final List<Double> PERCENTS = List.of(1d, 5d, 25d, 50d, 75d, 95d, 99d);
    private static final double COMPRESSION = 100;
    /** OpenSearch raises lower ones to this. */
    private static final double MIN_COMPRESSION = 10;

    private static final double MAX_COMPRESSION = 10_000;
    private static final double DEVIATION_COMPRESSION = 1_000;
    /** Each percentile walks the whole distribution, so more of them move their request to the worker. */
    private static final int PERCENTS_OF_FRONT = 100;

    private static final int HDR_DIGITS = 3;
    private static final int MAX_HDR_DIGITS = 5;
    /**
     * The t-digests get the requested compression times this factor, because merging the digests of several shards adds
     * their errors. Over three shards the first percentile was off by 1.4 % without the factor and by 1.0 % with it.
     * The digests take twice the bytes.
     */
    private static final double COMPRESSION_FACTOR = 2;

    private static final MemberType<Double> REQUESTED_COMPRESSION = NUMBER.like("200")
            .where(number -> number >= 0, "greater than or equal to 0")
            .where(number -> number <= MAX_COMPRESSION, "at most " + MAX_COMPRESSION);
    private static final MemberType<List<Double>> POINTS = MemberType.of(
            "numbers",
            value -> value.asList().stream().map(Json::asDouble).sorted().toList(),
            "[0, 100]");

    private static final Members<PercentilesAggregation.Builder> SOURCE =
            Input.NUMBERS.members(PercentilesAggregation.Builder::getSourceBuilder);
    private static final Members<PercentilesAggregation.Builder> TDIGEST = new Members<PercentilesAggregation.Builder>()
            .optional("compression", REQUESTED_COMPRESSION, Percentiles::setCompression);
    private static final Members<PercentilesAggregation.Builder> HDR = new Members<PercentilesAggregation.Builder>()
            .optional("number_of_significant_value_digits", INTEGER, PercentilesAggregation.Builder::setHdrDigits)
            .then((request, body, place) -> {
                int digits = request.hasHdrDigits() ? request.getHdrDigits() : HDR_DIGITS;
                if (digits < 0 || digits > MAX_HDR_DIGITS) {
                    throw body.invalid(
                            "[numberOfSignificantValueDigits] must be between 0 and 5: [" + place.name() + "]");
                }
                request.setHdrDigits(digits);
            });
    private static final Members<PercentilesAggregation.Builder> DISTRIBUTION = SOURCE.optional(
                    "keyed", BOOLEAN, PercentilesAggregation.Builder::setKeyed)
            .object("tdigest", TDIGEST)
            .object("hdr", HDR);

    static final Metric PERCENTILES = distribution(
                    "percentiles",
                    Stats.EXAMPLE,
                    DISTRIBUTION
                            .optional(
                                    "percents",
                                    POINTS,
                                    (request, percents) ->
                                            request.clearPercents().addAllPercents(percents))
                            .then(Percentiles::checkPercents),
                    each -> each.getPercentilesBuilder().addAllPercents(PERCENTS))
            .ordersBy((_, name) -> isPercent(name));

    static final Metric RANKS = distribution(
                    "percentile_ranks",
                    "{'field': 'price', 'values': [0]}",
                    DISTRIBUTION.required(
                            "values",
                            POINTS.where(values -> !values.isEmpty(), "an array with elements"),
                            PercentilesAggregation.Builder::addAllPercents),
                    Aggregation.Builder::getPercentileRanksBuilder)
            .ordersBy((request, name) -> request.getPercentileRanks().getPercentsList().stream()
                    .map(String::valueOf)
                    .anyMatch(value -> value.equals(name) || value.equals(name + ".0")));

    static final Metric MEDIAN_ABSOLUTE_DEVIATION = Metric.of(
                    "median_absolute_deviation",
                    Stats.EXAMPLE,
                    SOURCE.optional(
                            "compression",
                            NUMBER.like("200")
                                    .where(number -> number > 0, "greater than 0")
                                    .where(number -> number <= MAX_COMPRESSION, "at most " + MAX_COMPRESSION),
                            Percentiles::setCompression),
                    each -> each.getMedianAbsoluteDeviationBuilder().setCompression(DEVIATION_COMPRESSION))
            .mergedBy((request, shards, merged) ->
                    Centroids.merge(shards, request.getMedianAbsoluteDeviation().getCompression(), merged))
            .value(Metric.VALUE, (_, result) -> new TDigest(result.getPercentiles()).medianAbsoluteDeviation())
            .formattedBy(
                    request -> request.getMedianAbsoluteDeviation().getSource().getFormat());

    private Percentiles() {}

    private static Metric distribution(
            String name,
            String example,
            Members<PercentilesAggregation.Builder> members,
            Function<Aggregation.Builder, PercentilesAggregation.Builder> start) {
        return Metric.of(
                        name,
                        example,
                        members,
                        each -> setCompression(start.apply(each), COMPRESSION).setKeyed(true))
                .mergedBy(Percentiles::merge)
                .otherValues(
                        point -> (request, result) -> results(request, result).applyAsDouble(number(point)))
                .formattedBy(each -> request(each).getSource().getFormat())
                .typedAs(each -> (request(each).hasHdrDigits() ? "hdr_" : "tdigest_") + name)
                .writtenBy(out -> {
                    PercentilesAggregation request = request(out.request());
                    write(out, request.getPercentsList(), results(out.request(), out.result()), request.getKeyed());
                });
    }

    private static PercentilesAggregation.Builder setCompression(
            PercentilesAggregation.Builder request, double compression) {
        return request.setCompression(COMPRESSION_FACTOR * Math.max(MIN_COMPRESSION, compression));
    }

    private static void checkPercents(PercentilesAggregation.Builder request, Json body, Place place) {
        if (request.getPercentsCount() == 0) {
            throw body.invalid("[percents] must not be empty: [" + place.name() + "]");
        }
        if (request.getPercentsCount() > PERCENTS_OF_FRONT) {
            RequestScope.current().preferWorker();
        }
        for (double percent : request.getPercentsList()) {
            if (!(percent >= 0 && percent <= 100)) {
                throw body.invalid("percent must be in [0,100], got [" + percent + "]: [" + place.name() + "]");
            }
        }
    }

    private static void merge(Aggregation aggregation, List<EncodedPartial> shards, PartialAggregation.Builder merged) {
        if (request(aggregation).hasHdrDigits()) {
            merged.setHdr(HdrPercentiles.merge(shards));
        } else {
            Centroids.merge(shards, request(aggregation).getCompression(), merged);
        }
    }

    private static PercentilesAggregation request(Aggregation aggregation) {
        return aggregation.hasPercentiles() ? aggregation.getPercentiles() : aggregation.getPercentileRanks();
    }

    /**
     * Returns the function from a percentage to its percentile, or from a value to its rank. The result is NaN if there
     * are no values.
     */
    private static DoubleUnaryOperator results(Aggregation aggregation, PartialAggregation partial) {
        PercentilesAggregation request = request(aggregation);
        boolean ranks = aggregation.hasPercentileRanks();
        if (request.hasHdrDigits()) {
            HdrPercentiles histogram = new HdrPercentiles(partial.getHdr(), request.getHdrDigits());
            return ranks ? histogram::rank : histogram::percentile;
        }
        TDigest digest = new TDigest(partial.getPercentiles());
        return ranks ? value -> digest.rank(value) * 100 : percent -> digest.quantile(percent / 100);
    }

    private static boolean isPercent(String text) {
        try {
            double percent = Double.parseDouble(text);
            return percent >= 0 && percent <= 100;
        } catch (NumberFormatException other) {
            return false;
        }
    }

    static double number(String property) {
        try {
            return Double.parseDouble(property);
        } catch (NumberFormatException other) {
            throw new SearchException(ErrorCode.NUMBER_FORMAT, "For input string: \"" + property + "\"", other);
        }
    }

    static void write(MetricWriter out, List<Double> points, DoubleUnaryOperator values, boolean isKeyed) {
        JsonGenerator json = out.json();
        if (isKeyed) {
            json.writeObjectPropertyStart("values");
            for (double point : points) {
                double value = values.applyAsDouble(point);
                out.write(Double.toString(point), Double.isNaN(value), value);
            }
            json.writeEndObject();
            return;
        }
        writeObjects(json, "values", points, point -> {
            double value = values.applyAsDouble(point);
            json.writeNumberProperty("key", point);
            out.writeNumber(Metric.VALUE, Double.isNaN(value), value);
            if (!Double.isNaN(value)) {
                out.writeText(out.request().hasPipeline() ? Double.toString(point) : Metric.VALUE, value);
            }
        });
    }
}
