package io.diagon.engine;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/** Lets the engine call Java. */
final class Upcalls {
    private Upcalls() {}

    /**
     * Returns the address of a C function that calls the static method {@code onCall} of the class. It is valid until
     * the process ends.
     */
    static long addressOf(Class<?> receiver, FunctionDescriptor signature) {
        try {
            MethodHandle target = MethodHandles.lookup().findStatic(receiver, "onCall", signature.toMethodType());
            return Linker.nativeLinker()
                    .upcallStub(target, signature, Arena.global())
                    .address();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("class has no upcall [" + receiver + "]", e);
        }
    }
}
