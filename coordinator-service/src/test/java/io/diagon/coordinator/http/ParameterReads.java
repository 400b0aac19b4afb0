package io.diagon.coordinator.http;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the parameters that a handler reads: the declarations that its bytecode loads, or that of a method or lambda
 * which it reaches.
 */
final class ParameterReads {
    private static final ClassDesc PARAMETER = ClassDesc.of(Parameter.class.getName());

    /** @param descriptor empty: all methods of this name */
    private record Method(ClassDesc owner, String name, String descriptor) {}

    private final Map<ClassDesc, ClassModel> classes = new HashMap<>();

    Set<Object> of(RestHandler handler) throws IOException, ReflectiveOperationException {
        Set<Object> read = new HashSet<>();
        Set<Method> seen = new HashSet<>();
        Deque<Method> open = new ArrayDeque<>(entry(handler));
        while (!open.isEmpty()) {
            Method method = open.pop();
            if (!name(method.owner).startsWith("io.diagon.coordinator.") || !seen.add(method)) {
                continue;
            }
            for (CodeElement element : code(method)) {
                switch (element) {
                    case FieldInstruction field when field.typeSymbol().equals(PARAMETER) -> read.add(value(field));
                    case FieldInstruction field
                    when field.opcode() == Opcode.GETSTATIC
                            && field.typeSymbol().equals(ConstantDescs.CD_List) ->
                        read.addAll((List<?>) value(field)); // a handler may loop over its parameters
                    case InvokeInstruction call ->
                        open.add(new Method(
                                call.owner().asSymbol(),
                                call.name().stringValue(),
                                call.type().stringValue()));
                    case InvokeDynamicInstruction lambda ->
                        lambda.bootstrapArgs().forEach(argument -> {
                            if (argument instanceof DirectMethodHandleDesc body) {
                                open.add(new Method(body.owner(), body.methodName(), body.lookupDescriptor()));
                            }
                        });
                    default -> {}
                }
            }
        }
        return read;
    }

    /** Java does not tell which method is behind a lambda, but the stack trace of a call without a request does. */
    private static List<Method> entry(RestHandler handler) throws IOException {
        try {
            handler.handle(null);
            return List.of(); // it does not look at the request
        } catch (NullPointerException expected) {
            StackTraceElement frame = Stream.of(expected.getStackTrace())
                    .takeWhile(each -> !each.getClassName().equals(ParameterReads.class.getName()))
                    .toList()
                    .getLast();
            return List.of(new Method(ClassDesc.of(frame.getClassName()), frame.getMethodName(), ""));
        }
    }

    private List<CodeElement> code(Method method) throws IOException {
        if (!classes.containsKey(method.owner)) {
            try (InputStream bytes =
                    getClass().getResourceAsStream("/" + name(method.owner).replace('.', '/') + ".class")) {
                classes.put(method.owner, ClassFile.of().parse(bytes.readAllBytes()));
            }
        }
        ClassModel owner = classes.get(method.owner);
        // Calls of interfaces are not followed, so creating an implementation counts as calling all of its methods.
        boolean isWhole = method.name.equals("<init>") && !owner.interfaces().isEmpty();
        return owner.methods().stream()
                .filter(each -> isWhole
                        ? !each.methodName().equalsString("<clinit>")
                        : each.methodName().equalsString(method.name)
                                && (method.descriptor.isEmpty()
                                        || each.methodType().equalsString(method.descriptor)))
                .flatMap(each -> each.code().stream())
                .flatMap(code -> code.elementStream())
                .toList();
    }

    private static Object value(FieldInstruction instruction) throws ReflectiveOperationException {
        Field field = Class.forName(name(instruction.owner().asSymbol()))
                .getDeclaredField(instruction.name().stringValue());
        field.setAccessible(true);
        return field.get(null);
    }

    private static String name(ClassDesc type) {
        return type.packageName() + "." + type.displayName();
    }
}
