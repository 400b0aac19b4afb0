package io.diagon.script.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.dylibso.chicory.wabt.Wat2Wasm;
import com.google.protobuf.ByteString;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.script.InSandbox;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WasmFunctionTest {
    private static final String PLAIN = "{'function': 'f', 'returns': 'double'}";

    @TempDir
    private Path directory;

    private static String run(
            byte[] module, String definition, Map<String, Object> params, Map<String, Object> document) {
        StoredCode code = StoredCode.newBuilder()
                .setId("test")
                .setModule(ByteString.copyFrom(module))
                .setDefinition(ByteString.copyFromUtf8(definition.replace('\'', '"')))
                .build();
        return InSandbox.run(() -> new WasmCall(WasmFunction.compile(code), params).evaluate(document::get));
    }

    private static String run(byte[] module) {
        return run(module, PLAIN, Map.of(), Map.of());
    }

    private static byte[] module(String fields, String body) {
        return Wat2Wasm.parse("(module " + fields + " (func $f (export \"f\") (param i32 i32) " + body + "))");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
        (loop br 0) => instructions
        (loop (br_if 0 (i32.const 1))) => instructions
        (loop (br_table 0 0 (local.get 0))) => instructions
        (call $f (i32.const 0) (i32.const 0)) => levels deep
        (loop (drop (memory.grow (i32.const 1))) br 0) => instructions
        (drop (memory.grow (i32.const 200))) (loop (memory.fill (i32.const 0) (i32.const 1) (i32.const 13000000)) br \
        0) => computes longer
        (loop (memory.copy (i32.const 0) (i32.const 1) (i32.const -1)) br 0) => out of bounds
        (f64.store (local.get 1) (f64.convert_i32_s (memory.grow (i32.const 255)))) => -1.0
        (drop (i32.load (i32.const -8))) => out of bounds
        (drop (i32.div_s (i32.const 1) (i32.const 0))) => divide by zero
        unreachable => unreachable
        """)
    void trapsAndLimitsAreErrors(String body, String reason) {
        assertThat(run(module("(memory 1)", body))).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
        (import "wasi" "open" (func)) (memory 1) => has imports
        (memory 60000) => fewer than [256] pages
        (global i32 (i32.const 0)) => one memory
        (memory 1) (table 9000000 funcref) => one table
        (memory 1) (table 1 funcref) (func (drop (table.grow 0 (ref.null func) (i32.const 9000000)))) \
        => unsupported instruction
        (memory 1) (func $spin (loop br 0)) (start $spin) => instructions
        """)
    void hostileModulesAreRejected(String fields, String reason) {
        assertThat(run(module(fields, ""))).contains(reason);
    }

    @Test
    void aHighStackAtManyBranchesIsRejected() {
        String body = "i32.const 0 ".repeat(2000) + "(block) ".repeat(1000) + "drop ".repeat(2000);
        assertThat(run(module("(memory 1)", body))).contains("too many values on the stack");
    }

    @Test
    void theExportMustFitTheDeclaration() {
        byte[] module = module("(memory 1)", "");
        assertThat(run(module, PLAIN.replace("'f'", "'g'"), Map.of(), Map.of()))
                .contains("does not export [g], but [f]");
        assertThat(run(
                        module,
                        PLAIN.replace("}", ", 'parameters': [{'name': 'a', 'type': 'long'}]}"),
                        Map.of(),
                        Map.of()))
                .contains("must have the type");
    }

    /** Each byte in turn becomes the start of a huge number. An OutOfMemoryError would fail the test. */
    @Test
    void damagedModulesAllocateNothingHuge() {
        byte[] module = module(
                "(memory 1) (table 9 funcref) (elem (i32.const 0) $f $f $f $f $f $f) (data (i32.const 0) "
                        + "\"some data\") (func (export \"a long name\") (param i32 i32 i32 i32 i32 i32))",
                "(local i32 i64 f32 f64)");
        assertThat(run(module)).isEqualTo("0.0");
        byte[] huge = {(byte) 0xF0, -1, -1, -1, 7};
        for (int at = 0; at + huge.length <= module.length; at++) {
            byte[] damaged = module.clone();
            System.arraycopy(huge, 0, damaged, at, huge.length);
            assertThat(run(damaged)).containsAnyOf("is invalid", "runtime error", "0.0");
        }
    }

    @Test
    void theExampleInCRuns() throws Exception {
        byte[] module = build("affordable.c", "clang", "clang-16");
        String definition = """
      {'function': 'matches', 'returns': 'boolean', 'parameters': [{'name': 'price', 'type': 'double', \
      'field': 'price'},
       {'name': 'discount', 'type': 'long', 'field': 'discount', 'missing': 0}, \
      {'name': 'budget', 'type': 'double'}]}""";
        assertThat(run(module, definition, Map.of("budget", 50), Map.of("price", 60, "discount", 20)))
                .isEqualTo("true");
        assertThat(run(module, definition, Map.of("budget", 50), Map.of("price", 60)))
                .isEqualTo("false");
        assertThat(run(module, definition, Map.of("budget", 50), Map.of())).isEqualTo("null");
    }

    @Test
    void theExampleInRustRuns() throws Exception {
        String definition = "{'function': 'score', 'returns': 'double', 'parameters': [{'name': 'names', "
                + "'type': 'string', 'field': 'name'}, {'name': 'wanted', 'type': 'string'}]}";
        assertThat(run(
                        build("prefix.rs", "rustc", "/usr/bin/rustc"),
                        definition,
                        Map.of("wanted", "search"),
                        Map.of("name", "season")))
                .isEqualTo("3.0");
    }

    /**
     * Runs the command in the first line of the example, with the first compiler that has the target and its linker.
     */
    private byte[] build(String example, String... compilers) throws Exception {
        Path source = Files.copy(Path.of("../../docs/guides/examples", example), directory.resolve(example));
        String arguments = Files.readAllLines(source).getFirst().split(" ", 3)[2];
        for (String compiler : compilers) {
            Process process = new ProcessBuilder("sh", "-c", compiler + " " + arguments)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() == 0) {
                return Files.readAllBytes(directory.resolve(example.replaceFirst("\\..*", ".wasm")));
            }
            assertThat(output)
                    .as("an error in the example")
                    .doesNotContain("generated.")
                    .doesNotContainPattern("^error.*\\R +--> " + example);
        }
        return abort("needs " + compilers[0] + " with the target wasm32");
    }
}
