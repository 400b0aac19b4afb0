package io.diagon.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.testing.Repository;
import io.diagon.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

class AlertsTest {
    private static final Path TESTS = Repository.CHART.resolve("alerts/tests");

    static List<Rule> alerts() {
        return Rule.alerts();
    }

    static List<Path> files() {
        return Rule.files();
    }

    @Test
    void namesAreUnique() {
        assertThat(Rule.all().stream().map(Rule::name)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("files")
    void eachFileHasOneGroupWithItsName(Path file) {
        Map<?, ?> content = new Yaml().load(Repository.read(file));
        assertThat((List<?>) content.get("groups"))
                .singleElement()
                .extracting(group -> ((Map<?, ?>) group).get("name"))
                .isEqualTo("diagon-" + file.getFileName().toString().replace(".yaml", ""));
    }

    @ParameterizedTest
    @MethodSource("alerts")
    void alertsHaveSeverityDescriptionAndRunbook(Rule alert) {
        assertThat(alert.name()).startsWith("Diagon");
        assertThat(alert.yaml().get("for")).as("for").isInstanceOf(String.class);
        assertThat(alert.text("labels", "severity")).isIn("critical", "warning", "info");
        assertThat(alert.text("annotations", "summary")).isNotBlank();
        assertThat(alert.text("annotations", "description")).contains("{{ $labels.cluster }}");
        assertThat(alert.text("annotations", "runbook_url")).endsWith("/" + alert.name() + ".md");
    }

    /** Several clusters may be in one Prometheus, so every aggregation must keep the label {@code cluster}. */
    @ParameterizedTest
    @MethodSource("alerts")
    void alertsAggregateByCluster(Rule alert) {
        assertThat(alert.expression())
                .doesNotContainPattern("\\b(sum|max|min|count|avg|group)\\s*\\(")
                .doesNotContainPattern("\\b(by|on)\\s*\\((?!(le, )?cluster, namespace)");
    }

    @ParameterizedTest
    @MethodSource("alerts")
    void everyAlertHasARunbook(Rule alert) {
        Path runbook = Repository.RUNBOOKS.resolve(alert.name() + ".md");
        assertThat(runbook).exists();
        assertThat(Repository.read(runbook).lines().filter(line -> line.startsWith("#")))
                .containsExactly("# " + alert.name(), "## Meaning", "## Impact", "## Diagnosis", "## Mitigation");
    }

    @Test
    void everyRunbookHasAnAlert() {
        Set<String> names = alerts().stream().map(alert -> alert.name() + ".md").collect(Collectors.toSet());
        assertThat(Repository.files(Repository.RUNBOOKS, ".md").stream()
                        .map(file -> file.getFileName().toString()))
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void everyAlertIsTestedToFireAndNotToFire() {
        Set<String> firing = new HashSet<>();
        Set<String> quiet = new HashSet<>();
        for (Path file : Repository.files(TESTS, ".yaml")) {
            Map<?, ?> content = new Yaml().load(Repository.read(file));
            for (Object test : (List<?>) content.get("tests")) {
                if (!(((Map<?, ?>) test).get("alert_rule_test") instanceof List<?> checks)) {
                    continue;
                }
                for (Object check : checks) {
                    Map<?, ?> fields = (Map<?, ?>) check;
                    boolean fires = fields.get("exp_alerts") instanceof List<?> expected && !expected.isEmpty();
                    (fires ? firing : quiet).add((String) fields.get("alertname"));
                }
            }
        }
        Set<String> names = alerts().stream().map(Rule::name).collect(Collectors.toSet());
        assertThat(firing).isEqualTo(names);
        assertThat(quiet).isEqualTo(names);
        assertThat(Files.exists(Repository.CHART.resolve(".helmignore"))).isTrue();
    }

    @Test
    void promtoolAcceptsTheRules() throws Exception {
        promtool("check", "rules", Rule.files());
    }

    @Test
    void theTestsOfTheAlertsPass() throws Exception {
        promtool("test", "rules", Repository.files(Repository.CHART.resolve("alerts/tests"), ".yaml"));
    }

    private static void promtool(String verb, String noun, List<Path> files) throws IOException, InterruptedException {
        Tools.requirePrograms("promtool");
        List<String> command = new ArrayList<>(List.of("promtool", verb, noun));
        Stream.of(files).flatMap(List::stream).map(Path::toString).forEach(command::add);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
