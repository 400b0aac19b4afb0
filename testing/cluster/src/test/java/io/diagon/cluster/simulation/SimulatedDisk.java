package io.diagon.cluster.simulation;

import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.datanode.storage.translog.LogFile;
import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The real directory of a data node. The syncs of its translogs take time and may fail, and a loss of power undoes the
 * writes since. All other files are durable at once; the data node's {@code PowerLossTest} covers them.
 */
final class SimulatedDisk {
    final Path root;
    boolean isFull;
    boolean failsNextSync;
    /** A retained log gives way to a full disk, and starts again after a failure. */
    boolean mayLackHistory;

    private final Scheduler time = Scheduler.current();
    /** The content at the last sync, of the files that were written since. */
    private final Map<Path, byte[]> synced = new TreeMap<>();

    SimulatedDisk(Path root) {
        this.root = root;
    }

    byte[] durableContent(Path file) throws IOException {
        return synced.containsKey(file) ? synced.get(file) : Files.readAllBytes(file);
    }

    void losePower() {
        synced.forEach((file, content) -> Unchecked.call(() -> Files.exists(file) ? Files.write(file, content) : file));
        synced.clear();
    }

    /** Deletes a directory, and with it the writes to its files that a loss of power would undo. */
    void delete(Path directory) throws IOException {
        DurableFiles.deleteTree(Files.createDirectories(directory));
        synced.keySet().removeIf(file -> file.startsWith(directory));
    }

    LogFile open(Path path) throws IOException {
        if (!Files.exists(path)) {
            synced.keySet().removeIf(Predicate.not(Files::exists));
        }
        LogFile file = LogFile.open(path);
        SimulatedProcess.current().own(file);
        return new LogFile() {
            private int changes;

            private void change() throws IOException {
                changes++;
                synced.put(path, durableContent(path));
            }

            @Override
            public void write(long position, byte[] bytes, int length) throws IOException {
                change();
                file.write(position, bytes, length);
            }

            @Override
            public void truncate(long length) throws IOException {
                change();
                file.truncate(length);
            }

            @Override
            public void sync() throws IOException {
                int covered = changes;
                byte[] content = Files.readAllBytes(path);
                time.sleep(time.draw(time.chance(30) ? 500 : 10));
                if (failsNextSync) {
                    failsNextSync = false;
                    mayLackHistory |= path.getParent().endsWith("retained");
                    throw new IOException("Input/output error");
                }
                synced.compute(path, (_, _) -> covered == changes ? null : content);
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }
}
