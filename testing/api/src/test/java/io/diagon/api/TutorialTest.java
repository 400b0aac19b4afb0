package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code sh} blocks of the tutorial with {@code bin/diagon}. Their output has to contain its {@code text}
 * blocks.
 */
@Tag("full")
class TutorialTest {
    private static final String PAGE = Repository.read(Repository.ROOT.resolve("docs/start/first-hour.md"));

    private static List<String> blocks(String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)\n```")
                .matcher(PAGE)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void theCommandsPrintWhatThePageShowsAndTheDiagnosisHasNoSecret(@TempDir Path home) throws IOException {
        Map<String, String> environment = Map.of(
                "HOME_OF_TEST",
                home.toString(),
                "DIAGON_DIR",
                home + "/node",
                "DIAGON_PORT",
                "19200",
                "DIAGON_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1",
                "PATH",
                Repository.ROOT + "/bin:" + System.getenv("PATH"));
        String script = "cd \"$HOME_OF_TEST\"; trap 'diagon stop --kill' EXIT\n" + String.join("\n", blocks("sh"));
        assertThat(Tools.run(environment, List.of("bash", "-e", "-o", "pipefail", "-c", script)))
                .containsSubsequence(blocks("text"));

        StringBuilder diagnosis = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(home.resolve("diagon-diagnosis.zip")))) {
            while (zip.getNextEntry() != null) {
                diagnosis.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(diagnosis)
                .contains("logs-shop", "shard started", "query_shape", "newest_level")
                .doesNotContain(
                        "payment",
                        "change this one",
                        "PRIVATE KEY",
                        Files.readString(home.resolve("node/security/admin-password"))
                                .strip());
    }
}
