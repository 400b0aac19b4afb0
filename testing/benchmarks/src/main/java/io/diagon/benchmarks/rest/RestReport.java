package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.cluster.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints the results as Markdown. With ratios above 1, Diagon is better. */
final class RestReport {
    private final StringBuilder text = new StringBuilder();
    private final List<Double> ratios = new ArrayList<>();
    private final List<String> slower = new ArrayList<>();
    private final String baseline;

    /** @param baseline the name of the other side */
    RestReport(String baseline) {
        this.baseline = baseline;
    }

    void line(String line) {
        System.out.println(line);
        text.append(line).append('\n');
    }

    void indexing(int documents, Sides<Indexing.Cost> costs, Sides<ProcessUsage> usage) {
        Indexing.Cost theirs = costs.baseline();
        Indexing.Cost ours = costs.diagon();
        compared();
        more("documents indexed a second", documents / theirs.seconds(), documents / ours.seconds());
        more("documents a second of CPU time, merged", documents / theirs.cpuSeconds(), documents / ours.cpuSeconds());
        less("seconds of the merge into one segment", theirs.mergeSeconds(), ours.mergeSeconds());
        less("MB on the disk", theirs.megabytes(), ours.megabytes());
        less("MB of memory after the searches", (double) usage.baseline().residentMegabytes(), (double)
                usage.diagon().residentMegabytes());
    }

    private void compared() {
        line("\n| | " + baseline + " | Diagon | ratio |\n|---|---:|---:|---:|");
    }

    private void more(String what, double theirs, double ours) {
        line(String.format(Locale.ROOT, "| %s | %,.1f | %,.1f | %.2f |", what, theirs, ours, ours / theirs));
    }

    private void less(String what, double theirs, double ours) {
        line(String.format(Locale.ROOT, "| %s | %,.1f | %,.1f | %.2f |", what, theirs, ours, theirs / ours));
    }

    /** Begins a table. */
    void classes(int connections) {
        ratios.clear();
        slower.clear();
        line("\n" + connections + (connections == 1 ? " connection" : " connections")
                + ", requests a second and microseconds of CPU a request:\n");
        line("| class | " + baseline + " | CPU | Diagon | CPU | ratio | of CPU |");
        line("|---|---:|---:|---:|---:|---:|---:|");
    }

    void throughput(String name, Sides<Throughput.Figures> figures) {
        Throughput.Figures theirs = figures.baseline();
        Throughput.Figures ours = figures.diagon();
        double ratio = ours.perSecond() / theirs.perSecond();
        ratios.add(ratio);
        if (ratio < 1) {
            slower.add(String.format(Locale.ROOT, "%s (%.2f)", name, ratio));
        }
        line(String.format(
                Locale.ROOT,
                "| %s | %,.0f | %.0f | %,.0f | %.0f | %.2f | %.2f |",
                name,
                theirs.perSecond(),
                theirs.cpuMicros(),
                ours.perSecond(),
                ours.cpuMicros(),
                ratio,
                theirs.cpuMicros() / ours.cpuMicros()));
    }

    /** Ends a table. */
    void mean() {
        double mean = Math.exp(ratios.stream().mapToDouble(Math::log).average().orElseThrow());
        line(String.format(Locale.ROOT, "\nThe geometric mean of the ratios is %.2f. ", mean)
                + (slower.isEmpty()
                        ? "Nothing is slower than with " + baseline + "."
                        : "Slower than with " + baseline + ": " + String.join(", ", slower) + "."));
    }

    void write(Path file) throws IOException {
        Files.writeString(file, text);
    }
}
