package io.diagon.script.wasm;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.internal.ClassLoadingCollector;
import com.dylibso.chicory.compiler.internal.Compiler;
import com.dylibso.chicory.runtime.ByteArrayMemory;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.Export;
import com.dylibso.chicory.wasm.types.ExternalType;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.Instruction;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.StoredCode;
import io.diagon.script.runtime.JsonMaps;
import io.diagon.script.runtime.ScriptErrors;
import io.diagon.script.sandbox.Metering;
import io.diagon.script.sandbox.Sandbox;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * A validated module, compiled to metered bytecode. Thread-safe. Each {@link WasmCall} has an instance with its own
 * memory.
 */
public final class WasmFunction {
    /** Of 64 KiB. */
    public static final int MAX_PAGES = 256;

    private static final int MAX_TABLE_SIZE = 10_000;
    private static final int INSTRUCTION_HEAP_BYTES = 150;
    /** What {@code memory.init} counts. It may copy all data of the module, so checkpoints have to come earlier. */
    private static final int INIT_COST = 200;
    /** Instructions that wait, allocate outside of the memory, or leave a function in a way that is not metered. */
    private static final Pattern UNSUPPORTED =
            Pattern.compile("THROW.*|TRY_TABLE|RETURN_CALL.*|CALL_REF|REF_.*|BR_ON_.*|TABLE_.*|ELEM_DROP");

    private final String name;
    private final UdfSignature signature;
    private final WasmModule module;
    private final Function<Instance, Machine> machines;
    private final int heapBytes;

    private WasmFunction(StoredCode code, UdfSignature signature) {
        this.name = code.getId();
        this.signature = signature;
        this.module = Parser.parse(WasmBinary.checked(code.getModule()));
        this.heapBytes = 2 * code.getModule().size()
                + INSTRUCTION_HEAP_BYTES * (int) instructions().count();
        checkFeatures();
        OperandStacks.check(module);
        checkExport();
        this.machines = ((ClassLoadingCollector) Compiler.builder(module)
                        .withInterpreterFallback(InterpreterFallback.FAIL)
                        .withClassCollectorFactory(MeteredClasses::new)
                        .build()
                        .compile()
                        .collector())
                .machineFactory();
    }

    /** Compiles one module at a time, because that takes much memory. Fails with ILLEGAL_ARGUMENT. */
    public static synchronized WasmFunction compile(StoredCode code) {
        UdfSignature signature =
                UdfSignature.parse(JsonMaps.readObject(code.getDefinition(), MemoryAccount.ofDefinition()));
        try {
            return new WasmFunction(code, signature);
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError invalid) {
            throw SearchException.invalid(
                    "the module of function [" + code.getId() + "] is invalid: " + invalid.getMessage(), invalid);
        }
    }

    private Stream<Instruction> instructions() {
        return Stream.concat(
                Arrays.stream(module.codeSection().functionBodies()).flatMap(body -> body.instructions().stream()),
                Arrays.stream(module.globalSection().globals()).flatMap(global -> global.initInstructions().stream()));
    }

    private void checkFeatures() {
        WasmBinary.require(
                module.memorySection()
                        .filter(memories -> memories.memoryCount() == 1)
                        .isPresent(),
                "it must have one memory");
        WasmBinary.require(pages() < MAX_PAGES, "its memory must start with fewer than [" + MAX_PAGES + "] pages");
        int tables = module.tableSection().tableCount();
        WasmBinary.require(
                tables == 0
                        || (tables == 1
                                && module.tableSection().getTable(0).limits().min() <= MAX_TABLE_SIZE),
                "it may have one table of up to [" + MAX_TABLE_SIZE + "] functions");
        instructions().map(Instruction::opcode).distinct().forEach(opcode -> {
            int prefix = opcode.opcode()
                    >> Byte.SIZE; // 0xFC: conversions and bulk memory; others: SIMD, threads, garbage collection
            WasmBinary.require(
                    (prefix == 0 || prefix == 0xFC)
                            && !UNSUPPORTED.matcher(opcode.name()).matches(),
                    "it has the unsupported instruction [" + opcode + "]");
        });
    }

    private void checkExport() {
        FunctionType type = exports().get(signature.function());
        WasmBinary.require(
                type != null,
                "it does not export [" + signature.function() + "], but "
                        + exports().keySet());
        WasmBinary.require(
                signature.wasmType().equals(type),
                "[" + signature.function() + "] must have the type [" + signature.wasmType() + "], found [" + type
                        + "]");
    }

    /** The exported functions by name. */
    public SortedMap<String, FunctionType> exports() {
        SortedMap<String, FunctionType> exports = new TreeMap<>();
        for (int i = 0; i < module.exportSection().exportCount(); i++) {
            Export export = module.exportSection().getExport(i);
            if (export.exportType() == ExternalType.FUNCTION) {
                exports.put(
                        export.name(), module.functionSection().getFunctionType(export.index(), module.typeSection()));
            }
        }
        return exports;
    }

    /** The size of the memory at the start. */
    public int pages() {
        return module.memorySection().orElseThrow().getMemory(0).limits().initialPages();
    }

    /** An estimate from the size of the module and its instruction count, without the memory of instances. */
    public int heapBytes() {
        return heapBytes;
    }

    /** The export name, the parameters and the result type, as the stored definition declares them. */
    public UdfSignature signature() {
        return signature;
    }

    /** Runs the start function of the module, so it may fail with SCRIPT. */
    public Instance instantiate() {
        return run(() -> Instance.builder(module)
                .withMachineFactory(machines)
                .withMemoryLimits(new MemoryLimits(pages(), MAX_PAGES))
                .withMemoryFactory(ByteArrayMemory::new)
                .withStart(false)
                .build());
    }

    /** Makes one run in the sandbox. Traps and limits fail with SCRIPT. */
    <T> T run(Supplier<T> code) {
        Sandbox.beginRun();
        try {
            return code.get();
        } catch (RuntimeException | Sandbox.LimitExceeded | StackOverflowError trap) {
            throw ScriptErrors.of("runtime error", "wasm", name, trap);
        }
    }

    /** Chicory only checks for interrupts, and not in all loops. */
    private static final class MeteredClasses extends ClassLoadingCollector {
        @Override
        public void put(String className, byte[] bytes) {
            super.put(
                    className, Metering.add(bytes, method -> method.name.startsWith("func_"), MeteredClasses::rewrite));
        }

        private static void rewrite(MethodNode method) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                switch (instruction instanceof MethodInsnNode call ? call.name : "") {
                    case "memoryCopy", "memoryFill" ->
                        method.instructions.insertBefore(instruction, Metering.countSize());
                    case "memoryInit" -> method.instructions.insertBefore(instruction, Metering.count(INIT_COST));
                    case "checkInterruption" -> method.instructions.set(instruction, new InsnNode(Opcodes.NOP));
                    default -> {}
                }
            }
        }
    }
}
