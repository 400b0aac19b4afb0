package io.diagon.dsl.aggregation.metric;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;

import io.diagon.dsl.aggregation.type.EncodedPartial;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.StringStatsAggregation;
import io.diagon.protocol.aggregation.StringStatsPartial;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import tools.jackson.core.JsonGenerator;

/** {@code string_stats}. Lengths are in code points. */
final class StringStats {
    static final Metric METRIC = Metric.of(
                    "string_stats",
                    "{'field': 'tag'}",
                    Input.KEYS
                            .members(StringStatsAggregation.Builder::getSourceBuilder)
                            .optional(
                                    "show_distribution", BOOLEAN, StringStatsAggregation.Builder::setShowDistribution),
                    Aggregation.Builder::getStringStatsBuilder)
            .mergedBy((_, shards, merged) -> merged.setStringStats(merge(shards)))
            .value("count", (_, result) -> result.getStringStats().getCount())
            .value("min_length", unlessEmpty(StringStatsPartial::getMinLength))
            .value("max_length", unlessEmpty(StringStatsPartial::getMaxLength))
            .value("avg_length", unlessEmpty(stats -> (double) stats.getTotalLength() / stats.getCount()))
            .value("entropy", unlessEmpty(StringStats::entropy))
            .writtenBy(StringStats::write);

    private StringStats() {}

    private static StringStatsPartial merge(List<EncodedPartial> partials) {
        StringStatsPartial.Builder merged = StringStatsPartial.newBuilder().setMinLength(-1);
        Map<Integer, Long> characters = new TreeMap<>();
        for (StringStatsPartial shard : EncodedPartial.readAll(partials, StringStatsPartial.parser())) {
            if (shard.getCount() == 0) {
                continue;
            }
            merged.setCount(merged.getCount() + shard.getCount())
                    .setTotalLength(merged.getTotalLength() + shard.getTotalLength())
                    .setMaxLength(Math.max(merged.getMaxLength(), shard.getMaxLength()));
            if (Integer.compareUnsigned(shard.getMinLength(), merged.getMinLength()) < 0) {
                merged.setMinLength(shard.getMinLength());
            }
            shard.getCharactersMap().forEach((character, count) -> characters.merge(character, count, Long::sum));
        }
        return merged.putAllCharacters(characters).build();
    }

    private static Metric.Reader unlessEmpty(ToDoubleFunction<StringStatsPartial> value) {
        return (_, result) ->
                result.getStringStats().getCount() == 0 ? Double.NaN : value.applyAsDouble(result.getStringStats());
    }

    /** Returns the Shannon entropy of the characters in bits. */
    private static double entropy(StringStatsPartial partial) {
        double entropy = 0;
        for (long count : new TreeMap<>(partial.getCharactersMap()).values()) {
            double share = (double) count / partial.getTotalLength();
            entropy -= share * (Math.log(share) / Math.log(2));
        }
        return entropy;
    }

    private static void write(MetricWriter out) {
        StringStatsPartial partial = out.result().getStringStats();
        JsonGenerator json = out.json();
        json.writeNumberProperty("count", partial.getCount());
        if (partial.getCount() == 0) {
            List.of("min_length", "max_length", "avg_length", "entropy").forEach(json::writeNullProperty);
        } else {
            json.writeNumberProperty("min_length", partial.getMinLength());
            json.writeNumberProperty("max_length", partial.getMaxLength());
            json.writeNumberProperty("avg_length", out.value("avg_length"));
            json.writeNumberProperty("entropy", entropy(partial));
        }
        if (out.request().getStringStats().getShowDistribution()) {
            json.writeObjectPropertyStart("distribution");
            partial.getCharactersMap().entrySet().stream()
                    .sorted(Map.Entry.<Integer, Long>comparingByValue(Comparator.reverseOrder())
                            .thenComparing(Map.Entry.comparingByKey()))
                    .forEach(character -> json.writeNumberProperty(
                            Character.toString(character.getKey()),
                            (double) character.getValue() / partial.getTotalLength()));
            json.writeEndObject();
        }
    }
}
