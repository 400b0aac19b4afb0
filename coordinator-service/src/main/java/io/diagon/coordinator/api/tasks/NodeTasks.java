package io.diagon.coordinator.api.tasks;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.core.worker.NodeProcesses;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.worker.WorkerProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * The tasks of all processes of this coordinator, as {@code _tasks} describes them. The front follows the background
 * tasks of its workers, and stores their last progress if the worker ends. Thread-safe.
 */
@Component
final class NodeTasks {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTasks.class);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
    /** Of one process. Requests have lower numbers than their parts, so they come first. */
    private static final int MAX_LISTED = 2000;

    private static final int MAX_FOLLOWED_BYTES = 32 << 10;
    /** The heap of a description as a tree, for each byte of its JSON. */
    private static final int TREE_FACTOR = 16;
    /** A character in JSON, if it is escaped. */
    private static final int MAX_CHAR_BYTES = 6;

    private final TaskRegistry registry;
    private final TaskResults results;
    private final NodeProcesses processes;
    private final NodeProcesses.Question<TaskCommand, Json> workers;
    private final Consumer<Started> started;
    private final Consumer<String> ended;
    /** The last description of each background task of a worker. */
    private final Map<String, ByteString> followed = new ConcurrentHashMap<>();

    private record Started(long pid, String id, Json task) {}

    NodeTasks(TaskRegistry registry, TaskResults results, NodeProcesses processes) {
        this.registry = registry;
        this.results = results;
        this.processes = processes;
        this.workers = processes.question("tasks", TaskCommand.class, Json.class, this::runInWorker);
        this.started = processes.event("task started", Started.class, this::follow);
        this.ended = processes.event("task ended", String.class, followed::remove);
    }

    /** Returns the selected tasks by id, after the change. */
    Map<String, Json> run(TaskCommand command, MemoryAccount memory) {

        Map<String, Json> found =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(id -> id));
        Collection<Json> answers =
                workers.ask(command, NodeProcesses.ANSWER_TIME).values();
        answers.forEach(answer -> found.putAll(answer.members()));
        if (command.isDetailed()) {
            found.forEach((id, task) -> followed.computeIfPresent(
                    id, (_, _) -> shorten(task, MAX_FOLLOWED_BYTES).toBytes()));
        }
        Stream<Task> own = Stream.concat(registry.all().stream(), otherRequests(command));
        found.putAll(apply(command, own.filter(task -> !found.containsKey(task.id()))));

        // A task also runs while its worker is late, or its failure is not stored yet.
        followed.forEach((id, last) -> {
            Json task = found.containsKey(id) || !command.selectsId(id) ? null : Json.parse(last);
            if (task != null && command.selects("", task.required("action").asText())) {
                if (!command.changes()) {
                    found.put(id, command.isDetailed() ? task : task.without(List.of("description", "resource_stats")));
                } else if (answers.size() < processes.workers().size()) {
                    throw new SearchException(
                            ErrorCode.WORKER_UNAVAILABLE, "the worker of a task does not answer [" + id + "]");
                }
            }
        });
        memory.add((long) TREE_FACTOR * Json.object(found).toBytes().size(), "<tasks>");
        return found;
    }

    private Json runInWorker(TaskCommand command) {
        return Json.object(apply(command, Stream.concat(otherRequests(command), registry.all().stream())));
    }

    private Stream<Task> otherRequests(TaskCommand command) {
        return command.changes() ? Stream.empty() : registry.otherRequests().stream();
    }

    private static Map<String, Json> apply(TaskCommand command, Stream<Task> tasks) {
        List<Task> selected = tasks.filter(command::applyTo).toList();
        int count = Math.min(selected.size(), MAX_LISTED);
        Map<String, Json> described = new HashMap<>();
        for (Task task : selected.subList(0, count)) {
            described.put(
                    task.id(),
                    shorten(describe(task, command.isDetailed()), NodeProcesses.MAX_ANSWER_BYTES / 2 / count));
        }
        return described;
    }

    /** Cuts the members whose size a client chooses, so no task pushes others out of a list. */
    private static Json shorten(Json task, int maxBytes) {
        if (task.toBytes().size() <= maxBytes) {
            return task;
        }
        UnaryOperator<Json> cut = text -> Json.of(Ascii.truncate(text.asText(), maxBytes / 2 / MAX_CHAR_BYTES, "..."));
        return task.with("status", task.required("status").with("slices", null))
                .with(
                        "headers",
                        Json.object(Map.copyOf(
                                Maps.transformValues(task.required("headers").members(), cut::apply))))
                .with("description", task.find("description").map(cut).orElse(null));
    }

    static Json describe(Task task, boolean isDetailed) {
        return Json.parse(ByteString.copyFrom(RawJson.bytes(json -> task.write(isDetailed, json))));
    }

    /** Precedes the work of a background task. */
    void onStart(Task task) {
        if (processes.isWorker()) {
            started.accept(new Started(
                    ProcessHandle.current().pid(), task.id(), shorten(describe(task, true), MAX_FOLLOWED_BYTES)));
        }
    }

    /** Follows the attempt to store the result of a background task. */
    void onEnd(Task task) {
        if (processes.isWorker()) {
            ended.accept(task.id());
        }
    }

    private void follow(Started event) {
        String id = event.id;
        followed.put(id, event.task.toBytes());
        Thread.startVirtualThread(() -> {
            try {
                processes.workers().stream()
                        .filter(worker -> worker.pid() == event.pid)
                        .forEach(worker -> awaitEnd(id, worker));
                ByteString last = followed.get(id);
                if (last != null) {
                    var lost = new SearchException(ErrorCode.WORKER_UNAVAILABLE, "the worker of the task has ended");
                    results.store(id, "", json -> RawJson.copy(json, last), TaskResults.error(lost));
                }
            } catch (RuntimeException failure) {
                LOG.warn("the failure of a task cannot be stored [{}]: {}", id, failure.toString());
            } finally {
                followed.remove(id);
            }
        });
    }

    private void awaitEnd(String id, WorkerProcess worker) {
        Runnable release = worker.hold();
        try {
            while (followed.containsKey(id) && processes.workers().contains(worker)) {
                var _ = run(TaskCommand.of(id, false, 0), MemoryAccount.ofScope());
                Uninterruptibles.sleepUninterruptibly(PROGRESS_INTERVAL);
            }
        } finally {
            release.run();
        }
    }
}
