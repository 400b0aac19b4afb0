package io.diagon.memory;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A fixed number of threads with a bounded queue. The tasks of different {@link CurrentUser}s take turns, so the wait
 * of one user does not grow with the tasks of another. A running task is not interrupted for them, but a user without a
 * task may take a spare thread when all others are busy. Thread-safe.
 */
public final class FairExecutor extends ThreadPoolExecutor {
    private final int capacity;

    /**
     * In the order of their turns. No queue is empty. The queue of the superclass has one placeholder for each of these
     * tasks.
     */
    private final LinkedHashMap<String, Queue<Runnable>> users = new LinkedHashMap<>();

    /** The tasks of each user that wait or run. */
    private final Map<String, Integer> unfinished = new HashMap<>();

    private final ExecutorService spare;
    /** Of all users, without those on spare threads. */
    private int unfinishedTasks;

    private int freeSpareThreads;

    public FairExecutor(int threads, int capacity, ThreadFactory factory) {
        this(threads, 0, capacity, factory);
    }

    /**
     * @param spareThreads let a short task pass the long ones of other users, for the memory of as many more running
     *     tasks
     * @param capacity of the queue. Concurrent callers may exceed it by one task each, because a queue that checks it
     *     needs locks, which wake more threads.
     */
    public FairExecutor(int threads, int spareThreads, int capacity, ThreadFactory factory) {
        super(threads, threads, 1, TimeUnit.MINUTES, new LinkedTransferQueue<>(), factory);
        this.capacity = capacity;
        this.freeSpareThreads = spareThreads;
        this.spare = Executors.newCachedThreadPool(factory);
    }

    /**
     * @throws RejectedExecutionException if the queue is full, or the user has more than the {@link FairShare} of it
     */
    @Override
    public void execute(Runnable task) {
        String user = CurrentUser.name();
        if (!user.isEmpty() && takeSpareThread(user)) {
            spare.execute(() -> run(user, task, true));
            return;
        }
        int free = capacity - getQueue().size();
        if (free <= 0 || (!user.isEmpty() && !offer(user, task, free))) {
            throw new RejectedExecutionException();
        }
        super.execute(user.isEmpty() ? task : this::runNextTurn);
    }

    private synchronized boolean takeSpareThread(String user) {
        if (freeSpareThreads == 0 || unfinishedTasks < getCorePoolSize() || unfinished.containsKey(user)) {
            return false;
        }
        freeSpareThreads--;
        unfinished.put(user, 1);
        return true;
    }

    private synchronized boolean offer(String user, Runnable task, int free) {
        Queue<Runnable> own = users.get(user);
        if (own != null && !FairShare.allows(own.size(), free - 1)) {
            return false;
        }
        users.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(task);
        unfinished.merge(user, 1, Integer::sum);
        unfinishedTasks++;
        return true;
    }

    private void runNextTurn() {
        Map.Entry<String, Queue<Runnable>> turn;
        Runnable task;
        synchronized (this) {
            turn = users.pollFirstEntry();
            task = turn.getValue().remove();
            if (!turn.getValue().isEmpty()) {
                users.put(turn.getKey(), turn.getValue());
            }
        }
        run(turn.getKey(), task, false);
    }

    private void run(String user, Runnable task, boolean isOnSpareThread) {
        try {
            CurrentUser.run(user, task);
        } finally {
            synchronized (this) {
                unfinished.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
                if (isOnSpareThread) {
                    freeSpareThreads++;
                } else {
                    unfinishedTasks--;
                }
            }
        }
    }

    @Override
    protected void terminated() {
        spare.shutdown();
    }

    /** The tasks that wait, and their placeholders. A thread may take one at the same time. */
    public synchronized List<Runnable> waiting() {
        return Stream.concat(getQueue().stream(), users.values().stream().flatMap(Queue::stream))
                .toList();
    }
}
