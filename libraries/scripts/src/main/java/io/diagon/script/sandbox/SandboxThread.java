package io.diagon.script.sandbox;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * Runs the code of users, except that of token filters. It has a low priority, so that busy scripts leave the
 * processors to other requests.
 */
public final class SandboxThread extends Thread {
    /** With this nice value, Linux gives a thread a tenth of the time of an ordinary one while both are busy. */
    private static final int NICE = 10;
    /** Enough for the engine's frames and the deepest recursion that the sandbox allows. */
    private static final long STACK_BYTES = 8 << 20;

    final Sandbox sandbox = new Sandbox();

    private SandboxThread(Runnable task, String name) {
        super(null, task, name, STACK_BYTES);
        setDaemon(true);
    }

    /** Makes daemon threads whose names are the prefix and a number from 0. */
    public static ThreadFactory factory(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return task -> new SandboxThread(task, prefix + count.getAndIncrement());
    }

    @Override
    public void run() {
        if (System.getProperty("os.name").equals("Linux")) { // elsewhere, setpriority changes the whole process
            lowerPriority();
        }
        super.run();
    }

    /** The JVM ignores {@link Thread#setPriority} on Linux. */
    private static void lowerPriority() {
        Linker linker = Linker.nativeLinker();
        try {
            var _ = (int) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setpriority"),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT))
                    .invokeExact(0, 0, NICE);
        } catch (Throwable e) {
            LoggerFactory.getLogger(SandboxThread.class).warn("scripts run with the priority of other requests", e);
        }
    }
}
