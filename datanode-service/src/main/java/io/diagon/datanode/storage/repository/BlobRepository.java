package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.format.FileFormat;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.memory.HeapGuard;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.repository.SnapshotMetadata;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots and the uploads in a repository. Thread-safe.
 *
 * <pre>
 * snapshots/UUID                     a Snapshot; it is written last and deleted first, so it decides whether the
 *                                    snapshot exists
 * metadata/UUID                      its SnapshotMetadata
 * shards/INDEX/SHARD/manifest-RANDOM small files of a view, and its ShardManifest; see {@link ShardFiles}
 * shards/INDEX/SHARD/segment-RANDOM  a large segment
 * indices/…                          the same for uploads; see {@link UploadName}
 * owners/…                           claims; see {@link Ownership}
 * deleted/INDEX                      the tombstone of an uploaded index
 * garbage/…                          see {@link GarbageRecords}
 * </pre>
 *
 * Only a repair writes a blob again, and no blob lists the snapshots. So a crash at any point leaves only blobs that no
 * snapshot uses. A message is stored with a byte before it, and the CRC-32C of both after it. The lowest bit of the
 * byte tells whether the message is compressed, and the others are its version.
 *
 * <p>The file has over 400 lines, because all kinds of blobs share the envelope and the errors of one store.
 */
public final class BlobRepository {
    private static final Pattern DAMAGED_UPLOAD = Pattern.compile("blob \\[(indices/[^]]+)].* is (damaged|missing)");
    static final String SNAPSHOTS = "snapshots";
    static final String METADATA = "metadata";
    static final String SHARDS = "shards";
    private static final String TESTS = "tests";
    private static final int READ_ATTEMPTS = 5;
    /** A fenced cluster deletes at most so many more blobs. */
    private static final int DELETIONS_PER_CHECK = 100;

    private final Repository definition;
    private final BlobStore store;
    private final ShardFiles files;
    private final Ownership ownership;
    private final RangeReads reads;
    final RepositoryCounters counters;
    final ManifestBlobs manifestBlobs = new ManifestBlobs();
    private final SnapshotCache snapshots;
    private final Semaphore turns = new Semaphore(4, true);
    private final CountDownLatch closed = new CountDownLatch(1);

    BlobRepository(
            Repository definition,
            BlobStore store,
            RangeReads reads,
            SnapshotCache snapshots,
            RepositoryCounters counters,
            Supplier<ClusterState> state) {
        this.ownership = new Ownership(this, state);
        this.reads = reads;
        this.snapshots = snapshots;
        this.counters = counters;
        this.definition = definition;
        this.store = store;
        this.files = new ShardFiles(this, store, definition.getSettingsMap());
    }

    /** The name under which this cluster has registered the repository. */
    public String name() {
        return definition.getName();
    }

    /** Whether the masters know of a snapshot in this place. */
    boolean isUsed(ClusterState state) {
        return RepositorySettings.LOCATION
                .in(definition.getSettingsMap())
                .equals(state.snapshots().getUsedLocationsMap().get(name()));
    }

    /** Reads a few megabytes at most. The result fails with {@code REPOSITORY}, at the latest after eight seconds. */
    public CompletableFuture<ByteString> readRange(String blob, long offset, long length) {
        CompletableFuture<ByteString> result = new CompletableFuture<>();
        var _ = reads.read(store, blob, offset, length).whenComplete((bytes, cause) -> {
            if (cause == null) {
                counters.readBytes.add(length);
                result.complete(bytes);
            } else {
                result.completeExceptionally(failure(
                        blob,
                        cause instanceof IOException known
                                ? known
                                : new IOException(
                                        cause instanceof TimeoutException ? "no answer in time" : cause.toString(),
                                        cause)));
            }
        });
        return result;
    }

    /** Every change of the repository begins with {@link Ownership#require}. */
    public Ownership ownership() {
        return ownership;
    }

    /** Reads and writes the files of shards in this repository. */
    public ShardFiles files() {
        return files;
    }

    void reloadCredentials() throws IOException {
        store.reloadCredentials();
    }

    @FunctionalInterface
    interface StoreCall<T extends @Nullable Object> {
        T call(BlobStore store) throws IOException;
    }

    <T extends @Nullable Object> T call(String name, StoreCall<T> call) {
        try {
            return call.call(store);
        } catch (IOException e) {
            throw failure(name, e);
        }
    }

    /** The uploads that the message of a {@link #failure} calls damaged or missing. The masters keep only messages. */
    public static Stream<String> damagedUploadsIn(String message) {
        return DAMAGED_UPLOAD.matcher(message).results().map(match -> match.group(1));
    }

    SearchException damaged(String name, Exception cause) {
        return failure(name, new IOException("it is damaged: " + cause.getMessage(), cause));
    }

    SearchException failure(String name, IOException cause) {
        counters.failures.increment();
        return new SearchException(
                ErrorCode.REPOSITORY,
                "[" + definition.getName() + "] blob [" + name + "] "
                        + (cause instanceof NoSuchFileException ? "is missing" : "failed: " + cause.getMessage()),
                cause);
    }

    /** Lists a directory, without the repositories within it. Not for uploads: their names may look nested. */
    List<BlobStore.Blob> blobs(String directory) {
        return blobs(directory, _ -> true);
    }

    List<BlobStore.Blob> blobs(String directory, Predicate<BlobStore.Blob> isWanted) {
        return call(
                directory,
                store -> store.list(
                        directory,
                        blob -> !isNested(blob.name().substring(directory.length())) && isWanted.test(blob)));
    }

    static boolean isNested(String path) {
        return path.contains("/" + Repositories.DIRECTORY + "/");
    }

    /**
     * The snapshots without their indices, oldest first: all shards of all snapshots may exceed the heap. A snapshot
     * that can not be read has failed, and has its uuid as its name.
     */
    public List<Snapshot> headers() {
        return listSnapshots().stream()
                .flatMap(
                        uuid -> snapshots.header(this, uuid).or(() -> find(uuid).map(SnapshotCache::headerOf)).stream())
                .sorted(Comparator.comparingLong(Snapshot::getStartMillis).thenComparing(Snapshot::getName))
                .toList();
    }

    /** Returns the uuids, and lets the cache forget all others. */
    private List<String> listSnapshots() {
        List<String> uuids = blobs(SNAPSHOTS).stream()
                .map(blob -> blob.name().substring(SNAPSHOTS.length() + 1))
                .filter(uuid -> !uuid.contains("."))
                .toList();
        snapshots.retain(this, Set.copyOf(uuids));
        return uuids;
    }

    /** Empty if the snapshot was deleted. Otherwise like an entry of {@link #headers}, with its indices. */
    public Optional<Snapshot> find(String uuid) {
        try {
            return Optional.of(snapshots.whole(this, uuid));
        } catch (SearchException failure) {
            return failure.getCause() instanceof NoSuchFileException
                    ? Optional.empty()
                    : Optional.of(failed(uuid, failure.toFailure().getReason()));
        }
    }

    /** For code that deletes. Reads one whole snapshot at a time. A listed one that is missing has failed. */
    void forEachSnapshot(Predicate<String> isWantedUuid, Consumer<Snapshot> action) {
        listSnapshots().stream()
                .filter(isWantedUuid)
                .forEach(uuid -> action.accept(find(uuid).orElseGet(() -> failed(uuid, "its blob is missing"))));
    }

    private static Snapshot failed(String uuid, String reason) {
        return Snapshot.newBuilder()
                .setName(uuid)
                .setUuid(uuid)
                .setState(Snapshot.State.FAILED)
                .setReason(reason)
                .build();
    }

    /** Reads the whole snapshot on every call. Fails with REPOSITORY if it can not. */
    public Snapshot snapshot(String uuid) {
        return read(SNAPSHOTS + "/" + uuid, Snapshot::parseFrom);
    }

    /** Runs a read for a request. It holds heap before it knows how much, so only a few run at a time. */
    public <T> T inTurn(Supplier<T> read) {
        turns.acquireUninterruptibly();
        try {
            return read.get();
        } finally {
            turns.release();
        }
    }

    /** For the node's own work, which waits for room in the heap. */
    public SnapshotMetadata metadata(String uuid) {
        return metadata(uuid, (bytes, _) -> HeapGuard.awaitRoom(bytes));
    }

    /**
     * Reads the metadata of the snapshot with this uuid on every call. Parsed, they may take twenty times their bytes.
     * So callers take turns, and pay first.
     */
    public synchronized SnapshotMetadata metadata(String uuid, MemoryAccount memory) {
        return read(METADATA + "/" + uuid, encoded -> {
            memory.add(MessageHeap.of(SnapshotMetadata.getDescriptor(), encoded), "<snapshot_metadata>");
            return SnapshotMetadata.parseFrom(encoded);
        });
    }

    /** Makes a snapshot exist, whose shards are in the repository. */
    public void add(Snapshot snapshot, SnapshotMetadata metadata) {
        ownership.require();
        write(METADATA + "/" + snapshot.getUuid(), metadata);
        write(SNAPSHOTS + "/" + snapshot.getUuid(), snapshot);
    }

    /**
     * Returns a token by which other nodes find the blob that this node has written. It is empty if this cluster only
     * reads.
     */
    public String beginVerification() {
        ownership.requireMounted();
        if (RepositorySettings.READONLY.in(definition.getSettingsMap())
                || ownership.describe().hasRefusal()) {
            call(SNAPSHOTS, store -> store.list(SNAPSHOTS));
            return "";
        }

        String token = UUID.randomUUID().toString();
        write(TESTS + "/" + token, Snapshot.getDefaultInstance());
        return token;
    }

    /** Reads the test blob of the token, and fails if this node cannot read it. */
    public void verify(String token) {
        read(TESTS + "/" + token, Snapshot::parseFrom);
    }

    /** Deletes the test blob of the token. */
    public void endVerification(String token) {
        remove(List.of(new BlobStore.Blob(TESTS + "/" + token, 0, "")));
    }

    void delete(List<BlobStore.Blob> blobs) {
        blobs.stream().gather(Gatherers.windowFixed(DELETIONS_PER_CHECK)).forEach(part -> {
            ownership.require();
            remove(part);
        });
    }

    private void remove(List<BlobStore.Blob> blobs) {
        call(blobs.getFirst().name(), store -> {
            store.delete(blobs);
            return blobs;
        });
    }

    void write(String name, MessageLite message) {
        call(name, store -> {
            store.write(name, encode(message, RepositorySettings.COMPRESS.in(definition.getSettingsMap())));
            return name;
        });
    }

    static byte[] encode(MessageLite message, boolean compresses) throws IOException {
        HeapGuard.awaitRoom(2L * message.getSerializedSize());
        ByteString.Output bytes = ByteString.newOutput(); // grows without a copy
        bytes.write(FileFormat.REPOSITORY.written() << 1 | (compresses ? 1 : 0));
        try (OutputStream out = compresses ? new GZIPOutputStream(bytes) : bytes) {
            message.writeTo(out);
        }
        ByteBuffer blob = ByteBuffer.allocate(bytes.size() + Integer.BYTES);
        bytes.toByteString().copyTo(blob);
        return blob.putInt(DurableFiles.checksum(blob.slice(0, bytes.size()))).array();
    }

    /** Parses a message without its envelope. */
    @FunctionalInterface
    interface Decoder<T> {
        T parse(ByteString encoded) throws IOException;
    }

    static <T> T decode(String name, byte[] content, Decoder<T> decoder) throws IOException {
        int length = content.length - Integer.BYTES;
        if (length < 1
                || ByteBuffer.wrap(content).getInt(length)
                        != DurableFiles.checksum(ByteBuffer.wrap(content, 0, length))) {
            throw new IOException("checksum does not match");
        }
        FileFormat.REPOSITORY.requireKnown(Byte.toUnsignedInt(content[0]) >> 1, name);
        ByteString message = UnsafeByteOperations.unsafeWrap(content, 1, length - 1);
        return decoder.parse(
                (content[0] & 1) == 1
                        ? UnsafeByteOperations.unsafeWrap(readMetadata(new GZIPInputStream(message.newInput())))
                        : message);
    }

    <T> T read(String name, Decoder<T> decoder) {
        for (int attempt = 1; ; attempt++) {
            ReadableByteChannel opened = call(name, store -> store.read(name, 0, Long.MAX_VALUE));
            try (InputStream blob = Channels.newInputStream(opened)) {
                return decode(name, readMetadata(blob), decoder);
            } catch (IOException e) {
                if (attempt == READ_ATTEMPTS) { // a broken connection looks like a damaged blob
                    throw failure(name, e);
                }
            }
        }
    }

    /**
     * Whoever can write to the repository decides on the size of a blob, also after it is decompressed. The largest
     * state of a master with the same heap fits.
     */
    private static byte[] readMetadata(InputStream blob) throws IOException {
        int limit = (int) Math.min(Runtime.getRuntime().maxMemory() / 8, 1 << 30);
        byte[] content = blob.readNBytes(limit + 1);
        if (content.length > limit) {
            throw new IOException("metadata take more than an eighth of the heap [" + limit + "] bytes");
        }
        return content;
    }

    /** Waits, and fails if the repository is closed. */
    void pause(long nanos) {
        try {
            if (closed.await(nanos, TimeUnit.NANOSECONDS)) {
                throw stopping();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    static SearchException stopping() {
        return new SearchException(ErrorCode.NODE_NOT_CONNECTED, "node is stopping");
    }

    void close() {
        closed.countDown();
        store.close();
    }
}
