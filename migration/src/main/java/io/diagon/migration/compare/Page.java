package io.diagon.migration.compare;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.JsonNode;

/** The result of a comparison, as one HTML page without scripts and other files, and as text. */
public final class Page {
    private static final int MAX_SHAPE_TEXT = 240;

    private final String oldUrl;
    private final String diagonUrl;
    private final List<ShapeResult> shapes;
    private final long ignored;
    private final long dropped;
    private final JsonNode oldIndices;
    private final JsonNode diagonIndices;

    /** The powers of ten at the ends of the axis of latencies, in microseconds. */
    private final int firstPower;

    private final int lastPower;

    Page(
            String oldUrl,
            String diagonUrl,
            List<ShapeResult> shapes,
            long ignored,
            long dropped,
            JsonNode oldIndices,
            JsonNode diagonIndices) {
        this.oldUrl = oldUrl;
        this.diagonUrl = diagonUrl;
        this.shapes = shapes;
        this.ignored = ignored;
        this.dropped = dropped;
        this.oldIndices = oldIndices;
        this.diagonIndices = diagonIndices;
        List<Histogram> all = measured()
                .flatMap(shape -> Stream.of(shape.oldLatency, shape.diagonLatency))
                .toList();
        firstPower = (int) Math.log10((double) Math.max(
                1,
                all.stream()
                        .mapToLong(each -> each.getValueAtPercentile(50))
                        .min()
                        .orElse(1000)));
        lastPower = 1
                + (int) Math.log10((double) Math.max(
                        1,
                        all.stream()
                                .mapToLong(each -> each.getValueAtPercentile(99))
                                .max()
                                .orElse(1000)));
    }

    private Stream<ShapeResult> measured() {
        return shapes.stream().filter(shape -> shape.oldLatency.getTotalCount() > 0);
    }

    private long count(Outcome.Verdict... verdicts) {
        return shapes.stream().mapToLong(shape -> shape.count(verdicts)).sum();
    }

    /** One sentence with all counts. */
    public String summary() {
        return ("%,d requests of %,d shapes: %,d equal, %,d different, %,d refused by Diagon, %,d failed in both. "
                        + "Not compared: %,d writes and other requests%s.")
                .formatted(
                        count(Outcome.Verdict.values()),
                        shapes.size(),
                        shapes.stream().mapToLong(ShapeResult::equal).sum(),
                        count(Outcome.Verdict.DIFFERENT),
                        count(Outcome.Verdict.REFUSED),
                        count(Outcome.Verdict.FAILED_IN_BOTH),
                        ignored,
                        dropped == 0 ? "" : ", and %,d reads that came too fast".formatted(dropped));
    }

    /** A line for each shape, and the example of each that is not equal. */
    public String text() {
        StringBuilder text = new StringBuilder(
                "   count    equal different  refused      old p50/p99 ms   Diagon p50/p99 ms  shape\n");
        for (ShapeResult shape : shapes.reversed()) {
            text.append("%8d %8d %9d %8d %19s %19s  %s\n"
                    .formatted(
                            shape.total(),
                            shape.equal(),
                            shape.count(Outcome.Verdict.DIFFERENT),
                            shape.count(Outcome.Verdict.REFUSED),
                            percentiles(shape.oldLatency),
                            percentiles(shape.diagonLatency),
                            shortened(shape.shape)));
            if (!shape.isEqual()) {
                text.append("         %s\n         %s\n".formatted(shape.worst.detail(), shape.example));
            }
        }
        return text + "\n" + summary();
    }

    /** Writes the HTML page in UTF-8, and overwrites an existing file. */
    public void write(Path file) throws IOException {
        Map<String, String> parts = Map.of(
                "old", escape(oldUrl),
                "diagon", escape(diagonUrl),
                "summary", summary(),
                "cards", cards(),
                "axis", axis(),
                "shapes", shapes.stream().map(this::row).collect(Collectors.joining()),
                "indices", indices());
        try (InputStream template = Objects.requireNonNull(Page.class.getResourceAsStream("page.html"))) {
            Files.writeString(
                    file,
                    Pattern.compile("\\{\\{(\\w+)}}")
                            .matcher(new String(template.readAllBytes(), StandardCharsets.UTF_8))
                            .replaceAll(place -> Matcher.quoteReplacement(parts.getOrDefault(place.group(1), ""))));
        }
    }

    private String cards() {
        long problems = shapes.stream().mapToLong(ShapeResult::problems).sum();
        double speed = Math.exp(measured()
                .mapToDouble(shape -> Math.log((double) shape.oldLatency.getValueAtPercentile(50)
                        / shape.diagonLatency.getValueAtPercentile(50)))
                .average()
                .orElse(Double.NaN));
        double disk = (double) sharedIndices()
                        .mapToLong(name -> bytes(diagonIndices, name))
                        .sum()
                / sharedIndices().mapToLong(name -> bytes(oldIndices, name)).sum();
        String card = "<div class=\"card %s\"><b>%s</b>%s</div>";
        return card.formatted(
                        problems == 0 ? "good" : "bad", "%,d".formatted(problems), "answers are different or refused")
                + card.formatted("", times(speed), "the speed of the old cluster, as the geometric mean of the shapes")
                + card.formatted("", times(disk), "the disk space of the old cluster, for the primaries");
    }

    private static String times(double ratio) {
        return Double.isFinite(ratio) ? "%.2f ×".formatted(ratio) : "–";
    }

    private String row(ShapeResult shape) {
        long scores = shape.count(Outcome.Verdict.EQUAL_BUT_SCORES);
        return """
                <tr><td><span class="verdict %s">%s</span></td>
                <td><details><summary><code>%s</code></summary><pre>%s</pre></details>%s</td>
                <td>%,d</td><td>%,d%s</td><td>%,d</td><td>%,d</td><td>%s</td><td>%s</td><td><div \
                class="plot">%s%s</div></td></tr>
                """.formatted(
                shape.problems() > 0 ? "bad" : shape.isEqual() ? "good" : "",
                shape.isEqual()
                        ? "equal"
                        : shape.worst.verdict().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                escape(shortened(shape.shape)),
                escape(shape.example),
                shape.isEqual() ? "" : "<p class=\"detail\">" + escape(shape.worst.detail()) + "</p>",
                shape.total(),
                shape.equal(),
                scores == 0 ? "" : "<small>%,d with other scores</small>".formatted(scores),
                shape.count(Outcome.Verdict.DIFFERENT),
                shape.count(Outcome.Verdict.REFUSED),
                percentiles(shape.oldLatency),
                percentiles(shape.diagonLatency),
                range("old", shape.oldLatency),
                range("diagon", shape.diagonLatency));
    }

    /** In percent of the axis. */
    private double place(long micros) {
        return 100 * (Math.log10((double) Math.max(1, micros)) - firstPower) / (lastPower - firstPower);
    }

    private String range(String side, Histogram latency) {
        double median = place(latency.getValueAtPercentile(50));
        return latency.getTotalCount() == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "<i class=\"%s\" style=\"left:%.1f%%;width:%.1f%%\"></i>",
                        side,
                        median,
                        place(latency.getValueAtPercentile(99)) - median);
    }

    private String axis() {
        return IntStream.rangeClosed(firstPower, lastPower)
                .mapToObj(power -> "<span>"
                        + (power < 3 ? Double.toString(1 / Math.pow(10, 3 - power)) : "1" + "0".repeat(power - 3))
                        + "</span>")
                .collect(Collectors.joining());
    }

    private Stream<String> sharedIndices() {
        return oldIndices.propertyNames().stream().filter(diagonIndices::has);
    }

    private static long bytes(JsonNode indices, String name) {
        return indices.path(name).at("/primaries/store/size_in_bytes").asLong(0);
    }

    private String indices() {
        long largest = sharedIndices()
                .mapToLong(name -> Math.max(bytes(oldIndices, name), bytes(diagonIndices, name)))
                .max()
                .orElse(0);
        return oldIndices.propertyNames().stream()
                .sorted(Comparator.comparingLong(name -> -bytes(oldIndices, name)))
                .map(name -> ("<tr><td><code>%s</code></td><td>%s</td><td>%s</td><td>%s</td><td><div class=\"bars\"><i "
                                + "class=\"old\" style=\"width:%d%%\"></i><i class=\"diagon\" "
                                + "style=\"width:%d%%\"></i></div></td></tr>\n")
                        .formatted(
                                escape(name),
                                size(bytes(oldIndices, name)),
                                diagonIndices.has(name) ? size(bytes(diagonIndices, name)) : "not there",
                                times(
                                        diagonIndices.has(name)
                                                ? (double) bytes(diagonIndices, name) / bytes(oldIndices, name)
                                                : Double.NaN),
                                Math.min(100, 100 * bytes(oldIndices, name) / Math.max(1, largest)),
                                100 * bytes(diagonIndices, name) / Math.max(1, largest)))
                .collect(Collectors.joining());
    }

    private static String size(long bytes) {
        int unit = bytes < 1000 ? 0 : (int) Math.log10((double) bytes) / 3;
        return unit == 0 ? bytes + " B" : "%.1f %cB".formatted(bytes / Math.pow(1000, unit), " kMGTPE".charAt(unit));
    }

    private static String percentiles(Histogram latency) {
        return latency.getTotalCount() == 0
                ? "-"
                : "%.1f / %.1f"
                        .formatted(latency.getValueAtPercentile(50) / 1e3, latency.getValueAtPercentile(99) / 1e3);
    }

    private static String shortened(String shape) {
        return shape.length() > MAX_SHAPE_TEXT ? shape.substring(0, MAX_SHAPE_TEXT) + "…" : shape;
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
