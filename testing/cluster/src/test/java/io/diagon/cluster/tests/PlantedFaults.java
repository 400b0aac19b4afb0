package io.diagon.cluster.tests;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;

/**
 * A Java agent that plants faults which no limit knows. A fault strikes when a method of one of the {@link #PLACES}
 * gets or returns a text that begins with its {@link #marker}. Workers inherit the agent.
 */
public final class PlantedFaults implements ClassFileTransformer {
    /** With this system property, the request breaker of a worker refuses nothing. */
    static final String NO_ACCOUNTS = "large.no-accounts";

    static final List<String> FAULTS = List.of("loop", "array", "leak", "stack");

    private static final Set<String> PLACES =
            Set.of("CBORParser", "JsonFunctions", "TextOperations", "GermanLightStemmer", "DateMathNames");
    private static final ClassDesc SELF = ClassDesc.of(PlantedFaults.class.getName());
    private static final MethodTypeDesc TAKES_OBJECT =
            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object);
    private static final Queue<Object> LEAKED = new ConcurrentLinkedQueue<>();

    /** A fault for the front, whose threads cannot be ended. All its loops stop 20 s after the first one began. */
    static final String LONG_LOOP = "long";

    private static final AtomicLong END_OF_LONG_LOOPS = new AtomicLong();

    static String marker(String fault) {
        return "qplanted" + fault;
    }

    /** Writes the agent's jar, and returns the option of the JVM. */
    static String install(Path directory) throws IOException {
        Path jar = directory.resolve("faults.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", PlantedFaults.class.getName());
        String file = PlantedFaults.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = PlantedFaults.class.getResourceAsStream('/' + file)) {
            out.putNextEntry(new ZipEntry(file));
            code.transferTo(out);
        }
        return "-javaagent:" + jar;
    }

    public static void premain(String arguments, Instrumentation instrumentation) {
        instrumentation.addTransformer(new PlantedFaults());
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] code) {
        String simpleName = name == null ? "" : name.substring(name.lastIndexOf('/') + 1);
        if (simpleName.equals("BreakerLimit")
                && Boolean.getBoolean(NO_ACCOUNTS)
                && System.getProperty("diagon.worker-socket") != null) {
            return withoutLimit(code);
        }
        if (!PLACES.contains(simpleName) && !simpleName.equals("WorkerCommand")) {
            return null;
        }
        String hook = PLACES.contains(simpleName) ? "strike" : "inherit";
        ClassFile files = ClassFile.of(
                ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(loader)));
        return files.transformClass(files.parse(code), ClassTransform.transformingMethods((method, part) -> {
            if (part instanceof CodeModel body) {
                method.withCode(out -> addCalls(body, hook, out));
            } else {
                method.with(part);
            }
        }));
    }

    private static byte[] withoutLimit(byte[] breakerLimit) {
        ClassFile files = ClassFile.of();
        return files.transformClass(
                files.parse(breakerLimit),
                ClassTransform.transformingMethods(
                        method -> method.methodName().equalsString("getAsLong"), (method, part) -> {
                            if (part instanceof CodeModel) {
                                method.withCode(
                                        out -> out.loadConstant(1L << 50).lreturn());
                            }
                        }));
    }

    /** Passes each argument and each result that is an object to the hook. */
    private static void addCalls(CodeModel body, String hook, CodeBuilder out) {
        List<ClassDesc> parameters =
                body.parent().orElseThrow().methodTypeSymbol().parameterList();
        for (int i = 0; i < parameters.size(); i++) {
            if (!parameters.get(i).isPrimitive()) {
                out.aload(out.parameterSlot(i)).invokestatic(SELF, hook, TAKES_OBJECT);
            }
        }
        body.forEach(element -> {
            if (element instanceof Instruction instruction && instruction.opcode() == Opcode.ARETURN) {
                out.dup().invokestatic(SELF, hook, TAKES_OBJECT);
            }
            out.with(element);
        });
    }

    /** Adds the agent to the command of a worker. */
    @SuppressWarnings("unchecked")
    public static void inherit(Object value) {
        if (value instanceof List<?> words && words.contains("-XX:+UseSerialGC")) {
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .filter(option -> option.startsWith("-javaagent:") && !words.contains(option))
                    .forEach(agent -> ((List<String>) words).add(1, agent));
        }
    }

    /** No fault reacts to a cancellation or an interrupt. */
    public static void strike(Object value) {
        String text = value instanceof char[] buffer
                ? new String(buffer, 0, Math.min(buffer.length, 16))
                : value instanceof String string ? string : "";
        if (text.startsWith(marker(LONG_LOOP))) {
            END_OF_LONG_LOOPS.compareAndSet(0, System.currentTimeMillis() + 20_000);
            while (System.currentTimeMillis() < END_OF_LONG_LOOPS.get()) {}
        }
        for (String fault : FAULTS) {
            while (text.startsWith(marker(fault))) {
                switch (fault) {
                    case "array" -> LEAKED.add(new byte[Integer.MAX_VALUE - 8]);
                    case "stack" -> strike(value);
                    case "leak" -> {
                        LEAKED.add(new byte[64 << 10]);
                        LockSupport.parkNanos(1_000_000);
                    }
                    default -> Thread.onSpinWait();
                }
            }
        }
    }
}
