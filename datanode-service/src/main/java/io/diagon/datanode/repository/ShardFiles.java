package io.diagon.datanode.repository;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.recovery.RateLimiter;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.settings.RepositorySettings;
import io.diagon.storage.BlobStore;
import io.diagon.storage.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the files of commits into a repository and out of it, with a checksum for each block and at a limited rate. Thread-safe. */
public final class ShardFiles {
    public static final int BLOCK_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ShardFiles.class);
    private static final int FOOTER_BYTES = 32;
    private static final int READ_ATTEMPTS = 5;
    private static final long LONGEST_PAUSE_NANOS = 200_000_000;

    /** Gets the blocks of a file in ascending order. */
    @FunctionalInterface
    public interface BlockConsumer {
        void accept(int block, ByteBuffer bytes);
    }

    private final BlobRepository repository;
    private final BlobStore store;
    private final RateLimiter uploads;
    private final RateLimiter restores;

    ShardFiles(BlobRepository repository, BlobStore store, Map<String, String> settings) {
        this.repository = repository;
        this.store = store;
        this.uploads = new RateLimiter(() -> RepositorySettings.SNAPSHOT_RATE.in(settings), System::nanoTime);
        this.restores = new RateLimiter(() -> RepositorySettings.RESTORE_RATE.in(settings), System::nanoTime);
    }

    /**
     * Uploads the files that the previous manifest does not have, and a manifest of all of them. After a failure it deletes what it has written.
     *
     * @param previous the manifest of the shard in an existing snapshot; empty: there is none
     * @param verify checks a file before it is uploaded
     * @param checkCancelled throws to end the upload
     */
    public ShardSnapshot.Builder upload(
            ShardKey shard, List<Path> files, String previous, Consumer<Path> verify, Runnable checkCancelled) {
        String directory = BlobRepository.SHARDS + "/" + shard.indexUuid() + "/" + shard.number() + "/";
        ShardManifest known = usable(previous);
        ShardManifest.Builder manifest = ShardManifest.newBuilder();
        ShardSnapshot.Builder result = ShardSnapshot.newBuilder().setFiles(files.size());
        List<BlobStore.Blob> written = new ArrayList<>();
        try {
            for (Path path : files) {
                ShardManifest.File.Builder file = identity(path);
                Optional<ShardManifest.File> same = known.getFilesList().stream()
                        .filter(other -> other.getBytes() == file.getBytes()
                                && other.getFooter().equals(file.getFooter()))
                        .findFirst();
                if (same.isPresent()) {
                    file.setBlob(same.get().getBlob())
                            .addAllChecksums(same.get().getChecksumsList());
                } else {
                    verify.accept(path);
                    file.setBlob(directory + UUID.randomUUID()).addAllChecksums(checksums(path));
                    written.add(new BlobStore.Blob(file.getBlob(), file.getBytes(), ""));
                    write(file.getBlob(), path, checkCancelled);
                    result.setNewFiles(result.getNewFiles() + 1).setNewBytes(result.getNewBytes() + file.getBytes());
                }
                manifest.addFiles(file);
                result.setBytes(result.getBytes() + file.getBytes());
            }
            if (manifest.build().equals(known)) {
                return result.setManifest(previous);
            }
            checkCancelled.run();
            result.setManifest(directory + "manifest-" + UUID.randomUUID());
            repository.write(result.getManifest(), manifest.build());
            return result;
        } catch (RuntimeException failure) {
            try {
                repository.delete(written);
            } catch (RuntimeException another) {
                failure.addSuppressed(another);
            }
            throw failure;
        }
    }

    /** The manifest, if all its blobs still exist. So a new snapshot does not inherit the loss of a blob. */
    private ShardManifest usable(String name) {
        try {
            if (!name.isEmpty()) {
                Set<BlobStore.Blob> present = Set.copyOf(store.list(name.substring(0, name.lastIndexOf('/'))));
                List<ShardManifest.File> files = repository.manifest(name).getFilesList();
                return files.stream()
                                .allMatch(file ->
                                        present.contains(new BlobStore.Blob(file.getBlob(), file.getBytes(), "")))
                        ? ShardManifest.newBuilder().addAllFiles(files).build()
                        : ShardManifest.getDefaultInstance();
            }
        } catch (IOException | SearchException damaged) {
            LOG.warn(
                    "all files are uploaded again, because the last manifest can not be read [{}]: {}",
                    name,
                    damaged.getMessage());
        }
        return ShardManifest.getDefaultInstance();
    }

    private void write(String blob, Path file, Runnable checkCancelled) {
        try {
            store.write(blob, file, bytes -> throttle(uploads, bytes, checkCancelled));
        } catch (IOException e) {
            throw repository.failure(blob, e);
        }
    }

    private static ShardManifest.File.Builder identity(Path path) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] footer = new byte[(int) Math.min(FOOTER_BYTES, file.length())];
            file.seek(file.length() - footer.length);
            file.readFully(footer);
            return ShardManifest.File.newBuilder()
                    .setName(path.getFileName().toString())
                    .setBytes(file.length())
                    .setFooter(ByteString.copyFrom(footer));
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be read [" + path + "]", e);
        }
    }

    private static List<Integer> checksums(Path path) {
        try (FileChannel file = FileChannel.open(path);
                Arena arena = Arena.ofConfined()) {
            MemorySegment content = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
            List<Integer> checksums = new ArrayList<>();
            for (long position = 0; position < content.byteSize(); position += BLOCK_BYTES) {
                checksums.add(DurableFiles.checksum(
                        content.asSlice(position, Math.min(BLOCK_BYTES, content.byteSize() - position))
                                .asByteBuffer()));
            }
            return checksums;
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be read [" + path + "]", e);
        }
    }

    /** The place of a file in a directory. The name comes from the repository, so it may be made up. */
    public static Path path(Path directory, ShardManifest.File file) {
        if (!file.getName().matches("\\w[\\w.-]*")
                || file.getChecksumsCount() != Math.ceilDiv(file.getBytes(), BLOCK_BYTES)) {
            throw new SearchException(ErrorCode.REPOSITORY, "manifest is malformed [" + file.getName() + "]");
        }
        return directory.resolve(file.getName());
    }

    /**
     * Writes the whole file into the directory, without a sync.
     *
     * @param progress gets the size of each block; throws to end the download
     */
    public void download(ShardManifest.File file, Path directory, LongConsumer progress) {
        Path path = path(directory, file);
        read(file, 0, file.getChecksumsCount(), (block, bytes) -> {
            int length = bytes.remaining();
            writeBlock(path, block, bytes);
            progress.accept(length);
            throttle(restores, length, () -> progress.accept(0));
        });
    }

    public static void writeBlock(Path path, int block, ByteBuffer bytes) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.position((long) block * BLOCK_BYTES);
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be written [" + path + "]", e);
        }
    }

    /** Reads and verifies the blocks [first, end). After a broken connection it continues with the block that it was reading. */
    public void read(ShardManifest.File file, int first, int end, BlockConsumer consumer) {

        String name = file.getBlob() + "] of file [" + file.getName();
        int failures = 0;
        for (int block = first; block < end; ) {
            long from = (long) block * BLOCK_BYTES;
            ReadableByteChannel opened = repository.call(
                    name, _ -> store.read(file.getBlob(), from, Math.min(file.getBytes(), (long) end * BLOCK_BYTES)));
            try (ReadableByteChannel blob = opened;
                    Arena arena = Arena.ofConfined()) {
                ByteBuffer bytes =
                        arena.allocate(Math.min(BLOCK_BYTES, file.getBytes())).asByteBuffer();
                for (; block < end; block++) {
                    bytes.clear().limit((int) Math.min(BLOCK_BYTES, file.getBytes() - (long) block * BLOCK_BYTES));
                    while (bytes.hasRemaining()) {
                        if (blob.read(bytes) < 0) {
                            throw new IOException("block [" + block + "] is cut off");
                        }
                    }
                    if (DurableFiles.checksum(bytes.flip()) != file.getChecksums(block)) {
                        throw new IOException("block [" + block + "] is damaged");
                    }
                    consumer.accept(block, bytes);
                    failures = 0;
                }
            } catch (IOException e) {
                if (++failures == READ_ATTEMPTS) {
                    throw repository.failure(name, e);
                }
            }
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
