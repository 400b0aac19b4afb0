package io.diagon.coordinator.api.tasks;

import io.diagon.coordinator.core.tasks.Task;
import io.diagon.index.Wildcards;
import java.util.List;

/**
 * Selects tasks, and may change them. An empty id, parent or list of actions selects all.
 *
 * @param rate the new documents per second, which selects only tasks with a rate; 0: no change
 */
record TaskCommand(String id, String parent, List<String> actions, boolean isDetailed, boolean cancels, double rate) {
    static TaskCommand of(String id, boolean cancels, double rate) {
        return new TaskCommand(id, "", List.of(), true, cancels, rate);
    }

    boolean changes() {
        return cancels || rate > 0;
    }

    boolean selectsId(String taskId) {
        return id.isEmpty() || id.equals(taskId);
    }

    boolean selects(String parentId, String action) {
        return (parent.isEmpty() || parent.equals(parentId))
                && (actions.isEmpty() || Wildcards.matchesAny(actions, action));
    }

    /** Returns whether the task is selected. */
    boolean applyTo(Task task) {
        if (!selectsId(task.id()) || !selects(task.parentId(), task.action())) {
            return false;
        }
        if (cancels) {
            task.cancelByUser();
        }
        return rate == 0 || task.rethrottle(rate);
    }
}
