package io.diagon.memory;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A fixed number of threads with a bounded queue. The tasks of different {@link CurrentUser}s take turns, so the wait of one user does not grow with the
 * tasks of another. A running task is not interrupted for them. Thread-safe.
 */
public final class FairExecutor extends ThreadPoolExecutor {
    private final int capacity;

    /** In the order of their turns. No queue is empty. The queue of the superclass has one placeholder for each of these tasks. */
    private final LinkedHashMap<String, Queue<Runnable>> users = new LinkedHashMap<>();

    /** @param capacity of the queue. Concurrent callers may exceed it by one task each, because a queue that checks it needs locks, which wake more threads. */
    public FairExecutor(int threads, int capacity, ThreadFactory factory) {
        super(threads, threads, 1, TimeUnit.MINUTES, new LinkedTransferQueue<>(), factory);
        this.capacity = capacity;
    }

    /** @throws RejectedExecutionException if the queue is full, or the user has more than the {@link FairShare} of it */
    @Override
    public void execute(Runnable task) {
        String user = CurrentUser.name();
        int free = capacity - getQueue().size();
        if (free <= 0 || (!user.isEmpty() && !offer(user, task, free))) {
            throw new RejectedExecutionException();
        }
        super.execute(user.isEmpty() ? task : this::runNextTurn);
    }

    private synchronized boolean offer(String user, Runnable task, int free) {
        Queue<Runnable> own = users.get(user);
        if (own != null && !FairShare.allows(own.size(), free - 1)) {
            return false;
        }
        users.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(task);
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
        CurrentUser.run(turn.getKey(), task);
    }

    /** The tasks that wait, and their placeholders. A thread may take one at the same time. */
    public synchronized List<Runnable> waiting() {
        return Stream.concat(getQueue().stream(), users.values().stream().flatMap(Queue::stream))
                .toList();
    }
}
