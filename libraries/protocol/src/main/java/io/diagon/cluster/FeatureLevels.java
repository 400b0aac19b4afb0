package io.diagon.cluster;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeOrBuilder;

/**
 * The feature levels that this version supports. The level of a cluster decides which formats, records and fields its
 * nodes may write. Only an operator raises it, so a cluster can return to the version before until then. Kafka's
 * {@code metadata.version} (KIP-778) is the model.
 */
public final class FeatureLevels {
    public static final int OLDEST = 1;

    /** Adds incarnations, tombstones, owners of repositories, and the records and repairs of the scrub. */
    public static final int VERSION_1_1 = 2;

    public static final int NEWEST = VERSION_1_1;

    private FeatureLevels() {}

    /** A node with the version and the levels of this process. */
    public static Node.Builder thisNode() {
        return Node.newBuilder()
                .setVersion(BuildVersion.CURRENT)
                .setOldestFeatureLevel(OLDEST)
                .setNewestFeatureLevel(NEWEST);
    }

    /** The level as a blob of a repository names it. Level 1 is left out, because version 1.0 has no such field. */
    public static int inBlob(int level) {
        return level < VERSION_1_1 ? 0 : level;
    }

    /** @throws SearchException UNSUPPORTED_OPERATION if the cluster has not reached the level that a feature needs */
    public static void requireReached(int level, int needed, String feature) {
        if (needed > level) {
            throw new SearchException(
                    ErrorCode.UNSUPPORTED_OPERATION,
                    "finish the upgrade first: the cluster has the feature level [%d], and [%s] needs [%d]"
                            .formatted(level, feature, needed));
        }
    }

    /**
     * @param level 0: none yet
     * @param owner has the level, such as "the cluster"
     * @throws SearchException UNSUPPORTED_FORMAT unless this process supports the level
     */
    public static void requireSupported(int level, String owner) {
        requireSupported(thisNode(), level, owner);
    }

    /** The same for records and states. A Raft log may begin at any older level. */
    static void requireKnown(int level, String owner) {
        if (level > NEWEST) {
            requireSupported(level, owner);
        }
    }

    /** The same for another node. */
    public static void requireSupported(NodeOrBuilder node, int level, String owner) {
        if (level == 0 || (level >= node.getOldestFeatureLevel() && level <= node.getNewestFeatureLevel())) {
            return;
        }
        String advice = level > node.getNewestFeatureLevel()
                ? "the upgrade is finished and cannot be rolled back, so start this node with the newer version"
                : "upgrade to the version in between first, and finish that upgrade with [diagon upgrade --finish]";
        throw new SearchException(
                ErrorCode.UNSUPPORTED_FORMAT,
                "%s has the feature level [%d], but version [%s] supports only the levels [%d] to [%d]: %s"
                        .formatted(
                                owner,
                                level,
                                node.getVersion(),
                                node.getOldestFeatureLevel(),
                                node.getNewestFeatureLevel(),
                                advice));
    }
}
