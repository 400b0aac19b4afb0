package io.diagon.worker;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.MemoryProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs calls in workers, and replaces the workers that end. All owners share one worker. An owner who has ended it uses
 * a second, small one for ten minutes, the quarantine. The {@link Watchdog} in each worker decides whom to blame.
 * Thread-safe.
 */
public final class Supervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration QUARANTINE_TIME = Duration.ofMinutes(10);
    private static final Duration IDLE_TIME = Duration.ofMinutes(10);
    /** Seconds without a heartbeat, after which a worker counts as hung. A busy node leaves it little CPU. */
    private static final int MAX_SILENT_CHECKS = 30;

    private static final int MAX_CHECKS_OF_START = 180;
    private static final int MAX_ATTEMPTS = 3;
    private static final long MEMORY_CHECK_MILLIS = 50;
    /** The rest is for the kernel, mapped code, and the growth between two checks. */
    private static final double MAX_MEMORY_SHARE = 0.9;
    /** Each call has a thread in the worker. */
    private static final int MAX_CALLS = 640;

    private final String name;
    private final WorkerCommand command;
    private final Slot shared;
    private final Slot quarantine;
    private final FairShare calls;
    private final Cache<Long, CancelReason> blamed =
            CacheBuilder.newBuilder().expireAfterWrite(QUARANTINE_TIME).build();
    private final LongAdder failures = new LongAdder();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("supervisor").daemon().factory());
    /** A process inherits the priority of the thread that starts it, and that of a caller may have been lowered. */
    private final ThreadPoolExecutor starter = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("worker-starter").daemon().factory());

    private @Nullable Path directory;
    private int starts;
    private boolean keepsReady;

    /**
     * No process starts before the first call, or {@link #keepReady}.
     *
     * @param name of the kind of work, for logs and errors
     */
    public Supervisor(String name, WorkerCommand command, long heapBytes, long quarantineHeapBytes, Ledger ledger) {
        this.calls = ledger.share(Ledger.Item.WORKER_CALLS, () -> MAX_CALLS);
        this.name = name;
        this.command = command;
        this.shared = new Slot(heapBytes);
        this.quarantine = new Slot(quarantineHeapBytes);
        starter.prestartCoreThread();
    }

    /** Starts the shared worker now, and again after each end. Does not wait for it. */
    public synchronized void keepReady() {
        keepsReady = true;
        shared.running();
    }

    /**
     * Runs the exchange on this thread. If another owner ends the worker meanwhile, it runs again in the next one.
     *
     * @throws SearchException that of the handler; of a {@link CancelReason}; REJECTED_EXECUTION if the user has too
     *     many calls; WORKER_UNAVAILABLE if the worker has ended and the call cannot run again
     */
    public <T> T call(WorkerCall call, WorkerCall.Exchange<T> exchange) {
        String user = CurrentUser.name();
        if (!calls.tryAcquire(user, 1)) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "too many requests wait for a worker [" + name + "]");
        }
        try {
            for (int attempt = 1; ; attempt++) {
                WorkerProcess worker;
                Runnable release;
                synchronized (this) {
                    worker = slotOf(call.owner()).running();
                    release = worker.hold();
                }
                try {
                    return call.runIn(worker, false, exchange);
                } catch (IOException lost) {
                    requireRepeatable(call, worker, attempt);
                } finally {
                    release.run();
                }
            }
        } finally {
            calls.release(user, 1);
        }
    }

    private Slot slotOf(String owner) {
        shared.removeIfEnded();
        boolean isBlamed =
                blamed.size() > 0 && !owner.isEmpty() && blamed.getIfPresent(StatusFile.keyOf(owner)) != null;
        return isBlamed ? quarantine : shared;
    }

    private void requireRepeatable(WorkerCall call, WorkerProcess worker, int attempt) {
        call.check();
        boolean hasEnded = worker.awaitExit();
        StatusFile status = worker.status();
        if (status.blamedCall() == call.id()) {
            throw status.reason().toException();
        }
        if (call.isRepeatable() && !call.owner().isEmpty() && status.blamedOwner() == StatusFile.keyOf(call.owner())) {
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION, "another request of the same user or index has ended the worker");
        }
        if (!hasEnded || !call.isRepeatable() || attempt == MAX_ATTEMPTS) {
            throw new SearchException(
                    ErrorCode.WORKER_UNAVAILABLE, "the worker has ended during the request [" + name + "]");
        }
    }

    /** Asks a worker about itself. Empty if it fails or is late. */
    public <T> Optional<T> ask(WorkerProcess worker, Duration limit, WorkerCall.Exchange<T> exchange) {
        try {
            return Optional.of(new WorkerCall("", System.nanoTime(), limit).runIn(worker, true, socket -> {
                Future<?> timeout = timer.schedule(socket::close, limit.toNanos(), TimeUnit.NANOSECONDS);
                try {
                    return exchange.run(socket);
                } finally {
                    timeout.cancel(false);
                }
            }));
        } catch (IOException | SearchException failure) {
            LOG.debug("a worker does not answer [{}]", name, failure);
            return Optional.empty();
        }
    }

    /**
     * Ends a worker when the node and its workers have nearly this much memory, because the kernel would end the whole
     * container. No heap bounds their network buffers, classes and stacks. The processes that workers start count too.
     */
    public void limitMemory(long totalBytes) {
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    List<WorkerProcess> running = workers();
                    if (running.isEmpty()) {
                        return;
                    }
                    long own =
                            MemoryProbe.anonymousBytes(ProcessHandle.current().pid());
                    long ofWorkers = running.stream()
                            .mapToLong(WorkerProcess::anonymousBytes)
                            .sum();
                    if (own + ofWorkers > MAX_MEMORY_SHARE * totalBytes) {
                        LOG.warn("the node and its workers exhaust their memory [{} + {} bytes]", own, ofWorkers);
                        running.getLast().endForMemory(); // the quarantine goes first
                    }
                },
                0,
                MEMORY_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** The workers that take calls now. */
    public List<WorkerProcess> workers() {
        return Stream.of(shared, quarantine)
                .flatMap(slot -> Stream.ofNullable(slot.worker))
                .filter(worker -> worker.hasStarted() && worker.isAlive())
                .toList();
    }

    /** How many workers have ended without being idle. */
    public long failures() {
        return failures.sum();
    }

    /** The number of owners in the quarantine. */
    public long blamedOwners() {
        blamed.cleanUp();
        return blamed.size();
    }

    /** Has the sockets, and is {@link Worker#directory} in the workers. Only this user of the system can enter it. */
    public synchronized Path directory() throws IOException {
        if (timer.isShutdown()) {
            throw new IOException("the node stops");
        }
        if (directory == null) {
            var _ = timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
        }
        if (directory == null || !Files.isDirectory(directory)) {
            directory = Files.createTempDirectory("diagon-");
            directory.toFile().deleteOnExit(); // if no worker runs then
        }
        return directory;
    }

    private synchronized void check() {
        shared.check(keepsReady);
        quarantine.check(false);
    }

    /** Kills the workers. */
    @Override
    public synchronized void close() {
        timer.shutdownNow();
        starter.shutdown();
        shared.stop();
        quarantine.stop();
        if (directory != null) {
            Worker.delete(directory);
        }
    }

    /** The place of one worker at a time. The supervisor's lock guards its methods. */
    private final class Slot {
        private final long heapBytes;
        private volatile @Nullable WorkerProcess worker;

        Slot(long heapBytes) {
            this.heapBytes = heapBytes;
        }

        WorkerProcess running() {
            removeIfEnded();
            WorkerProcess current = worker;
            if (current == null) {
                try {
                    Path socket = directory().resolve(Integer.toString(++starts));
                    current = Objects.requireNonNull(Uninterruptibles.getUninterruptibly(
                            starter.submit(() -> new WorkerProcess(command, socket, heapBytes, equals(quarantine)))));
                } catch (IOException | ExecutionException failure) {
                    throw new SearchException(
                            ErrorCode.WORKER_UNAVAILABLE, "a worker cannot start [" + name + "]: " + failure, failure);
                }
                worker = current;
            }
            return current;
        }

        void removeIfEnded() {
            WorkerProcess current = worker;
            if (current == null || current.isAlive()) {
                return;
            }
            StatusFile status = current.status();
            if (status.blamedCall() != 0) {
                blamed.put(status.blamedOwner(), status.reason());
            }
            LOG.warn(
                    "a worker has ended [{}], pid [{}], blame [{}]",
                    name,
                    current.pid(),
                    status.blamedCall() == 0 ? "none" : status.reason());
            failures.increment();
            stop();
        }

        void check(boolean staysReady) {
            removeIfEnded();
            WorkerProcess current = worker;
            if (current == null) {
                if (staysReady) {
                    timer.execute(Supervisor.this::keepReady); // its failure does not end the checks
                }
            } else if (current.status().blamedCall() != 0) {
                current.kill(); // its own exit waits for all collections that its threads have asked for
            } else if (current.countSilentChecks() > (current.hasStarted() ? MAX_SILENT_CHECKS : MAX_CHECKS_OF_START)) {
                current.destroy();
            } else if (!staysReady && current.isIdleFor(IDLE_TIME)) {
                stop();
            }
        }

        void stop() {
            WorkerProcess current = worker;
            worker = null;
            if (current != null) {
                current.destroy();
            }
        }
    }
}
