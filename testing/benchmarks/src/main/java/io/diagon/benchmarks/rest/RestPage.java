package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.rest.RequestClass.Group;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes the results of {@link RestBenchmark} as one Markdown page, with the losses first. */
final class RestPage {
    private final RestOptions options;
    private final RestResults results;
    private final Tables tables;

    RestPage(RestOptions options, RestResults results) {
        this.options = options;
        this.results = results;
        this.tables = new Tables(options.baselineName());
    }

    /** @param machine a sentence with the commit and the machine */
    String text(String machine) {
        StringBuilder page = new StringBuilder(String.format(
                Locale.ROOT,
                """
                # Diagon beside %s, over HTTP

                `%s` wrote this page. %s

                With a ratio above 1, Diagon is better. The figures hold for %,d generated documents in one segment a \
                shard, which fit into memory. They
                say nothing about larger indices, or about searches during writes. See the [method](#method), \
                and the [figures of each turn](%s).

                ## Losses

                %s
                ## Summary

                %s
                ## Indexing and size

                %s""",
                options.baselineName(),
                options.command(),
                machine,
                options.documents(),
                options.rawFile().getFileName(),
                losses(),
                summary(),
                tables.figures(results.resources())));
        for (Group group : Group.values()) {
            if (!results.of(group).isEmpty()) {
                page.append("\n## ").append(group.title()).append("\n\n");
                if (group == Group.FEW_VARIANTS) {
                    page.append("These classes have few different requests by nature: "
                                    + "there is only one way to ask for all documents.\n")
                            .append("Caches and stored totals help here, so the summary leaves them out.\n\n");
                }
                page.append(tables.classes(results.of(group)));
            }
        }
        return page.append(method()).toString();
    }

    private String losses() {
        List<Figure> losses = results.losses();
        int compared = results.checks().stream()
                .mapToInt(check -> check.checked().requests().size())
                .sum();
        String differences = results.checks().stream()
                .filter(check -> !check.differences().isEmpty())
                .map(check -> "- %s: %d of %d%s\n"
                        .formatted(
                                check.checked().name(),
                                check.differences().size(),
                                check.checked().requests().size(),
                                check.isComparable() ? "" : ", so the class is not measured"))
                .collect(Collectors.joining());
        return (losses.isEmpty() ? "Diagon is worse in no figure of this run.\n" : tables.figures(losses))
                + String.format(Locale.ROOT, "\nThe answers to %,d requests were compared. ", compared)
                + (differences.isEmpty() ? "All are equal.\n" : "These differ:\n\n" + differences);
    }

    private String summary() {
        StringBuilder table = new StringBuilder("""
            Geometric means of the ratios. The range of the rounds shows the noise of the machine.

            | | Classes | Requests a second | Range of the rounds | Range of the classes | CPU a request |
            |---|---:|---:|---:|---:|---:|
            """);
        for (Group group : Group.values()) {
            List<ClassResult> classes = results.of(group);
            if (group != Group.FEW_VARIANTS && !classes.isEmpty()) {
                table.append(String.format(
                        Locale.ROOT,
                        "| %s | %d | %.2f | %s | %s | %.2f |\n",
                        group.title(),
                        classes.size(),
                        mean(classes, ClassResult::rateRatio),
                        range(IntStream.range(0, options.rounds())
                                .mapToDouble(round ->
                                        mean(classes, each -> each.round(round).rateRatio()))
                                .summaryStatistics()),
                        range(classes.stream()
                                .mapToDouble(ClassResult::rateRatio)
                                .summaryStatistics()),
                        mean(classes, ClassResult::cpuRatio)));
            }
        }
        return table.toString();
    }

    private static double mean(List<ClassResult> classes, ToDoubleFunction<ClassResult> ratio) {
        return Math.exp(
                classes.stream().mapToDouble(ratio).map(Math::log).average().orElseThrow());
    }

    private static String range(DoubleSummaryStatistics values) {
        return String.format(Locale.ROOT, "%.2f to %.2f", values.getMin(), values.getMax());
    }

    private String method() {
        return String.format(
                Locale.ROOT,
                """

                ## Method

                - **Sides.** %s
                  Both sides and the client share the machine. The request cache is off; other caches are on.
                - **Documents.** The index `texts` has %,d documents with 50 to 150 words by Zipf's law, a title, \
                three keywords, a date and a number. The index
                  `orders` has a quarter as many, with a place and nested items. Shards of each index: %d, \
                without replicas. Four clients send bulk requests of
                  1,000 documents. The orders come first and warm the JVMs up; \
                the figures of indexing are those of the texts.
                - **Requests.** A frequent word is in 6 to 50 %% of the texts, a middling word in 0.2 to 1.5 %%. \
                "A quarter" aggregates the texts with one of two
                  frequent words. The fields `few`, `some` and `many` have 10, 1,000 and 100,000 values.
                - **Answers first.** Both sides get every request once. Totals, hits, scores, sources, \
                buckets and values must be equal; percentiles and
                  cardinalities within 5 %%. A class in which more than 1 %% of the answers differ is not measured.
                - **Rounds.** In a round, each side has a turn of %d ms with each class, \
                and the side that begins alternates. Rounds of warm-up after the
                  comparison: %d. Measured rounds: %d. Connections: %d; each sends its next request when it has the \
                last response.
                - **Figures.** CPU is the time of all processes of a side. A latency includes the wait behind the \
                other connections. A 99th percentile needs 1,000
                  samples; with fewer, the table has a dash.
                """,
                options.sides(),
                options.documents(),
                options.shards(),
                options.turn().toMillis(),
                options.warmUp(),
                options.rounds(),
                options.connections());
    }
}
