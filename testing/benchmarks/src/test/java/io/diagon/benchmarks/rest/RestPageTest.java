package io.diagon.benchmarks.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.benchmarks.rest.RequestClass.Group;
import io.diagon.benchmarks.rest.RequestClass.Request;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class RestPageTest {
    private final RestResults results = new RestResults(
            List.of(Figure.lessIsBetter("MB on disk", 100, 125)),
            List.of(
                    check(Group.SEARCHES, "fast", 0),
                    check(Group.SEARCHES, "slow", 1),
                    check(Group.SEARCHES, "wrong", 2),
                    check(Group.AGGREGATIONS, "terms", 0),
                    check(Group.FEW_VARIANTS, "all", 0)),
            List.of(
                    result("fast", 1_000, 8_000),
                    result("slow", 2_000, 1_000),
                    result("terms", 999, 2_997),
                    result("all", 10, 1_000)));
    private final String page = new RestPage(RestOptions.parse("rounds=1"), results).text("Commit abc.");

    @Test
    void lossesComeFirst() {
        assertThat(page.substring(0, page.indexOf("## Summary")))
                .contains("`make bench-rest BENCH=\"rounds=1\"` wrote this page. Commit abc.")
                .containsSubsequence("| slow: requests a second | 2,000.0 | 1,000.0 | 0.50 |", "| MB on disk |")
                .contains("- slow: 1 of 100\n", "- wrong: 2 of 100, so the class is not measured")
                .doesNotContain("fast");
    }

    @Test
    void searchesAndAggregationsHaveTheirOwnMeans() {
        assertThat(page)
                .contains("| Searches | 2 | 2.00 | 2.00 to 2.00 | 0.50 to 8.00 |", "| Aggregations | 1 | 3.00 |")
                .doesNotContain("| Classes with few variants |");
    }

    @Test
    void aPercentileNeedsEnoughSamples() {
        assertThat(page).contains("| terms | 100 | 999 | 1,001 | - | 2,997 | 334 | 0.10 |");
        assertThat(results.raw()).contains("all\t1\tbaseline\t10\t1.0000\t1.00\t-\t-\n");
    }

    @Test
    void onlyARunWithoutOptionsReplacesThePublishedPage() {
        assertThat(RestOptions.parse().rawFile()).isEqualTo(Path.of("docs/reference/benchmarks.tsv"));
        assertThat(RestOptions.parse("docs=10").report()).isEqualTo(Path.of("target/bench-rest.md"));
    }

    private static AnswerCheck check(Group group, String name, int differences) {
        return new AnswerCheck(
                new RequestClass(group, name, Collections.nCopies(100, new Request("GET", "/", ""))),
                Collections.nCopies(differences, "hits"));
    }

    private static ClassResult result(String name, int theirs, int ours) {
        return new ClassResult(name, 100, List.of(new Sides<>(second(theirs), second(ours))));
    }

    private static Turn second(int requests) {
        Histogram micros = Turn.noLatencies();
        micros.recordValueWithCount(100, requests);
        return new Turn(micros, 1, 1);
    }
}
