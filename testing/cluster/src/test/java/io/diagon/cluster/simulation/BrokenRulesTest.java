package io.diagon.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The simulation finds each change of the product that breaks a {@link Rule}. So its checks can fail. */
class BrokenRulesTest {
    private static final int RUNS = Integer.getInteger("diagon.simulation.runs", 5000);

    @Test
    void everyChangeFitsTheProduct() throws IOException {
        for (Rule rule : Rule.values()) {
            assertThat(rule.brokenSource()).isNotEqualTo(Files.readString(rule.source()));
        }
    }

    /** Without assertions, which could only repeat a rule. {@code -Ddiagon.rules=PATTERN} selects some. */
    @TestFactory
    @Tag("full")
    Stream<DynamicTest> aBrokenRuleIsFound(@TempDir Path directory) throws IOException {
        SimulationJvm jvm = new SimulationJvm(SimulationJvm.FEW_RUNS, "-da:io.diagon...");
        return Stream.of(Rule.values())
                .filter(rule -> rule.name().matches(System.getProperty("diagon.rules", ".*")))
                .map(rule ->
                        DynamicTest.dynamicTest(rule.name(), () -> find(rule, jvm, directory.resolve(rule.name()))))
                .onClose(jvm::close);
    }

    private static void find(Rule rule, SimulationJvm jvm, Path directory) throws IOException {
        Map<String, byte[]> broken = compile(rule, directory);
        broken.forEach(jvm::redefine);
        Optional<SimulationJvm.Result> found = LongStream.range(0, RUNS)
                .mapToObj(jvm::run)
                .filter(result -> !result.violation().isEmpty())
                .findFirst();
        for (String name : broken.keySet()) {
            try (InputStream intact = ClassLoader.getSystemResourceAsStream(name.replace('.', '/') + ".class")) {
                jvm.redefine(name, intact.readAllBytes());
            }
        }
        System.out.printf("%s: %.200s%n", rule, found);
        assertThat(found).as(rule.name()).isPresent();
        assertThat(jvm.run(found.get().seed()).violation())
                .as("without the change")
                .isEmpty();
    }

    /** Returns the classes by name. */
    private static Map<String, byte[]> compile(Rule rule, Path directory) throws IOException {
        Path source = Files.writeString(
                Files.createDirectory(directory).resolve(rule.source().getFileName()), rule.brokenSource());
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", directory.toString(), source.toString()))
                .isZero();
        try (Stream<Path> files = Files.walk(directory.resolve("io"))) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(
                            file -> directory
                                    .relativize(file)
                                    .toString()
                                    .replace(".class", "")
                                    .replace('/', '.'),
                            file -> Unchecked.call(() -> Files.readAllBytes(file))));
        }
    }
}
