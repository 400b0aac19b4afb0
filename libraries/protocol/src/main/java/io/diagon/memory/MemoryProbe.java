package io.diagon.memory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Reads the memory figures that Linux reports in files: the limit and working set of the container, and the memory
 * areas that the process has mapped. A figure that is not available is empty. Thread-safe.
 */
public final class MemoryProbe {
    /** cgroup v1 reports a number near 2^63 if there is no limit. */
    private static final long UNLIMITED = Long.MAX_VALUE / 2;
    /** The kernel lists all areas to count them, and blocks mmap calls of the process meanwhile. */
    private static final long AREAS_CACHE_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int CHUNK_BYTES = 64 << 10;
    /** More than the longest number with its line end. */
    private static final int NUMBER_BYTES = 64;

    private final Path memoryUsed;
    private final Path memoryLimit;
    private final Path memoryStat;
    private final String inactiveFile;
    private final Path maps;
    private final Path maxMapCount;
    private OptionalLong memoryMaps = OptionalLong.empty();
    private long countedNanos;

    /**
     * @param cgroup the mount point of the control groups, of version 1 or 2
     * @param proc the mount point of the process file system
     */
    public MemoryProbe(Path cgroup, Path proc) {
        boolean v2 = Files.exists(cgroup.resolve("memory.current"));
        Path v1 = cgroup.resolve("memory");
        this.memoryUsed = v2 ? cgroup.resolve("memory.current") : v1.resolve("memory.usage_in_bytes");
        this.memoryLimit = v2 ? cgroup.resolve("memory.max") : v1.resolve("memory.limit_in_bytes");
        this.memoryStat = v2 ? cgroup.resolve("memory.stat") : v1.resolve("memory.stat");
        this.inactiveFile = v2 ? "inactive_file" : "total_inactive_file";
        this.maps = proc.resolve("self/maps");
        this.maxMapCount = proc.resolve("sys/vm/max_map_count");
    }

    /** The resident memory of this process. */
    public static OptionalLong residentBytes() {
        OptionalLong kibibytes = readNumber(Path.of("/proc/self/status"), "VmRSS");
        return kibibytes.isEmpty() ? kibibytes : OptionalLong.of(kibibytes.getAsLong() * 1024);
    }

    /** The resident memory of a process without its mapped files; 0 if it has ended. */
    public static long anonymousBytes(long pid) {
        return readNumber(Path.of("/proc/" + pid + "/status"), "RssAnon").orElse(0) * 1024;
    }

    /** The memory of the container without inactive file pages, which the kernel reclaims first. */
    public OptionalLong workingSetBytes() {
        OptionalLong used = readNumber(memoryUsed);
        return used.isEmpty()
                ? used
                : OptionalLong.of(Math.max(
                        0,
                        used.getAsLong() - readNumber(memoryStat, inactiveFile).orElse(0)));
    }

    /** Of the container; empty if it has none. */
    public OptionalLong limitBytes() {
        OptionalLong bytes = readNumber(memoryLimit);
        return bytes.isPresent() && bytes.getAsLong() < UNLIMITED ? bytes : OptionalLong.empty();
    }

    /** The number of mapped memory areas. An engine that maps its files may reach {@link #maxMemoryMaps}. */
    public synchronized OptionalLong memoryMaps() {
        long now = System.nanoTime();
        if (memoryMaps.isEmpty() || now - countedNanos > AREAS_CACHE_NANOS) {
            memoryMaps = countLines(maps);
            countedNanos = now;
        }
        return memoryMaps;
    }

    /** The limit of the kernel, {@code vm.max_map_count}. */
    public OptionalLong maxMemoryMaps() {
        return readNumber(maxMapCount);
    }

    private static OptionalLong countLines(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] chunk = new byte[CHUNK_BYTES];
            long lines = 0;
            for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                for (int i = 0; i < read; i++) {
                    lines += chunk[i] == '\n' ? 1 : 0;
                }
            }
            return OptionalLong.of(lines);
        } catch (IOException notLinux) {
            return OptionalLong.empty();
        }
    }

    /** The only number in the file; empty if the file does not exist or has a word such as {@code max}. */
    static OptionalLong readNumber(Path file) {
        // A single read: files in /proc/sys return nothing when they are read from the middle of the number.
        try (InputStream in = Files.newInputStream(file)) {
            byte[] text = new byte[NUMBER_BYTES];
            int length = in.read(text);
            return length < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(Long.parseLong(new String(text, 0, length, StandardCharsets.US_ASCII).trim()));
        } catch (IOException | NumberFormatException absent) {
            return OptionalLong.empty();
        }
    }

    /** The number in the line that starts with the name. */
    private static OptionalLong readNumber(Path file, String name) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(name) && !Character.isLetterOrDigit(line.charAt(name.length())))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst();
        } catch (IOException | NumberFormatException | StringIndexOutOfBoundsException absent) {
            return OptionalLong.empty();
        }
    }
}
