package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.CorruptionMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the copies on this node that must not be opened, because they are corrupt or quarantined. A marker file in the
 * directory of the copy has the reason. A copy stays marked until another copy replaces it, or an operator deletes the
 * file. Thread-safe.
 */
public final class CorruptionMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionMarkers.class);
    private static final String FILE = "corrupted";
    private static final int MAX_REASON_LENGTH = 2000;

    private final Map<ShardKey, CorruptionMarker> copies = new ConcurrentHashMap<>();

    /** Loads the marker from the directory of a shard. An unreadable marker counts, too. */
    void load(ShardKey key, Path directory) {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return;
        }
        try {
            copies.put(key, ChecksummedFile.read(file, CorruptionMarker.parser()));
        } catch (IOException | SearchException e) {
            copies.put(
                    key,
                    CorruptionMarker.newBuilder()
                            .setReason("reason can not be read: " + e.getMessage())
                            .setPath(file.toString())
                            .build());
        }
    }

    /** Marks a copy. An existing marker stays. */
    public void mark(
            ShardId shard, Path directory, String allocationId, CorruptionMarker.Cause cause, @Nullable String reason) {
        ShardKey key = ShardKey.of(shard);
        if (find(key) != null) {
            return;
        }
        Path file = directory.resolve(FILE);
        String text = String.valueOf(reason);
        CorruptionMarker copy = CorruptionMarker.newBuilder()
                .setShard(shard)
                .setAllocationId(allocationId)
                .setCause(cause)
                .setReason(text.substring(0, Math.min(text.length(), MAX_REASON_LENGTH)))
                .setMillis(System.currentTimeMillis())
                .setPath(file.toString())
                .build();
        try {
            ChecksummedFile.write(file, copy);
            copies.put(key, copy);
            LOG.error("copy is marked as corrupted [{}] [{}] [{}]: {}", key, allocationId, cause, text);
        } catch (IOException e) {
            LOG.error("copy can not be marked as corrupted [{}] [{}]: {}", key, allocationId, text, e);
        }
    }

    /** The marker of a copy; null: the copy may be opened, also because an operator has deleted the file. */
    public @Nullable CorruptionMarker find(ShardKey key) {
        CorruptionMarker copy = copies.get(key);
        if (copy != null && !Files.exists(Path.of(copy.getPath()))) {
            LOG.info("marker file was deleted, copy may be opened again [{}] [{}]", key, copy.getAllocationId());
            copies.remove(key, copy);
            return null;
        }
        return copy;
    }

    /** A snapshot of the markers in memory. Does not read the disk. */
    public Collection<CorruptionMarker> all() {
        return List.copyOf(copies.values());
    }

    /** Removes the marker, because another copy has replaced the marked one, or its damage is repaired. */
    public void remove(ShardKey key) {
        CorruptionMarker copy = copies.remove(key);
        if (copy != null) {
            try {
                Path file = Path.of(copy.getPath());
                Files.deleteIfExists(file);
                Path directory = file.getParent();
                if (directory != null && Files.exists(directory)) {
                    DurableFiles.sync(directory);
                }
            } catch (IOException e) {
                copies.put(key, copy);
                throw new SearchException(
                        ErrorCode.IO, "marker of a corrupted copy can not be removed [" + copy.getPath() + "]", e);
            }
        }
    }
}
