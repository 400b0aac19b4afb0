package io.diagon.memory;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A platform thread as Linux sees it. On other systems, its priority does not change. Thread-safe. */
public final class KernelThread {
    /** With this nice value, Linux gives a thread a tenth of the time of an ordinary one while both are busy. */
    private static final int NICE = 10;

    private static final ThreadLocal<KernelThread> CURRENT = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    /** 0: unknown. */
    private final int id = readId();

    private volatile boolean hasLowPriority;

    private KernelThread() {}

    /** The caller must be a platform thread. */
    public static KernelThread current() {
        if (CURRENT.get() == null) {
            CURRENT.set(new KernelThread());
        }
        return CURRENT.get();
    }

    static boolean currentHasLowPriority() {
        KernelThread known = CURRENT.get();
        return known != null && known.hasLowPriority;
    }

    private static int readId() {
        try {
            return Integer.parseInt(String.valueOf(
                    Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName()));
        } catch (IOException notLinux) {
            return 0;
        }
    }

    /** Whether it computes or waits for a processor. Java also calls a thread runnable that waits for a socket. */
    boolean isRunnable() {
        if (thread.getState() != Thread.State.RUNNABLE) {
            return false;
        }
        try {
            String status = Files.readString(Path.of("/proc/self/task/" + id + "/stat"), StandardCharsets.ISO_8859_1);
            return status.startsWith(") R", status.lastIndexOf(')'));
        } catch (IOException notLinuxOrEnded) {
            return true;
        }
    }

    /**
     * Lasts until the thread ends, and new threads inherit it. Only a privileged process could raise the priority
     * again. The JVM ignores {@link Thread#setPriority} on Linux.
     */
    public void lowerPriority() {
        hasLowPriority = true;
        lowerPriority(id);
    }

    /** The same for all threads of this process but the spared one, also for those of the JVM. */
    public static void lowerPriorityOfProcess(@Nullable KernelThread spared) {
        for (int pass = 0; pass < 2; pass++) { // a thread may start another one meanwhile
            for (String id : Objects.requireNonNullElse(new File("/proc/self/task").list(), new String[0])) {
                if (spared == null || spared.id != Integer.parseInt(id)) {
                    lowerPriority(Integer.parseInt(id));
                }
            }
        }
    }

    private static void lowerPriority(int id) {
        try {
            if (id != 0) {
                var _ = (int) Libc.SET_PRIORITY.invokeExact(0, id, NICE);
            }
        } catch (Throwable e) {
            System.getLogger(KernelThread.class.getName())
                    .log(System.Logger.Level.WARNING, "a thread keeps its priority", e);
        }
    }

    /** Is linked at its first use. */
    private static final class Libc {
        static final MethodHandle SET_PRIORITY = Linker.nativeLinker()
                .downcallHandle(
                        Linker.nativeLinker().defaultLookup().findOrThrow("setpriority"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT));
    }
}
