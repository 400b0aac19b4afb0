package io.diagon.cluster.simulation.jvm;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Stands for the monitor of an object. The JVM wakes the waiters of a real monitor from a thread of its own, so their
 * order would not follow from the seed.
 */
public final class VirtualMonitor {
    private final Object object;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition notified = lock.newCondition();
    private int users;

    private VirtualMonitor(Object object) {
        this.object = object;
    }

    private static @Nullable VirtualMonitor find(Object object) {
        for (VirtualMonitor monitor : SimulatedProcess.current().monitors) {
            if (monitor.object == object) {
                return monitor;
            }
        }
        return null;
    }

    static boolean holdsAny() {
        return SimulatedProcess.current().monitors.stream().anyMatch(monitor -> monitor.lock.isHeldByCurrentThread());
    }

    public static void enter(Object object) {
        Scheduler.current().preempt();
        VirtualMonitor monitor = find(object);
        if (monitor == null) {
            monitor = new VirtualMonitor(object);
            SimulatedProcess.current().monitors.add(monitor);
        }
        monitor.users++;
        monitor.lock.lock();
    }

    public static void exit(Object object) {
        VirtualMonitor monitor = find(object);
        monitor.lock.unlock();
        if (--monitor.users == 0) {
            SimulatedProcess.current().monitors.remove(monitor);
        }
    }

    public static boolean holdsLock(Object object) {
        return find(object) instanceof VirtualMonitor monitor && monitor.lock.isHeldByCurrentThread();
    }

    public static void wait(Object object, long millis) throws InterruptedException {
        timedWait(TimeUnit.MILLISECONDS, object, millis);
    }

    public static void timedWait(TimeUnit unit, Object object, long timeout) throws InterruptedException {
        find(object).notified.await(timeout, unit);
    }

    public static void notifyAll(Object object) {
        find(object).notified.signalAll();
    }
}
