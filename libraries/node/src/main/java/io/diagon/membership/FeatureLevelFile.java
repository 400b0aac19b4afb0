package io.diagon.membership;

import io.diagon.cluster.FeatureLevels;
import io.diagon.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The empty file {@code feature-level-N} in the directory of a master or a data node. It is durable before the node
 * writes anything of that level. So an older version stops before it changes a file, also while no master answers.
 * Thread-safe.
 */
public final class FeatureLevelFile {
    private static final String PREFIX = "feature-level-";

    private final Path directory;
    private int level;

    /**
     * Changes nothing. The directory need not exist yet.
     *
     * @throws SearchException UNSUPPORTED_FORMAT if this version does not support its level
     */
    public FeatureLevelFile(Path directory) {
        this.directory = directory;
        this.level = Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.matches(PREFIX + "\\d{1,9}"))
                .mapToInt(name -> Integer.parseInt(name.substring(PREFIX.length())))
                .max()
                .orElse(0);
        requireSupported();
    }

    /** A running master may get a level from its leader that it does not support. */
    public synchronized void requireSupported() {
        FeatureLevels.requireSupported(level, "the directory [" + directory + "]");
    }

    /** Does nothing unless the level is higher than the recorded one. */
    public synchronized void raise(int next) throws IOException {
        if (next <= level) {
            return;
        }
        Files.write(directory.resolve(PREFIX + next), new byte[0]);
        DurableFiles.sync(directory);
        Files.deleteIfExists(directory.resolve(PREFIX + level));
        level = next;
    }
}
