package io.diagon.datanode.storage.repository;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.view.BlobLocation;
import io.diagon.protocol.view.ViewFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Reads and replaces the files within blobs, for a scrub. A missing or short blob is a result here. Every other failure
 * of the repository is a {@code REPOSITORY} error.
 *
 * @param onRequest runs before each request; it may wait or throw
 * @param onBytes gets the size of each part that was read; it may wait or throw
 */
public record BlobRanges(BlobRepository repository, Runnable onRequest, LongConsumer onBytes) {
    /** Of one request. A paced read of a whole segment would hold a connection for minutes. */
    private static final int PART_BYTES = Math.min(4 << 20, RangeReads.MAX_BYTES);

    /**
     * A repair that leaves holes pads the blob to a multiple of this size. So a listing tells which blobs need a closer
     * look, without a marker that could get lost. Other blobs of such a size only cost a few requests.
     */
    private static final int PADDED_BYTES = 4096;

    /** The files whose blobs are missing, too short, or have a hole there. It takes one listing for each directory. */
    public Set<ViewFile> missing(List<ViewFile> files) {
        Map<String, Long> sizes = sizes(files);
        return files.stream()
                .filter(file -> {
                    long size = sizes.getOrDefault(file.getLocation().getBlob(), 0L);
                    return size < end(file) || (size % PADDED_BYTES == 0 && endsInHole(file));
                })
                .collect(Collectors.toSet());
    }

    /** An intact file ends with a magic number, and a manifest with its length. */
    private boolean endsInHole(ViewFile file) {
        ByteString last = read(file.getLocation().getBlob(), end(file) - Integer.BYTES, Integer.BYTES);
        return last.asReadOnlyByteBuffer().getInt() == 0;
    }

    private static long end(ViewFile file) {
        return file.getLocation().getOffset() + file.getBytes();
    }

    /** A manifest ends its blob and names all files in it, so its repair leaves no hole. */
    private static long sizeAfterRepair(long oldSize, Collection<ViewFile> files, ViewFile last) {
        if (last.getName().endsWith(Manifest.SUFFIX)) {
            return end(last);
        }
        long size = Math.max(oldSize, end(last));
        long added = files.stream()
                .mapToLong(file -> Math.clamp(end(file) - oldSize, 0, file.getBytes()))
                .sum();
        boolean mayHaveHoles = oldSize + added < size || (oldSize > 0 && oldSize % PADDED_BYTES == 0);
        return mayHaveHoles ? Math.ceilDiv(size, PADDED_BYTES) * PADDED_BYTES : size;
    }

    private Map<String, Long> sizes(Collection<ViewFile> files) {
        Set<String> blobs =
                files.stream().map(file -> file.getLocation().getBlob()).collect(Collectors.toSet());
        Map<String, Long> sizes = new HashMap<>();
        blobs.stream()
                .map(blob -> blob.substring(0, Math.max(0, blob.lastIndexOf('/'))))
                .distinct()
                .forEach(directory -> {
                    onRequest.run();
                    repository.call(directory, store -> {
                        store.list(directory, blob -> blobs.contains(blob.name()))
                                .forEach(blob -> sizes.put(blob.name(), blob.bytes()));
                        store.requireMounted();
                        return sizes;
                    });
                });
        return sizes;
    }

    /** The bytes of a small file; empty: it is missing. */
    public Optional<byte[]> read(ViewFile file) {
        return read(file, 0, file.getBytes()).map(ByteString::toByteArray);
    }

    /** Only a listing tells a short blob from a broken connection. */
    private Optional<ByteString> read(ViewFile file, long offset, long maxBytes) {
        try {
            BlobLocation place = file.getLocation();
            return Optional.of(
                    read(place.getBlob(), place.getOffset() + offset, Math.min(maxBytes, file.getBytes() - offset)));
        } catch (SearchException e) {
            if (e.code() != ErrorCode.REPOSITORY || missing(List.of(file)).isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private ByteString read(String blob, long offset, long bytes) {
        onRequest.run();
        ByteString part = repository.files().read(blob, offset, bytes);
        onBytes.accept(bytes);
        return part;
    }

    /** Whether the file has the same bytes in its blob and on the disk; empty: the local file is gone. */
    public Optional<Boolean> isEqual(ViewFile file, Path local) {
        try (InputStream in = Files.newInputStream(local)) {
            for (long offset = 0; offset < file.getBytes(); offset += PART_BYTES) {
                if (!read(file, offset, PART_BYTES)
                        .equals(Optional.of(UnsafeByteOperations.unsafeWrap(in.readNBytes(PART_BYTES))))) {
                    return Optional.of(false);
                }
            }
            return Optional.of(true);
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    /** Copies the file to the disk, unverified. Returns false if it is missing. */
    public boolean copy(ViewFile file, Path to) {
        for (long offset = 0; offset < file.getBytes(); offset += PART_BYTES) {
            Optional<ByteString> part = read(file, offset, PART_BYTES);
            if (part.isEmpty()) {
                return false;
            }
            ShardFiles.writePart(to, offset, part.get().asReadOnlyByteBuffer());
        }
        return true;
    }

    /**
     * Replaces files of one blob by local ones. Other manifests may name its other bytes, so these stay. Those that are
     * lost become zeros. Fails if another shard repairs the blob meanwhile, because this write would undo its work.
     */
    public void rewrite(Map<ViewFile, Path> files) {
        repository.ownership().require();
        String blob = files.keySet().iterator().next().getLocation().getBlob();
        onRequest.run();
        repository.call(blob, store -> {
            store.rewrite(blob, oldSize -> repaired(blob, oldSize, files), bytes -> {
                onRequest.run();
                repository.counters.writtenBytes.add(bytes);
            });
            return blob;
        });
    }

    private PartContent repaired(String blob, long oldSize, Map<ViewFile, Path> files) {
        NavigableMap<Long, ViewFile> byEnd = new TreeMap<>();
        files.keySet().forEach(file -> byEnd.put(end(file), file));

        long newSize =
                sizeAfterRepair(oldSize, files.keySet(), byEnd.lastEntry().getValue());
        return new PartContent() {
            @Override
            public long size() {
                return newSize;
            }

            @Override
            public ByteString part(long position, long maxBytes) {
                Map.Entry<Long, ViewFile> next = byEnd.higherEntry(position);
                long start =
                        next == null ? size() : next.getValue().getLocation().getOffset();
                long bytes = Math.min(PART_BYTES, maxBytes);
                if (next != null && start <= position) {
                    Path path = Objects.requireNonNull(files.get(next.getValue()));
                    return readLocal(path, position - start, (int) Math.min(bytes, next.getKey() - position));
                }
                bytes = Math.min(bytes, start - position);
                return position < oldSize
                        ? read(blob, position, Math.min(bytes, oldSize - position))
                        : UnsafeByteOperations.unsafeWrap(new byte[(int) bytes]);
            }
        };
    }

    /** Exactly so many bytes. */
    public static ByteString readLocal(Path path, long offset, int bytes) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            byte[] part = new byte[bytes];
            file.seek(offset);
            file.readFully(part);
            return UnsafeByteOperations.unsafeWrap(part);
        } catch (IOException e) {
            throw DurableFiles.failure("file can not be read [" + path + "]", e);
        }
    }
}
