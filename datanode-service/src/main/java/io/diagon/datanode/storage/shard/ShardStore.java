package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.translog.LogFile;
import io.diagon.datanode.storage.translog.Translog;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.files.DurableFiles;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.shard.ShardCrashes;
import io.diagon.protocol.shard.ShardRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards on the disk of this node, in {@code indices/<index uuid>/<shard>/}. The directory has a record of the copy
 * ({@code shard}), the files of the engine, and the log. Thread-safe for different shards.
 *
 * <p>This is one file, so that only one class knows the layout of these directories.
 */
public final class ShardStore {
    private static final Logger LOG = LoggerFactory.getLogger(ShardStore.class);
    private static final String RECORD = "shard";
    private static final String HELD = "outgoing-";
    private static final String CRASHES = "crashes";
    private static final String DELETED = ".deleted";
    /** Directory for the files of a corrupt copy, until another copy has replaced it. */
    private static final String DAMAGED = "damaged";

    private final Path data;
    private final Path indices;
    private final LogFile.Opener logFiles;
    private final Map<ShardKey, ShardRecord> records = new ConcurrentHashMap<>();
    /** The shards with a {@link #spare} directory. The number grows with each addition to it. */
    private final Map<ShardKey, Integer> spares = new ConcurrentHashMap<>();

    private final CorruptionMarkers markers = new CorruptionMarkers();

    public ShardStore(Path data) {
        this(data, LogFile::open);
    }

    /** @param logFiles opens the files of logs */
    public ShardStore(Path data, LogFile.Opener logFiles) {
        this.data = data;
        this.indices = data.resolve("indices");
        this.logFiles = logFiles;
        scan();
    }

    private void scan() {
        for (Path index : list(indices)) {
            for (Path shard : list(index)) {
                if (Files.exists(shard.resolve(RECORD))) {
                    read(index.getFileName().toString(), shard);
                } else if (shard.toString().endsWith(DELETED)) {
                    deleteUnused(shard);
                }
            }
        }
    }

    private void read(String indexUuid, Path shard) {
        Path file = shard.resolve(RECORD);
        try {
            ShardKey key =
                    new ShardKey(indexUuid, Integer.parseInt(shard.getFileName().toString()));
            markers.load(key, shard);
            if (Files.exists(spare(key))) {
                spares.put(key, 0);
            }
            try {
                records.put(key, ChecksummedFile.read(file, ShardRecord.parser()));
            } catch (SearchException damaged) {
                ShardId id = ShardId.newBuilder()
                        .setIndexUuid(indexUuid)
                        .setNumber(key.number())
                        .build();
                markers.mark(id, shard, "", CorruptionMarker.Cause.DAMAGED, damaged.getMessage());
            }
        } catch (IOException | NumberFormatException e) {
            LOG.error("shard record can not be read, its shard is left alone [{}]", file, e);
        }
    }

    private static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(Files::isDirectory).toList();
        } catch (NoSuchFileException deletedMeanwhile) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A snapshot of the records of the copies on this disk, open or not. */
    public Map<ShardKey, ShardRecord> records() {
        return Map.copyOf(records);
    }

    /** Reads from memory; null if the store has no record of the shard. */
    public @Nullable ShardRecord record(ShardKey key) {
        return records.get(key);
    }

    /** Tells which copies on this disk must not be opened. */
    public CorruptionMarkers corruptionMarkers() {
        return markers;
    }

    /** Marks the copy on the disk, so that it is not opened any more. */
    void mark(ShardId shard, String allocationId, CorruptionMarker.Cause cause, @Nullable String reason) {
        markers.mark(shard, directory(ShardKey.of(shard)), allocationId, cause, reason);
    }

    /** Takes a shard out of service with which the engine keeps crashing. */
    public void quarantine(ShardKey key, String reason) {
        ShardRecord known = records.get(key);
        if (known != null) {
            mark(known.getShard(), known.getAllocationId(), CorruptionMarker.Cause.QUARANTINED, reason);
            forgetCrashes(key);
        }
    }

    void forgetCrashes(ShardKey key) {
        try {
            Files.deleteIfExists(directory(key).resolve(CRASHES));
        } catch (IOException e) {
            LOG.warn("crash records can not be deleted [{}]", key, e);
        }
    }

    /** Crashes of the process in engine calls for the shard, since it was last quarantined. */
    public ShardCrashes crashes(ShardKey key) {
        Path file = directory(key).resolve(CRASHES);
        try {
            return Files.exists(file)
                    ? ChecksummedFile.read(file, ShardCrashes.parser())
                    : ShardCrashes.getDefaultInstance();
        } catch (IOException | SearchException e) {
            LOG.warn("crash records can not be read [{}]", key, e);
            return ShardCrashes.getDefaultInstance();
        }
    }

    /** Writes the crash record of a known copy. An I/O failure is only logged. */
    public void crashes(ShardKey key, ShardCrashes crashes) {
        if (records.containsKey(key)) {
            try {
                ChecksummedFile.write(directory(key).resolve(CRASHES), crashes);
            } catch (IOException e) {
                LOG.error("crash record can not be written [{}]", key, e);
            }
        }
    }

    /** The shard whose engine directory this is. */
    public static ShardKey keyOfEngine(Path engine) {
        int names = engine.getNameCount();
        return new ShardKey(
                engine.getName(names - 3).toString(),
                Integer.parseInt(engine.getName(names - 2).toString()));
    }

    /** The directory for the files of the engine. Does not create it. */
    public Path engine(ShardKey key) {
        return directory(key).resolve("engine");
    }

    Path translog(ShardKey key) {
        return directory(key).resolve("translog");
    }

    Translog openLog(ShardKey key, Translog.SyncListener listener) {
        return Translog.open(translog(key), logFiles, listener);
    }

    /** Returns {@code indices/<index uuid>/<shard>}, which need not exist. */
    public Path directory(ShardKey key) {
        return indices.resolve(key.indexUuid()).resolve(Integer.toString(key.number()));
    }

    /** The size of the record of a copy and of its commit point. A new copy has no commit yet. */
    public long metadataBytes(ShardKey key) {
        return directory(key).resolve(RECORD).toFile().length()
                + engine(key).resolve("commit").toFile().length();
    }

    /**
     * Makes the names in the directories of the shard durable. That includes existing ones: the process that created
     * them may have been killed before it synced them.
     *
     * @param isFirst whether the copy was never open; otherwise only its record and its commit can have new names
     */
    void syncDirectories(ShardKey key, boolean isFirst) {
        try {
            Path index = indices.resolve(key.indexUuid());
            for (Path directory : isFirst
                    ? List.of(data, indices, index, directory(key), translog(key), engine(key))
                    : List.of(directory(key), engine(key))) {
                DurableFiles.sync(directory);
            }
        } catch (IOException e) {
            throw DurableFiles.failure("directories can not be synced [" + directory(key) + "]", e);
        }
    }

    /** Makes the record durable. One thread at a time writes the record of a shard. */
    void write(ShardRecord record) {
        ShardKey key = ShardKey.of(record.getShard());
        if (!record.equals(records.get(key))) {
            write(key, record);
        }
    }

    /** Takes a closed copy from this cluster, if it belongs to it. Only an operator deletes it then. */
    public void detach(ShardKey key, String clusterUuid) {
        ShardRecord record = records.get(key);
        if (record != null && record.getClusterUuid().equals(clusterUuid)) {
            write(record.toBuilder().setClusterUuid("detached").build());
            LOG.warn("copy of an unknown index stays until an operator deletes it [{}]", directory(key));
        }
    }

    /** Writes the record from the memory if its file is damaged or missing. It counts as a {@link #write}. */
    void repairRecord(ShardKey key) {
        try {
            ChecksummedFile.read(directory(key).resolve(RECORD), ShardRecord.parser());
        } catch (IOException | SearchException damaged) {
            Optional.ofNullable(records.get(key)).ifPresent(record -> write(key, record));
        }
    }

    private void write(ShardKey key, ShardRecord record) {
        Path directory = directory(key);
        try {
            Files.createDirectories(directory);
            ChecksummedFile.write(directory.resolve(RECORD), record);
            records.put(key, record);
        } catch (IOException e) {
            throw DurableFiles.failure("shard record can not be written [" + directory + "]", e);
        }
    }

    /** Deletes the shard. If a crash leaves files behind, they have no record and are not taken for a shard. */
    public void delete(ShardKey key) {
        Path directory = directory(key);
        try {
            if (Files.deleteIfExists(directory.resolve(RECORD))) {
                DurableFiles.sync(directory);
            }
            records.remove(key);
            markers.remove(key);
            spares.remove(key);
            if (Files.exists(directory)) {
                Path doomed = directory.resolveSibling(key.number() + DELETED);
                DurableFiles.deleteTree(doomed);
                Files.move(directory, doomed, StandardCopyOption.ATOMIC_MOVE);
                DurableFiles.deleteTree(doomed);
            }
            if (list(indices.resolve(key.indexUuid())).isEmpty()) {
                Files.deleteIfExists(indices.resolve(key.indexUuid()));
            }
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "shard can not be deleted [" + directory + "]", e);
        }
    }

    /** Directory for the files of a replaced copy. They serve repairs until the new copy is proven. */
    public Path spare(ShardKey key) {
        return directory(key).resolve("spare");
    }

    /** Whether the shard has a {@link #spare} directory. Does not read the disk. */
    public boolean hasSpare(ShardKey key) {
        return spares.containsKey(key);
    }

    /** Deletes {@link #spare} if it passes the proof, and has got no further files meanwhile. */
    public void deleteSpare(ShardKey key, Predicate<Path> proof) {
        Integer before = spares.get(key);
        if (before != null && proof.test(spare(key))) {
            synchronized (spares) {
                if (spares.remove(key, before)) {
                    deleteUnused(spare(key));
                }
            }
        }
    }

    /** Links the files of the engine into {@link #spare}. */
    public void keepSpare(ShardKey key) {
        if (!Files.exists(engine(key))) {
            return;
        }
        synchronized (spares) {
            spares.merge(key, 1, Integer::sum);
            try (Stream<Path> files = Files.list(engine(key))) {
                DurableFiles.createDirectories(spare(key));
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    try {
                        Files.createLink(spare(key).resolve(file.getFileName()), file);
                    } catch (FileAlreadyExistsException | NoSuchFileException keptOrUnused) {
                        // An earlier call has linked the file, or an open engine has deleted it.
                    }
                }
                DurableFiles.sync(spare(key));
            } catch (IOException e) {
                throw DurableFiles.failure("spare files can not be kept [" + spare(key) + "]", e);
            }
        }
    }

    /** Makes room for a copy that starts from the repository. The record goes last, so a crash repeats this. */
    void discard(ShardKey key) {
        try {
            keepSpare(key);
            wipe(key);
            Files.deleteIfExists(directory(key).resolve(Salvage.RECORD));
            DurableFiles.sync(directory(key));
            Files.deleteIfExists(directory(key).resolve(RECORD));
            records.remove(key);
        } catch (IOException e) {
            throw DurableFiles.failure("copy can not be replaced [" + directory(key) + "]", e);
        }
    }

    /** Deletes the content of the shard. Its record stays. */
    void wipe(ShardKey key) {
        try {
            DurableFiles.deleteTree(translog(key));
            DurableFiles.deleteTree(engine(key));
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "shard can not be wiped [" + directory(key) + "]", e);
        }
    }

    /**
     * Moves the files of a corrupt copy aside, so that another copy can take its place. If that happens repeatedly, the
     * first and the last files are kept. {@link #deleteDamaged} deletes them.
     */
    void moveAside(ShardKey key) {
        Path aside = directory(key).resolve(DAMAGED);
        try {
            keepSpare(key);
            Files.createDirectories(aside);
            for (Path damaged : List.of(engine(key), translog(key))) {
                Path first = aside.resolve(damaged.getFileName());
                Path target = Files.exists(first) ? aside.resolve(damaged.getFileName() + ".last") : first;
                if (Files.exists(damaged)) {
                    DurableFiles.deleteTree(target);
                    Files.move(damaged, target, StandardCopyOption.ATOMIC_MOVE);
                }
            }
            DurableFiles.sync(aside);
            DurableFiles.sync(directory(key));
            Files.deleteIfExists(directory(key).resolve(Salvage.RECORD));
            Files.deleteIfExists(directory(key).resolve(RECORD));
            records.remove(key);
            markers.remove(key);
        } catch (IOException e) {
            throw new SearchException(ErrorCode.IO, "damaged files can not be moved [" + aside + "]", e);
        }
    }

    /** Deletes the files of a corrupt copy after another copy has replaced it. */
    void deleteDamaged(ShardKey key) {
        deleteUnused(directory(key).resolve(DAMAGED));
    }

    /** A failure is only logged. */
    public static void deleteUnused(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LOG.warn("unused files can not be removed [{}]", directory, e);
        }
    }

    /** Directory for received files, until the engine takes them. */
    public Path incoming(ShardKey key) {
        return directory(key).resolve("incoming");
    }

    /** Directory for the links to the files of a commit that the user reads, such as a split. */
    public Path heldCommit(ShardKey key, String user) {
        return directory(key).resolve(HELD + user);
    }

    /** Deletes the links that a crash has left. They would keep the space of old segments. */
    void deleteHeldCommits(ShardKey key) {
        for (Path held : list(directory(key))) {
            if (held.getFileName().toString().startsWith(HELD)) {
                deleteUnused(held);
            }
        }
    }
}
