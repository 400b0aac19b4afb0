package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.PartialAggregation;
import io.diagon.protocol.aggregation.StringStatsPartial;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/** Merges and writes {@code string_stats}. Lengths are in code points. */
record StringStats(StringStatsPartial partial) {
    static StringStatsPartial merge(List<PartialAggregation> partials) {
        StringStatsPartial.Builder merged = StringStatsPartial.newBuilder().setMinLength(-1);
        Map<Integer, Long> characters = new TreeMap<>();
        for (PartialAggregation partial : partials) {
            StringStatsPartial shard = partial.getStringStats();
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

    /** Returns NaN if there are no values or no such property. */
    double value(String property) {
        boolean empty = partial.getCount() == 0;
        return switch (property) {
            case "count" -> partial.getCount();
            case "min_length" -> empty ? Double.NaN : partial.getMinLength();
            case "max_length" -> empty ? Double.NaN : partial.getMaxLength();
            case "avg_length" -> (double) partial.getTotalLength() / partial.getCount();
            case "entropy" -> empty ? Double.NaN : entropy();
            default -> throw MetricValues.unknown(property);
        };
    }

    /** Returns the Shannon entropy of the characters in bits. */
    private double entropy() {
        double entropy = 0;
        for (long count : new TreeMap<>(partial.getCharactersMap()).values()) {
            double share = (double) count / partial.getTotalLength();
            entropy -= share * (Math.log(share) / Math.log(2));
        }
        return entropy;
    }

    void write(boolean showDistribution, JsonGenerator json) {
        json.writeNumberProperty("count", partial.getCount());
        if (partial.getCount() == 0) {
            List.of("min_length", "max_length", "avg_length", "entropy").forEach(json::writeNullProperty);
        } else {
            json.writeNumberProperty("min_length", partial.getMinLength());
            json.writeNumberProperty("max_length", partial.getMaxLength());
            json.writeNumberProperty("avg_length", value("avg_length"));
            json.writeNumberProperty("entropy", entropy());
        }
        if (showDistribution) {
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
