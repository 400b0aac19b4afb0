package io.diagon.benchmarks.engine;

import io.diagon.testing.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An index that is built once and reused until its documents or the engine change. */
final class BuiltIndex {
    private BuiltIndex() {}

    /** Builds the index in an empty directory. Returns documents per second of CPU time. */
    @FunctionalInterface
    interface Builder {
        double build(Path path) throws IOException;
    }

    /**
     * @param identity of the documents and of the engine
     * @return documents per second when the index was built
     */
    static double in(Path path, String identity, Builder builder) throws IOException {
        Path mark = path.resolveSibling(path.getFileName() + ".built");
        if (Files.exists(mark)) {
            List<String> lines = Files.readAllLines(mark);
            if (lines.getFirst().equals(identity)) {
                return Double.parseDouble(lines.getLast());
            }
            Files.delete(mark);
        }
        Directories.remove(path);
        double rate = builder.build(path);
        Files.write(mark, List.of(identity, Double.toString(rate)));
        return rate;
    }
}
