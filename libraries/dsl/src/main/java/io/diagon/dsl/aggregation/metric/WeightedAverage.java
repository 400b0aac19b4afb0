package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.aggregation.WeightedAverageAggregation;
import java.util.List;

/** The average of values that each have a weight. */
final class WeightedAverage {
    private static final Members<ValueSource.Builder> SOURCE = Input.NUMBERS.members();
    private static final MemberType<ValueSource> NUMBERS = new MemberType<>(
            "like the body of avg", List.of("{'field': 'price', 'missing': 2}", "{'script': '2'}"), (body, place) -> {
                ValueSource.Builder source = ValueSource.newBuilder();
                SOURCE.read(source, body, place);
                return source.build();
            });
    private static final Members<WeightedAverageAggregation.Builder> MEMBERS = new Members<
                    WeightedAverageAggregation.Builder>()
            .required("value", NUMBERS, WeightedAverageAggregation.Builder::mergeValue)
            .required("weight", NUMBERS, WeightedAverageAggregation.Builder::setWeight)
            .optional(
                    "format",
                    MemberType.text("format", "0.0"),
                    (average, format) -> average.getValueBuilder().setFormat(format))
            .withoutEffect("value_type", MemberType.text("type", "double"), "Values are always numbers.");

    static final Metric METRIC = Metric.of(
                    "weighted_avg",
                    "{'value': {'field': 'price'}, 'weight': {'field': 'stock'}}",
                    MEMBERS,
                    Aggregation.Builder::getWeightedAvgBuilder)
            .mergedBy(Stats::merge)
            .value(Metric.VALUE, Stats.of(stats -> stats.getSum() / stats.getWeight()))
            .formattedBy(request -> request.getWeightedAvg().getValue().getFormat());

    private WeightedAverage() {}
}
