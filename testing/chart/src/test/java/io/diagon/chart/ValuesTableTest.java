package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.GeneratedFile;
import io.diagon.testing.Repository;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.ObjectMapper;

class ValuesTableTest {
    private static final String BEGIN = "<!-- Generated from values.yaml -->\n";
    private static final String END = "<!-- End of the generated table -->\n";

    @Test
    void everyValueIsDescribed() {
        assertThat(ofChart().withoutDescription()).isEmpty();
        assertThat(ofChart().rows()).hasSizeGreaterThan(100);
    }

    @Test
    void theReadmeTableMatchesTheValues() {
        Path file = Repository.CHART.resolve("README.md");
        String readme = Repository.read(file);
        assertThat(readme).contains(BEGIN, END);
        GeneratedFile.check(
                file,
                readme.substring(0, readme.indexOf(BEGIN) + BEGIN.length())
                        + ofChart().markdown()
                        + readme.substring(readme.indexOf(END)));
    }

    @Test
    void readsDescriptionsOfSeveralLines() {
        ValuesTable table = ValuesTable.of("""
                # about the file
                a:
                  # -- One
                  # and more
                  b: 1
                  c: []
                # -- A map
                d:
                  e: x
                """);
        assertThat(table.rows().stream().map(ValuesTable.Row::line))
                .containsExactly("| `a.b` | `1` | One and more |", "| `d` | `{\"e\":\"x\"}` | A map |");
        assertThat(table.withoutDescription()).containsExactly("a.c");
    }

    private static ValuesTable ofChart() {
        return ValuesTable.of(Repository.read(Repository.CHART.resolve("values.yaml")));
    }

    /**
     * The values with a comment that starts with {@code # --}, as a Markdown table. Nested keys belong to the value
     * above them unless they have such a comment too.
     */
    private record ValuesTable(List<Row> rows, List<String> withoutDescription) {

        /** @param key dotted path */
        record Row(String key, @Nullable Object value, String description) {
            String line() {
                return "| `%s` | `%s` | %s |"
                        .formatted(key, new ObjectMapper().writeValueAsString(value), description.replace("|", "\\|"));
            }
        }

        private record Open(int indent, String key, boolean described) {}

        private static final Pattern KEY = Pattern.compile("( *)([A-Za-z][A-Za-z0-9]*):(?: .*)?");
        private static final Pattern COMMENT = Pattern.compile(" *# ?(-- )?(.*)");

        static ValuesTable of(String yaml) {
            Map<String, Object> values = new Yaml().load(yaml);
            List<Row> rows = new ArrayList<>();
            List<String> without = new ArrayList<>();
            Deque<Open> path = new ArrayDeque<>();
            StringBuilder comment = new StringBuilder();
            for (String line : yaml.lines().toList()) {
                Matcher key = KEY.matcher(line);
                Matcher said = COMMENT.matcher(line);
                if (said.matches()) {
                    if (said.group(1) != null) {
                        comment.setLength(0);
                        comment.append(said.group(2));
                    } else if (!comment.isEmpty()) {
                        comment.append(' ').append(said.group(2));
                    }
                } else if (key.matches()) {
                    int indent = key.group(1).length();
                    while (!path.isEmpty() && path.getLast().indent() >= indent) {
                        path.removeLast();
                    }
                    boolean above = !path.isEmpty() && path.getLast().described();
                    path.add(new Open(indent, key.group(2), above || !comment.isEmpty()));
                    String name = path.stream().map(Open::key).collect(Collectors.joining("."));
                    Object value = KubernetesObject.at(values, name);
                    if (!comment.isEmpty()) {
                        rows.add(new Row(name, value, comment.toString()));
                    } else if (!above && !(value instanceof Map<?, ?> map && !map.isEmpty())) {
                        without.add(name);
                    }
                    comment.setLength(0);
                } else {
                    comment.setLength(0);
                }
            }
            return new ValuesTable(List.copyOf(rows), List.copyOf(without));
        }

        String markdown() {
            return rows.stream()
                    .map(Row::line)
                    .collect(Collectors.joining("\n", "| Key | Default | |\n|---|---|---|\n", "\n"));
        }
    }
}
