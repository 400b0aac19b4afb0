package io.diagon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.sql.function.FunctionDeclaration;
import io.diagon.sql.function.FunctionDeclaration.Example;
import io.diagon.sql.function.Functions;
import io.diagon.testing.GeneratedFile;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Runs the example of each function, and compares the reference with the declarations. */
class SqlFunctionsTest extends SharedClusterTest {
    @BeforeAll
    static void createOneRow() {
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

    @Test
    void theReferenceListsAllFunctions() {
        StringBuilder page = new StringBuilder("""
                # Functions of SQL and PPL

                %s

                These functions work on one row. A parameter with `?` is optional, and `...` stands for further arguments.
                The guides on [SQL](../guides/sql.md#the-language) and [PPL](../guides/ppl.md) describe aggregates, window
                functions and relevance functions. The language also has `CASE`, `CAST`, `if`, `typeof` and clocks such as `now()`.
                """.formatted(GeneratedFile.NOTICE));
        for (Functions.Chapter chapter : Functions.chapters()) {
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
