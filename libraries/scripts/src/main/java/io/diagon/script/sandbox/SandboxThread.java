package io.diagon.script.sandbox;

import io.diagon.memory.KernelThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the code of users. It has a low priority, so that busy scripts leave the processors to other requests. */
public final class SandboxThread extends Thread {

    /** Enough for the engine's {@code DepthGuard}, and the deepest recursion that the sandbox allows. */
    public static final long STACK_BYTES = 32 << 20;

    final Sandbox sandbox = new Sandbox();

    private SandboxThread(Runnable task, String name, long stackBytes) {
        super(null, task, name, stackBytes);
        setDaemon(true);
    }

    /** Makes daemon threads whose names are the prefix and a number from 0. */
    public static ThreadFactory factory(String prefix) {
        return factory(prefix, STACK_BYTES);
    }

    /** @param stackBytes 0: the default of the JVM */
    public static ThreadFactory factory(String prefix, long stackBytes) {
        AtomicInteger count = new AtomicInteger();
        return task -> new SandboxThread(task, prefix + count.getAndIncrement(), stackBytes);
    }

    @Override
    public void run() {
        KernelThread.current().lowerPriority();
        super.run();
    }
}
