package io.diagon.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.diagon.testing.GeneratedFile;
import io.diagon.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@NeedsHelm
class ChartRenderTest {
    /** Later versions support everything in these manifests. */
    private static final String MANIFESTS_KUBERNETES = "1.25.0";

    private static final String MANIFESTS_HEAD = """
            # Rendered from helm/diagon by testing/chart; change the chart instead.
            ---
            apiVersion: v1
            kind: Namespace
            metadata:
              name: diagon
              labels:
                pod-security.kubernetes.io/enforce: restricted
            """;

    static Stream<Render> renders() {
        return Render.all();
    }

    static Stream<Path> charts() {
        return Stream.concat(
                Stream.of(Repository.CHART), ChartFiles.valuesFiles().stream().map(ChartCopy::withValues));
    }

    @ParameterizedTest
    @MethodSource("charts")
    void helmLintPasses(Path chart) {
        LintResult result = new Helm(chart).lint().strict().call();
        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
    }

    @Test
    void thePackageContainsNoTestFiles(@TempDir Path directory) throws IOException {
        new Helm(Repository.CHART).packageIt().withDestination(directory).call();
        Path archive = Repository.files(directory, "").getFirst();
        Process listing = new ProcessBuilder("tar", "tzf", archive.toString()).start();
        String names = new String(listing.getInputStream().readAllBytes());
        assertThat(names).contains("diagon/values.schema.json", "diagon/values-production.yaml", "diagon/README.md");
        assertThat(names).doesNotContain("diagon/ci/", "alerts/tests/");
        assertThat(Files.size(archive)).as("a release's secret holds the chart").isLessThan(700_000);
    }

    @ParameterizedTest
    @MethodSource("renders")
    void rendersEveryValuesFileForEveryKubernetesVersion(Render render) {
        assertThat(render.ofKind("StatefulSet")).hasSizeGreaterThanOrEqualTo(2);
        assertThat(render.ofKind("Deployment")).isNotEmpty();
        assertThat(render.objects()).allSatisfy(object -> {
            assertThat(object.at("apiVersion")).isNotNull();
            assertThat(object.at("kind")).isNotNull();
            assertThat(object.at("metadata.name")).isNotNull();
        });
        assertThat(render.objects().stream().map(object -> object + object.apiVersion()))
                .doesNotHaveDuplicates();
    }

    /**
     * Compares all values files on the newest Kubernetes version, and the default values also on the oldest.
     * {@link KubernetesVersionTest} tests the differences.
     */
    @ParameterizedTest
    @MethodSource("renders")
    void matchesTheGoldenFiles(Render render) {
        boolean newest = render.kubernetes().equals(Render.KUBERNETES.getLast());
        boolean oldest = render.kubernetes().equals(Render.KUBERNETES.getFirst())
                && render.name().equals("default");
        if (newest || oldest) {
            GeneratedFile.check(
                    ChartFiles.GOLDEN.resolve(render.name() + "-" + render.kubernetes() + ".yaml"),
                    render.withoutLong(20_000));
        }
    }

    /** The manifests in k8s/ are rendered from the chart. */
    @ParameterizedTest
    @CsvSource({"diagon.yaml,''", "diagon-small.yaml,values-small.yaml"})
    void plainManifestsMatchTheChart(String file, String values) {
        TemplateCommand command = new Helm(ChartCopy.WITHOUT_HOOKS)
                .template()
                .withName("diagon")
                .withNamespace("diagon")
                .withKubeVersion(MANIFESTS_KUBERNETES);
        if (!values.isEmpty()) {
            command.withValuesFile(Repository.CHART.resolve(values));
        }
        String manifests = MANIFESTS_HEAD
                + Arrays.stream(command.call().split("(?m)^---\\n"))
                        .filter(document ->
                                !document.isBlank() && !document.contains("app.kubernetes.io/component: test"))
                        .map(document -> "---\n" + plain(document))
                        .collect(Collectors.joining());
        assertThat(Render.parse(manifests))
                .extracting(KubernetesObject::kind)
                .contains("Job")
                .doesNotContain("Secret");
        assertThat(manifests).doesNotContain("helm.sh", "was/hook", "managed-by");
        GeneratedFile.check(Repository.ROOT.resolve("k8s").resolve(file), manifests);
    }

    private static String plain(String document) {
        return document.replaceAll("  annotations:\\n(    was/hook.*\\n)+", "")
                .lines()
                .filter(line -> !line.startsWith("# Source:"))
                .filter(line -> !line.strip().startsWith("helm.sh/chart:"))
                .filter(line -> !line.strip().startsWith("app.kubernetes.io/managed-by:"))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }
}
