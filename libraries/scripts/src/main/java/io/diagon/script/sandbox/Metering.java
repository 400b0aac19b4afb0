package io.diagon.script.sandbox;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/**
 * Rewrites compiled code so that it reports its functions and loops to the {@link Sandbox}. Each counts with its whole
 * length, which is an upper bound.
 */
public final class Metering {
    private static final int MIN_LOOP_COST = 20;

    private Metering() {}

    /**
     * @param isUserCode selects the methods of the class
     * @param rewrite changes such a method further, without new jumps
     */
    public static byte[] add(byte[] compiled, Predicate<MethodNode> isUserCode, Consumer<MethodNode> rewrite) {
        ClassNode type = new ClassNode();
        new ClassReader(compiled).accept(type, ClassReader.EXPAND_FRAMES);
        for (MethodNode method : type.methods) {
            if (isUserCode.test(method)) {
                int length = method.instructions.size();
                Map<AbstractInsnNode, Integer> loops = loops(method.instructions);
                rewrite.accept(method);
                loops.forEach((jump, cost) -> method.instructions.insertBefore(jump, count(cost)));
                countDepth(method, length);
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    /** Returns bytecode that calls {@link Sandbox#count} and leaves the operand stack unchanged. */
    public static InsnList count(int instructions) {
        return call("count", instructions);
    }

    /**
     * Counts one instruction for each KiB of a size. The size is the second operand from the top of the stack, and
     * stays there.
     */
    public static InsnList countSize() {
        InsnList code = new InsnList();
        code.add(new InsnNode(Opcodes.SWAP));
        code.add(new InsnNode(Opcodes.DUP));
        code.add(new LdcInsnNode(10));
        code.add(new InsnNode(Opcodes.IUSHR));
        code.add(invoke("count", "(I)V"));
        code.add(new InsnNode(Opcodes.SWAP));
        return code;
    }

    /** The backward jumps, with the lengths of their loops. */
    private static Map<AbstractInsnNode, Integer> loops(InsnList code) {
        Map<AbstractInsnNode, Integer> loops = new HashMap<>();
        for (AbstractInsnNode instruction : code) {
            Stream<LabelNode> targets =
                    switch (instruction) {
                        case JumpInsnNode jump -> Stream.of(jump.label);
                        case TableSwitchInsnNode table -> Stream.concat(table.labels.stream(), Stream.of(table.dflt));
                        case LookupSwitchInsnNode table -> Stream.concat(table.labels.stream(), Stream.of(table.dflt));
                        default -> Stream.empty();
                    };
            int length = targets.mapToInt(target -> code.indexOf(instruction) - code.indexOf(target))
                    .max()
                    .orElse(0);
            if (length > 0) {
                loops.put(instruction, Math.max(length, MIN_LOOP_COST));
            }
        }
        return loops;
    }

    /** Puts the method into {@code enter(); try { … } finally { leave(); }}. */
    private static void countDepth(MethodNode method, int length) {
        InsnList code = method.instructions;
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
                code.insertBefore(instruction, invoke("leave", "()V"));
            }
        }
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        code.insert(start);
        code.insert(call("enter", length));
        code.add(handler);
        code.add(new FrameNode(Opcodes.F_NEW, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"}));
        code.add(invoke("leave", "()V"));
        code.add(new InsnNode(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    private static InsnList call(String name, int instructions) {
        InsnList code = new InsnList();
        code.add(new LdcInsnNode(instructions));
        code.add(invoke(name, "(I)V"));
        return code;
    }

    private static MethodInsnNode invoke(String name, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, Type.getInternalName(Sandbox.class), name, descriptor);
    }
}
