package io.diagon.script.painless;

import io.diagon.error.SearchException;
import io.diagon.protocol.script.Script;
import io.diagon.script.runtime.CompiledScript;
import io.diagon.script.runtime.ScriptErrors;
import io.diagon.script.runtime.Variables;
import io.diagon.script.sandbox.EmptyMatches;
import io.diagon.script.sandbox.Metering;
import io.diagon.script.sandbox.Sandbox;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.MethodNode;
import org.opensearch.painless.CompilerSettings;
import org.opensearch.painless.PainlessScript;
import org.opensearch.painless.ScriptClassInfo;
import org.opensearch.painless.WriterConstants;
import org.opensearch.painless.antlr.Walker;
import org.opensearch.painless.ir.ClassNode;
import org.opensearch.painless.lookup.PainlessLookup;
import org.opensearch.painless.node.ERegex;
import org.opensearch.painless.node.SClass;
import org.opensearch.painless.phase.DefaultConstantFoldingOptimizationPhase;
import org.opensearch.painless.phase.DefaultStringConcatenationOptimizationPhase;
import org.opensearch.painless.phase.PainlessSemanticAnalysisPhase;
import org.opensearch.painless.phase.PainlessSemanticHeaderPhase;
import org.opensearch.painless.phase.PainlessUserTreeToIRTreePhase;
import org.opensearch.painless.phase.UserTreeBaseVisitor;
import org.opensearch.painless.symbol.Decorations;
import org.opensearch.painless.symbol.ScriptScope;
import org.opensearch.script.ScriptException;

/**
 * Runs the phases of OpenSearch's compiler. Its own driver loads a class at once, so the sandbox could not rewrite the
 * bytecode.
 */
public final class PainlessCompiler {
    /** How often a regular expression may read each character; the default of OpenSearch. */
    private static final int REGEX_LIMIT_FACTOR = 6;
    /** The characters before and after a compile error that its message shows. */
    private static final int SHOWN = 25;

    private PainlessCompiler() {}

    /** Fails with SCRIPT. */
    public static CompiledScript compile(Script.Context context, String source) {
        Class<? extends ScriptBase> base = ScriptBase.of(context);
        ScriptClassInfo signature = new ScriptClassInfo(PainlessApi.LOOKUP, base);
        CompilerSettings settings = new CompilerSettings();
        settings.setRegexLimitFactor(REGEX_LIMIT_FACTOR);
        try {
            SClass tree = parse(source, settings);
            ScriptScope scope = new ScriptScope(
                    PainlessApi.LOOKUP, settings, signature, "script", source, tree.getIdentifier() + 1);
            byte[] code = Metering.add(bytecode(tree, scope), PainlessCompiler::isUserCode, method -> {
                CallGuards.add(method);
                FieldReads.rewrite(method);
            });
            Class<? extends ScriptBase> type = define(base, code);
            for (Map.Entry<String, Object> constant : scope.getStaticConstants().entrySet()) {
                type.getField(constant.getKey()).set(null, constant.getValue());
            }
            return new Compiled(
                    source, type.getConstructor(), scope.getUsedVariables().contains("_score"));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError | StackOverflowError invalid) {
            int offset = Math.min(offset(invalid), source.length());
            throw offset < 0
                    ? ScriptErrors.of("compile error", "painless", source, invalid)
                    : ScriptErrors.at(
                            "compile error",
                            source,
                            invalid,
                            offset,
                            Math.max(0, offset - SHOWN),
                            Math.min(source.length(), offset + SHOWN));
        }
    }

    private static SClass parse(String source, CompilerSettings settings) throws ReflectiveOperationException {
        long start = Sandbox.allocatedBytes();
        try {
            return Walker.buildPainlessTree("script", source, settings);
        } finally {
            ParserCaches.afterParse(Sandbox.allocatedBytes() - start);
        }
    }

    /** Functions and lambdas are static. The names of other static methods begin with a symbol. */
    private static boolean isUserCode(MethodNode method) {
        return Modifier.isStatic(method.access)
                ? "<$".indexOf(method.name.charAt(0)) < 0
                : method.name.equals("execute");
    }

    private static byte[] bytecode(SClass tree, ScriptScope scope) {
        new PainlessSemanticHeaderPhase().visitClass(tree, scope);
        new PainlessSemanticAnalysisPhase().visitClass(tree, scope);
        new UnguardedCode().visitClass(tree, scope);
        new PainlessUserTreeToIRTreePhase().visitClass(tree, scope);
        ClassNode type = (ClassNode)
                scope.getDecoration(tree, Decorations.IRNodeDecoration.class).getIRNode();
        new DefaultStringConcatenationOptimizationPhase().visitClass(type, null);
        new DefaultConstantFoldingOptimizationPhase().visitClass(type, null);
        return type.write();
    }

    /** The lambdas of a script only link in the class loader of Painless, which is not public. */
    private static Class<? extends ScriptBase> define(Class<?> base, byte[] code) throws ReflectiveOperationException {
        Class<?> compiler = Class.forName("org.opensearch.painless.Compiler");
        Constructor<?> create =
                compiler.getDeclaredConstructor(Class.class, Class.class, Class.class, PainlessLookup.class);
        Method createLoader = compiler.getMethod("createLoader", ClassLoader.class);
        Method define = createLoader.getReturnType().getDeclaredMethod("defineScript", String.class, byte[].class);
        AccessibleObject.setAccessible(new AccessibleObject[] {create, createLoader, define}, true);
        Object loader =
                createLoader.invoke(create.newInstance(base, null, null, PainlessApi.LOOKUP), base.getClassLoader());
        return ((Class<?>) define.invoke(loader, WriterConstants.CLASS_NAME, code)).asSubclass(ScriptBase.class);
    }

    /** Where the error is in the source; negative if unknown. Painless stores offsets as line numbers, from 1. */
    private static int offset(Throwable error) {
        return Arrays.stream(error.getStackTrace())
                .filter(frame -> frame.getClassName().equals(WriterConstants.CLASS_NAME))
                .mapToInt(frame -> frame.getLineNumber() - 1)
                .findFirst()
                .orElse(-1);
    }

    /** Rejects regular expressions that run for long without reading a character. */
    private static final class UnguardedCode extends UserTreeBaseVisitor<ScriptScope> {
        @Override
        public void visitRegex(ERegex regex, ScriptScope scope) {
            if (!regex.getFlags().contains("l") && EmptyMatches.areTooMany(regex.getPattern())) {
                throw regex.createError(
                        new IllegalArgumentException("the regular expression matches an empty text in too many ways"));
            }
        }
    }

    private record Compiled(String source, Constructor<? extends ScriptBase> constructor, boolean needsScores)
            implements CompiledScript {
        @Override
        public Supplier<@Nullable Object> bind(Variables variables) {
            ScriptBase script;
            try {
                script = constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("a compiled script has no instances", e);
            }
            script.variables = variables;
            return () -> {
                Sandbox.beginRun();
                try {
                    return script.run();
                } catch (ScriptException failure) {
                    if (failure.getCause() instanceof OutOfMemoryError full) {
                        throw full; // another request may have filled the heap
                    }
                    throw error((PainlessScript) script, Objects.requireNonNull(failure.getCause()));
                } catch (Sandbox.LimitExceeded | LinkageError | AssertionError failure) {
                    throw error((PainlessScript) script, failure);
                }
            };
        }

        private SearchException error(PainlessScript script, Throwable cause) {
            int offset = offset(cause);
            if (offset < 0) {
                return ScriptErrors.of("runtime error", "painless", source, cause);
            }
            int start = Math.max(0, script.getPreviousStatement(offset));
            int end = script.getNextStatement(start);
            return ScriptErrors.at("runtime error", source, cause, offset, start, end < 0 ? source.length() : end);
        }
    }
}
