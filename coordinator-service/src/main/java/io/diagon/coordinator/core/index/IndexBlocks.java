package io.diagon.coordinator.core.index;

import io.diagon.cluster.ClusterBlocks;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Snapshots;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks requests against the {@code index.blocks} settings of an index. */
public final class IndexBlocks {
    /** The kind of operation. */
    public enum Level {
        READ,
        WRITE,
        METADATA,
        /** Deleting the index. */
        DELETE
    }

    private enum Block {
        READ_ONLY(IndexSettings.READ_ONLY_BLOCK, 5, "index read-only (api)", Level.WRITE, Level.METADATA, Level.DELETE),
        READ(IndexSettings.READ_BLOCK, 7, "index read (api)", Level.READ),
        WRITE(IndexSettings.WRITE_BLOCK, 8, "index write (api)", Level.WRITE),
        METADATA(IndexSettings.METADATA_BLOCK, 9, "index metadata (api)", Level.METADATA, Level.DELETE),
        /** The master sets it while a disk is above the flood-stage watermark. */
        ALLOW_DELETE(
                IndexSettings.READ_ONLY_ALLOW_DELETE_BLOCK,
                12,
                "disk usage exceeded flood-stage watermark, index has read-only-allow-delete block",
                Level.WRITE,
                Level.METADATA);

        @SuppressWarnings("ImmutableEnumChecker") // a record
        private final Setting<Boolean> setting;

        private final int id;
        private final String description;

        @SuppressWarnings("ImmutableEnumChecker") // never modified
        private final Set<Level> levels;

        Block(Setting<Boolean> setting, int id, String description, Level first, Level... others) {
            this.setting = setting;
            this.id = id;
            this.description = description;
            this.levels = EnumSet.of(first, others);
        }

        boolean holds(IndexMetadata index, Level level) {
            return levels.contains(level) && setting.in(index.getSettingsMap());
        }

        String text() {
            return (this == ALLOW_DELETE ? "TOO_MANY_REQUESTS/" : "FORBIDDEN/") + id + "/" + description;
        }
    }

    private IndexBlocks() {}

    /** Whether a setting of the index blocks writes. */
    public static boolean isReadOnly(IndexMetadata index) {
        return Arrays.stream(Block.values()).anyMatch(block -> block.holds(index, Level.WRITE));
    }

    /**
     * @throws SearchException DISK_FULL if only the flood-stage block forbids the operation, otherwise CLUSTER_BLOCK
     */
    public static void check(ClusterState state, IndexMetadata index, Level level) {
        if (level != Level.READ) {
            ClusterBlocks.check(state, level == Level.DELETE ? ClusterBlocks.Level.DELETE : ClusterBlocks.Level.CHANGE);
        }
        if (level == Level.WRITE && Snapshots.isRemote(index)) {
            throw new SearchException(
                    ErrorCode.CLUSTER_BLOCK,
                    "index [" + index.getName() + "] blocked by: [FORBIDDEN/13/remote index is read-only];");
        }
        List<Block> blocks = new ArrayList<>();
        for (Block block : Block.values()) {
            if (block.holds(index, level)) {
                blocks.add(block);
            }
        }
        if (!blocks.isEmpty()) {
            throw new SearchException(
                    blocks.equals(List.of(Block.ALLOW_DELETE)) ? ErrorCode.DISK_FULL : ErrorCode.CLUSTER_BLOCK,
                    "index [" + index.getName() + "] blocked by: "
                            + blocks.stream().map(Block::text).collect(Collectors.joining(", ", "[", "];")));
        }
    }
}
