package io.diagon.datanode.lifecycle.scrub;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.datanode.storage.repository.BlobRanges;
import io.diagon.datanode.storage.repository.ShardFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.replication.FileChunk;
import io.diagon.protocol.replication.ReadSegmentRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the committed files of one copy. The name of a segment means the same bytes everywhere, so the repository or
 * any other node can supply a damaged one. Needs a platform thread.
 */
record DiskScrub(Scrubber.Context node, LocalFiles local) {
    private static final Logger LOG = LoggerFactory.getLogger(DiskScrub.class);
    private static final int CHUNK_BYTES = 1 << 20;

    /** Returns the number of repaired files. Fails with {@code CORRUPT_INDEX} if a chosen file stays damaged. */
    int run(Predicate<String> isChosen) {
        int repaired = 0;
        if (node.cache().handle() == 0) {
            return repaired; // the engine in Java has other files
        }
        for (String name : local.committed()) {
            Path path = local.engine().resolve(name);
            // A new commit may delete the file at any time.
            if (!isChosen.test(name)
                    || local.isIntact(path)
                    || !local.committed().contains(name)) {
                continue;
            }
            if (repair(name, new ArrayList<>()) && local.isIntact(path)) {
                LOG.warn("damaged file was repaired [{}]", path);
                node.repairs().increment();
                repaired++;
            } else if (local.committed().contains(name)) {
                throw new SearchException(ErrorCode.CORRUPT_INDEX, "file is damaged or missing [" + path + "]");
            }
        }
        return repaired;
    }

    /** Repairs the files of a closed copy. Returns the segments that stay damaged, or whose deletions do. */
    Set<String> repairAll() {
        return node.cache().handle() == 0
                ? Set.of()
                : local.committed().stream()
                        .filter(name -> !local.isIntact(local.engine().resolve(name)) && !repairStrictly(name))
                        .map(name -> name.substring(0, name.indexOf('.')) + ".seg")
                        .collect(Collectors.toSet());
    }

    /** Returns whether a source has supplied the file. Fails if none has, and one could not be tried. */
    boolean repairStrictly(String name) {
        List<SearchException> failures = new ArrayList<>();
        boolean isRepaired = repair(name, failures);
        if (!isRepaired && !failures.isEmpty()) {
            throw failures.getFirst();
        }
        return isRepaired;
    }

    private boolean repair(String name, List<SearchException> failures) {
        if (!name.endsWith(".seg")) {
            return false;
        }
        ClusterState state = node.state().get();
        return attempt(() -> copyFromRepository(name), failures)
                || (state.featureLevel() >= FeatureLevels.VERSION_1_1
                        && state.nodesWith(NodeRole.DATA).stream()
                                .filter(peer -> !peer.getId().equals(node.nodeId()))
                                .anyMatch(peer -> attempt(() -> copyFrom(peer, name), failures)));
    }

    private boolean attempt(BooleanSupplier source, List<SearchException> failures) {
        try {
            return source.getAsBoolean();
        } catch (SearchException unavailable) {
            local.budget().spend(0, 0); // the end of the scrub is no failure of the source
            LOG.debug("source of a repair has failed [{}]", local.key(), unavailable);
            failures.add(unavailable);
            return false;
        }
    }

    private boolean copyFromRepository(String name) {
        CopyStorage storage = new CopyStorage(node, local);
        String manifest = storage.recorded();
        return !manifest.isEmpty()
                && storage.savedManifest(manifest).or(() -> storage.readManifest(manifest)).stream()
                        .flatMap(view -> view.getSegmentsList().stream())
                        .filter(file -> file.getName().equals(name))
                        .anyMatch(file -> storage.download(file, path -> local.overwrite(name, path)));
    }

    private boolean copyFrom(Node peer, String name) {
        ReadSegmentRequest.Builder request = ReadSegmentRequest.newBuilder().setName(name);
        request.getShardBuilder()
                .setIndexUuid(local.key().indexUuid())
                .setNumber(local.key().number());
        return node.cache().withTemporaryDirectory(directory -> {
            Path path = directory.resolve(name);
            ByteString chunk;
            do {
                chunk = node.peers().readSegment(peer, request.build()).getContent();
                local.budget().spend(0, chunk.size());
                node.disk().requireFree(chunk.size());
                ShardFiles.writePart(path, request.getOffset(), chunk.asReadOnlyByteBuffer());
                request.setOffset(request.getOffset() + chunk.size());
            } while (!chunk.isEmpty());
            boolean isIntact = LocalFiles.matchesChecksums(path);
            if (isIntact) {
                local.overwrite(name, path);
            }
            return isIntact;
        });
    }

    /** The other side of {@link #copyFrom}. */
    FileChunk read(String name, long offset) {
        if (local.store().record(local.key()) == null || !name.matches("[\\w-]+\\.seg")) {
            return FileChunk.getDefaultInstance();
        }
        ByteString content = local.find(name)
                .findFirst()
                .map(path -> BlobRanges.readLocal(
                        path, offset, Math.clamp(path.toFile().length() - offset, 0, CHUNK_BYTES)))
                .orElse(ByteString.EMPTY);
        return FileChunk.newBuilder().setContent(content).build();
    }
}
