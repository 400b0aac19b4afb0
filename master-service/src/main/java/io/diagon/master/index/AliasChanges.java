package io.diagon.master.index;

import static io.diagon.error.SearchException.invalid;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.DataStreams;
import io.diagon.cluster.Snapshots;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.IndexNames;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.UpdateAliasesCommand;
import io.diagon.protocol.record.ClusterRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Decides changes of aliases. The actions of a command take effect together, or not at all. */
public final class AliasChanges {
    private AliasChanges() {}

    /** Removes indices first, so an alias can take the name of a removed index. Other actions keep their order. */
    public static Decision update(ClusterState state, UpdateAliasesCommand command) {
        Map<String, IndexMetadata> indices = new LinkedHashMap<>();
        state.indices().values().forEach(index -> indices.put(index.getUuid(), index));
        Set<String> names = new HashSet<>(state.indices().keySet());
        // One builder for all actions on an index, because each new one copies the aliases.
        Map<String, IndexMetadata.Builder> changed = new LinkedHashMap<>();
        List<ClusterRecord> records = new ArrayList<>();
        // Indices are removed first, because an alias can take the name of a removed index.
        List<UpdateAliasesCommand.Action> actions = command.getActionsList().stream()
                .sorted(Comparator.comparing(
                        action -> action.getType() != UpdateAliasesCommand.Action.Type.REMOVE_INDEX))
                .toList();
        for (UpdateAliasesCommand.Action action : actions) {
            IndexMetadata index = indices.get(action.getIndexUuid());
            if (index == null) {
                throw SearchException.noSuchIndex(action.getIndexUuid());
            }
            switch (action.getType()) {
                case ADD -> {
                    checkNoDataStream(state, action.getAlias());
                    if (index.hasBacking()) {
                        DataStreamChanges.checkAlias(state, index, action.getAlias());
                    }
                    check(names, action.getAlias(), index.getName());
                    changed.computeIfAbsent(index.getUuid(), _ -> index.toBuilder())
                            .putAliases(action.getAlias(), action.getMetadata());
                }
                case REMOVE -> {
                    IndexMetadata.Builder builder = changed.computeIfAbsent(index.getUuid(), _ -> index.toBuilder());
                    if (!builder.containsAliases(action.getAlias()) && action.getMustExist()) {
                        throw new SearchException(
                                ErrorCode.ALIASES_NOT_FOUND, "aliases [" + action.getAlias() + "] missing");
                    }
                    builder.removeAliases(action.getAlias());
                }
                case REMOVE_INDEX -> {
                    DataStreamChanges.checkNotWriteIndex(state, index);
                    IndexDeletion.checkRemovable(state, List.of(index), "delete");
                    if (Snapshots.replacedBy(state, index).isPresent()) {
                        throw Resize.illegalState(
                                "an alias action cannot remove the unfinished restore [" + index.getName() + "]");
                    }
                    indices.remove(index.getUuid());
                    names.remove(index.getName());
                    records.add(Decision.remove(index));
                }
                case UNRECOGNIZED -> throw invalid("unknown alias action");
            }
        }
        changed.forEach((uuid, builder) -> indices.put(uuid, builder.build()));
        Multiset<String> writers = HashMultiset.create();
        indices.values().forEach(index -> writeAliases(index).forEach(writers::add));
        for (IndexMetadata index : indices.values()) {
            if (!index.equals(state.indices().get(index.getName()))) {
                writeAliases(index).forEach(alias -> checkOneWriteIndex(alias, writers.count(alias)));
                records.add(Decision.put(index.toBuilder()
                        .setAliasesVersion(index.getAliasesVersion() + 1)
                        .build()));
            }
        }
        return new Decision(records);
    }

    /** Checks an alias of a new index. */
    static void checkNew(ClusterState state, String alias, AliasMetadata metadata, String index) {
        check(state.indices().keySet(), alias, index);
        checkNoDataStream(state, alias);
        if (metadata.getIsWriteIndex()) {
            long others = state.members(alias).stream()
                    .filter(member -> member.getAliasesOrDefault(alias, AliasMetadata.getDefaultInstance())
                            .getIsWriteIndex())
                    .count();
            checkOneWriteIndex(alias, others + 1);
        }
    }

    private static void checkNoDataStream(ClusterState state, String alias) {
        if (!DataStreams.backingIndices(state, alias).isEmpty()) {
            throw nameInUse(alias);
        }
    }

    private static SearchException nameInUse(String alias) {
        return new SearchException(
                ErrorCode.INVALID_INDEX_NAME,
                "Invalid alias name [" + alias + "]: an index or data stream exists with the same name as the alias");
    }

    /** @param indices the names of all indices */
    private static void check(Set<String> indices, String alias, String index) {
        IndexNames.checkAlias(alias);
        if (indices.contains(alias) || alias.equals(index)) {
            throw nameInUse(alias);
        }
    }

    private static Stream<String> writeAliases(IndexMetadata index) {
        return index.getAliasesMap().entrySet().stream()
                .filter(alias -> alias.getValue().getIsWriteIndex())
                .map(Map.Entry::getKey);
    }

    private static void checkOneWriteIndex(String alias, long writers) {
        if (writers > 1) { // their names may be hidden from the user
            throw invalid("alias [" + alias + "] has more than one write index");
        }
    }
}
