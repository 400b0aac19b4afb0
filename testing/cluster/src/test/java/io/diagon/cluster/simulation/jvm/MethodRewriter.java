package io.diagon.cluster.simulation.jvm;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rewrites one method: its {@link Redirect}s, and in the product also its monitors and assertions. */
final class MethodRewriter implements CodeTransform {
    private static final ClassDesc JDK = ClassDesc.ofInternalName(Redirect.PACKAGE + "jvm/JdkHooks");
    private static final ClassDesc THREADS = ClassDesc.ofInternalName(Redirect.PACKAGE + "jvm/ThreadHooks");
    private static final ClassDesc MONITOR = ClassDesc.ofInternalName(Redirect.PACKAGE + "jvm/VirtualMonitor");
    private static final MethodTypeDesc TAKES_OBJECT = MethodTypeDesc.ofDescriptor("(Ljava/lang/Object;)V");

    private final String owner;
    private final MethodModel method;
    private final boolean isProduct;
    private final boolean isSynchronized;
    private @Nullable Label start;

    MethodRewriter(String owner, MethodModel method) {
        this.owner = owner;
        this.method = method;
        this.isProduct = owner.startsWith("io/diagon/");
        this.isSynchronized = isProduct
                && method.flags().has(AccessFlag.SYNCHRONIZED)
                && !method.flags().has(AccessFlag.STATIC);
    }

    void addTo(ClassBuilder type) {
        if (isSynchronized
                || method.code().stream()
                        .flatMap(CodeModel::elementStream)
                        .anyMatch(element -> replacement(element) != null)) {
            type.transformMethod(method, (builder, element) -> {
                switch (element) {
                    case AccessFlags flags
                    when isSynchronized -> builder.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
                    case CodeModel code -> builder.transformCode(code, this);
                    default -> builder.with(element);
                }
            });
        } else {
            type.with(method);
        }
    }

    @Override
    public void atStart(CodeBuilder code) {
        if (isSynchronized) {
            start = code.aload(0).invokestatic(MONITOR, "enter", TAKES_OBJECT).newBoundLabel();
        }
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
        Objects.requireNonNullElse(replacement(element), same -> same.with(element))
                .accept(code);
    }

    @Override
    public void atEnd(CodeBuilder code) {
        if (isSynchronized) {
            Label end = code.newBoundLabel();
            code.aload(0).invokestatic(MONITOR, "exit", TAKES_OBJECT).athrow().exceptionCatchAll(start, end, end);
        }
    }

    private @Nullable Consumer<CodeBuilder> replacement(CodeElement element) {
        return switch (element) {
            case MonitorInstruction monitor
            when isProduct ->
                code -> code.invokestatic(
                        MONITOR, monitor.opcode() == Opcode.MONITORENTER ? "enter" : "exit", TAKES_OBJECT);
            case ReturnInstruction end
            when isSynchronized ->
                code -> code.aload(0)
                        .invokestatic(MONITOR, "exit", TAKES_OBJECT)
                        .with(end);
            case InvokeInstruction call -> replaceCall(call);
            case InvokeDynamicInstruction call -> replaceMethodReference(call);
            case FieldInstruction field when !isProduct && field.opcode() == Opcode.GETSTATIC -> replaceField(field);
            default -> null;
        };
    }

    private @Nullable Consumer<CodeBuilder> replaceCall(InvokeInstruction call) {
        if (isProduct
                && call.owner().name().equalsString("java/lang/AssertionError")
                && call.name().equalsString("<init>")) {
            return code -> code.with(call).dup().invokestatic(THREADS, "assertionFailed", TAKES_OBJECT);
        }
        ClassDesc receiver = call.owner().asSymbol();
        MethodTypeDesc type = call.opcode() == Opcode.INVOKESTATIC
                ? call.typeSymbol()
                : call.typeSymbol().insertParameterTypes(0, receiver);
        DirectMethodHandleDesc hook = Redirect.find(owner, receiver, call.name().stringValue(), type);
        return hook == null ? null : code -> code.invokestatic(hook.owner(), hook.methodName(), type);
    }

    private @Nullable Consumer<CodeBuilder> replaceMethodReference(InvokeDynamicInstruction call) {
        ConstantDesc[] arguments = call.bootstrapArgs().toArray(ConstantDesc[]::new);
        if (arguments.length < 2 || !(arguments[1] instanceof DirectMethodHandleDesc target)) {
            return null;
        }
        arguments[1] = Redirect.find(owner, target.owner(), target.methodName(), target.invocationType());
        return arguments[1] == null
                ? null
                : code -> code.invokedynamic(DynamicCallSiteDesc.of(
                        call.bootstrapMethod(), call.name().stringValue(), call.typeSymbol(), arguments));
    }

    private @Nullable Consumer<CodeBuilder> replaceField(FieldInstruction field) {
        String name = field.name().stringValue();
        if (name.equals("DEFAULT_SCHEDULER") && method.methodName().equalsString("<init>")) {
            return code -> code.getstatic(JDK, "scheduler", ClassDesc.of(Executor.class.getName()));
        }
        if (name.equals("CONTAINER_REGISTRY")) {
            // The JDK lists all thread pools for its dumps. Under one hash code, that took a sixth of a run.
            return code -> code.invokestatic(JDK, "newSet", MethodTypeDesc.of(field.typeSymbol()));
        }
        return name.equals("SALT32L") || name.equals("REVERSE")
                ? code -> code.getstatic(JDK, name, field.typeSymbol())
                : null;
    }
}
