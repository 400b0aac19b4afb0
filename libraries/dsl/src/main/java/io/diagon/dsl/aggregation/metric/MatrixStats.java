package io.diagon.dsl.aggregation.metric;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.aggregation.MatrixStatsAggregation;
import io.diagon.protocol.aggregation.MatrixStatsPartial;
import java.util.HashSet;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/**
 * Merges and writes {@code matrix_stats}. The moments are merged as by Pébay, "Formulas for Robust, One-Pass Parallel
 * Computation of Covariances and Arbitrary-Order Statistical Moments" (2008).
 */
final class MatrixStats {
    private static final Members<MatrixStatsAggregation.Builder> MEMBERS = new Members<MatrixStatsAggregation.Builder>()
            .required(
                    "fields",
                    MemberType.of("fields", Json::asTexts).where(fields -> !fields.isEmpty(), "an array with elements"),
                    MatrixStats::addFields)
            .optional(
                    "mode",
                    MemberType.oneOf("avg", "min", "max", "sum", "median"),
                    MatrixStatsAggregation.Builder::setMode)
            .deferred("missing", MemberType.json("a value for each field", "{'price': 3}"))
            .then((request, body, _) -> request.getSourcesBuilderList()
                    .forEach(source -> body.find("missing")
                            .flatMap(values -> values.find(source.getField()))
                            .ifPresent(value -> source.setMissing(value.asValue()))));

    static final Metric METRIC = Metric.of(
                    "matrix_stats",
                    "{'fields': ['price', 'stock']}",
                    MEMBERS,
                    each -> each.getMatrixStatsBuilder().setMode("avg"))
            .mergedBy((_, shards, merged) -> merged.setMatrixStats(merge(shards)))
            .writtenBy(out -> write(out.request().getMatrixStats(), out.result().getMatrixStats(), out.json()));

    private MatrixStats() {}

    /** OpenSearch returns the fields in the order of a hash table that has grown from its default size. */
    private static void addFields(MatrixStatsAggregation.Builder request, List<String> fields) {
        fields.stream()
                .collect(Collectors.toCollection(HashSet::new))
                .forEach(field -> request.addSourcesBuilder().setField(field));
    }

    static MatrixStatsPartial merge(List<EncodedPartial> partials) {
        return EncodedPartial.readAll(partials, MatrixStatsPartial.parser()).stream()
                .filter(shard -> shard.getCount() > 0)
                .reduce(MatrixStats::merge)
                .orElse(MatrixStatsPartial.getDefaultInstance());
    }

    private static MatrixStatsPartial merge(MatrixStatsPartial a, MatrixStatsPartial b) {
        double inA = a.getCount();
        double inB = b.getCount();
        double all = inA + inB;
        int fields = a.getMeansCount();
        MatrixStatsPartial.Builder merged = MatrixStatsPartial.newBuilder().setCount(a.getCount() + b.getCount());
        double[] deltas = new double[fields];
        for (int i = 0; i < fields; i++) {
            double delta = b.getMeans(i) - a.getMeans(i);
            double squared = delta * delta;
            deltas[i] = b.getSums(i) / inB - a.getSums(i) / inA;
            merged.addSums(a.getSums(i) + b.getSums(i));
            merged.addMeans((inA * a.getMeans(i) + inB * b.getMeans(i)) / all);
            merged.addSecond(a.getSecond(i) + b.getSecond(i) + squared * inA * inB / all);
            merged.addThird(a.getThird(i)
                    + b.getThird(i)
                    + delta * squared * inA * inB * (inA - inB) / (all * all)
                    + 3 * delta * (inA * b.getSecond(i) - inB * a.getSecond(i)) / all);
            merged.addFourth(a.getFourth(i)
                    + b.getFourth(i)
                    + squared * squared * inA * inB * (inA * inA - inA * inB + inB * inB) / (all * all * all)
                    + 6 * squared * (inA * inA * b.getSecond(i) + inB * inB * a.getSecond(i)) / (all * all)
                    + 4 * delta * (inA * b.getThird(i) - inB * a.getThird(i)) / all);
        }
        int pair = 0;
        for (int row = 0; row < fields; row++) {
            for (int column = row + 1; column < fields; column++, pair++) {
                merged.addCovariances(a.getCovariances(pair)
                        + (b.getCovariances(pair) + inA * inB / all * deltas[row] * deltas[column]));
            }
        }
        return merged.build();
    }

    static void write(MatrixStatsAggregation request, MatrixStatsPartial stats, JsonGenerator json) {
        json.writeNumberProperty("doc_count", stats.getCount());
        if (stats.getCount() == 0) {
            return;
        }
        double count = stats.getCount();
        json.writeArrayPropertyStart("fields");
        for (int i = 0; i < request.getSourcesCount(); i++) {
            int field = i;
            double second = stats.getSecond(i);
            json.writeStartObject();
            json.writeStringProperty("name", request.getSources(i).getField());
            json.writeNumberProperty("count", stats.getCount());
            json.writeNumberProperty("mean", stats.getMeans(i));
            json.writeNumberProperty("variance", variance(stats, i));
            json.writeNumberProperty("skewness", Math.sqrt(count) * stats.getThird(i) / Math.pow(second, 1.5));
            json.writeNumberProperty("kurtosis", count * stats.getFourth(i) / (second * second));
            row("covariance", request, json, other -> covariance(stats, field, other));
            row("correlation", request, json, other -> correlation(stats, field, other));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void row(
            String name, MatrixStatsAggregation request, JsonGenerator json, ToDoubleFunction<Integer> value) {
        json.writeObjectPropertyStart(name);
        for (int i = 0; i < request.getSourcesCount(); i++) {
            json.writeNumberProperty(request.getSources(i).getField(), value.applyAsDouble(i));
        }
        json.writeEndObject();
    }

    private static double variance(MatrixStatsPartial stats, int field) {
        return stats.getSecond(field) / (stats.getCount() - 1.0);
    }

    private static double covariance(MatrixStatsPartial stats, int a, int b) {
        if (a == b) {
            return variance(stats, a);
        }
        int row = Math.min(a, b);
        int before = row * stats.getMeansCount() - row * (row + 1) / 2; // pairs of the rows above
        return stats.getCovariances(before + Math.max(a, b) - row - 1) / (stats.getCount() - 1.0);
    }

    private static double correlation(MatrixStatsPartial stats, int a, int b) {
        if (a == b) {
            return 1;
        }
        double deviations = Math.sqrt(variance(stats, Math.min(a, b))) * Math.sqrt(variance(stats, Math.max(a, b)));
        return deviations == 0 ? Double.NaN : covariance(stats, a, b) / deviations;
    }
}
