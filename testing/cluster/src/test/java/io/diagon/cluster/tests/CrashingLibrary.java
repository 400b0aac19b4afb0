package io.diagon.cluster.tests;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compiles a library that replaces one of the engine's libraries and crashes data nodes on purpose. */
final class CrashingLibrary {
    private CrashingLibrary() {}

    /**
     * Returns the library for {@code LD_PRELOAD}. Skips the test if there is no gcc.
     *
     * @param replaced the original library, which the source calls if it does not crash
     */
    static Path compile(Path directory, String source, String replaced) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("crash.c"), source);
        Path library = directory.resolve("crash.so");
        int status;
        try {
            status = new ProcessBuilder(
                            "gcc",
                            "-shared",
                            "-fPIC",
                            "-o",
                            library.toString(),
                            file.toString(),
                            "-Wl,--no-as-needed",
                            "-l:" + replaced)
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException noCompiler) {
            status = -1;
        }
        assumeTrue(status == 0, "crashing on purpose needs gcc");
        return library;
    }
}
