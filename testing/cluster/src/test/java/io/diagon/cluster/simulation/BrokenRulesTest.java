package io.diagon.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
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

    /** They could only repeat the rule. They also change the order of threads, so both JVMs run without them. */
    private static final String NO_ASSERTIONS = "-da:io.diagon...";

    @Test
    void everyChangeFitsTheProduct() throws IOException {
        for (Rule rule : Rule.values()) {
            assertThat(rule.brokenSource()).isNotEqualTo(Files.readString(rule.source()));
        }
    }

    /**  {@code -Ddiagon.rules=PATTERN} selects some. */
    @TestFactory
    @Tag("full")
    Stream<DynamicTest> aBrokenRuleIsFound(@TempDir Path directory) throws IOException {
        SimulationJvm jvm = new SimulationJvm(SimulationJvm.FEW_RUNS, NO_ASSERTIONS);
        return Stream.of(Rule.values())
                .filter(rule -> rule.name().matches(System.getProperty("diagon.rules", ".*")))
                .map(rule ->
                        DynamicTest.dynamicTest(rule.name(), () -> find(rule, jvm, directory.resolve(rule.name()))))
                .onClose(jvm::close);
    }

    private static void find(Rule rule, SimulationJvm intact, Path directory) throws IOException {
        Path source = Files.writeString(
                Files.createDirectory(directory).resolve(rule.source().getFileName()), rule.brokenSource());
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", directory.toString(), source.toString()))
                .isZero();
        String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");

        try (SimulationJvm broken = new SimulationJvm(SimulationJvm.FEW_RUNS, NO_ASSERTIONS, "-cp", classPath)) {
            Optional<SimulationJvm.Result> found = LongStream.range(0, RUNS)
                    .map(rule::seed)
                    .mapToObj(broken::run)
                    .filter(result -> !result.violation().isEmpty()
                            && intact.run(result.seed()).violation().isEmpty())
                    .findFirst();
            System.out.printf("%s: %.200s%n", rule, found);
            assertThat(found).as(rule.name()).isPresent();
        }
    }
}
