package io.diagon.script.painless;

import io.diagon.script.runtime.DocumentLookup;
import io.diagon.script.runtime.FieldValues;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.opensearch.painless.DefBootstrap;

/**
 * Rewrites a method of a script so that {@code doc[name].value} and its relatives use {@link FieldValues}. It replaces
 * only those lookups whose result the next instruction consumes, so a script can not see the other class.
 */
final class FieldReads {
    private FieldReads() {}

    /** Runs after {@link CallGuards}, which checks the names, and adds nothing before these members. */
    static void rewrite(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof MethodInsnNode call
                    && call.owner.equals("java/util/Map")
                    && call.name.equals("get")) {
                String lookup = lookupBefore(call.getNext());
                if (lookup == null) {
                    continue;
                }
                method.instructions.set(
                        call,
                        new MethodInsnNode(
                                Opcodes.INVOKESTATIC,
                                Type.getInternalName(DocumentLookup.class),
                                lookup,
                                "(Ljava/util/Map;Ljava/lang/Object;)Ljava/lang/Object;"));
            }
        }
    }

    private static @Nullable String lookupBefore(AbstractInsnNode next) {
        if (next.getOpcode() < 0) { // a label or a line number
            return lookupBefore(next.getNext());
        }
        if (!(next instanceof InvokeDynamicInsnNode member)
                || !CallGuards.isOnDef(member)
                || Type.getArgumentTypes(member.desc).length != 1) {
            return null;
        }
        String use =
                switch ((Integer) member.bsmArgs[1]) {
                    case DefBootstrap.LOAD -> member.name;
                    case DefBootstrap.METHOD_CALL -> member.name + "()";
                    default -> "";
                };
        return switch (use) {
            case "value", "getValue()", "empty", "isEmpty()", "size()" -> "forValue";
            case "lat", "lon" -> "forCoordinate";
            default -> null;
        };
    }
}
