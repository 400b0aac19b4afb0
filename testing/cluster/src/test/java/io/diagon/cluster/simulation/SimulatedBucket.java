package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.datanode.repository.Repositories;
import io.diagon.datanode.settings.DataNodeSettings;
import io.diagon.engine.ViewFiles;
import io.diagon.error.SearchException;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real directory of blobs, whose requests stall and fail. A request that fails may still take effect. */
final class SimulatedBucket {
    static final Repository REPOSITORY = Repository.newBuilder()
            .setName("bucket")
            .setType("fs")
            .putSettings("location", "bucket")
            .build();

    boolean isDown;

    private final Scheduler time = Scheduler.current();
    private final Path root;
    private final BlobStore store;
    private final Map<String, List<String>> blobsOfManifests = new HashMap<>();
    private int faultsInThousand;
    private boolean isInspected;

    SimulatedBucket(Path root) {
        this.root = root;
        this.store = new FileBlobStore(root, _ -> {});
    }

    void setFaulty(boolean isFaulty) {
        faultsInThousand = isFaulty ? time.pick(List.of(0, 20, 80)) : 0;
        isDown = false;
    }

    BlobStore connect() {
        return isInspected
                ? store
                : (BlobStore) Proxy.newProxyInstance(
                        BlobStore.class.getClassLoader(), new Class<?>[] {BlobStore.class}, this::request);
    }

    private Object request(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("close")) {
            return null;
        }
        travel();
        Simulation.note("bucket", method.getName(), arguments == null ? "" : arguments[0]);
        try {
            Object result = method.invoke(store, arguments);
            if (method.getName().equals("delete")) {
                Simulation.current().clusters.forEach(cluster -> requireRecordedBlobs(cluster.masters.state()));
            }
            travel();
            // The order of a directory depends on its file system.
            return result instanceof List<?> blobs
                    ? blobs.stream()
                            .sorted(Comparator.comparing(Object::toString))
                            .toList()
                    : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private void travel() throws IOException {
        time.sleep(time.draw(time.chance(faultsInThousand) ? 5000 : 20));
        if (isDown || time.chance(faultsInThousand / 2)) {
            throw new IOException("Service Unavailable");
        }
    }

    /** The bucket has every blob of every recorded manifest. */
    void requireRecordedBlobs(ClusterState state) {
        state.allIndices().stream()
                .flatMap(index -> index.getUploadsMap().values().stream())
                .flatMap(upload ->
                        blobsOfManifests
                                .computeIfAbsent(upload.getManifest(), name -> time.atomically(() -> blobsOf(name)))
                                .stream())
                .forEach(blob ->
                        Invariant.require(Files.exists(root.resolve(blob)), "a recorded blob is missing", blob));
    }

    private List<String> blobsOf(String manifest) {
        String own = manifest.substring(0, manifest.indexOf('#'));
        isInspected = true;
        try (Repositories repositories = new Repositories(
                new DataNodeSettings.SnapshotStorage(List.of(), List.of(), 0, false), () -> ClusterState.UNKNOWN)) {
            return Stream.concat(
                            Stream.of(own),
                            ViewFiles.all(repositories
                                            .get(REPOSITORY)
                                            .files()
                                            .manifest(manifest)
                                            .view())
                                    .stream()
                                    .map(file -> file.getLocation().getBlob()))
                    .distinct()
                    .toList();
        } catch (SearchException unreadable) {
            return List.of(own);
        } finally {
            isInspected = false;
        }
    }
}
