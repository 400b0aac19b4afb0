package io.diagon.datanode.storage.repository;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Snapshots;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.OptionalModule;
import io.diagon.index.Wildcards;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import io.diagon.storage.FileBlobStore;
import io.diagon.storage.S3BlobStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The repositories that this node has opened. Thread-safe. */
public final class Repositories implements AutoCloseable {
    /** All blobs are below this directory, so that a cleanup never deletes the files of others. */
    static final String DIRECTORY = "diagon";

    private static final Duration UNREGISTERED_LIFE = Duration.ofMinutes(10);
    /** Each attempt to register a repository opens one, also if it fails. */
    private static final int MAX_UNREGISTERED = 16;

    private static final Pattern HOST_AND_PORT = Pattern.compile("(https?://)?[\\w.-]+(:\\d+)?/?");

    private record Open(BlobRepository repository, long nanos) {}

    private final Supplier<ClusterState> state;
    private final List<Path> directories;
    private final List<String> s3Endpoints;
    private final Map<String, String> moduleDirectories;
    private final Map<String, BlobStore.Factory> modules = new HashMap<>();
    private final SequencedMap<Repository, Open> open = new LinkedHashMap<>();
    private final RepositoryCounters counters = new RepositoryCounters();
    private final RangeReads reads = new RangeReads();
    private final SnapshotCache snapshots = new SnapshotCache();
    private boolean closed;

    public Repositories(DataNodeSettings.SnapshotStorage storage, Supplier<ClusterState> state) {
        this.state = state;
        this.s3Endpoints = storage.s3Endpoints();
        this.moduleDirectories = storage.modules();
        this.directories = storage.directories().stream()
                .map(directory -> directory.toAbsolutePath().normalize())
                .toList();
    }

    /** Opens one shared instance for each definition. Fails with {@code NODE_NOT_CONNECTED} once the node stops. */
    public synchronized BlobRepository get(Repository definition) {
        if (closed) {
            throw BlobRepository.stopping();
        }
        if (!open.containsKey(definition)) {
            closeUnregistered(state.get().snapshots().getRepositoriesMap(), MAX_UNREGISTERED - 1);
        }
        return open.computeIfAbsent(
                        definition,
                        _ -> new Open(
                                new BlobRepository(definition, store(definition), reads, snapshots, counters, state),
                                System.nanoTime()))
                .repository();
    }

    /** Fails with {@code REPOSITORY_MISSING} if it is not registered. */
    public BlobRepository get(ClusterState state, String name) {
        return get(Snapshots.repository(state, name));
    }

    /** See {@link BlobStore#reloadCredentials}. A repository that opens later reads them anyway. */
    public void reloadCredentials() {
        Map<Repository, Open> all;
        synchronized (this) {
            all = Map.copyOf(open);
        }
        List<String> failures = new ArrayList<>();
        all.forEach((definition, each) -> {
            try {
                each.repository().reloadCredentials();
            } catch (IOException failure) {
                if (state.get().snapshots().getRepositoriesMap().containsValue(definition)) {
                    failures.add("[" + definition.getName() + "] " + failure.getMessage());
                }
            }
        });
        if (!failures.isEmpty()) {
            throw new SearchException(ErrorCode.REPOSITORY, "credentials were not reloaded " + failures);
        }
    }

    /** The live traffic counters, which all repositories of the node share. */
    public RepositoryCounters counters() {
        return counters;
    }

    private void count(BlobStore.Request kind) {
        counters.requests(kind).increment();
    }

    private BlobStore store(Repository definition) {
        RepositorySettings.check(definition);
        try {
            if (RepositorySettings.needsModule(definition)) {
                return module(definition.getType()).open(definition.getSettingsMap(), DIRECTORY, this::count);
            }
            if (definition.getType().equals("s3")) {
                String endpoint = RepositorySettings.ENDPOINT.in(definition.getSettingsMap());
                if (!endpoint.isEmpty() && !isAllowed(endpoint)) {
                    throw RepositorySettings.invalid(
                            definition,
                            "endpoint [" + endpoint
                                    + "] doesn't match any of those specified by diagon.path.s3-endpoints");
                }
                return new S3BlobStore(definition.getSettingsMap(), DIRECTORY, this::count);
            }
            String location = RepositorySettings.LOCATION.in(definition.getSettingsMap());
            return directories.stream()
                    .flatMap(directory -> Stream.of(directory.resolve(location).normalize())
                            .filter(path -> path.startsWith(directory)))
                    .map(path -> new FileBlobStore(path.resolve(DIRECTORY), this::count))
                    .findFirst()
                    .orElseThrow(() -> RepositorySettings.invalid(
                            definition,
                            "location [" + location
                                    + "] doesn't match any of the locations specified by diagon.path.repo"));
        } catch (IllegalArgumentException | IOException unusable) {
            throw RepositorySettings.invalid(definition, String.valueOf(unusable.getMessage()));
        }
    }

    private BlobStore.Factory module(String type) throws IOException {
        BlobStore.Factory module = modules.get(type);
        if (module == null) {
            String directory = moduleDirectories.get(type);
            if (directory == null || !Files.isDirectory(Path.of(directory))) {
                throw new IOException("the data node lacks the optional module [diagon.path.modules." + type + "]");
            }
            module = OptionalModule.load(BlobStore.Factory.class, Path.of(directory));
            modules.put(type, module);
        }
        return module;
    }

    /**
     * Closes the repositories that are not registered. A new one is verified before it is registered, so it stays open
     * for a while.
     */
    public synchronized void retain(Map<String, Repository> registered) {
        closeUnregistered(registered, MAX_UNREGISTERED);
    }

    private void closeUnregistered(Map<String, Repository> registered, int kept) {
        int newer = 0;
        for (var entries = open.reversed().entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Repository, Open> entry = entries.next();
            if (!entry.getKey().equals(registered.get(entry.getKey().getName()))
                    && (++newer > kept || System.nanoTime() - entry.getValue().nanos() > UNREGISTERED_LIFE.toNanos())) {
                entry.getValue().repository().close();
                entries.remove();
            }
        }
    }

    /** Running transfers fail at their next part. */
    @Override
    public synchronized void close() {
        closed = true;
        reads.close();
        open.values().forEach(each -> each.repository().close());
    }

    /**
     * Wildcards match only a plain host and port. In any other URL, a user name or a path could pose as the allowed
     * host.
     */
    private boolean isAllowed(String endpoint) {
        return s3Endpoints.contains(endpoint)
                || (HOST_AND_PORT.matcher(endpoint).matches() && Wildcards.matchesAny(s3Endpoints, endpoint));
    }
}
