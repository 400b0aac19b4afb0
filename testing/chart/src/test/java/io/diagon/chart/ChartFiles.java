package io.diagon.chart;

import io.diagon.testing.Repository;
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
}
