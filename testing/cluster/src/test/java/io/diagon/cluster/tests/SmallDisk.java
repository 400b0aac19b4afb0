package io.diagon.cluster.tests;

import io.diagon.testing.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A small file system in memory that can be filled. Needs root. */
final class SmallDisk implements AutoCloseable {
    private final Path directory;

    private SmallDisk(Path directory) {
        this.directory = directory;
    }

    static boolean mayMount() throws Exception {
        Path probe = Files.createTempDirectory("diagon-mount");
        try {
            if (run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", probe.toString()) != 0) {
                return false;
            }
            return run("umount", probe.toString()) == 0;
        } finally {
            Files.delete(probe);
        }
    }

    static SmallDisk mount(Path directory, int megabytes) throws Exception {
        Files.createDirectories(directory);
        if (run("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "tmpfs", directory.toString()) != 0) {
            throw new IOException("can not mount " + directory);
        }
        return new SmallDisk(directory);
    }

    /** Fills the disk up to the given number of free bytes. */
    void fill(long left) throws IOException {
        byte[] block = new byte[4096];
        try (RandomAccessFile file = new RandomAccessFile(filler().toFile(), "rw")) {
            file.seek(file.length());
            while (directory.toFile().getUsableSpace() > left) {
                file.write(block);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    /** Fills the disk again with what was freed meanwhile. */
    void fillQuietly() {
        try {
            fill(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }

    @Override
    public void close() {
        Tools.run(Map.of(), List.of("umount", "-l", directory.toString()));
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}
