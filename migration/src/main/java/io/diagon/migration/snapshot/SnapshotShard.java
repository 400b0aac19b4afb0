package io.diagon.migration.snapshot;

import io.diagon.client.Document;
import io.diagon.migration.metadata.MigrationFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;

/**
 * The Lucene commit of one shard in a snapshot. It keeps only numbers, so thousands of shards fit into memory.
 * Thread-safe.
 */
public final class SnapshotShard {
    /** Elasticsearch 7 has Lucene 8, and may keep indices that Lucene 7 has created. */
    private static final int OLDEST_LUCENE = 7;

    private static final Pattern UNKNOWN_CODEC = Pattern.compile("(?:Could not load codec|with name) '([^']+)'");

    /** Lucene would advise an option for vector searches. The field keeps the logger, and so its level. */
    private static final Logger LUCENE = Logger.getLogger("org.apache.lucene");

    static {
        LUCENE.setLevel(Level.SEVERE);
    }

    private final Repository repository;
    private final String path;
    private final String snapshot;
    private final long checkpoint;
    private final long maxDoc;
    private final long liveDocs;
    private final Map<String, Boolean> verifiedSegments = new ConcurrentHashMap<>();

    /** @param path of its blobs, with a slash at its end */
    SnapshotShard(Repository repository, String path, String snapshot) throws IOException {
        this.repository = repository;
        this.path = path;
        this.snapshot = snapshot;
        SegmentInfos commit = readCommit();
        checkpoint = Long.parseLong(commit.getUserData().getOrDefault("local_checkpoint", "-1"));
        maxDoc = commit.totalMaxDoc();
        liveDocs = maxDoc
                - commit.asList().stream()
                        .mapToLong(segment -> (long) segment.getDelCount() + segment.getSoftDelCount())
                        .sum();
    }

    private SegmentInfos readCommit() throws IOException {
        Directory files = new BlobDirectory(
                repository.store(),
                path,
                repository.readMetadata(path + "snap-" + snapshot + ".dat").path("files"));
        try {
            return SegmentInfos.readCommit(files, SegmentInfos.getLastCommitSegmentsFileName(files), OLDEST_LUCENE);
        } catch (IllegalArgumentException unknown) {
            Matcher codec = UNKNOWN_CODEC.matcher(String.valueOf(unknown.getMessage()));
            throw new IOException(
                    codec.find() ? "it has the unknown codec [" + codec.group(1) + "]" : unknown.getMessage(), unknown);
        }
    }

    /** The commit has all operations up to this sequence number. */
    public long checkpoint() {
        return checkpoint;
    }

    /** The number of Lucene's documents, with deleted and nested ones. */
    public long maxDoc() {
        return maxDoc;
    }

    /** Includes nested documents. */
    public long liveDocs() {
        return liveDocs;
    }

    /** Reads the live documents among Lucene's documents [from, to). The numbers go on from one segment to the next. */
    public void read(String index, long from, long to, Consumer<Document> sink) {
        try {
            long base = 0;
            for (SegmentCommitInfo segment : readCommit()) {
                int size = segment.info.maxDoc();
                if (base < to && base + size > from) {
                    try (SegmentDocuments documents = new SegmentDocuments(segment)) {
                        verifiedSegments.computeIfAbsent(segment.info.name, _ -> verify(documents));
                        documents.read(index, (int) Math.max(0, from - base), (int) Math.min(size, to - base), sink);
                    }
                }
                base += size;
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException failure) {
            throw new MigrationFailure(
                    "the snapshot of [" + index + "] cannot be read in [" + path + "]: " + failure.getMessage(),
                    failure);
        }
    }

    private static boolean verify(SegmentDocuments documents) {
        try {
            documents.verify();
            return true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
