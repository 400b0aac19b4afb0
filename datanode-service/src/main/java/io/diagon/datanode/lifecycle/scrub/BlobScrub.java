package io.diagon.datanode.lifecycle.scrub;

import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.engine.ViewFiles;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the blobs of a manifest, and repairs them from the files of one copy. A repair writes the same bytes at the
 * same offsets. So no location changes, any copy may repair, and the snapshots that name the file heal too. This class
 * uses no threads, clocks or sockets.
 */
final class BlobScrub {
    private static final Logger LOG = LoggerFactory.getLogger(BlobScrub.class);

    /** The repository and the disk of one copy. A method throws if it cannot tell, because an outage is no damage. */
    interface Storage {
        /** The name of the manifest that the masters have recorded by now. */
        String recorded();

        /** Reads a manifest from the repository, and saves it on the disk. Empty: it is missing or damaged. */
        Optional<ShardView> readManifest(String name);

        /** The manifest, if {@link #readManifest} has saved it. */
        Optional<ShardView> savedManifest(String name);

        /** The files whose blobs are missing or too short. It reads none of them. */
        Set<ViewFile> missing(List<ViewFile> files);

        /** Reads the whole file from the repository. Saves a file of deletions on the disk. */
        boolean isIntactInRepository(ViewFile file);

        boolean isIntactOnDisk(ViewFile file);

        /** Whether the copy reads the segment from the repository, or will when it opens. */
        boolean isRemote(ViewFile file);

        /** Replaces these files of one blob by those on the disk, and keeps its other bytes. */
        void rewrite(List<ViewFile> files);
    }

    /**
     * The manifest counts as a file; see {@link Manifest#file}.
     *
     * @param intact the files that were read and are intact, or were not read and are present
     * @param damaged the files that stay damaged, unless a newer manifest has dropped their blobs
     * @param isWhole whether all files are in {@code intact}
     * @param isManifestLost whether the manifest or its deletions are damaged, and this disk cannot repair their blob
     */
    record Result(List<ViewFile> intact, List<ViewFile> damaged, boolean isWhole, boolean isManifestLost) {
        /** Sorted. */
        List<String> damagedBlobs() {
            return damaged.stream().map(BlobScrub::blobOf).distinct().sorted().toList();
        }
    }

    private final Storage storage;
    private final String manifest;
    private final ViewFile manifestFile;

    BlobScrub(Storage storage, String manifest) {
        this.storage = storage;
        this.manifest = manifest;
        this.manifestFile = Manifest.file(manifest);
    }

    /** Tests that all blobs are present. Reads the manifest, its deletions and the chosen segments. */
    Result run(Predicate<ViewFile> isChosen) {
        Optional<ShardView> stored = storage.readManifest(manifest);
        Optional<ShardView> known = stored.or(() -> storage.savedManifest(manifest));
        ShardView view = known.orElse(ShardView.getDefaultInstance());
        List<ViewFile> files = Stream.concat(ViewFiles.all(view).stream(), Stream.of(manifestFile))
                .toList();
        Set<ViewFile> missing = storage.missing(files);
        List<ViewFile> intact = new ArrayList<>(files);
        List<ViewFile> damaged = new ArrayList<>();
        Map<String, List<ViewFile>> blobs =
                files.stream().collect(Collectors.groupingBy(BlobScrub::blobOf, TreeMap::new, Collectors.toList()));
        blobs.forEach((blob, parts) -> {
            Map<ViewFile, Boolean> verdicts = new HashMap<>(Map.of(manifestFile, stored.isPresent()));
            Predicate<ViewFile> isBroken =
                    file -> missing.contains(file) || !verdicts.computeIfAbsent(file, this::isIntact);
            if (parts.stream()
                    .filter(file -> missing.contains(file) || !isSegment(file) || isChosen.test(file))
                    .anyMatch(isBroken)) {
                List<ViewFile> broken = parts.stream().filter(isBroken).toList();
                if (!isStillNamed(blob)) {
                    intact.removeAll(broken);
                } else if (known.isEmpty() || !repair(broken, parts)) {
                    intact.removeAll(parts);
                    damaged.addAll(broken);
                }
            }
        });
        // A segment in the manifest's blob blocks its repair. A new manifest helps only if it can do without that blob.
        Predicate<ViewFile> blocksManifest = file ->
                damaged.contains(manifestFile) && blobOf(file).equals(blobOf(manifestFile)) && !storage.isRemote(file);
        boolean isLost =
                damaged.stream().anyMatch(file -> (!isSegment(file) || blocksManifest.test(file)) && !isOnDisk(file));
        return new Result(intact, damaged, intact.size() == files.size(), isLost);
    }

    /** Repairs all files or none. Two copies that repaired a part each could undo each other's work. */
    private boolean repair(List<ViewFile> broken, List<ViewFile> parts) {
        if (!broken.stream().allMatch(this::isOnDisk)) {
            return false;
        }
        try {
            storage.rewrite(broken);
        } catch (SearchException refused) {
            // The write also fails if another copy has just repaired the blob.
            if (!isIntact(broken.getFirst())) {
                LOG.warn("blob is not repaired yet [{}]: {}", blobOf(broken.getFirst()), refused.getMessage());
                return false;
            }
        }
        return parts.stream().allMatch(this::isIntact);
    }

    /** The sweep may delete the blobs that a newer manifest has dropped. A repair must not bring them back. */
    private boolean isStillNamed(String blob) {
        String newest = storage.recorded();
        return newest.equals(manifest)
                || storage.readManifest(newest).stream()
                        .flatMap(view -> view.getSegmentsList().stream())
                        .anyMatch(file -> blobOf(file).equals(blob));
    }

    private boolean isIntact(ViewFile file) {
        return file.equals(manifestFile)
                ? storage.readManifest(manifest).isPresent()
                : storage.isIntactInRepository(file);
    }

    private boolean isOnDisk(ViewFile file) {
        return file.equals(manifestFile) ? storage.savedManifest(manifest).isPresent() : storage.isIntactOnDisk(file);
    }

    static boolean isSegment(ViewFile file) {
        return file.getName().endsWith(".seg");
    }

    static String blobOf(ViewFile file) {
        return file.getLocation().getBlob();
    }
}
