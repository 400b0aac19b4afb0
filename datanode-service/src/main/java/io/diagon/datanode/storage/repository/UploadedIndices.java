package io.diagon.datanode.storage.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.DanglingIndicesResponse;
import io.diagon.protocol.cluster.InSyncCopies;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.snapshot.RepositoryScan;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.settings.IndexSettings;
import io.diagon.storage.BlobStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads indices from the manifests in a repository, for a cluster whose state lacks them or is older.
 */
public final class UploadedIndices {
    private static final Logger LOG = LoggerFactory.getLogger(UploadedIndices.class);
    private static final int PARALLEL_READS = 16;
    private static final int MAX_NAMES = 100;

    private record Listed(UploadName name, BlobStore.Blob blob) {}

    private final BlobRepository repository;

    private UploadedIndices(BlobRepository repository) {
        this.repository = repository;
    }

    /**
     * The indices that the state lacks, without deleted ones. Each shard is idle, with its newest intact manifest. A
     * shard without one does not start.
     *
     * @param uuid of the only index to list; empty: all
     * @param isWhole false: an index has only its names and versions
     * @param memory pays for the definitions; thread-safe
     */
    public static DanglingIndicesResponse list(
            BlobRepository repository, ClusterState state, String uuid, boolean isWhole, MemoryAccount memory) {
        Set<String> deleted = UploadSweep.tombstones(repository);
        if (!repository.ownership().describe().hasRefusal()) {
            deleted.addAll(state.snapshots().getTombstonesMap().keySet());
        }
        UploadedIndices indices = new UploadedIndices(repository);
        DanglingIndicesResponse.Builder response = DanglingIndicesResponse.newBuilder();
        indices
                .find(name -> (uuid.isEmpty() || uuid.equals(name.shard().indexUuid()))
                        && state.indexByUuid(name.shard().indexUuid()).isEmpty()
                        && !deleted.contains(name.shard().indexUuid()))
                .values()
                .stream()
                .gather(Gatherers.mapConcurrent(
                        PARALLEL_READS, shards -> isWhole ? indices.dangling(shards, memory) : indices.header(shards)))
                .flatMap(Optional::stream)
                .forEach(response::addIndices);
        return response.build();
    }

    private Optional<DanglingIndicesResponse.Index> header(Map<Integer, List<Listed>> shards) {
        return withNewestDefinition(newestIntact(shards))
                .map(manifest -> DanglingIndicesResponse.Index.newBuilder()
                        .setMetadata(manifest.content().getIndex())
                        .build());
    }

    private Optional<DanglingIndicesResponse.Index> dangling(Map<Integer, List<Listed>> shards, MemoryAccount memory) {
        Map<Integer, Manifest> manifests = newestIntact(shards);
        int level = manifests.values().stream()
                .mapToInt(manifest -> manifest.content().getFeatureLevel())
                .max()
                .orElse(0);
        return definition(manifests, shards, memory).map(index -> {
            for (int shard = 0; shard < index.getPrimaryTermsCount(); shard++) {
                Manifest manifest = manifests.get(shard);
                InSyncCopies.Builder inSync = index.addInSyncBuilder();
                if (manifest != null) {
                    index.putUploads(
                            shard,
                            Uploads.idle(manifest.name(), manifest.content().getSummary()));
                } else {
                    // An empty shard uploads too. So this one may have had documents, and must not start empty.
                    inSync.addAllocationIds("no-intact-upload");
                }
            }
            return DanglingIndicesResponse.Index.newBuilder()
                    .setMetadata(index)
                    .setFeatureLevel(level)
                    .build();
        });
    }

    /**
     * The changes of the indices of a new incarnation: those with newer uploads than its state, each with only these
     * uploads. An upload has no idle mark if a still newer one is damaged, or if it or its index was deleted.
     */
    public static Stream<IndexMetadata> scan(BlobRepository repository, ClusterState state, RepositoryScan scan) {
        List<IndexMetadata> own = ownIndices(repository, state);
        if (own.isEmpty()) {
            return Stream.empty();
        }
        repository.ownership().requireMounted();
        UploadedIndices indices = new UploadedIndices(repository);
        Set<String> deleted = UploadSweep.tombstones(repository);
        Set<UploadName> missing = own.stream()
                .flatMap(index -> index.getUploadsMap().values().stream())
                .flatMap(upload -> nameOf(upload).stream())
                .collect(Collectors.toCollection(HashSet::new));
        Map<String, Map<Integer, List<Listed>>> newer = indices.find(name -> !missing.remove(name)
                && isAfterRecorded(name, state)
                && (name.clusterUuid().equals(state.adoptedUuid())
                        ? !name.isFinished(state, scan.getSkippedTerms())
                        // The uploads of another incarnation have other operations than the disks.
                        : scan.getWithoutDisks()));
        return own.stream()
                .map(index -> {
                    if (deleted.contains(index.getUuid())) {
                        return distrusted(index, _ -> true);
                    }
                    IndexMetadata gone = distrusted(
                            index,
                            upload -> nameOf(upload).filter(missing::contains).isPresent());
                    IndexMetadata found = indices.advanced(index, newer.getOrDefault(index.getUuid(), Map.of()));
                    return found.toBuilder()
                            .putAllUploads(gone.getUploadsMap())
                            .putAllUploads(found.getUploadsMap())
                            .build();
                })
                .filter(index -> index.getUploadsCount() > 0);
    }

    /** The change of an index that clears the idle marks of some uploads. Their shards then need a copy on a disk. */
    public static IndexMetadata distrusted(IndexMetadata index, Predicate<ShardUpload> isDoubtful) {
        IndexMetadata.Builder change =
                IndexMetadata.newBuilder().setUuid(index.getUuid()).addAllPrimaryTerms(index.getPrimaryTermsList());
        index.getUploadsMap().forEach((shard, upload) -> {
            if (isDoubtful.test(upload)) {
                change.putUploads(shard, upload.toBuilder().clearMark().build());
            }
        });
        return change.build();
    }

    /** @throws SearchException INVALID_REPOSITORY if another owner has uploaded changes that the state lacks */
    public static void requireUpToDate(BlobRepository repository, ClusterState state) {
        UploadedIndices indices = new UploadedIndices(repository);
        Map<String, Map<Integer, List<Listed>>> newer =
                indices.find(name -> !name.clusterUuid().equals(state.clusterUuid()) && isAfterRecorded(name, state));
        // An index may have got this location only in the other cluster, or under another name.
        List<String> names = state.allIndices().stream()
                .filter(index -> !indices.newestIntact(newer.getOrDefault(index.getUuid(), Map.of()))
                        .isEmpty())
                .map(IndexMetadata::getName)
                .limit(MAX_NAMES)
                .toList();
        if (!names.isEmpty()) {
            throw new SearchException(
                    ErrorCode.INVALID_REPOSITORY,
                    "[" + repository.name() + "] has newer uploads of another cluster for " + names
                            + "; [accept_data_loss=true] keeps the indices as this cluster has them");
        }
    }

    static List<IndexMetadata> ownIndices(BlobRepository repository, ClusterState state) {
        return state.allIndices().stream()
                .filter(index ->
                        Uploads.isEnabled(index) && Uploads.repository(index).equals(repository.name()))
                .toList();
    }

    private static Optional<UploadName> nameOf(ShardUpload upload) {
        return UploadName.of(Manifest.blobOf(upload.getManifest()));
    }

    private static boolean isAfterRecorded(UploadName name, ClusterState state) {
        return state.indexByUuid(name.shard().indexUuid())
                .map(index -> nameOf(Uploads.of(index, name.shard().number())))
                .filter(recorded -> recorded.isEmpty() || UploadName.ORDER.compare(name, recorded.get()) > 0)
                .isPresent();
    }

    private IndexMetadata advanced(IndexMetadata known, Map<Integer, List<Listed>> shards) {
        Map<Integer, Manifest> manifests = newestIntact(shards);
        // A scan reads one definition at a time, and must neither fail nor wait under the lock of the manifests.
        IndexMetadata.Builder index =
                definition(manifests, shards, (_, _) -> {}).orElseGet(() -> distrusted(known, _ -> false).toBuilder());
        shards.forEach((shard, listed) -> {
            Manifest manifest = manifests.get(shard);
            ShardUpload upload = manifest == null
                    ? Uploads.of(known, shard)
                    : Uploads.idle(manifest.name(), manifest.content().getSummary());
            if (!upload.getManifest().isEmpty()) {
                index.putUploads(
                        shard,
                        Manifest.blobOf(upload.getManifest())
                                        .equals(listed.getFirst().blob.name())
                                ? upload
                                : upload.toBuilder().clearMark().build());
            }
        });
        return index.build();
    }

    /**
     * The blobs that an import of the dangling shards would need, and those of all uploads of the damaged ones. An
     * earlier upload may have the documents of a damaged blob, in the segments from before a merge.
     */
    static Set<String> blobs(BlobRepository repository, Predicate<ShardKey> isDangling, Predicate<ShardKey> isDamaged) {
        UploadedIndices indices = new UploadedIndices(repository);
        return indices.find(name -> isDangling.or(isDamaged).test(name.shard())).values().stream()
                .flatMap(shards -> shards.values().stream())
                .flatMap(uploads -> isDamaged.test(uploads.getFirst().name.shard())
                        ? uploads.stream().flatMap(listed -> repository.files().manifest(listed.blob).stream())
                        : indices.upToIntact(uploads).stream())
                .flatMap(Manifest::blobs)
                .collect(Collectors.toSet());
    }

    /** The newest intact manifest and all later ones. An operator may bring a missing blob back. */
    private List<Manifest> upToIntact(List<Listed> uploads) {
        List<Manifest> manifests = new ArrayList<>();
        for (Listed listed : uploads) {
            Optional<Manifest> manifest = repository.files().manifest(listed.blob);
            manifest.ifPresent(manifests::add);
            if (manifest.filter(repository.files()::isComplete).isPresent()) {
                break;
            }
        }
        return manifests;
    }

    private static boolean isManifest(BlobStore.Blob blob, Predicate<UploadName> isWanted) {
        return blob.uploadId().isEmpty()
                && blob.name().lastIndexOf("-" + ShardFiles.MANIFEST + "-")
                        > blob.name().lastIndexOf('/')
                && UploadName.of(blob.name()).filter(isWanted).isPresent();
    }

    private Map<String, Map<Integer, List<Listed>>> find(Predicate<UploadName> isWanted) {
        return group(repository
                .call(UploadName.INDICES, store -> store.list(UploadName.INDICES, blob -> isManifest(blob, isWanted)))
                .stream());
    }

    /** By the uuid of the index and by shard, the newest first. */
    private Map<String, Map<Integer, List<Listed>>> group(Stream<BlobStore.Blob> manifests) {
        return manifests
                .map(blob -> new Listed(UploadName.of(blob.name()).orElseThrow(), blob))
                .sorted(Comparator.comparing(Listed::name, UploadName.ORDER.reversed()))
                .collect(Collectors.groupingBy(
                        listed -> listed.name.shard().indexUuid(),
                        Collectors.groupingBy(listed -> listed.name.shard().number())));
    }

    private Map<Integer, Manifest> newestIntact(Map<Integer, List<Listed>> shards) {
        Map<Integer, Manifest> manifests = new HashMap<>();
        shards.forEach((shard, uploads) -> {
            for (Listed listed : uploads) {
                Optional<Manifest> intact =
                        repository.files().manifest(listed.blob).filter(repository.files()::isComplete);
                if (intact.isPresent()) {
                    manifests.put(shard, intact.get());
                    return;
                }
                LOG.warn("upload is damaged or incomplete, so the one before it counts [{}]", listed.blob.name());
            }
        });
        return manifests;
    }

    private static Optional<Manifest> withNewestDefinition(Map<Integer, Manifest> manifests) {
        return manifests.values().stream()
                .max(Comparator.comparing(
                        manifest -> manifest.content().getIndex(),
                        Comparator.comparingLong(IndexMetadata::getMappingVersion)
                                .thenComparingLong(IndexMetadata::getSettingsVersion)
                                .thenComparingLong(IndexMetadata::getAliasesVersion)));
    }

    /** The newest definition, with terms; empty if there is no manifest. */
    private Optional<IndexMetadata.Builder> definition(
            Map<Integer, Manifest> manifests, Map<Integer, List<Listed>> shards, MemoryAccount memory) {
        return withNewestDefinition(manifests)
                .map(manifest -> repository.files().definition(manifest, memory))
                .map(newest -> {
                    IndexMetadata.Builder index =
                            newest.toBuilder().putSettings(IndexSettings.REPOSITORY.name(), repository.name());
                    for (int shard = 0; shard < IndexSettings.SHARDS.in(index.getSettingsMap()); shard++) {
                        index.addPrimaryTerms(Incarnations.SKIPPED_TERMS
                                + shards.getOrDefault(shard, List.of()).stream()
                                        .mapToLong(listed -> listed.name.term())
                                        .max()
                                        .orElse(0));
                    }
                    return index;
                });
    }
}
