package io.diagon.benchmarks.rest;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Writes results as Markdown tables. The row in which Diagon does worst is the first.
 *
 * @param baseline the name of the other side
 */
record Tables(String baseline) {
    String figures(List<Figure> figures) {
        return "| | " + baseline + " | Diagon | Ratio |\n|---|---:|---:|---:|\n"
                + figures.stream()
                        .sorted(Comparator.comparingDouble(Figure::ratio))
                        .map(each -> String.format(
                                Locale.ROOT,
                                "| %s | %,.1f | %,.1f | %.2f |\n",
                                each.name(),
                                each.baseline(),
                                each.diagon(),
                                each.ratio()))
                        .collect(Collectors.joining());
    }

    String classes(List<ClassResult> results) {
        return "| Class | Different requests | " + baseline
                + ", a second | CPU µs | p99 ms | Diagon, a second | CPU µs | p99 ms | Ratio | Ratio of CPU |\n"
                + "|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|\n"
                + results.stream()
                        .sorted(Comparator.comparingDouble(ClassResult::rateRatio))
                        .map(each -> String.format(
                                Locale.ROOT,
                                "| %s | %,d | %s | %s | %.2f | %.2f |\n",
                                each.name(),
                                each.variants(),
                                cells(each.total().baseline()),
                                cells(each.total().diagon()),
                                each.rateRatio(),
                                each.cpuRatio()))
                        .collect(Collectors.joining());
    }

    private static String cells(Turn turn) {
        return String.format(
                Locale.ROOT, "%,.0f | %,.0f | %s", turn.perSecond(), turn.cpuMicros(), turn.percentile(99));
    }
}
