package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of the repository that are tested. */
final class Repository {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final Path CHART = ROOT.resolve("helm/diagon");
    static final Path GOLDEN = Path.of("src/test/resources/golden").toAbsolutePath();

    private Repository() {}

    /** All values files but values.yaml. */
    static List<Path> valuesFiles() {
        return Stream.of(list(CHART), list(CHART.resolve("ci")))
                .flatMap(List::stream)
                .filter(file -> file.getFileName().toString().matches("(.*-values|values-.*)\\.yaml"))
                .sorted()
                .toList();
    }

    static String nameOf(Path valuesFile) {
        return valuesFile.getFileName().toString().replace(".yaml", "").replaceAll("^values-|-values$", "");
    }

    static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Compares a generated file with the one in the repository, or writes it with {@code -Dchart.write=true}. */
    static void checkGenerated(Path file, String expected) {
        if (Boolean.getBoolean("chart.write")) {
            try {
                Files.createDirectories(file.getParent());
                Files.writeString(file, expected);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            return;
        }
        assertThat(Files.exists(file) ? read(file) : "")
                .as("%s differs from the chart; to generate it: mvn -pl testing/chart test -Dchart.write=true", file)
                .isEqualTo(expected);
    }
}
