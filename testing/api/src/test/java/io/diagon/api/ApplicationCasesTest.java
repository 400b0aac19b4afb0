package io.diagon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.RestClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases of {@code applications.txt}, which explains its format. */
class ApplicationCasesTest extends SharedClusterTest {

    static Stream<Named<List<String>>> cases() throws IOException {
        try (InputStream table = ApplicationCasesTest.class.getResourceAsStream("applications.txt")) {
            return Stream.of(new String(table.readAllBytes(), UTF_8)
                            .replaceAll("(?m)^#.*\n", "")
                            .strip()
                            .split("\n\n+"))
                    .map(block -> block.lines().toList())
                    .map(lines -> Named.of(lines.getFirst(), lines.subList(1, lines.size())));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void answersAsOpenSearchDoes(List<String> lines) {
        rest.send("DELETE", "/a*", "");
        RestClient.Response last = new RestClient.Response(200, "");
        for (int i = 0; i < lines.size(); i++) {
            String[] parts = lines.get(i).split(" ", 3);
            if (parts[0].equals("=")) {
                assertThat(select(last, parts[1]))
                        .as("%s of %s", parts[1], last.text())
                        .isEqualTo(parts[2]);
                continue;
            }
            last = rest.send(parts[0], parts[1], parts.length > 2 ? parts[2].replace("\\n", "\n") : "");
            if (i + 1 == lines.size() || !lines.get(i + 1).startsWith("= status")) {
                assertThat(last.status())
                        .as("%s: %s", lines.get(i), last.text())
                        .isBetween(200, 201);
            }
        }
    }

    private static String select(RestClient.Response response, String what) {
        return switch (what) {
            case "status" -> Integer.toString(response.status());
            case "ids" -> response.json().findValuesAsString("_id").toString();
            default -> response.json().at(what).toString();
        };
    }
}
