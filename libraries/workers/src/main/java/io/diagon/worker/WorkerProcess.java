package io.diagon.worker;

import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.memory.MemoryProbe;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One life of a worker, as its node sees it. The worker ends when its input does. Thread-safe. */
public final class WorkerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
    private static final int MAX_IDLE_SOCKETS = 16;
    private static final long BLAME_MILLIS = 250;
    private static final long LIST_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration START_POLL = Duration.ofMillis(10);
    /** A process closes its sockets before it has returned its memory. */
    private static final Duration EXIT_TIME = Duration.ofSeconds(5);

    private final Path path;
    private final StatusFile status;
    private final Process process;
    private final BlockingDeque<FrameSocket> idle = new LinkedBlockingDeque<>(MAX_IDLE_SOCKETS);
    /** A write to a pipe blocks the carrier of a virtual thread. */
    private final ThreadPoolExecutor input = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("worker-input").daemon().factory());

    private final AtomicInteger holds = new AtomicInteger();
    private volatile long lastUseNanos = System.nanoTime();
    private List<Long> descendants = List.of();
    private long listedNanos = lastUseNanos;
    private long seenHeartbeats;
    private int silentChecks;

    WorkerProcess(WorkerCommand command, Path path, long heapBytes, boolean isQuarantine) throws IOException {
        this.path = path;
        this.status = new StatusFile(path);
        ProcessBuilder builder =
                new ProcessBuilder(command.words(path, heapBytes, isQuarantine)).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> !command.inheritsVariable(name));
        this.process = builder.start();
        Thread.ofPlatform().name("worker-output").daemon().start(() -> copyOutput(command.isPlain()));
    }

    /** Whole lines keep the logs of the processes apart. The buffer bounds a line. */
    private void copyOutput(boolean toLog) {
        byte[] line = new byte[64 << 10];
        int length = 0;
        try (InputStream output = process.getInputStream()) {
            for (int next = output.read(); next >= 0; next = output.read()) {
                line[length++] = (byte) next;
                if (next == '\n' || length == line.length) {
                    if (toLog) {
                        LOG.warn("worker [{}]: {}", pid(), new String(line, 0, length, StandardCharsets.UTF_8).strip());
                    } else {
                        System.out.write(line, 0, length);
                    }
                    length = 0;
                }
            }
        } catch (IOException _) {
            // The worker was killed.
        }
    }

    /** The process id. */
    public long pid() {
        return process.pid();
    }

    /**
     * The resident memory of the worker and of the processes that it has started, without mapped files. A search
     * for these reads all processes of the system, so it runs once a second, and not for an idle worker. One thread
     * calls this.
     */
    long anonymousBytes() {
        long now = System.nanoTime();
        if (now - listedNanos > LIST_NANOS && (holds.get() > 0 || lastUseNanos - listedNanos > 0)) {
            listedNanos = now;
            descendants = process.descendants().map(ProcessHandle::pid).toList();
        }
        return MemoryProbe.anonymousBytes(pid())
                + descendants.stream().mapToLong(MemoryProbe::anonymousBytes).sum();
    }

    /** Completes when the process has ended. */
    public CompletableFuture<?> onExit() {
        return process.onExit();
    }

    /** The worker does not count as idle until the result has run once. */
    public Runnable hold() {
        holds.incrementAndGet();
        return () -> {
            lastUseNanos = System.nanoTime();
            holds.decrementAndGet();
        };
    }

    boolean isIdleFor(Duration time) {
        return holds.get() == 0 && System.nanoTime() - lastUseNanos > time.toNanos();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean hasStarted() {
        return status.heartbeats() > 0;
    }

    StatusFile status() {
        return status;
    }

    /** How many calls of this method in a row have found no heartbeat. A pause of the node does not count so. */
    int countSilentChecks() {
        silentChecks = status.heartbeats() == seenHeartbeats ? silentChecks + 1 : 0;
        seenHeartbeats = status.heartbeats();
        return silentChecks;
    }

    /** Waits until the worker has started, and runs the check meanwhile. */
    FrameSocket connect(Runnable check) throws IOException {
        while (!hasStarted() && isAlive()) {
            check.run();
            Uninterruptibles.sleepUninterruptibly(START_POLL);
        }
        FrameSocket socket = idle.pollLast();
        return socket == null ? FrameSocket.connect(path) : socket;
    }

    void reuse(FrameSocket socket) {
        if (socket.isOpen() && (!idle.offerLast(socket) || !isAlive())) {
            socket.close();
        }
    }

    /** Does not block. */
    void cancel(long call, CancelReason reason) {
        input.execute(() -> {
            try {
                DataOutputStream out = new DataOutputStream(process.getOutputStream());
                out.writeLong(call);
                out.writeUTF(reason.name());
                out.flush();
            } catch (IOException _) {
                // The call has ended with its worker.
            }
        });
    }

    /** Gives the worker a moment to blame a call, and kills it then. Blocks. */
    void endForMemory() {
        cancel(Watchdog.ALL_CALLS, CancelReason.MEMORY);
        var _ = process.onExit()
                .completeOnTimeout(process, BLAME_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        kill();
        awaitExit();
    }

    void kill() {
        process.toHandle().destroyForcibly();
    }

    /** After a socket has failed: whether the end of the process is the cause. */
    boolean awaitExit() {
        try {
            return process.waitFor(EXIT_TIME);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Kills the process if it runs, and frees its sockets and files. */
    void destroy() {
        kill();
        idle.forEach(FrameSocket::close);
        path.toFile().delete();
        StatusFile.beside(path).toFile().delete();
    }
}
