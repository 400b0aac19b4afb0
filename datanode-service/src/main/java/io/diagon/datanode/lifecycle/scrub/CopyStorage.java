package io.diagon.datanode.lifecycle.scrub;

import io.diagon.cluster.Uploads;
import io.diagon.datanode.storage.repository.BlobRanges;
import io.diagon.datanode.storage.repository.BlobRepository;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.UploadName;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ViewFiles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The repository and the disk of one copy, for one scrub on a platform thread. */
final class CopyStorage implements BlobScrub.Storage {
    private static final Logger LOG = LoggerFactory.getLogger(CopyStorage.class);

    private final Scrubber.Context node;
    private final LocalFiles local;
    private final Map<String, Optional<Path>> intact = new HashMap<>();

    CopyStorage(Scrubber.Context node, LocalFiles local) {
        this.node = node;
        this.local = local;
    }

    private IndexMetadata index() {
        String uuid = local.key().indexUuid();
        return node.state().get().indexByUuid(uuid).orElseThrow(() -> SearchException.noSuchIndex(uuid));
    }

    private BlobRepository repository() {
        return node.repositories().get(node.state().get(), Uploads.repository(index()));
    }

    private BlobRanges ranges() {
        return new BlobRanges(
                repository(),
                () -> local.budget().spend(1, 0),
                bytes -> local.budget().spend(0, bytes));
    }

    @Override
    public String recorded() {
        return Uploads.of(index(), local.key().number()).getManifest();
    }

    @Override
    public Optional<ShardView> readManifest(String name) {
        return Manifest.inTurn(name, () -> {
            Optional<byte[]> bytes = ranges().read(Manifest.file(name));
            Optional<ShardView> view = bytes.flatMap(stored -> parse(name, stored));
            if (view.isPresent()
                    && name.equals(recorded())
                    && savedManifest(name).isEmpty()) {
                save(Manifest.file(name).getName(), bytes.orElseThrow(), view.get());
            }
            return view;
        });
    }

    /** Replaces the files of earlier manifests. A full disk must not fail the proof that would free it. */
    private void save(String file, byte[] bytes, ShardView view) {
        try {
            var _ = local.saved().toFile().mkdir(); // without its parents, because the shard may be deleted
            DurableFiles.replace(local.saved().resolve(file), bytes);
            LocalFiles.names(local.saved())
                    .filter(name -> !name.equals(file)
                            && !name.equals(view.getDeletions().getName()))
                    .forEach(name -> ShardStore.deleteUnused(local.saved().resolve(name)));
        } catch (IOException e) {
            LOG.debug("manifest is not saved [{}]", local.key(), e);
        }
    }

    @Override
    public Optional<ShardView> savedManifest(String name) {
        return Manifest.inTurn(name, () -> {
            Path path = local.saved().resolve(Manifest.file(name).getName());
            try {
                Optional<ShardView> view = parse(name, Files.readAllBytes(path));
                intact.put(path.getFileName().toString(), view.map(_ -> path));
                return view;
            } catch (IOException missing) {
                return Optional.empty();
            }
        });
    }

    private Optional<ShardView> parse(String name, byte[] bytes) {
        try {
            return Optional.of(repository().files().parse(name, bytes).view());
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    @Override
    public Set<ViewFile> missing(List<ViewFile> files) {
        return ranges().missing(files);
    }

    /** A comparison with a local file needs no space on the disk. */
    @Override
    public boolean isIntactInRepository(ViewFile file) {
        return onDisk(file)
                .flatMap(path -> ranges().isEqual(file, path))
                .orElseGet(() -> download(file, path -> saveIfDeletions(file, path)));
    }

    /**
     * The names of the uploaded files that are intact nowhere. An engine reads the others from its commit, or from
     * their blobs, which this repairs one file at a time.
     */
    Set<String> findLost(ShardView view) {
        List<String> committed = local.committed();
        List<ViewFile> broken = ViewFiles.all(view).stream()
                .filter(file -> file.hasLocation() && !(committed.contains(file.getName()) && isIntactOnDisk(file)))
                .filter(file -> !isIntactInRepository(file))
                .toList();
        broken.stream().filter(this::isIntactOnDisk).forEach(file -> rewrite(List.of(file)));
        return broken.stream()
                .filter(file -> !isIntactOnDisk(file))
                .map(ViewFile::getName)
                .collect(Collectors.toSet());
    }

    /** Whether the disk has the segment, or room for it. */
    boolean canVerify(ViewFile file) {
        if (file.getBytes() <= room() || local.find(file.getName()).findAny().isPresent()) {
            return true;
        }
        LOG.warn("blob is not scrubbed, because the disk has no room for it [{}]", BlobScrub.blobOf(file));
        return false;
    }

    /**
     * Whether this copy must read the segment before its files go. The primary that has uploaded a segment keeps the
     * file until it has read the blob itself. A full disk relies on that, because only the deletion can give it room.
     */
    boolean mustVerify(ViewFile file) {
        long term = index().getPrimaryTerms(local.key().number());
        return UploadName.of(BlobScrub.blobOf(file))
                        .filter(name -> name.shard().equals(local.key()) && name.term() == term)
                        .isEmpty()
                || canVerify(file);
    }

    private long room() {
        return node.cache().stats().getBytes() + node.disk().spareBytes();
    }

    private void saveIfDeletions(ViewFile file, Path path) {
        try {
            if (!BlobScrub.isSegment(file)) {
                LocalFiles.add(path, local.saved().resolve(file.getName()));
            }
        } catch (IOException e) {
            LOG.debug("deletions are not saved [{}]", local.key(), e);
        }
    }

    /** Returns whether the file is intact in the repository. Only then does the user get a temporary copy. */
    boolean download(ViewFile file, Consumer<Path> user) {
        if (BlobScrub.isSegment(file)) {
            long left = room() - file.getBytes();
            if (left >= 0) {
                node.cache().trim(left);
            }
            node.disk().requireFree(file.getBytes());
        }
        return node.cache().withTemporaryDirectory(directory -> {
            Path path = directory.resolve(file.getName());
            boolean isIntact = ranges().copy(file, path) && LocalFiles.matchesChecksums(path);
            if (isIntact) {
                user.accept(path);
            }
            return isIntact;
        });
    }

    @Override
    public boolean isIntactOnDisk(ViewFile file) {
        return onDisk(file).isPresent();
    }

    @Override
    public boolean isRemote(ViewFile file) {
        ShardView commit = NativeShardEngine.describeCommit(local.engine());
        return commit.getGeneration() == 0
                || commit.getSegmentsList().stream()
                        .anyMatch(own -> own.hasLocation() && own.getName().equals(file.getName()));
    }

    private Optional<Path> onDisk(ViewFile file) {
        return intact.computeIfAbsent(
                file.getName(),
                name -> local.find(name)
                        .filter(path -> path.toFile().length() == file.getBytes() && local.isIntact(path))
                        .findFirst());
    }

    @Override
    public void rewrite(List<ViewFile> files) {
        if (!Uploads.isEnabled(index())) {
            throw new SearchException(ErrorCode.REPOSITORY, "a remote snapshot does not write to its repository");
        }
        ranges().rewrite(files.stream()
                .collect(Collectors.toMap(file -> file, file -> onDisk(file).orElseThrow())));
        node.repairs().add(files.size());
        LOG.warn("damaged blob was written again from this disk [{}]", BlobScrub.blobOf(files.getFirst()));
    }
}
