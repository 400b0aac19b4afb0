package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import io.diagon.testing.UnreliableS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** A run of {@code bin/diagon migrate}. */
record MigrateProcess(Process process, Path log) implements AutoCloseable {
    /** @param directory is its home, so it has the state */
    static MigrateProcess start(Path directory, Object... words) throws IOException {
        Path log = Files.createTempFile(directory, "migrate", ".log");
        ProcessBuilder builder = new ProcessBuilder(
                        Repository.ROOT.resolve("bin/diagon").toString(), "migrate")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Stream.of(words).map(Object::toString).forEach(builder.command()::add);
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        builder.environment().putAll(UnreliableS3.environment());
        return new MigrateProcess(builder.start(), log);
    }

    /** Returns the output. */
    static String run(int status, Path directory, Object... words) throws Exception {
        try (MigrateProcess run = start(directory, words)) {
            return run.await(status);
        }
    }

    String output() {
        return Repository.read(log);
    }

    String await(int status) throws InterruptedException {
        assertThat(process.waitFor(Duration.ofMinutes(5))).as(this::output).isTrue();
        assertThat(process.exitValue()).as(this::output).isEqualTo(status);
        return output();
    }

    /** As {@code kill -9}. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
