package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.settings.ByteSizeValues;
import io.diagon.settings.TimeValues;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A condition of a rollover or a transition: a measure of the index has reached a threshold.
 *
 * @param text the name and the threshold, as responses show them
 */
public record IndexCondition(Measure measure, long threshold, String text) {
    static final IndexCondition NOT_EMPTY = new IndexCondition(Measure.DOCUMENTS, 1, "not empty");

    /** Sizes and documents are those of the primaries. */
    public enum Measure {
        INDEX_AGE,
        ROLLOVER_AGE,
        STATE_AGE,
        DOCUMENTS,
        SIZE,
        PRIMARY_SHARD_SIZE,
        /** The threshold is 1 if the index must have no alias, and 0 if it must have one. */
        NO_ALIAS
    }

    boolean isZeroAmount() {
        return threshold <= 0 && (measure == Measure.DOCUMENTS || measure == Measure.SIZE);
    }

    /** @param names the conditions that the object may have */
    static List<IndexCondition> parse(Json conditions, Map<String, Measure> names) {
        conditions.allowOnly("conditions", names.keySet().toArray(String[]::new));
        return conditions.members().entrySet().stream()
                .map(member ->
                        parse(member.getKey(), member.getValue(), Objects.requireNonNull(names.get(member.getKey()))))
                .toList();
    }

    private static IndexCondition parse(String name, Json value, Measure measure) {
        long threshold =
                switch (measure) {
                    case INDEX_AGE, ROLLOVER_AGE, STATE_AGE -> TimeValues.millis(value.asText(), name);
                    case DOCUMENTS -> value.asLong();
                    case NO_ALIAS -> value.asBoolean() ? 1 : 0;
                    case SIZE, PRIMARY_SHARD_SIZE -> ByteSizeValues.parse(value.asText(), name);
                };
        if (threshold < 0) {
            throw value.invalid("[" + name + "] must not be negative");
        }
        return new IndexCondition(measure, threshold, "[" + name + ": " + value.asText() + "]");
    }

    /** @param stats of the copies of the index; asked only if the measure needs them */
    public boolean isMet(IndexMetadata index, Supplier<List<ShardStats>> stats, long nowMillis) {
        return threshold
                <= switch (measure) {
                    case INDEX_AGE -> nowMillis - index.getCreationMillis();
                    case ROLLOVER_AGE ->
                        index.getRolloverMillisMap().values().stream()
                                .mapToLong(millis -> nowMillis - millis)
                                .max()
                                .orElse(-1);
                    case STATE_AGE -> nowMillis - index.getManaged().getStateMillis();
                    case NO_ALIAS -> index.getAliasesMap().isEmpty() == (threshold == 1) ? threshold : -1;
                    case DOCUMENTS -> StatsCollector.docs(stats.get());
                    case SIZE -> StatsCollector.bytes(stats.get());
                    case PRIMARY_SHARD_SIZE ->
                        stats.get().stream()
                                .mapToLong(shard -> StatsCollector.bytes(List.of(shard)))
                                .max()
                                .orElse(0);
                };
    }
}
