package io.diagon.datanode.snapshot;

import io.diagon.datanode.repository.ShardFiles;
import io.diagon.engine.NativeBlocks;
import io.diagon.protocol.repository.ShardManifest;
import io.diagon.storage.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** The segments of a shard of a remote snapshot, as sparse files that have the blocks which the engine has asked for. Thread-safe. */
final class CachedSegments implements NativeBlocks.Loader {
    /** @param loaded by block; also the lock of the file */
    private record Segment(Path path, ShardManifest.File file, BitSet loaded) {}

    private final Map<String, Segment> segments = new HashMap<>();
    private final ShardFiles repository;
    private final BlockCache cache;
    private final AtomicLong reserved = new AtomicLong();

    CachedSegments(Path directory, List<ShardManifest.File> files, ShardFiles repository, BlockCache cache) {
        this.repository = repository;
        this.cache = cache;
        files.forEach(file ->
                segments.put(file.getName(), new Segment(ShardFiles.path(directory, file), file, new BitSet())));
    }

    /** Makes the files, without any block. No engine may be open. */
    void create() {
        for (Segment segment : segments.values()) {
            try (RandomAccessFile file = new RandomAccessFile(segment.path().toFile(), "rw")) {
                file.setLength(segment.file().getBytes());
            } catch (IOException e) {
                throw DurableFiles.failure("file can not be created [" + segment.path() + "]", e);
            }
        }
    }

    /** Deletes the files. No engine may be open. */
    void delete() {
        for (Segment segment : segments.values()) {
            segment.loaded().clear();
            var _ = segment.path().toFile().delete();
        }
        cache.release(reserved.getAndSet(0));
    }

    @Override
    public void load(Path path, long offset, long length) {
        Segment segment = Objects.requireNonNull(segments.get(path.getFileName().toString()));
        BitSet loaded = segment.loaded();
        int end = (int) Math.ceilDiv(offset + length, ShardFiles.BLOCK_BYTES);
        synchronized (loaded) {
            for (int first = loaded.nextClearBit((int) (offset / ShardFiles.BLOCK_BYTES));
                    first < end;
                    first = loaded.nextClearBit(first)) {
                int next = loaded.nextSetBit(first);
                download(segment, first, next < 0 ? end : Math.min(next, end));
            }
        }
    }

    private void download(Segment segment, int first, int end) {
        repository.read(segment.file(), first, end, (block, bytes) -> {
            cache.reserve(bytes.remaining());
            reserved.addAndGet(bytes.remaining());
            ShardFiles.writeBlock(segment.path(), block, bytes);
            segment.loaded().set(block);
        });
    }
}
