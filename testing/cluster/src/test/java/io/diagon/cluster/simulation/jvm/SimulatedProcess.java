package io.diagon.cluster.simulation.jvm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

/** Threads and timers that pause and die together. A thread belongs to the process that has started it. */
public class SimulatedProcess implements Executor {
    /** Those that a thread holds or waits for. */
    final List<VirtualMonitor> monitors = new ArrayList<>();
    /** By {@link JdkHooks#nanoTime}. */
    long pausedUntil;

    private final Scheduler scheduler = Scheduler.current();
    private final String name;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private boolean isAlive = true;

    public SimulatedProcess(String name) {
        this.name = name;
    }

    public static SimulatedProcess current() {
        return (SimulatedProcess) JdkHooks.scheduler;
    }

    /** Continues a virtual thread. */
    @Override
    public void execute(Runnable continuation) {
        after(0, continuation);
    }

    /** @param work must not block */
    public void after(long millis, Runnable work) {
        scheduler.plan(millis * 1_000_000, this, work);
    }

    /** Starts a thread after the delay. */
    public void spawn(long millis, Runnable work) {
        after(millis, () -> Thread.startVirtualThread(work));
    }

    public void pause(long millis) {
        pausedUntil = Math.max(pausedUntil, JdkHooks.nanos + millis * 1_000_000);
    }

    /** Adds something that the operating system would take back from a dead process. The last one closes first. */
    public void own(AutoCloseable resource) {
        resources.push(resource);
    }

    /** The threads never run again, not even their {@code finally} blocks. */
    public void kill() {
        isAlive = false;
        scheduler.atomically(() -> {
            while (!resources.isEmpty()) {
                try {
                    resources.pop().close();
                } catch (Exception e) {
                    scheduler.fail(e);
                }
            }
            return this;
        });
    }

    public boolean isAlive() {
        return isAlive;
    }

    public String name() {
        return name;
    }
}
