package io.diagon.testing;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Programs that tests need and the build does not, such as OpenSearch, Prometheus, MinIO and Chromium. */
public final class Tools {
    private Tools() {}

    /**
     * Skips the test if a tool is missing.
     *
     * @throws AssertionError instead, with {@code CI=true} and in {@code make test-full}, where a skipped test would go
     *     unnoticed
     */
    public static void require(String name, boolean isPresent) {
        if (isPresent) {
            return;
        }
        if ("true".equals(System.getenv("CI")) || Suite.isFull()) {
            throw new AssertionError("this test needs a tool that is missing [" + name + "]");
        }
        abort("skipped: a tool is missing [" + name + "]");
    }

    /** Like {@link #require}, for programs on the {@code PATH}. */
    public static void requirePrograms(String... programs) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        for (String program : programs) {
            require(
                    program,
                    Stream.of(path.split(":")).anyMatch(folder -> Files.isExecutable(Path.of(folder, program))));
        }
    }

    /**
     * Runs a program to its end and returns its output. Its errors go to those of this process.
     *
     * @throws IllegalStateException if its exit code is not 0
     */
    public static String run(Map<String, String> environment, List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(command + " failed with " + process.exitValue() + ": " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
