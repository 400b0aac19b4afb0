package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The values files of the chart, and the files that are generated from it. */
final class ChartFiles {
    static final Path GOLDEN = Path.of("src/test/resources/golden").toAbsolutePath();

    private ChartFiles() {}

    /** All values files but values.yaml. */
    static List<Path> valuesFiles() {
        return Stream.of(Repository.files(Repository.CHART, ""), Repository.files(Repository.CHART.resolve("ci"), ""))
                .flatMap(List::stream)
                .filter(file -> file.getFileName().toString().matches("(.*-values|values-.*)\\.yaml"))
                .sorted()
                .toList();
    }

    static String nameOf(Path valuesFile) {
        return valuesFile.getFileName().toString().replace(".yaml", "").replaceAll("^values-|-values$", "");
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
        assertThat(Files.exists(file) ? Repository.read(file) : "")
                .as("%s differs from the chart; to generate it: mvn -pl testing/chart test -Dchart.write=true", file)
                .isEqualTo(expected);
    }
}
