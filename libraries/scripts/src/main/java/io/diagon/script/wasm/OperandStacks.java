package io.diagon.script.wasm;

import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.FunctionBody;
import com.dylibso.chicory.wasm.types.Instruction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/** Bounds the memory of the compiler, which keeps a copy of the operand stack for each place that code can jump to. */
final class OperandStacks {
    private static final int EMPTY_BLOCK_TYPE = 0x40;
    private static final long MAX_COPIED_OPERANDS = 1_000_000;

    private static final Pattern PUSHES = Pattern.compile(".*_CONST|LOCAL_GET|GLOBAL_GET|MEMORY_SIZE|CALL");
    private static final Pattern POPS = Pattern.compile(
            "[IF]\\d+_(ADD|SUB|MUL|DIV|REM|AND|OR|XOR|SH[LR]|ROT[LR]|EQ|NE|[LG][TE]|MIN|MAX|STORE\\d*)(_[SU])?|DROP|"
                    + "SELECT|(LOCAL|GLOBAL)_SET|BR_IF");

    private OperandStacks() {}

    /**
     * Uses an upper bound of the heights: arguments of calls, for example, stay on the stack until their block ends.
     * Throws IllegalArgumentException.
     */
    static void check(WasmModule module) {
        long copied = 0;
        for (FunctionBody body : module.codeSection().functionBodies()) {
            Deque<Integer> blocks = new ArrayDeque<>(List.of(0));
            int height = 0;
            for (Instruction instruction : body.instructions()) {
                String name = instruction.opcode().name();
                switch (name) {
                    case "BLOCK", "LOOP", "IF" -> {
                        height -= name.equals("IF") && height > blocks.getFirst() ? 1 : 0;
                        blocks.push(height + (instruction.operand(0) == EMPTY_BLOCK_TYPE ? 0 : 1));
                    }
                    case "END" -> height = blocks.pop();
                    default ->
                        height = PUSHES.matcher(name).matches()
                                ? height + 1
                                : POPS.matcher(name).matches() ? Math.max(blocks.getFirst(), height - 1) : height;
                }
                copied += name.matches("LOOP|IF|ELSE|END|BR.*") ? height : 0;
            }
        }
        WasmBinary.require(copied <= MAX_COPIED_OPERANDS, "it has too many values on the stack at its branches");
    }
}
