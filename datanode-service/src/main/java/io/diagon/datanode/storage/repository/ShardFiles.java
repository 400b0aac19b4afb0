package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.base.recovery.RateLimiter;
import io.diagon.engine.NativeShardEngine;
import io.diagon.engine.ViewFiles;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.MessageHeap;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies views into a repository and out of it. Thread-safe.
 *
 * <p>An upload writes a blob for each new large segment, and one more: the new small files, the manifest, and the
 * length of the manifest as a big-endian int. The files have checksums of their own.
 */
public final class ShardFiles {
    static final String MANIFEST = "manifest";
    private static final Logger LOG = LoggerFactory.getLogger(ShardFiles.class);
    /**
     * Smaller files share a blob, which saves requests. But the blob stays until merges have replaced the last of them.
     */
    private static final long LARGE_BYTES = 32 << 20;

    private static final int BUFFER_BYTES = 256 << 10;
    private static final int READ_ATTEMPTS = 5;
    private static final long LONGEST_PAUSE_NANOS = 200_000_000;

    private final BlobRepository repository;
    private final BlobStore store;
    private final RateLimiter snapshots;
    private final RateLimiter restores;

    ShardFiles(BlobRepository repository, BlobStore store, Map<String, String> settings) {
        this.repository = repository;
        this.store = store;
        this.snapshots = new RateLimiter(() -> RepositorySettings.SNAPSHOT_RATE.in(settings), System::nanoTime);
        this.restores = new RateLimiter(() -> RepositorySettings.RESTORE_RATE.in(settings), System::nanoTime);
    }

    /**
     * Uploads the files of the draft that have no location, and the manifest. It has no rate limit, because it must
     * keep up with the writes.
     *
     * @param checkCancelled throws to end the upload
     */
    public Manifest upload(ViewTransfer transfer, ShardManifest draft, UploadName name, Runnable checkCancelled) {
        return write(transfer, draft, name::newBlob, _ -> {}, checkCancelled);
    }

    /** Like {@link #upload}, at the rate of snapshots. After a failure it deletes what it has written. */
    public Manifest uploadSnapshot(
            ViewTransfer transfer, ShardManifest draft, ShardKey shard, Runnable checkCancelled) {
        repository.ownership().require();
        List<BlobStore.Blob> written = new ArrayList<>();
        UnaryOperator<String> names = kind -> {
            written.add(new BlobStore.Blob(
                    BlobRepository.SHARDS + "/" + shard.indexUuid() + "/" + shard.number() + "/" + kind + "-"
                            + UUID.randomUUID(),
                    0,
                    ""));
            return written.getLast().name();
        };
        try {
            return write(transfer, draft, names, bytes -> throttle(snapshots, bytes, checkCancelled), checkCancelled);
        } catch (RuntimeException failure) {
            try {
                repository.delete(written);
            } catch (RuntimeException another) {
                failure.addSuppressed(another);
            }
            throw failure;
        }
    }

    private Manifest write(
            ViewTransfer transfer,
            ShardManifest draft,
            UnaryOperator<String> names,
            LongConsumer beforePart,
            Runnable checkCancelled) {

        String pack = names.apply(MANIFEST);
        PackedFiles small = new PackedFiles(transfer, new ArrayList<>(), ByteString.EMPTY, checkCancelled);
        ShardView view = ViewFiles.map(draft.getView(), file -> {
            BlobLocation.Builder location = file.getLocation().toBuilder().clearRepository();
            if (!file.hasLocation() && file.getBytes() < LARGE_BYTES) {
                location.setBlob(pack).setOffset(small.size());
                small.files().add(file);
            } else if (!file.hasLocation()) {
                location.setBlob(names.apply("segment"));
                write(
                        location.getBlob(),
                        new PackedFiles(transfer, List.of(file), ByteString.EMPTY, checkCancelled),
                        beforePart);
            }
            return file.toBuilder().setLocation(location).build();
        });
        ShardManifest manifest = draft.toBuilder()
                .setView(view.toBuilder().clearGeneration().clearUpcoming())
                .build();
        byte[] encoded = repository.call(pack, _ -> BlobRepository.encode(manifest, true));
        ByteString trailer = ByteString.copyFrom(ByteBuffer.allocate(encoded.length + Integer.BYTES)
                .put(encoded)
                .putInt(encoded.length)
                .flip());
        write(pack, new PackedFiles(transfer, small.files(), trailer, checkCancelled), beforePart);
        return located(Manifest.name(pack, small.size(), encoded.length), manifest);
    }

    private void write(String blob, BlobStore.Content content, LongConsumer beforePart) {
        try {
            store.write(blob, content, beforePart);
        } catch (IOException e) {
            throw repository.failure(blob, e);
        }
        repository.counters.writtenBytes.add(content.size());
    }

    /** Fails with {@code REPOSITORY}. The empty name stands for {@link Manifest#NONE}. */
    public Manifest manifest(String name) {
        if (name.isEmpty()) {
            return Manifest.NONE;
        }
        return Manifest.inTurn(name, () -> {
            byte[] bytes = readManifest(name);
            return repository.call(Manifest.blobOf(name), _ -> parse(name, bytes));
        });
    }

    /** Reads the manifest again for the whole definition of its index, and pays for it first. */
    IndexMetadata definition(Manifest manifest, MemoryAccount memory) {
        String name = manifest.name();
        return Manifest.inTurn(name, () -> {
            byte[] bytes = readManifest(name);
            return repository.call(
                    Manifest.blobOf(name),
                    _ -> decode(name, bytes, encoded -> {
                        memory.add(MessageHeap.of(ShardManifest.getDescriptor(), encoded), "<index_metadata>");
                        return ShardManifest.parseFrom(encoded).getIndex();
                    }));
        });
    }

    private byte[] readManifest(String name) {
        ViewFile file = Manifest.file(name);
        return read(file.getLocation().getBlob(), file.getLocation().getOffset(), file.getBytes())
                .toByteArray();
    }

    /**
     * Drops the definition of the index. Few bytes may hold a large one, so callers take turns.
     *
     * @param bytes of {@link Manifest#file}
     * @throws IOException if they are damaged
     */
    public Manifest parse(String name, byte[] bytes) throws IOException {
        return decode(
                name,
                bytes,
                encoded -> located(name, ShardManifest.parseFrom(encoded)).withoutDefinition(0));
    }

    private synchronized <T> T decode(String name, byte[] bytes, BlobRepository.Decoder<T> decoder) throws IOException {
        int length = bytes.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != length) {
            throw new IOException("length of the manifest does not match");
        }
        return BlobRepository.decode(name, Arrays.copyOf(bytes, length), decoder);
    }

    /**
     * The manifest at the end of a listed blob, without the definition and the settings of its index. Empty if it is
     * damaged or gone. Fails if the repository does.
     */
    Optional<Manifest> manifest(BlobStore.Blob blob) {
        long end = blob.bytes() - Integer.BYTES;
        try {
            int length = end <= 0
                    ? 0
                    : read(blob.name(), end, Integer.BYTES)
                            .asReadOnlyByteBuffer()
                            .getInt();
            if (length <= 0 || length > Math.min(end, RangeReads.MAX_BYTES)) {
                return Optional.empty();
            }
            String name = Manifest.name(blob.name(), end - length, length);
            return Manifest.inTurn(name, () -> {
                try {
                    return Optional.of(parse(name, readManifest(name)).withoutDefinition(1)); // without settings
                } catch (IOException damaged) {
                    return Optional.empty();
                }
            });
        } catch (SearchException failure) {
            if (failure.getCause() instanceof NoSuchFileException) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Whether all blobs of the manifest exist, and are long enough. */
    public boolean isComplete(Manifest manifest) {
        return new BlobRanges(repository, () -> {}, _ -> {})
                .missing(ViewFiles.all(manifest.view()))
                .isEmpty();
    }

    ByteString read(String blob, long offset, long length) {
        try {
            return repository.readRange(blob, offset, length).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof SearchException cause ? cause : e;
        }
    }

    /** The names of the files come from the repository, so they may be made up. */
    private Manifest located(String name, ShardManifest stored) {
        return new Manifest(
                name,
                stored.toBuilder()
                        .setView(ViewFiles.map(stored.getView(), file -> {
                            if (!file.getName().matches("\\w[\\w.-]*")
                                    || file.getBytes() <= 0
                                    || file.getLocation().getOffset() < 0) {
                                throw malformed(name);
                            }
                            return file.toBuilder()
                                    .setLocation(file.getLocation().toBuilder().setRepository(repository.name()))
                                    .build();
                        }))
                        .build());
    }

    static SearchException malformed(String name) {
        return new SearchException(
                ErrorCode.REPOSITORY, "manifest is malformed, or has an older format [" + name + "]");
    }

    /**
     * The manifest of an earlier snapshot if all its blobs still exist, else {@link Manifest#NONE}. So a new snapshot
     * does not inherit the loss of a blob.
     */
    public Manifest reusable(String name) {
        try {
            if (name.startsWith(BlobRepository.SHARDS + "/")) {
                Manifest manifest = manifest(name);
                if (isComplete(manifest)) {
                    return manifest;
                }
            }
        } catch (SearchException damaged) {
            LOG.warn(
                    "all files are uploaded again, because the last manifest can not be read [{}]: {}",
                    name,
                    damaged.getMessage());
        }
        return Manifest.NONE;
    }

    /**
     * Writes a file of a manifest into the directory and verifies it, without a sync. After a broken connection it
     * continues where it was.
     *
     * @param progress gets the size of each part; throws to end the download
     */
    public void download(ViewFile file, Path directory, LongConsumer progress) {
        Path path = directory.resolve(file.getName());
        String name = file.getLocation().getBlob() + "] of file [" + file.getName();
        long start = file.getLocation().getOffset();
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, file.getBytes())];
        int failures = 0;
        for (long done = 0; done < file.getBytes(); ) {
            long from = start + done;
            try (InputStream blob = Channels.newInputStream(repository.<ReadableByteChannel>call(
                    name, _ -> store.read(file.getLocation().getBlob(), from, start + file.getBytes())))) {
                for (; done < file.getBytes(); done += buffer.length) {
                    int length = (int) Math.min(buffer.length, file.getBytes() - done);
                    if (blob.readNBytes(buffer, 0, length) < length) {
                        throw new EOFException("it is cut off");
                    }
                    writePart(path, done, ByteBuffer.wrap(buffer, 0, length));
                    repository.counters.readBytes.add(length);
                    progress.accept(length);
                    throttle(restores, length, () -> progress.accept(0));
                    failures = 0;
                }
            } catch (IOException e) {
                if (++failures == READ_ATTEMPTS) {
                    throw repository.failure(name, e);
                }
            }
        }
        try {
            NativeShardEngine.verifyFile(path);
        } catch (SearchException e) {
            throw e.code() == ErrorCode.CORRUPT_INDEX ? repository.damaged(name, e) : e;
        }
    }

    /** Creates the file if it is missing. Fails with {@code IO} or {@code DISK_FULL}. */
    public static void writePart(Path path, long position, ByteBuffer bytes) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.position(position);
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be written [" + path + "]", e);
        }
    }

    private void throttle(RateLimiter rate, long bytes, Runnable checkCancelled) {
        long end = System.nanoTime() + rate.take(bytes);
        do {
            checkCancelled.run();
            repository.pause(Math.min(LONGEST_PAUSE_NANOS, end - System.nanoTime()));
        } while (end - System.nanoTime() > 0);
    }
}
