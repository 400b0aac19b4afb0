package io.diagon.datanode.storage.translog;

import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The files of a log that was just created or recovered.
 *
 * @param isCheckpointDurable false: the checkpoint has to be written and synced before an operation is acknowledged
 */
record OpenedLog(LogFile checkpointFile, GenerationList generations, LogFile current, boolean isCheckpointDurable) {
    private static final int REWRITE_BYTES = 64 * 1024;

    static OpenedLog create(Path directory, LogFile.Opener opener) throws IOException {
        LogFile current = begin(directory, opener, 1);
        // The checkpoint gets its name when its content is durable: after a loss of power, a checkpoint without
        // content would be a damaged log, and not a new one.
        Path complete = directory.resolve(Checkpoint.FILE_NAME);
        Path fresh = directory.resolve(Checkpoint.FILE_NAME + ".new");
        try (LogFile file = opener.open(fresh)) {
            file.write(0, new Checkpoint(1, 1, RecordFormat.HEADER_BYTES).encode(), Checkpoint.BYTES);
            file.sync();
        }
        Files.move(fresh, complete, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(directory);
        LogFile checkpointFile = opener.open(complete);
        return new OpenedLog(checkpointFile, new GenerationList(directory, 1), current, true);
    }

    static OpenedLog recover(Path directory, LogFile.Opener opener, Checkpoint checkpoint) throws IOException {
        GenerationList generations = GenerationList.read(directory, checkpoint);
        Generation newest = generations.current();
        LogFile current = opener.open(newest.path());
        LogFile checkpointFile = opener.open(directory.resolve(Checkpoint.FILE_NAME));
        long later = newest.number() + 1;
        if (Files.exists(Generation.path(directory, later))) {
            // A roll or a truncation was interrupted. The checkpoint on the disk may still name later generations.
            checkpointFile.write(0, checkpoint.encode(), Checkpoint.BYTES);
            checkpointFile.sync();
            while (Files.deleteIfExists(Generation.path(directory, later))) {
                later++;
            }
        }
        if (newest.bytes() == checkpoint.syncedPosition() && newest.bytes() == Files.size(newest.path())) {
            return new OpenedLog(checkpointFile, generations, current, false); // all operations are durable
        }
        current.truncate(newest.bytes());
        writeAgain(current, newest, checkpoint.syncedPosition());
        current.sync();
        byte[] bytes = new Checkpoint(generations.oldest(), newest.number(), newest.bytes()).encode();
        checkpointFile.write(0, bytes, bytes.length);
        checkpointFile.sync();
        DurableFiles.sync(directory);
        return new OpenedLog(checkpointFile, generations, current, true);
    }

    /**
     * Writes the end of the log again that was never synced for certain. It can be read, but need not be on the disk:
     * the process may have been killed before the sync, and after a failed sync the system treats pages as clean that
     * it could not write.
     */
    private static void writeAgain(LogFile file, Generation newest, long from) throws IOException {
        try (InputStream input = Files.newInputStream(newest.path())) {
            input.skipNBytes(from);
            for (long position = from; position < newest.bytes(); position += REWRITE_BYTES) {
                int length = (int) Math.min(REWRITE_BYTES, newest.bytes() - position);
                file.write(position, input.readNBytes(length), length);
            }
        }
    }

    static LogFile begin(Path directory, LogFile.Opener opener, long generation) throws IOException {
        Path path = Generation.path(directory, generation);
        Files.deleteIfExists(path);
        LogFile file = opener.open(path);
        file.write(0, RecordFormat.header(generation), RecordFormat.HEADER_BYTES);
        file.sync();
        DurableFiles.sync(directory);
        return file;
    }
}
