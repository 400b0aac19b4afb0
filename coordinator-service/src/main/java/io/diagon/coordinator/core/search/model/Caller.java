package io.diagon.coordinator.core.search.model;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.memory.RequestMemory;
import org.jspecify.annotations.Nullable;

/**
 * The request that a search runs for.
 *
 * @param memory accounts for the memory of the search; the task of the search ends when it is closed
 * @param nanoTime when the request arrived, as {@link System#nanoTime}
 * @param source the body of the request, for the list of tasks
 * @param parent the task that the search is a part of; null: none
 * @param isTask whether the caller is listed as a task in place of its searches
 * @param nowMillis what {@code now} means in its queries; 0: the start of each search
 */
public record Caller(
        Access access,
        RequestMemory memory,
        long nanoTime,
        ByteString source,
        @Nullable Task parent,
        boolean isTask,
        long nowMillis) {
    /** A request that arrives now. Each of its searches becomes a task. */
    public static Caller of(Access access, RequestMemory memory, ByteString source) {
        return new Caller(access, memory, System.nanoTime(), source, null, false, 0);
    }

    /** An operation whose searches are not listed as tasks. They end when its memory is abandoned. */
    public static Caller ofTask(Access access, RequestMemory memory) {
        return new Caller(access, memory, System.nanoTime(), ByteString.EMPTY, null, true, 0);
    }

    /** A copy for a search that runs as a part of this task. It shares the memory account. */
    public Caller withParent(Task task) {
        return new Caller(access, memory, nanoTime, source, task, isTask, nowMillis);
    }

    /** A copy whose queries run as at another time, in milliseconds since the epoch. */
    public Caller at(long millis) {
        return new Caller(access, memory, nanoTime, source, parent, isTask, millis);
    }
}
