package io.diagon.master.state;

import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;

/** Steps on the files of Ratis 3.3 that it leaves out, and that only a crash makes necessary. */
final class RaftFiles {
    private RaftFiles() {}

    /** The directory must not hold the lock file of Ratis: closing a file releases its locks. */
    static void syncTree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                DurableFiles.sync(path);
            }
        }
    }

    /** An installation renames the directory of the old snapshots first. Undoes that if no new one has followed. */
    static void recoverSnapshots(Path directory) throws IOException {
        try (Stream<Path> siblings = Files.list(directory.getParent())) {
            Optional<Path> newest = siblings.filter(path -> path.toString().startsWith(directory + ".tmp"))
                    .max(Path::compareTo);
            if (newest.isPresent() && Files.notExists(directory)) {
                Files.move(newest.get(), directory);
            }
        }
    }

    /** Call it before Ratis opens its log. */
    static void recoverLog(RaftStorage storage, long snapshotIndex) throws IOException {
        for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
            Path file = segment.getPath();
            if (!file.getFileName().toString().startsWith("log_inprogress_")) {
                continue;
            }
            LongSummaryStatistics indices = new LongSummaryStatistics();
            LogSegment.readSegmentFile(
                    file.toFile(),
                    segment.getStartEnd(),
                    RatisServer.MAX_ENTRY,
                    storage.getLogCorruptionPolicy(),
                    null,
                    entry -> indices.accept(entry.getIndex()));
            // A crash has interrupted the installation of a snapshot. No entry could follow this open segment.
            if (indices.getCount() > 0 && indices.getMax() < snapshotIndex) {
                Files.move(file, file.resolveSibling("log_" + indices.getMin() + "-" + indices.getMax()));
            }
        }
        // Ratis counts all entries as flushed, also those that a killed process left in the page cache.
        syncTree(storage.getStorageDir().getCurrentDir().toPath());
    }
}
