package io.diagon.analysis.meter;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Loads its own copy of Lucene and of the libraries that analyzers use, and rewrites their code for the {@link Meter}.
 * So every component is bounded, whatever its parameters are.
 */
public final class MeteredClassLoader extends ClassLoader {
    private static final List<String> METERED = List.of(
            "io.diagon.analysis.lucene.",
            "org.apache.lucene.",
            "org.opensearch.analysis.",
            "org.opensearch.index.analysis.",
            "org.opensearch.action.admin.indices.analyze.",
            "org.opensearch.common.regex.",
            "org.tartarus.snowball.",
            "org.egothor.stemmer.",
            "org.apache.commons.codec.",
            "com.ibm.icu.");
    /** The loops of these classes read a token or a buffer once. They run for every token, and their callers count. */
    private static final List<String> LINEAR = List.of(
            "org.apache.lucene.analysis.standard.StandardTokenizerImpl",
            "org.apache.lucene.analysis.CharacterUtils",
            "org.apache.lucene.analysis.CharArrayMap",
            "org.apache.lucene.util.AttributeSource",
            "org.apache.lucene.util.UnicodeUtil");

    static {
        registerAsParallelCapable();
    }

    public MeteredClassLoader() {
        super("analysis", MeteredClassLoader.class.getClassLoader());
        clearAssertionStatus(); // OpenSearch runs without them, and users can violate some
    }

    /** Returns a new instance of a public class. Its constructor finds service providers in this loader. */
    public <T> T create(String name, Class<T> type) {
        Thread thread = Thread.currentThread();
        ClassLoader context = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            return type.cast(loadClass(name).getConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the analysis can not be loaded", e);
        } finally {
            thread.setContextClassLoader(context);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isMetered = METERED.stream().anyMatch(name::startsWith);
        if (!isMetered && !name.startsWith("org.opensearch.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] code = isMetered ? metered(file.readAllBytes(), !LINEAR.contains(name)) : file.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    private static byte[] metered(byte[] code, boolean countsLoops) {
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(code)
                .accept(
                        new ClassVisitor(Opcodes.ASM9, writer) {
                            @Override
                            public MethodVisitor visitMethod(
                                    int access, String name, String descriptor, String signature, String[] exceptions) {
                                MethodVisitor method =
                                        super.visitMethod(access, name, descriptor, signature, exceptions);
                                return name.equals("<clinit>") ? method : new MeteredMethod(method, countsLoops);
                            }
                        },
                        0);
        return writer.toByteArray();
    }
}
