package io.diagon.coordinator.core.worker;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.dsl.json.Json;
import io.diagon.memory.Sender;
import io.diagon.protocol.worker.ForwardedRequest;
import io.diagon.protocol.worker.ProcessMessage;
import io.diagon.settings.ClusterSettings;
import io.diagon.worker.Supervisor;
import io.diagon.worker.WorkerCall;
import io.diagon.worker.WorkerProcess;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the front and the workers of a coordinator look like one node. All of them create the same beans, so a bean
 * declares a message once, with its handler, and uses the result in any process. Sending blocks. Thread-safe.
 */
public final class NodeProcesses implements AutoCloseable {
    /** The front reads no longer answer. */
    public static final int MAX_ANSWER_BYTES = 4 << 20;
    /** The front waits so long for an answer that needs no work. */
    public static final Duration ANSWER_TIME = Duration.ofSeconds(3);

    /** A number with this name is the maximum of the processes, and no sum. */
    public static final String HIGHEST = "highest";
    /** A worker that ends loses the counts of this time at most. */
    private static final long POLL_SECONDS = 10;

    /** All jobs have this owner, so together they end the shared worker only as often as one user. */
    private static final String JOBS = "\njobs";
    /** A job may wait for a snapshot or a merge. */
    private static final Duration JOB_TIME = Duration.ofDays(31);
    /** All clients without a login are one owner too. */
    private static final String GUESTS = "\nguests";

    private static final Duration GUEST_TIME = Duration.ofMinutes(1);

    private final @Nullable Supervisor supervisor;
    private final @Nullable FrontClient front;
    private final Map<String, Function<ByteString, Object>> handlers = new ConcurrentHashMap<>();
    /** Sums do not ask these, so a request with several sums waits only once. */
    private final Cache<WorkerProcess, Boolean> late =
            CacheBuilder.newBuilder().expireAfterWrite(ANSWER_TIME).build();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("worker-statistics").factory());

    /** A front has a supervisor, and a worker has a front. A coordinator without workers has neither. */
    public NodeProcesses(@Nullable Supervisor supervisor, @Nullable FrontClient front) {
        this.supervisor = supervisor;
        this.front = front;
    }

    /** A message from the front to its workers. */
    @FunctionalInterface
    public interface Question<Q, A> {
        /** Asks all running workers at once. Leaves out those that fail or are late. */
        Map<WorkerProcess, A> ask(Q question, Duration limit);
    }

    /** Whether this process has a front. */
    public boolean isWorker() {
        return front != null;
    }

    /** The workers of this process that take calls now. */
    public List<WorkerProcess> workers() {
        return supervisor == null ? List.of() : supervisor.workers();
    }

    /** Declares a message from the front to its workers. */
    public <Q, A> Question<Q, A> question(String name, Class<Q> type, Class<A> answerType, Function<Q, A> inWorker) {
        handlers.put(name, json -> inWorker.apply(MessageJson.read(json, type)));
        return (question, limit) -> ask(workers(), name, question, answerType, limit);
    }

    /**
     * Declares work on the definitions of users, which no request has started. The result runs it in a worker, if there
     * are any. It starts again if its worker ends, so it must store its progress with a revision.
     *
     * @param state of this process. The worker waits until it has that too
     */
    public <Q, A> Function<Q, A> job(
            String name, Class<Q> type, Class<A> resultType, Supplier<ClusterState> state, Function<Q, A> work) {
        return inWorker(() -> new WorkerCall(JOBS, System.nanoTime(), JOB_TIME), name, type, resultType, state, work);
    }

    /** The same for work of the current user. It has the time limit of a request, and its user gets the blame. */
    public <Q, A> Function<Q, A> userJob(
            String name, Class<Q> type, Class<A> resultType, Supplier<ClusterState> state, Function<Q, A> work) {
        Supplier<WorkerCall> call = () -> new WorkerCall(
                Sender.current().user(),
                System.nanoTime(),
                ClusterSettings.REQUEST_TIMEOUT.in(state.get().settings()));
        return inWorker(call, name, type, resultType, state, work);
    }

    /** The same for a check of input from a client without a login. It must change nothing. */
    public <Q, A> Function<Q, A> guestCheck(
            String name, Class<Q> type, Class<A> resultType, Supplier<ClusterState> state, Function<Q, A> work) {
        return inWorker(
                () -> new WorkerCall(GUESTS, System.nanoTime(), GUEST_TIME), name, type, resultType, state, work);
    }

    private <Q, A> Function<Q, A> inWorker(
            Supplier<WorkerCall> call,
            String name,
            Class<Q> type,
            Class<A> resultType,
            Supplier<ClusterState> state,
            Function<Q, A> work) {
        handlers.put(name, json -> work.apply(MessageJson.read(json, type)));
        if (supervisor == null) {
            return work;
        }
        return object -> supervisor.call(call.get(), socket -> {
            socket.send(ForwardedRequest.newBuilder()
                    .setJob(message(name, object))
                    .setState(state.get().watchRequest())
                    .build()
                    .toByteString());
            return MessageJson.read(socket.receive(MAX_ANSWER_BYTES), resultType);
        });
    }

    /** Declares a message from a worker to its front. The result returns when the front has handled it. */
    public <T> Consumer<T> event(String name, Class<T> type, Consumer<T> inFront) {
        handlers.put(name, json -> {
            inFront.accept(MessageJson.read(json, type));
            return true;
        });
        return event -> Objects.requireNonNull(front).tell(message(name, event));
    }

    /**
     * Declares statistics. The result adds the numbers of the workers to those of this process. A worker that is late
     * or has ended counts with its last answer.
     *
     * @param own the statistics of one process
     * @param outlivesWorker gets the path of a member; false for gauges, and for objects that no longer exist
     */
    public <T> Supplier<T> sum(String name, Class<T> type, Supplier<T> own, Predicate<List<String>> outlivesWorker) {
        handlers.put(name, _ -> own.get());
        if (supervisor == null) {
            return own;
        }
        OfWorkers workers = new OfWorkers(name, outlivesWorker);
        var _ = timer.scheduleWithFixedDelay(workers::read, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
        return () -> MessageJson.add(workers.read(), own.get(), type);
    }

    /** For {@link #sum}: only the members with these names end with their worker. */
    public static Predicate<List<String>> gauges(String... names) {
        Set<String> gauges = Set.of(names);
        return path -> !gauges.contains(path.getLast());
    }

    /** One statistic of all workers, also of those that have ended. */
    private final class OfWorkers {
        private final String name;
        private final Predicate<List<String>> outlivesWorker;
        private final Map<WorkerProcess, Json> last = new LinkedHashMap<>();
        private Json ofEnded = Json.EMPTY_OBJECT;

        OfWorkers(String name, Predicate<List<String>> outlivesWorker) {
            this.name = name;
            this.outlivesWorker = outlivesWorker;
        }

        synchronized Json read() {
            List<WorkerProcess> asked = workers().stream()
                    .filter(worker -> late.getIfPresent(worker) == null)
                    .toList();
            long start = System.nanoTime();
            Map<WorkerProcess, Json> answers = ask(asked, name, true, Json.class, ANSWER_TIME);
            if (System.nanoTime() - start >= ANSWER_TIME.toNanos()) {
                asked.stream().filter(worker -> !answers.containsKey(worker)).forEach(worker -> late.put(worker, true));
            }
            last.putAll(answers);
            List<WorkerProcess> running = workers();
            last.forEach(
                    (worker, answer) -> ofEnded = running.contains(worker) ? ofEnded : Sums.addWithin(ofEnded, answer));
            last.keySet().retainAll(running);
            ofEnded = Sums.retain(ofEnded, List.of(), outlivesWorker);
            return last.values().stream().reduce(ofEnded, Sums::add);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /** Handles a message of another process, and returns the answer. */
    public ByteString handle(ProcessMessage message) {
        return MessageJson.write(
                Objects.requireNonNull(handlers.get(message.getName())).apply(message.getJson()));
    }

    private <A> Map<WorkerProcess, A> ask(
            List<WorkerProcess> workers, String name, Object question, Class<A> type, Duration limit) {
        WorkerCall.Exchange<A> exchange = socket -> {
            socket.send(ForwardedRequest.newBuilder()
                    .setQuestion(message(name, question))
                    .build()
                    .toByteString());
            return MessageJson.read(socket.receive(MAX_ANSWER_BYTES), type);
        };
        Function<WorkerProcess, Optional<A>> ask =
                worker -> Objects.requireNonNull(supervisor).ask(worker, limit, exchange);
        Map<WorkerProcess, CompletableFuture<Optional<A>>> asked = Maps.toMap(
                workers,
                worker -> CompletableFuture.supplyAsync(() -> ask.apply(worker), Thread::startVirtualThread)
                        .completeOnTimeout(Optional.empty(), limit.toNanos(), TimeUnit.NANOSECONDS));
        Map<WorkerProcess, A> answers = new LinkedHashMap<>();
        asked.forEach((worker, answer) -> answer.join().ifPresent(value -> answers.put(worker, value)));
        return answers;
    }

    private static ProcessMessage message(String name, Object value) {
        return ProcessMessage.newBuilder()
                .setName(name)
                .setJson(MessageJson.write(value))
                .build();
    }
}
