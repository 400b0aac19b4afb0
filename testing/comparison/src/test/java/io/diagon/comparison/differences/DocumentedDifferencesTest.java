package io.diagon.comparison.differences;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The documentation has the list of known differences. {@code make generate} writes it. */
class DocumentedDifferencesTest {
    @Test
    void thePageHasEveryDifferenceAndNoOther() {
        GeneratedFile.checkPart(Path.of("docs/reference/compatibility.md"), KnownDifferences.documentation());
    }

    @Test
    void everyDifferenceHasARequestOrAReasonWhyItHasNone() {
        assertThat(KnownDifferences.all())
                .allMatch(difference ->
                        difference.hasRequest() != difference.entry().has("no_request"));
    }
}
