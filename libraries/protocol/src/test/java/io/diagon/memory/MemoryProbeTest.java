package io.diagon.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryProbeTest {
    private static final Path PID_MAX = Path.of("/proc/sys/kernel/pid_max");
    /** The kernel accepts no smaller value. */
    private static final long SMALLEST_PID_MAX = 301;

    @TempDir
    Path directory;

    private MemoryProbe probe() {
        return new MemoryProbe(directory, directory);
    }

    @Test
    void workingSetExcludesInactiveFilePages() throws IOException {
        Files.writeString(directory.resolve("memory.current"), "1000\n");
        Files.writeString(directory.resolve("memory.max"), "4000\n");
        Files.writeString(directory.resolve("memory.stat"), "anon 500\ninactive_file 300\nactive_file 200\n");
        assertThat(probe().workingSetBytes()).isEqualTo(OptionalLong.of(700));
        assertThat(probe().limitBytes()).isEqualTo(OptionalLong.of(4000));
    }

    @Test
    void readsCgroupVersion1() throws IOException {
        Path memory = Files.createDirectory(directory.resolve("memory"));
        Files.writeString(memory.resolve("memory.usage_in_bytes"), "1000\n");
        Files.writeString(memory.resolve("memory.limit_in_bytes"), "9223372036854771712\n");
        Files.writeString(memory.resolve("memory.stat"), "inactive_file 7\ntotal_inactive_file 300\n");
        assertThat(probe().workingSetBytes()).isEqualTo(OptionalLong.of(700));
        assertThat(probe().limitBytes()).as("no limit").isEmpty();
    }

    @Test
    void missingFilesGiveNoValues() {
        assertThat(probe().workingSetBytes()).isEmpty();
        assertThat(probe().limitBytes()).isEmpty();
    }

    @Test
    void readsAllDigitsOfAKernelParameter() {
        assumeTrue(Files.isReadable(PID_MAX), "no " + PID_MAX);
        assertThat(MemoryProbe.readNumber(PID_MAX).orElseThrow()).isGreaterThanOrEqualTo(SMALLEST_PID_MAX);
    }

    @Test
    void aFileWithoutANumberGivesNoValue() throws IOException {
        assertThat(MemoryProbe.readNumber(Files.writeString(directory.resolve("max"), "max\n")))
                .isEmpty();
        assertThat(MemoryProbe.readNumber(directory.resolve("absent"))).isEmpty();
        assertThat(MemoryProbe.readNumber(Files.writeString(directory.resolve("empty"), "")))
                .isEmpty();
    }
}
