package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.storage.repository.Manifest;
import io.diagon.datanode.storage.repository.Repositories;
import io.diagon.engine.ViewFiles;
import io.diagon.error.SearchException;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.view.ViewFile;
import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

    final Path root;
    boolean isDown;

    private final Scheduler time = Scheduler.current();

    private final BlobStore store;
    private final Map<String, List<ViewFile>> filesOfManifests = new HashMap<>();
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
            Invariant.require(
                    !method.getName().matches("write|rewrite|delete")
                            || MachineHooks.node().cluster.wasOwner(),
                    "a second cluster changes the bucket");
            if (method.getName().equals("read")) {
                Simulation.current().damage.onRead((String) arguments[0], (long) arguments[1], (long) arguments[2]);
            }
            Object result = method.invoke(store, arguments);
            if (method.getName().equals("delete")) {
                requireRecordedBlobs(
                        Simulation.current().clusters.getFirst().masters.state());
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

    boolean has(String directory) {
        return !Unchecked.call(() -> store.list(directory)).isEmpty();
    }

    /** The product deletes no blob of a recorded manifest. */
    void requireRecordedBlobs(ClusterState state) {
        recordedFiles(state)
                .map(file -> file.getLocation().getBlob())
                .distinct()
                .forEach(blob -> Invariant.require(
                        Files.exists(root.resolve(blob))
                                || Simulation.current().damage.concerns(blob),
                        "a recorded blob is missing",
                        blob));
    }

    /** The recorded manifests themselves, and their files. */
    Stream<ViewFile> recordedFiles(ClusterState state) {
        return state.allIndices().stream()
                .flatMap(index -> index.getUploadsMap().values().stream())
                .flatMap(upload ->
                        filesOfManifests
                                .computeIfAbsent(upload.getManifest(), name -> time.atomically(() -> filesOf(name)))
                                .stream());
    }

    private List<ViewFile> filesOf(String manifest) {
        List<ViewFile> files = new ArrayList<>(List.of(Manifest.file(manifest)));
        isInspected = true;
        try (Repositories repositories = new Repositories(
                new DataNodeSettings.SnapshotStorage(List.of(), List.of(), Map.of(), 0, false),
                () -> ClusterState.UNKNOWN)) {
            files.addAll(ViewFiles.all(
                    repositories.get(REPOSITORY).files().manifest(manifest).view()));
        } catch (SearchException e) {
            Invariant.require(false, "a recorded manifest can not be read", manifest);
        } finally {
            isInspected = false;
        }
        return files;
    }
}
