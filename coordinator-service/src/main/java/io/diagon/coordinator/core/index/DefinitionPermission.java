package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import java.util.List;

/**
 * Others may write into a new index, and its mapping decides which of their documents a rule hides. So a user with
 * document or field rules on the index creates it only from its templates.
 */
public final class DefinitionPermission {
    private DefinitionPermission() {}

    static void check(ClusterState state, ClusterCommand command, Access access) {
        switch (command.getKindCase()) {
            case CREATE_INDEX -> checkIfDefined(state, command.getCreateIndex(), access);
            case ROLLOVER -> checkIfDefined(state, command.getRollover().getIndex(), access);
            case RESIZE -> check(state, namesOf(command.getResize().getTarget()), access);
            case RESTORE -> command.getRestore().getIndicesList().forEach(index -> check(state, index, access));
            case IMPORT_INDEX -> check(state, command.getImportIndex(), access);
            default -> {}
        }
    }

    private static void checkIfDefined(ClusterState state, CreateIndexCommand index, Access access) {
        if (index.hasHistory()
                || index.getSettingsCount() + index.getAliasesCount() > 0
                || index.getMapping().getSerializedSize() + index.getAnalysis().getSerializedSize() > 0) {
            check(state, namesOf(index), access);
        }
    }

    private static IndexMetadata namesOf(CreateIndexCommand command) {
        IndexMetadata.Builder index =
                IndexMetadata.newBuilder().setName(command.getName()).putAllAliases(command.getAliasesMap());
        return (command.getHistory().hasBacking()
                        ? index.setBacking(command.getHistory().getBacking())
                        : index)
                .build();
    }

    private static void check(ClusterState state, IndexMetadata index, Access access) {
        if (index.hasBacking()) { // the newest generation gets the writes of the stream
            state.writeIndex(index.getBacking().getDataStream())
                    .filter(last -> last.getBacking().getGeneration()
                            < index.getBacking().getGeneration())
                    .ifPresent(last -> access.require(Action.ROLLOVER, last));
        }
        if (!index.getName().isEmpty()) { // a split in place keeps its index
            access.checkDefinition(() -> withAliasesOfTemplates(state, index));
        }
        index.getAliasesMap().keySet().forEach(alias -> checkAlias(state, alias, access));
    }

    /** An alias takes the writes of a future index with its name. Templates may give that index names with rules. */
    public static void checkAlias(ClusterState state, String alias, Access access) {
        access.checkDefinition(() -> withAliasesOfTemplates(
                state, IndexMetadata.newBuilder().setName(alias).build()));
    }

    private static IndexMetadata withAliasesOfTemplates(ClusterState state, IndexMetadata index) {
        IndexMetadata.Builder named = index.toBuilder();
        for (boolean isHidden : List.of(false, true)) {
            IndexTemplates.forIndex(state, index.getName(), isHidden)
                    .getAliasesMap()
                    .forEach((name, alias) -> {
                        String expanded = name.replace("{index}", index.getName());
                        RequestScope.current().spend((long) Character.BYTES * expanded.length());
                        named.putAliases(expanded, alias);
                    });
        }
        return named.build();
    }
}
