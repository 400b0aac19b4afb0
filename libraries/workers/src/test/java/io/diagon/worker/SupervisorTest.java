package io.diagon.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.KernelThread;
import io.diagon.memory.Ledger;
import io.diagon.memory.MemoryProbe;
import io.diagon.testing.Poll;
import io.diagon.testing.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SupervisorTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final WorkerCommand COMMAND = WorkerCommand.of(Child.class);

    private final Supervisor supervisor = new Supervisor("test", COMMAND, 64 << 20, 32 << 20, new Ledger());

    /** Does what the request names, and answers with its pid. */
    static final class Child {
        private static final Queue<Object> KEPT = new ConcurrentLinkedQueue<>();

        public static void main(String[] args) throws IOException {
            Worker worker = Worker.start();
            List<String> niceOfLoads = new CopyOnWriteArrayList<>();
            Consumer<WorkerTask> load = worker.lazyLoad(() -> niceOfLoads.add(niceOf("thread-self")));
            worker.serve((task, socket) -> {
                String work = socket.receive(100).toStringUtf8();
                if (work.equals("load")) {
                    load.accept(task);
                    socket.send(ByteString.copyFromUtf8(niceOfLoads + " " + niceOf("thread-self")));
                    return;
                }
                socket.send(ByteString.EMPTY);
                run(work, task);
                socket.send(ByteString.copyFromUtf8("" + ProcessHandle.current().pid()));
            });
        }

        /** It keeps a line of 1 GB until its input ends. */
        private static Process startLargeProcess() {
            try {
                return new ProcessBuilder("sh", "-c", "(head -c 1G /dev/zero; cat) | tail").start();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private static void run(String work, WorkerTask task) {
            while (!work.equals("pid")) {
                switch (work) {
                    case "array" -> KEPT.add(new byte[Integer.MAX_VALUE - 8]);
                    case "leak" -> KEPT.add(new byte[1000]);
                    case "native" -> {
                        Arena.global().allocate(1 << 30);
                        run("wait", task);
                    }
                    case "child" -> {
                        KEPT.add(startLargeProcess());
                        run("wait", task);
                    }
                    case "recursion" -> run(work, task);
                    case "polite loop" -> task.checkCancelled();
                    case "ignored cancel" -> {
                        Thread.startVirtualThread(() -> task.cancelUnless(() -> false, Duration.ofMillis(20)));
                        run("polite loop", task);
                    }
                    case "wait" -> LockSupport.park();
                    case "leak in a part" ->
                        CompletableFuture.runAsync(() -> run("leak", task), CurrentUser.threadPerTask())
                                .join();
                    default -> Thread.onSpinWait();
                }
            }
        }
    }

    /** A node that prints the pid of its busy worker. */
    static final class Parent {
        public static void main(String[] args) {
            SupervisorTest node = new SupervisorTest();
            long pid = node.pidOf("");
            node.run(callOf("", LONG), () -> "loop", () -> System.out.println(pid));
        }
    }

    @AfterEach
    void stop() {
        supervisor.close();
    }

    private static WorkerCall callOf(String owner, Duration limit) {
        return new WorkerCall(owner, System.nanoTime(), limit);
    }

    private long run(WorkerCall call, Supplier<String> work, Runnable onStart) {
        return supervisor.call(call, socket -> {
            socket.send(ByteString.copyFromUtf8(work.get()));
            socket.receive(0);
            onStart.run();
            return Long.parseLong(socket.receive(100).toStringUtf8());
        });
    }

    private long pidOf(String owner) {
        return run(callOf(owner, LONG), () -> "pid", () -> {});
    }

    @ParameterizedTest
    @CsvSource({
        "array, CIRCUIT_BREAKING, false",
        "recursion, ILLEGAL_ARGUMENT, false",
        "polite loop, TASK_CANCELLED, false",
        "loop, TASK_CANCELLED, true",
        "leak, CIRCUIT_BREAKING, true",
        "leak in a part, CIRCUIT_BREAKING, true"
    })
    void onlyAnOwnerWhoEndsTheWorkerLeavesIt(String work, ErrorCode error, boolean endsWorker) {
        long before = pidOf("other");
        AtomicBoolean hasStarted = new AtomicBoolean();
        // On a busy machine, the deadline may pass before the work begins.
        for (Duration limit = work.contains("loop") ? Duration.ofMillis(300) : LONG;
                !hasStarted.get();
                limit = limit.multipliedBy(2)) {
            WorkerCall call = callOf("sender", limit);
            assertThat(catchThrowableOfType(
                                    SearchException.class, () -> run(call, () -> work, () -> hasStarted.set(true)))
                            .code())
                    .isEqualTo(error);
        }
        assertThat(pidOf("other") != before).isEqualTo(endsWorker);
        assertThat(pidOf("other") != pidOf("sender")).isEqualTo(endsWorker);
    }

    @Test
    void aSignalToAllProcessesOfTheNodeLetsCallsFinish() {
        ProcessHandle worker = ProcessHandle.of(pidOf("")).orElseThrow();
        WorkerCall call = callOf("", Duration.ofSeconds(1));
        call.forbidRepeat();

        assertThatThrownBy(() -> run(call, () -> "polite loop", worker::destroy))
                .hasMessage(CancelReason.DEADLINE.toException().getMessage());
    }

    @Test
    void workThatIgnoresItsUserIsCancelled() {
        assertThatThrownBy(() -> run(callOf("sender", LONG), () -> "ignored cancel", () -> {}))
                .hasMessageContaining("the task was cancelled");
    }

    @Test
    void callsOfOthersRunAgainUnlessTheyHadAnEffect() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(2);
        Supplier<String> waitsOnce = () -> started.getCount() > 0 ? "wait" : "pid";
        WorkerCall write = callOf("writer", LONG);
        write.forbidRepeat();
        var results = Stream.of(callOf("reader", LONG), write)
                .map(call -> CompletableFuture.supplyAsync(
                        () -> run(call, waitsOnce, started::countDown), Thread::startVirtualThread))
                .toList();
        started.await();
        WorkerCall abandoned = callOf("sender", LONG);

        assertThatThrownBy(() -> run(abandoned, () -> "loop", () -> abandoned.cancel(CancelReason.DISCONNECT)))
                .hasMessageContaining("closed the connection");
        assertThat(results.getFirst().join()).isEqualTo(pidOf("reader"));
        assertThatThrownBy(results.getLast()::join).hasMessageContaining("the worker has ended");
    }

    private static String niceOf(String process) {
        return Repository.read(Path.of("/proc", process, "stat")).split(" ")[18];
    }

    @Test
    void aLibraryLoadsOnceAtThePriorityOfTheNodeAndCallsRunBelowIt() throws InterruptedException {
        Thread.ofPlatform()
                .start(() -> {
                    KernelThread.current().lowerPriority(); // as a long task of the node
                    pidOf("sender");
                })
                .join();

        for (int call = 0; call < 2; call++) {
            String priorities = supervisor.call(callOf("sender", LONG), socket -> {
                socket.send(ByteString.copyFromUtf8("load"));
                return socket.receive(100).toStringUtf8();
            });

            assertThat(priorities).isEqualTo("[" + niceOf("self") + "] 10");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "child"})
    void memoryOutsideTheHeapEndsTheWorkerBeforeTheContainer(String work) {
        long pid = pidOf("sender");
        long before = MemoryProbe.anonymousBytes(ProcessHandle.current().pid()) + MemoryProbe.anonymousBytes(pid);
        supervisor.limitMemory(before * 7 / 2); // the new memory alone is most of it
        WorkerCall call = callOf("sender", LONG);
        call.forbidRepeat();

        assertThatThrownBy(() -> run(call, () -> work, () -> {})).hasMessageContaining("the worker has ended");
        assertThat(pidOf("other")).isNotEqualTo(pid);
    }

    @Test
    void aBusyWorkerEndsWithItsKilledNode() throws IOException {
        Process node = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Parent.class.getName())
                .start();
        String pid = node.inputReader()
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .orElseThrow();
        ProcessHandle worker = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();

        node.destroyForcibly();

        Poll.until("the worker has ended", () -> worker.info().command().isEmpty());
    }
}
