package io.diagon.chart;

import io.diagon.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** Modified copies of the chart, for what the Helm library has no option for. */
final class ChartCopy {
    /**
     * The chart with its hooks as ordinary objects. Rendering omits hooks, but the tests and the plain manifests need
     * them.
     */
    static final Path WITHOUT_HOOKS = copy(
            "without-hooks",
            (file, text) -> file.startsWith("templates/") ? text.replace("helm.sh/hook", "was/hook") : text);

    private ChartCopy() {}

    /** The chart with the given values merged into values.yaml, because lint accepts no values files. */
    static Path withValues(Path valuesFile) {
        return copy(
                "values-" + ChartFiles.nameOf(valuesFile),
                (file, text) -> file.equals("values.yaml")
                        ? new Yaml().dump(merged(new Yaml().load(text), new Yaml().load(Repository.read(valuesFile))))
                        : text);
    }

    private static Map<String, Object> merged(Map<String, Object> base, Map<String, Object> over) {
        over.forEach((key, value) -> {
            if (value == null) {
                base.remove(key);
            } else if (value instanceof Map<?, ?> && base.get(key) instanceof Map<?, ?>) {
                base.put(key, merged(KubernetesObject.asMap(base.get(key)), KubernetesObject.asMap(value)));
            } else {
                base.put(key, value);
            }
        });
        return base;
    }

    /** @param change function of a file's path in the chart and its text */
    private static Path copy(String name, BinaryOperator<String> change) {
        Path to = Path.of("target/charts", name, "diagon").toAbsolutePath();
        delete(to);
        try (Stream<Path> files = Files.walk(Repository.CHART)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path path = Repository.CHART.relativize(file);
                Files.createDirectories(to.resolve(path).getParent());
                Files.writeString(to.resolve(path), change.apply(path.toString(), Repository.read(file)));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return to;
    }

    /** Deletes the copy of an earlier run, which may have old templates. */
    private static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
