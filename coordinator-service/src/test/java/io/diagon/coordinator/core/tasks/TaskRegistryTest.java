package io.diagon.coordinator.core.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import org.junit.jupiter.api.Test;

class TaskRegistryTest {
    private final TaskRegistry tasks = new TaskRegistry("node", 0, new Ledger());

    @Test
    void aRequestIsATaskUntilItIsAnswered() {
        RequestMemory memory = new RequestBreaker(() -> Long.MAX_VALUE).open();
        Task task = tasks.register("indices:data/read/search", () -> "", memory, null);
        assertThat(tasks.all()).containsExactly(task);
        memory.close();
        assertThat(tasks.all()).isEmpty();
    }

    @Test
    void partsAreCancelledWithTheirTask() {
        tasks.call("indices:data/write/reindex", "", json -> {}, task -> {
            tasks.runPart(task, "slice [0]", json -> {}, part -> {
                assertThat(part.parentId()).isEqualTo(task.id());
                assertThat(tasks.all()).containsExactly(task, part);
                task.cancellation().cancel();
                assertThat(part.isCancelled()).isTrue();
            });
            return assertThat(tasks.all()).containsExactly(task);
        });
    }

    @Test
    void aCancelledPartDoesNotCancelTheOthers() {
        RequestMemory memory = new RequestBreaker(() -> Long.MAX_VALUE).open();
        Task task = tasks.register("indices:data/read/msearch", () -> "", memory, null);
        Task part = tasks.register("indices:data/read/search", () -> "", memory.part(), task);
        part.cancellation().cancel();
        assertThat(task.isCancelled()).isFalse();
    }
}
