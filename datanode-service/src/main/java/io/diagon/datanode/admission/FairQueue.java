package io.diagon.datanode.admission;

import io.diagon.memory.FairShare;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Tasks that wait for a thread. Users take turns, so the wait of one user does not grow with the tasks of another. Thread-safe. */
final class FairQueue {
    /** In the order of their turns. No queue is empty. */
    private final LinkedHashMap<String, Queue<Runnable>> users = new LinkedHashMap<>();

    /** Returns false if the user has more than the {@link FairShare} of the free places. */
    synchronized boolean offer(String user, Runnable task, int free) {
        Queue<Runnable> own = users.get(user);
        if (own != null && !FairShare.allows(own.size(), free - 1)) {
            return false;
        }
        users.computeIfAbsent(user, _ -> new ArrayDeque<>()).add(task);
        return true;
    }

    /** The caller knows that there is a task. */
    synchronized Runnable take() {
        Map.Entry<String, Queue<Runnable>> turn = users.pollFirstEntry();
        Runnable task = turn.getValue().remove();
        if (!turn.getValue().isEmpty()) {
            users.put(turn.getKey(), turn.getValue());
        }
        return task;
    }

    synchronized List<Runnable> tasks() {
        return users.values().stream().flatMap(Queue::stream).toList();
    }
}
