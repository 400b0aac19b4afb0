package io.diagon.cluster;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.util.Map;

/**
 * Checks changes of indices against the settings {@code cluster.blocks.*}. Cluster settings can always be changed, so
 * that a block can be lifted.
 */
public final class ClusterBlocks {
    /** What happens to an index. */
    public enum Level {
        CREATE,
        /** Its documents or its metadata change. */
        CHANGE,
        DELETE
    }

    private ClusterBlocks() {}

    /** @throws SearchException CLUSTER_BLOCK */
    public static void check(ClusterState state, Level level) {
        Map<String, String> settings = state.settings();
        if (ClusterSettings.READ_ONLY_BLOCK.in(settings)) {
            throw blocked("6/cluster read-only (api)");
        }
        if (level != Level.DELETE && ClusterSettings.READ_ONLY_ALLOW_DELETE_BLOCK.in(settings)) {
            throw blocked("13/cluster read-only / allow delete (api)");
        }
        if (level == Level.CREATE && ClusterSettings.CREATE_INDEX_BLOCK.in(settings)) {
            throw blocked("10/cluster create-index blocked (api)");
        }
    }

    /** Whether a user has blocked the writes to the index, as a resize needs it. */
    public static boolean forbidsWrites(IndexMetadata index) {
        return IndexSettings.WRITE_BLOCK.in(index.getSettingsMap())
                || IndexSettings.READ_ONLY_BLOCK.in(index.getSettingsMap());
    }

    private static SearchException blocked(String block) {
        return new SearchException(ErrorCode.CLUSTER_BLOCK, "blocked by: [FORBIDDEN/" + block + "];");
    }
}
