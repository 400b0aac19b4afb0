package io.diagon.script.painless;

import io.diagon.script.sandbox.Sandbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.opensearch.painless.DefBootstrap;
import org.opensearch.painless.WriterConstants;

/**
 * Rewrites a method of a script so that {@link LibraryCalls} sees the arguments of each call that may take long or
 * allocate much.
 */
final class CallGuards {
    private static final String CHECKS = Type.getInternalName(LibraryCalls.class);
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type FUNCTION = Type.getObjectType("java/util/function/Function");
    private static final Set<String> CHEAP_OWNERS = Set.of(
            WriterConstants.CLASS_TYPE.getInternalName(),
            "java/lang/Math",
            "org/opensearch/painless/Def",
            "org/opensearch/painless/Utility",
            "org/opensearch/painless/PainlessError",
            "org/opensearch/painless/PainlessScript");
    private static final Set<String> CHEAP_METHODS =
            Set.of("size", "length", "isEmpty", "charAt", "getKey", "getValue", "hasNext", "next", "emptyMap");
    private static final Set<String> BOXES = Set.of(
            "java/lang/Integer",
            "java/lang/Long",
            "java/lang/Double",
            "java/lang/Float",
            "java/lang/Boolean",
            "java/lang/Character");
    /** These only hash or compare their first argument. */
    private static final Set<String> LOOKUPS =
            Set.of("get", "getOrDefault", "containsKey", "put", "arrayLoad", "arrayStore");

    private static final int MAX_UNCHECKED_NAME = 64;

    private final MethodNode method;

    private CallGuards(MethodNode method) {
        this.method = method;
    }

    static void add(MethodNode method) {
        CallGuards guards = new CallGuards(method);
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            guards.guard(instruction);
        }
    }

    private void guard(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof MethodInsnNode call) {
            guardTyped(call);
        } else if (instruction instanceof InvokeDynamicInsnNode call) {
            guardDynamic(call);
        } else if (opcode == Opcodes.NEWARRAY || opcode == Opcodes.ANEWARRAY || opcode == Opcodes.MULTIANEWARRAY) {
            int dimensions = instruction instanceof MultiANewArrayInsnNode array ? array.dims : 1;
            guardCall(instruction, "new[]", Collections.nCopies(dimensions, Type.INT_TYPE), false, Type.VOID_TYPE);
        } else if (opcode == Opcodes.ARETURN && method.name.startsWith("lambda$")) {
            method.instructions.insertBefore(instruction, new InsnNode(Opcodes.DUP));
            method.instructions.insertBefore(
                    instruction, new MethodInsnNode(Opcodes.INVOKESTATIC, CHECKS, "element", "(Ljava/lang/Object;)V"));
        }
    }

    private void guardTyped(MethodInsnNode call) {
        List<Type> operands = new ArrayList<>(List.of(Type.getArgumentTypes(call.desc)));
        boolean isBoxing = BOXES.contains(call.owner) && operands.stream().noneMatch(CallGuards::isReference);
        if (isBoxing || CHEAP_OWNERS.contains(call.owner) || call.owner.startsWith("io/diagon/")) {
            return;
        }
        if (call.owner.equals("java/util/stream/Collectors")) {
            guardFunctions(call, operands);
        }
        boolean isConstructor = call.name.equals("<init>");
        boolean isVirtual = !isConstructor && call.getOpcode() != Opcodes.INVOKESTATIC;
        if (isVirtual) {
            operands.addFirst(OBJECT);
        }
        String name = isConstructor ? "new " + call.owner.substring(call.owner.lastIndexOf('/') + 1) : call.name;
        guardCall(
                call, name, operands, isVirtual || call.owner.endsWith("/Augmentation"), Type.getReturnType(call.desc));
    }

    /** Replaces each function among the operands by one that reports its results. */
    private void guardFunctions(AbstractInsnNode call, List<Type> operands) {
        String descriptor = Type.getMethodDescriptor(FUNCTION, FUNCTION);
        insertBefore(call, operands, code -> {
            for (int i = 0; i < operands.size(); i++) {
                if (operands.get(i).equals(FUNCTION)) {
                    load(code, operands, i);
                    code.visitMethodInsn(Opcodes.INVOKESTATIC, CHECKS, "withResults", descriptor, false);
                    code.getDelegate().visitVarInsn(Opcodes.ASTORE, slot(i));
                }
            }
        });
    }

    private void guardDynamic(InvokeDynamicInsnNode call) {
        List<Type> operands = List.of(Type.getArgumentTypes(call.desc));
        if (call.bsm.equals(WriterConstants.INDY_STRING_CONCAT_BOOTSTRAP_HANDLE)) {
            guardConcatenation(call, operands);
        } else if (isOnDef(call)) {
            switch ((Integer) call.bsmArgs[1]) {
                case DefBootstrap.METHOD_CALL, DefBootstrap.ARRAY_LOAD, DefBootstrap.ARRAY_STORE ->
                    guardCall(call, call.name, operands, true, Type.getReturnType(call.desc));
                case DefBootstrap.STORE -> {
                    String setter = "set" + Character.toUpperCase(call.name.charAt(0)) + call.name.substring(1);
                    if (LibraryCalls.AMPLIFYING_SETTERS.contains(setter)) {
                        guardCall(call, setter, operands, true, Type.VOID_TYPE);
                    }
                }
                case DefBootstrap.BINARY_OPERATOR -> {
                    if (call.name.equals("add") || call.name.equals("eq")) {
                        guardOperands(call, operands, 0, 1);
                    }
                }
                default -> {}
            }
        }
    }

    /** Whether Painless links the call by the classes of its operands. */
    static boolean isOnDef(InvokeDynamicInsnNode call) {
        return call.bsm.getOwner().equals(WriterConstants.CLASS_TYPE.getInternalName());
    }

    /** Expects the sum of the sizes of all parts. */
    private void guardConcatenation(AbstractInsnNode call, List<Type> parts) {
        insertBefore(call, parts, code -> {
            code.push((long) Long.BYTES * parts.size());
            for (int i = 0; i < parts.size(); i++) {
                if (isReference(parts.get(i))) {
                    load(code, parts, i);
                    code.visitMethodInsn(Opcodes.INVOKESTATIC, CHECKS, "text", "(Ljava/lang/Object;)J", false);
                    code.visitInsn(Opcodes.LADD);
                }
            }
            code.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(Sandbox.class), "expect", "(J)V", false);
        });
    }

    private void guardCall(AbstractInsnNode call, String name, List<Type> operands, boolean hasReceiver, Type result) {
        if (CHEAP_METHODS.contains(name)) {
            return;
        }
        if (hasReceiver && operands.size() > 1 && LOOKUPS.contains(name)) {
            if (!followsShortConstant(call) || operands.size() > 2) {
                guardOperands(call, operands, 1);
            }
            return;
        }
        int first = hasReceiver ? 1 : 0;
        insertBefore(call, operands, code -> {
            code.push(name);
            if (hasReceiver) {
                load(code, operands, 0);
            } else {
                code.visitInsn(Opcodes.ACONST_NULL);
            }
            code.push(operands.size() - first);
            code.newArray(OBJECT);
            for (int i = first; i < operands.size(); i++) {
                code.dup();
                code.push(i - first);
                load(code, operands, i);
                code.valueOf(operands.get(i));
                code.arrayStore(OBJECT);
            }
            code.visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    CHECKS,
                    "before",
                    "(Ljava/lang/String;Ljava/lang/Object;[Ljava/lang/Object;)V",
                    false);
        });
        if (result.getSort() == Type.OBJECT && LibraryCalls.returnsLazyResult(name)) {
            method.instructions.insert(call, new TypeInsnNode(Opcodes.CHECKCAST, result.getInternalName()));
            method.instructions.insert(
                    call,
                    new MethodInsnNode(
                            Opcodes.INVOKESTATIC, CHECKS, "metered", "(Ljava/lang/Object;)Ljava/lang/Object;"));
        }
    }

    /** Whether the last operand is a short text. A frame between them would show that a jump may bring another one. */
    private static boolean followsShortConstant(AbstractInsnNode call) {
        AbstractInsnNode before = call.getPrevious();
        while (before instanceof LabelNode || before instanceof LineNumberNode) {
            before = before.getPrevious();
        }
        return before instanceof LdcInsnNode constant
                && constant.cst instanceof String text
                && text.length() <= MAX_UNCHECKED_NAME;
    }

    /** The check of the most frequent calls, which needs no array. */
    private void guardOperands(AbstractInsnNode call, List<Type> operands, int... checked) {
        insertBefore(call, operands, code -> {
            for (int i : checked) {
                if (isReference(operands.get(i))) {
                    load(code, operands, i);
                    code.visitMethodInsn(Opcodes.INVOKESTATIC, CHECKS, "operand", "(Ljava/lang/Object;)V", false);
                }
            }
        });
    }

    /** Moves the operands from the stack to unused local variables while the check runs. */
    private void insertBefore(AbstractInsnNode call, List<Type> operands, Consumer<GeneratorAdapter> check) {
        MethodNode inserted = new MethodNode();
        for (int i = operands.size() - 1; i >= 0; i--) {
            inserted.visitVarInsn(operands.get(i).getOpcode(Opcodes.ISTORE), slot(i));
        }
        GeneratorAdapter code = new GeneratorAdapter(inserted, Opcodes.ACC_STATIC, "guard", "()V");
        check.accept(code);
        for (int i = 0; i < operands.size(); i++) {
            load(code, operands, i);
        }
        method.instructions.insertBefore(call, inserted.instructions);
    }

    /** Passes by the adapter, which would renumber the variable. */
    private void load(GeneratorAdapter code, List<Type> operands, int operand) {
        code.getDelegate().visitVarInsn(operands.get(operand).getOpcode(Opcodes.ILOAD), slot(operand));
    }

    private int slot(int operand) {
        return method.maxLocals + 2 * operand;
    }

    private static boolean isReference(Type type) {
        return type.getSort() >= Type.ARRAY;
    }
}
