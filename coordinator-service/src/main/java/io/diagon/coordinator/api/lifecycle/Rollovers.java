package io.diagon.coordinator.api.lifecycle;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.coordinator.core.index.CreateIndexParser;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.dsl.format.DateMathNames;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RolloverCommand;
import io.diagon.protocol.shard.ShardStats;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;

/** Checks the conditions of a rollover, names the new index, and asks the master. Thread-safe. */
public final class Rollovers {

    private static final Map<String, IndexCondition.Measure> CONDITIONS = Map.of(
            "max_age",
            IndexCondition.Measure.INDEX_AGE,
            "max_docs",
            IndexCondition.Measure.DOCUMENTS,
            "max_size",
            IndexCondition.Measure.SIZE,
            "max_primary_shard_size",
            IndexCondition.Measure.PRIMARY_SHARD_SIZE);

    private final IndexCommands commands;
    private final StatsCollector stats;

    public Rollovers(IndexCommands commands, StatsCollector stats) {
        this.commands = commands;
        this.stats = stats;
    }

    /**
     * A rollover that was checked.
     *
     * @param conditions whether each is met, by its text
     */
    public record Plan(
            RolloverCommand command, IndexMetadata oldIndex, String newIndex, Map<String, Boolean> conditions) {
        /** True if at least one condition is met, or if there are no conditions. */
        public boolean isDue() {
            return conditions.isEmpty() || conditions.containsValue(true);
        }

        boolean meetsAll(List<IndexCondition> some) {
            return some.stream().allMatch(condition -> conditions.getOrDefault(condition.text(), false));
        }
    }

    /** Takes the condition names of the rollover API, such as {@code max_age} and {@code max_docs}. */
    public static List<IndexCondition> parseConditions(Json conditions) {
        return IndexCondition.parse(conditions, CONDITIONS);
    }

    /**
     * Checks each name before an error can tell anything about it.
     *
     * @param newName with date math; empty: the name of the old index with the next number
     * @param definition the settings, mappings and aliases of the new index
     */
    public Plan plan(String target, String newName, List<IndexCondition> conditions, Json definition, Access access) {
        ClusterState state = commands.state();
        if (state.members(target).isEmpty()) {
            throw invalid(
                    state.indices().containsKey(target)
                            ? "rollover target is a [concrete index] but one of [alias,data_stream] was expected"
                            : "rollover target [" + target + "] does not exist");
        }
        IndexMetadata old = state.writeIndex(target)
                .orElseThrow(() -> invalid("rollover target [" + target + "] does not point to a write index"));
        access.checkName(state, old.getName()); // the permission on a data stream covers its next index too
        IndexBlocks.check(state, old, IndexBlocks.Level.METADATA);
        RolloverCommand.Builder command =
                RolloverCommand.newBuilder().setName(target).setOldIndexUuid(old.getUuid());
        long now = System.currentTimeMillis();
        String name;
        if (DataStreams.isOf(old, target)) {
            if (!newName.isEmpty() || !definition.members().isEmpty()) {
                throw invalid(
                        "a new index name, aliases, mappings, and index settings may not be specified when rolling "
                                + "over a data stream");
            }
            name = DataStreams.indexName(target, old.getBacking().getGeneration() + 1);
        } else if (old.hasBacking()) {
            throw invalid("the alias [" + target + "] points to a backing index; roll over its data stream ["
                    + old.getBacking().getDataStream() + "]");
        } else {
            String provided = newName.isEmpty() ? next(providedName(old)) : newName;
            name = DateMathNames.resolve(provided, now);
            command.setIndex(
                    CreateIndexParser.parse(name, definition).setProvidedName(provided.equals(name) ? "" : provided));
            access.checkName(state, name);
            access.to(Action.CREATE_INDEX).checkName(state, name);
            access.checkSeries(name, newName);
            Set<String> ofTemplates =
                    IndexTemplates.forIndex(state, name, false).getAliasesMap().keySet();
            access.checkRollover(target, old.getName(), name, newName.isEmpty());
            access.checkAliasesOfNew(name, command.getIndex().getAliasesMap().keySet());
            if (ofTemplates.contains(target)) {
                throw invalid("Rollover alias [" + target
                        + "] can point to multiple indices, found duplicated alias in an index template");
            }
        }
        if (state.indices().containsKey(name)) {
            throw new SearchException(ErrorCode.RESOURCE_ALREADY_EXISTS, "index [" + name + "] already exists");
        }
        List<ShardStats> shards = conditions.isEmpty() ? List.of() : stats.ofIndex(state, old);
        Map<String, Boolean> met = new LinkedHashMap<>();
        conditions.forEach(condition -> met.put(condition.text(), condition.isMet(old, () -> shards, now)));
        return new Plan(command.build(), old, name, met);
    }

    /**
     * The name that a rollover without a target would create now; empty for a data stream, and for a name without a
     * number.
     */
    static Optional<String> successor(IndexMetadata index) {
        return Optional.of(providedName(index))
                .filter(name -> !index.hasBacking()
                        && DateMathNames.NUMBERED.matcher(name).matches())
                .map(name -> DateMathNames.resolve(next(name), System.currentTimeMillis()));
    }

    private static String providedName(IndexMetadata index) {
        return index.getProvidedName().isEmpty() ? index.getName() : index.getProvidedName();
    }

    private static String next(String name) {
        Matcher numbered = DateMathNames.NUMBERED.matcher(name);
        if (!numbered.matches()) {
            throw invalid("index name [" + name + "] does not match pattern '^.*-\\d+$'");
        }
        return String.format(
                Locale.ROOT, "%s%06d%s", numbered.group(1), Long.parseLong(numbered.group(2)) + 1, numbered.group(3));
    }
}
