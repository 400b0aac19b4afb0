package io.diagon.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import io.diagon.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the requests of one test whose responses differ. */
final class DifferenceReport {
    private static final int PRINTED_CHARACTERS = 4_000;

    private final List<String> differences = new ArrayList<>();

    void add(String description) {
        differences.add(description);
    }

    /** @param difference null if there is none */
    void add(@Nullable String difference, BothServers.Answers answers) {
        if (difference != null) {
            add("%s: %s%n  OpenSearch %s%n  Diagon     %s"
                    .formatted(
                            difference,
                            answers.request(),
                            answers.theirs().text(),
                            answers.ours().text()));
        }
    }

    /** Writes all differences to a file, and fails with the first one. */
    void verify(String name) {
        Path file = Repository.ROOT.resolve("testing/comparison/target/" + name + ".differences");
        try {
            Files.write(file, differences);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(differences.size())
                .as(() -> ("differences with the seed %d, in %s. The first is %." + PRINTED_CHARACTERS + "s")
                        .formatted(Suite.seed(), file, differences.getFirst()))
                .isZero();
    }
}
