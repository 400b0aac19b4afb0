package io.diagon.coordinator.core.write;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the pipelines that the settings of indices name. Used by one thread, for one request. */
final class IndexPipelines {
    /**
     * @param first the default pipeline; {@link IndexSettings#NO_PIPELINE}: none
     * @param last the final pipeline; {@link IndexSettings#NO_PIPELINE}: none
     */
    record Names(String first, String last) {
        static final Names NONE = new Names(IndexSettings.NO_PIPELINE, IndexSettings.NO_PIPELINE);

        private static Names of(Map<String, String> settings) {
            return new Names(IndexSettings.DEFAULT_PIPELINE.in(settings), IndexSettings.FINAL_PIPELINE.in(settings));
        }
    }

    private final ClusterState state;
    private final Map<String, Names> byName = new HashMap<>();

    IndexPipelines(ClusterState state) {
        this.state = state;
    }

    /**
     * Whether the settings of any of the indices or of a template name a pipeline. If not, a write does not have to
     * look up its index.
     */
    static boolean areUsed(ClusterState state, Stream<IndexMetadata> indices) {
        return indices.anyMatch(index -> isUsed(index.getSettingsMap()))
                || state.templates()
                        .anyMatch(template -> isUsed(template.getDefinition().getSettingsMap()));
    }

    static boolean isUsed(Map<String, String> settings) {
        return settings.containsKey(IndexSettings.DEFAULT_PIPELINE.name())
                || settings.containsKey(IndexSettings.FINAL_PIPELINE.name());
    }

    /** @param name of an index or alias. For a missing index, the templates decide. */
    Names of(String name) {
        return byName.computeIfAbsent(name, this::find);
    }

    private Names find(String name) {
        try {
            Optional<IndexMetadata> index = WriteTarget.find(state, name, false).map(WriteTarget::index);
            return Names.of(
                    index.isPresent()
                            ? index.get().getSettingsMap()
                            : IndexTemplates.forIndex(state, name, false).getSettingsMap());
        } catch (SearchException invalid) {
            return Names.NONE; // reported when the operation is routed
        }
    }
}
