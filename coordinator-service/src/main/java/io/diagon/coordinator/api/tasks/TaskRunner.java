package io.diagon.coordinator.api.tasks;

import com.google.common.primitives.Doubles;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.coordinator.core.tasks.Task;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.TimeoutParameters;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.RequestScope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

/** Runs a request as a task: while its client waits, or in the background with {@code wait_for_completion=false}. */
@Component
public final class TaskRunner {
    public static final Parameter<Boolean> WAIT_FOR_COMPLETION = Parameter.flag("wait_for_completion");

    public static final Parameter<Duration> EXECUTION_TIMEOUT = Parameter.time("task_execution_timeout");

    /** Infinite: not limited. */
    public static final Parameter<Double> REQUESTS_PER_SECOND = Parameter.of("requests_per_second", TaskRunner::rate);

    private final TaskRegistry tasks;
    private final TaskResults results;
    private final NodeTasks node;

    TaskRunner(TaskRegistry tasks, TaskResults results, NodeTasks node) {
        this.node = node;
        this.tasks = tasks;
        this.results = results;
    }

    private static double rate(String text) {
        Double value = Doubles.tryParse(text);
        if (value != null && (value == -1 || value > 0)) {
            return value > 0 ? value : Double.POSITIVE_INFINITY;
        }
        throw SearchException.invalid(
                "[requests_per_second] must be a float greater than 0. Use -1 to disable throttling.");
    }

    /** How long a task may wait for shards. */
    public static Duration timeout(RestRequest request) {
        return request.get(WAIT_FOR_COMPLETION, true)
                ? TimeoutParameters.nodes(request)
                : request.get(EXECUTION_TIMEOUT, Duration.ofHours(1));
    }

    /**
     * @param action the name of the task, as in OpenSearch
     * @param work in the background, it runs after the memory of the request was released
     */
    public RestResponse run(
            RestRequest request,
            String action,
            String description,
            Task.Status status,
            Function<Task, RestResponse.JsonResponse> work) {
        RequestScope scope = RequestScope.current();
        scope.beforeChange();
        Function<Task, RestResponse.JsonResponse> detached = task -> {
            scope.detach(task.cancellation()::cancel);
            if (!(status instanceof Task.Throttled)) { // it only waits for shards
                scope.extendDeadline();
            }
            RestResponse.JsonResponse response = work.apply(task);
            if (!task.isCancelledByUser()) {
                scope.checkCancelled();
            }
            return response;
        };
        if (request.get(WAIT_FOR_COMPLETION, true)) {
            return tasks.call(action, description, status, detached);
        }
        String owner = request.access().user().principal();
        Task started =
                start(action, description, status, task -> store(task, owner, outcome(() -> detached.apply(task))));
        return RestResponse.object(json -> json.writeStringProperty("task", started.id()));
    }

    /** Starts work that stores its result itself. It may take a day, and the front keeps its worker for it. */
    public void start(String action, String description, Consumer<Task> work) {
        RequestScope scope = RequestScope.current();
        scope.beforeChange();
        var _ = start(action, description, _ -> {}, task -> {
            scope.detach(task.cancellation()::cancel);
            scope.extendDeadline();
            work.accept(task);
        });
    }

    private Task start(String action, String description, Task.Status status, Consumer<Task> work) {
        CountDownLatch isAnnounced = new CountDownLatch(1);
        Task started = tasks.start(action, description, status, task -> {
            Uninterruptibles.awaitUninterruptibly(isAnnounced);
            try {
                work.accept(task);
            } finally {
                node.onEnd(task);
            }
        });
        try {
            node.onStart(started);
        } finally {
            isAnnounced.countDown();
        }
        return started;
    }

    /** Another thread stores, because the supervisor interrupts those of a cancelled task. */
    private void store(Task task, String owner, RestResponse.Body outcome) {
        String user = CurrentUser.name();
        Runnable store = () -> results.store(task.id(), owner, json -> task.write(true, json), outcome);
        CompletableFuture.runAsync(() -> CurrentUser.run(user, store), Thread::startVirtualThread)
                .join();
    }

    /** Does the work. The result writes the member {@code response} or {@code error}. */
    private static RestResponse.Body outcome(Supplier<RestResponse.JsonResponse> work) {
        try {
            RestResponse.Body response = work.get().body();
            return json -> response.write(json.writeName("response"));
        } catch (RuntimeException | Error thrown) {
            return TaskResults.error(RequestScope.current().explain(thrown));
        }
    }
}
