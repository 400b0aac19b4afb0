package io.diagon.memory;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The user for whom a thread works. Request breakers, queues and limits give this user a {@link FairShare}. It decides
 * no permission. A new thread has no user, unless its task is {@link #bound}.
 */
public final class CurrentUser {
    private static final ScopedValue<String> NAME = ScopedValue.newInstance();

    private CurrentUser() {}

    /** Returns {@link FairShare#NO_USER} for internal work. */
    public static String name() {
        return NAME.orElse(FairShare.NO_USER);
    }

    /** Runs the work on this thread for the named user, and then restores the previous user. */
    public static <T> T call(String name, Supplier<T> work) {
        return name.equals(name()) ? work.get() : ScopedValue.where(NAME, name).call(work::get);
    }

    /** Like {@link #call}, for work without a result. */
    public static void run(String name, Runnable work) {
        if (name.equals(name())) {
            work.run();
        } else {
            ScopedValue.where(NAME, name).run(work);
        }
    }

    /** Returns a task that works for the current user and {@link RequestScope} on any thread. */
    public static Runnable bound(Runnable task) {
        String name = name();
        RequestScope scope = RequestScope.current();
        return () -> run(name, () -> scope.run(task));
    }

    /** Runs each task on a new thread that may block, for the user and the request that have submitted it. */
    public static ExecutorService threadPerTask() {
        return Executors.newThreadPerTaskExecutor(task -> RequestScope.current().newThread(bound(task)));
    }

    /**
     * For the node's own work on the shards of an owner. The tasks wait in the queue of that user, and run without one,
     * because no limit of a user may refuse them.
     */
    public static Executor inQueueOf(String owner, Executor pool) {
        return task -> run(owner, () -> pool.execute(() -> run(FairShare.NO_USER, task)));
    }
}
