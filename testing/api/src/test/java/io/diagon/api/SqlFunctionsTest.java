package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.sql.function.Aggregate;
import io.diagon.sql.function.FunctionDeclaration;
import io.diagon.sql.function.FunctionDeclaration.Example;
import io.diagon.sql.function.Functions;
import io.diagon.sql.function.WindowFunction;
import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Runs the example of each function, and compares the reference with the declarations. */
class SqlFunctionsTest extends SharedClusterTest {
    private static final List<Functions.Chapter> OF_MANY_ROWS = List.of(
            new Functions.Chapter(
                    "Aggregates",
                    Stream.of(Aggregate.values()).map(Aggregate::declaration).toList()),
            new Functions.Chapter(
                    "Window functions",
                    Stream.of(WindowFunction.values())
                            .map(WindowFunction::declaration)
                            .toList()));

    @BeforeAll
    static void createRows() {
        List.of(1, 2, 2, 7).forEach(n -> rest.post("/four_rows/_doc?refresh=true", "{\"n\": " + n + "}"));
        rest.put("/one_row/_doc/1?refresh=true", "{\"n\": 1}");
    }

    static Stream<Example> examples() {
        return Functions.chapters().stream()
                .flatMap(chapter -> chapter.functions().stream())
                .flatMap(function -> function.example().stream());
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleHasItsResult(Example example) {
        String query = example.isPpl()
                ? "source=one_row | eval v = %s | fields v".formatted(example.expression())
                : "SELECT " + example.expression();
        JsonNode value = rest.post(
                        example.isPpl() ? "/_plugins/_ppl" : "/_plugins/_sql",
                        SqlTest.body(query).toString())
                .at("/datarows/0/0");
        assertThat(value.isString() ? value.asString() : value.toString()).isEqualTo(example.result());
    }

    static Stream<Example> examplesOfManyRows() {
        return OF_MANY_ROWS.stream()
                .flatMap(chapter -> chapter.functions().stream())
                .flatMap(function -> function.example().stream());
    }

    @ParameterizedTest
    @MethodSource("examplesOfManyRows")
    void anExampleOfManyRowsHasItsResults(Example example) {
        String query = "SELECT " + example.expression() + " FROM four_rows";
        JsonNode rows =
                rest.post("/_plugins/_sql", SqlTest.body(query).toString()).get("datarows");
        assertThat(rows.valueStream().map(row -> row.get(0).toString()))
                .containsExactly(example.result().split(", "));
    }

    @Test
    void theReferenceListsAllFunctions() {
        StringBuilder page = new StringBuilder("""
                # Functions of SQL and PPL

                %s

                A parameter with `?` is optional, \
                and `...` stands for further arguments. The examples of aggregates and window
                functions read four rows, whose `n` is 1, 2, 2 and 7. Each aggregate also takes `OVER`.
                The guides on [SQL](../guides/sql.md#the-language) and [PPL](../guides/ppl.md) describe the relevance
                functions. The language also has `CASE`, `CAST`, `if`, `typeof` and clocks such as `now()`.
                """.formatted(GeneratedFile.NOTICE));
        for (Functions.Chapter chapter : Stream.concat(Functions.chapters().stream(), OF_MANY_ROWS.stream())
                .toList()) {
            page.append("\n## " + chapter.title()
                    + "\n\n| Function | Parameters | Example | Result |\n|---|---|---|---|\n");
            for (FunctionDeclaration function : chapter.functions()) {
                function.example()
                        .ifPresent(example -> page.append("| `%s` | %s | `%s`%s | `%s` |\n"
                                .formatted(
                                        String.join("`, `", function.names()),
                                        String.join(", ", function.parameters()),
                                        example.expression(),
                                        example.isPpl() ? " in PPL" : "",
                                        example.result())));
            }
        }
        GeneratedFile.check(Path.of("docs/reference/sql-functions.md"), page.toString());
    }
}
