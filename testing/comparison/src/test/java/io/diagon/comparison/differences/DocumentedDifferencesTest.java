package io.diagon.comparison.differences;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.GeneratedFile;
import io.diagon.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The documentation has the list of known differences. {@code make generate} writes it. */
class DocumentedDifferencesTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/reference/compatibility.md");
    private static final String BEGIN = "<!-- Generated from testing/comparison/differences -->\n\n";
    private static final String END = "\n<!-- End of the differences -->\n";

    @Test
    void thePageHasEveryDifferenceAndNoOther() throws IOException {
        String page = Repository.read(PAGE);
        assertThat(page).containsSubsequence(BEGIN, END);
        String expected = page.substring(0, page.indexOf(BEGIN))
                + BEGIN
                + KnownDifferences.documentation()
                + page.substring(page.indexOf(END));
        GeneratedFile.check(PAGE, expected);
    }

    @Test
    void everyDifferenceHasARequestOrAReasonWhyItHasNone() {
        assertThat(KnownDifferences.all())
                .allMatch(difference ->
                        difference.hasRequest() != difference.entry().has("no_request"));
    }
}
