package io.diagon.analysis.meter;

import java.util.HashSet;
import java.util.Set;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Adds the calls of the {@link Meter} to one method. They leave the stack as it is, so the method keeps its frames. */
final class MeteredMethod extends MethodVisitor {
    private static final String METER = Type.getInternalName(Meter.class);
    private static final Set<String> REPLACED = Set.of(
            "java/util/regex/Pattern.compile",
            "java/util/regex/Pattern.matcher",
            "java/util/regex/Matcher.reset",
            "java/util/regex/Matcher.appendReplacement",
            "java/util/regex/Matcher.replaceAll",
            "java/util/regex/Matcher.replaceFirst");
    /** Their methods can allocate megabytes in one call. */
    private static final Set<String> BUFFERS = Set.of("java/lang/StringBuilder", "java/lang/StringBuffer");

    private static final Set<String> SIZED =
            Set.of("java/lang/StringBuilder", "java/lang/StringBuffer", "java/util/ArrayList", "java/util/ArrayDeque");

    private final boolean countsLoops;
    private final Set<Label> passed = new HashSet<>();

    MeteredMethod(MethodVisitor method, boolean countsLoops) {
        super(Opcodes.ASM9, method);
        this.countsLoops = countsLoops;
    }

    @Override
    public void visitLabel(Label label) {
        passed.add(label);
        super.visitLabel(label);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        if (countsLoops && passed.contains(target)) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, METER, "step", "()V", false);
        }
        super.visitJumpInsn(opcode, target);
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        if (opcode == Opcodes.NEWARRAY) {
            allocate(
                    switch (operand) {
                        case Opcodes.T_BOOLEAN, Opcodes.T_BYTE -> 1;
                        case Opcodes.T_CHAR, Opcodes.T_SHORT -> 2;
                        case Opcodes.T_INT, Opcodes.T_FLOAT -> 4;
                        default -> 8;
                    });
        }
        super.visitIntInsn(opcode, operand);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.ANEWARRAY) {
            allocate(4);
        }
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (REPLACED.contains(owner + '.' + name) && !descriptor.startsWith("()") && !descriptor.contains("Function")) {
            String arguments =
                    opcode == Opcodes.INVOKESTATIC ? descriptor : "(L" + owner + ';' + descriptor.substring(1);
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Type.getInternalName(MeteredCalls.class), name, arguments, false);
            return;
        }
        if ((SIZED.contains(owner) && name.equals("<init>") && descriptor.equals("(I)V"))
                || (owner.equals("java/util/Arrays") && name.equals("copyOf") && descriptor.contains("I)"))) {
            allocate(4);
        } else if (BUFFERS.contains(owner) && !descriptor.startsWith("(C)") && !descriptor.startsWith("(I)")) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, METER, "call", "()V", false);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    /** The length is on the top of the stack. */
    private void allocate(int elementBytes) {
        super.visitInsn(Opcodes.DUP);
        super.visitIntInsn(Opcodes.BIPUSH, elementBytes);
        super.visitMethodInsn(Opcodes.INVOKESTATIC, METER, "allocate", "(II)V", false);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + 2, maxLocals);
    }
}
