package io.diagon.cluster.simulation.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.MethodModel;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes a JVM deterministic: it rewrites the product and a few classes of the JDK to obey the {@link Scheduler}. */
public final class Agent implements ClassFileTransformer {
    /** With their nested classes. */
    private static final List<String> JDK_CLASSES = List.of(
            "jdk.internal.vm.ThreadContainers",
            "java.lang.VirtualThread",
            "java.util.ImmutableCollections",
            "java.util.concurrent.CompletableFuture",
            "java.util.concurrent.FutureTask",
            "java.util.concurrent.LinkedTransferQueue",
            "java.util.concurrent.ScheduledThreadPoolExecutor",
            "java.util.concurrent.locks.AbstractQueuedSynchronizer",
            "java.util.concurrent.locks.AbstractQueuedLongSynchronizer");

    private static final Pattern REWRITTEN = Pattern.compile(
            "io/diagon/(coordinator|datanode|master|membership|storage|engine/PageCache).*|io/grpc/Deadline.*");

    private final ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                    .cached()));

    /** Writes the jar of the agent into the directory, and returns the options of a JVM that uses it. */
    public static List<String> options(Path directory) throws IOException {
        Path jar = directory.resolve("agent.jar");
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Premain-Class", Agent.class.getName(), "Can-Retransform-Classes", "true")
                .forEach(manifest.getMainAttributes()::putValue);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream hooks = Agent.class.getResourceAsStream("JdkHooks.class")) {
            out.putNextEntry(new JarEntry(Redirect.PACKAGE + "jvm/JdkHooks.class"));
            hooks.transferTo(out);
        }
        return List.of(
                "-javaagent:" + jar,
                "-Xbootclasspath/a:" + jar,
                "-Djdk.trackAllThreads=false", // the threads of a dead process are garbage
                "-XX:ActiveProcessorCount=2",
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:hashCode=2"); // all identity hash codes are 1, so hash tables have a repeatable order
    }

    public static void premain(String arguments, Instrumentation jvm) throws Exception {

        List<Class<?>> classes = new ArrayList<>();
        for (String name : JDK_CLASSES) {
            classes.addAll(List.of(Class.forName(name).getNestMembers()));
        }
        jvm.addTransformer(new Agent(), true);
        jvm.retransformClasses(classes.toArray(Class<?>[]::new));
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] bytes) {
        if (loaded == null && (loader == null || !REWRITTEN.matcher(name).matches())) {
            return null;
        }
        try {
            return files.transformClass(files.parse(bytes), (type, element) -> {
                if (element instanceof MethodModel method) {
                    new MethodRewriter(name, method).addTo(type);
                } else {
                    type.with(element);
                }
            });
        } catch (RuntimeException | LinkageError e) {
            e.printStackTrace();
            return new byte[1]; // after an exception, the JVM would load the class unchanged
        }
    }
}
