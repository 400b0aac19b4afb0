package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.IndexTemplate;
import io.diagon.protocol.cluster.ResizeCommand;
import io.diagon.protocol.cluster.RestoreCommand;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An index writes into its repository. So only a user who may take snapshots gives an index another one than the
 * default of the cluster, whether the request names it or the index inherits it.
 */
final class RepositoryPermission {
    private RepositoryPermission() {}

    static void check(ClusterState state, ClusterCommand command, Access access) {
        String ofCluster = ClusterSettings.DEFAULT_REPOSITORY.in(state.settings());
        if (newSettings(state, command)
                .map(IndexSettings.REPOSITORY::in)
                .anyMatch(name -> !name.isEmpty() && !name.equals(ofCluster))) {
            access.require(Action.CREATE_SNAPSHOT);
        }
    }

    private static Stream<Map<String, String>> newSettings(ClusterState state, ClusterCommand command) {
        return switch (command.getKindCase()) {
            case CREATE_INDEX -> Stream.of(command.getCreateIndex().getSettingsMap());
            case UPDATE_INDEX_SETTINGS ->
                Stream.of(command.getUpdateIndexSettings().getSettingsMap());
            case PUT_TEMPLATE -> ofTemplate(state, command.getPutTemplate().getTemplate());
            case ROLLOVER -> Stream.of(command.getRollover().getIndex().getSettingsMap());
            case RESIZE -> ofResize(state, command.getResize());
            case START_REBUILD ->
                Stream.of(command.getStartRebuild().getRebuild().getSettingsMap());
            case RESTORE -> ofRestore(state, command.getRestore());
            case IMPORT_INDEX -> Stream.of(command.getImportIndex().getSettingsMap());
            default -> Stream.empty();
        };
    }

    /** A split in place makes no further index. */
    private static Stream<Map<String, String>> ofResize(ClusterState state, ResizeCommand resize) {
        Optional<IndexMetadata> copied = state.indexByUuid(resize.getSourceUuid())
                .filter(_ -> !resize.getTarget().getName().isEmpty());
        return Stream.concat(
                Stream.of(resize.getTarget().getSettingsMap()), copied.map(IndexMetadata::getSettingsMap).stream());
    }

    /** A remote snapshot only reads. An index may keep the repository of the one that it replaces. */
    private static Stream<Map<String, String>> ofRestore(ClusterState state, RestoreCommand restore) {
        Stream<IndexMetadata> writers = restore.getIndicesList().stream()
                .filter(Uploads::isEnabled)
                .filter(index -> {
                    IndexMetadata replaced =
                            state.indices().getOrDefault(index.getName(), IndexMetadata.getDefaultInstance());
                    return !Uploads.isEnabled(replaced)
                            || !Uploads.repository(replaced).equals(Uploads.repository(index));
                });
        return Stream.concat(
                writers.map(IndexMetadata::getSettingsMap),
                restore.getGlobal().getTemplatesList().stream().flatMap(template -> ofTemplate(state, template)));
    }

    private static Stream<Map<String, String>> ofTemplate(ClusterState state, IndexTemplate template) {
        return TemplatePermission.withComponents(state, template)
                .map(part -> part.getDefinition().getSettingsMap());
    }
}
