package io.diagon.datanode.base.disk;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.settings.ClusterSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The space on the disk of a directory. A part is reserved: new writes are rejected before the disk is full, so that
 * accepted writes can still be committed and the translog trimmed. Thread-safe.
 */
public final class DiskSpace {
    /** A tenth of the disk, up to {@link #MAX_RESERVED_BYTES}. */
    private static final int RESERVED_FRACTION = 10;
    /** Twice the memory that the engine uses for a shard. */
    private static final long MAX_RESERVED_BYTES = 128 << 20;

    private final File directory;

    public DiskSpace(Path directory) {
        this.directory = directory.toFile();
    }

    /** 0: unknown. */
    public long totalBytes() {
        return directory.getTotalSpace();
    }

    /** Includes the space that is reserved for the system. */
    public long unallocatedBytes() {
        return directory.getFreeSpace();
    }

    /** The directory as it was given, not the mount point of its disk. */
    public String path() {
        return directory.getPath();
    }

    /** The file system of the directory. */
    public Optional<FileStore> store() {
        try {
            return Optional.of(Files.getFileStore(directory.toPath()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Asks the file system on every call. Includes the {@link #reservedBytes}. */
    public long freeBytes() {
        return directory.getUsableSpace();
    }

    /** A tenth of the disk, at most 128 MiB. */
    public long reservedBytes() {
        return Math.min(totalBytes() / RESERVED_FRACTION, MAX_RESERVED_BYTES);
    }

    /** How much a cache may grow; negative: it must shrink. It leaves the reserve, and as much for writes. */
    public long spareBytes() {
        return freeBytes() - 2 * reservedBytes();
    }

    /** The bytes above the high watermark in the settings of the cluster; not positive if the disk is below it. */
    public long excessBytes(Map<String, String> settings) {
        return ClusterSettings.DISK_ENABLED.in(settings)
                ? ClusterSettings.DISK_HIGH.in(settings).excessBytes(totalBytes(), freeBytes())
                : 0;
    }

    /**
     * Fails if the bytes do not fit beside the reserved space. Costs one system call unless space is short.
     *
     * @throws SearchException {@code DISK_FULL}
     */
    public void requireFree(long bytes) {
        long free = freeBytes();
        if (free - bytes >= MAX_RESERVED_BYTES) {
            return;
        }
        long reserved = reservedBytes();
        if (totalBytes() > 0 && free - bytes < reserved) {
            throw new SearchException(
                    ErrorCode.DISK_FULL,
                    "disk is full, nothing more is written to this node, wanted bytes [" + bytes + "], free [" + free
                            + "], of these reserved [" + reserved + "]");
        }
    }
}
