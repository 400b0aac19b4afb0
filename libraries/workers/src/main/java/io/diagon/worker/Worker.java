package io.diagon.worker;

import com.google.common.base.Suppliers;
import com.google.common.io.MoreFiles;
import com.google.common.util.concurrent.Uninterruptibles;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.KernelThread;
import io.diagon.protocol.worker.CallHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The side of the child process. Each connection of the node has a platform thread, and one call at a time. */
public final class Worker {
    static final String SOCKET_PROPERTY = "diagon.worker-socket";
    static final String QUARANTINE_PROPERTY = "diagon.worker-quarantine";
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final int MAX_HEADER_BYTES = 1 << 20;

    private final Watchdog watchdog;
    /** Its thread keeps the priority with which the worker has started. */
    private final Executor loader = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("loader").daemon().factory());

    /** Answers the calls. Thread-safe. */
    @FunctionalInterface
    public interface Handler {
        /** The node gets an exception of this method instead of its next frame. */
        void handle(WorkerTask task, FrameSocket socket) throws IOException;
    }

    private Worker(Watchdog watchdog) {
        this.watchdog = watchdog;
    }

    /** The first step of the main method. From now on, the process ends with its node. */
    public static Worker start() throws IOException {
        // The shared worker starts at its node's priority. Small requests feel that, but a busy node gets it back soon.
        if (Boolean.getBoolean(QUARANTINE_PROPERTY)) {
            KernelThread.lowerPriorityOfProcess(null);
        }
        Worker worker = new Worker(new Watchdog(new StatusFile(socket())));
        Thread input = Thread.ofPlatform().name("worker-input").daemon().start(worker::readInput);
        // systemd and Ctrl-C signal all processes. The node still needs its worker for the running requests.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Uninterruptibles.joinUninterruptibly(input)));
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (failure instanceof OutOfMemoryError) {
                worker.watchdog.haltForMemory();
            }
            LOG.error("a thread has failed [{}]", thread.getName(), failure);
            if (thread.getName().equals("main")) {
                Runtime.getRuntime().halt(1);
            }
        });
        try {
            Files.writeString(Path.of("/proc/self/oom_score_adj"), "1000");
        } catch (IOException _) {
            // Without memory, the kernel then chooses between the node and its worker by their sizes.
        }
        return worker;
    }

    /** Whether a supervisor has started this process. */
    public static boolean isCurrentProcess() {
        return System.getProperty(SOCKET_PROPERTY) != null;
    }

    private static Path socket() {
        return Path.of(System.getProperty(SOCKET_PROPERTY));
    }

    /** See {@link Supervisor#directory}. */
    public Path directory() {
        return Objects.requireNonNull(socket().getParent());
    }

    /** Counts the workers that the supervisor has started, from 1. */
    public int number() {
        return Integer.parseInt(socket().getFileName().toString());
    }

    /** Precedes {@link #serve}. The action empties the caches, before a request is blamed for a full heap. */
    public void onLowMemory(Runnable evict) {
        watchdog.onLowMemory(evict);
    }

    /**
     * Loads a library at its first use, and at the priority of the worker's start. On a busy node a call gets a tenth
     * of a core, so it would miss its deadline if it loaded the classes itself.
     *
     * @param load must not depend on a user's input. Its failure is ignored, because the calls meet it again
     * @return starts the load once, and waits for its end or for the cancellation of the task
     */
    public Consumer<WorkerTask> lazyLoad(Runnable load) {
        Supplier<CompletableFuture<Void>> loading = Suppliers.memoize(() -> CompletableFuture.runAsync(load, loader));
        return task -> {
            if (!loading.get().isDone()) {
                CompletableFuture<Void> end = loading.get().exceptionally(_ -> null);
                task.onCancel(() -> end.complete(null));
                end.join();
                task.checkCancelled();
            }
        };
    }

    /** Takes calls until the process ends. */
    public void serve(Handler handler) throws IOException {
        serve(Thread.ofPlatform().name("request-", 0).daemon().factory(), handler);
    }

    /** @param threads makes platform threads */
    public void serve(ThreadFactory threads, Handler handler) throws IOException {
        KernelThread.lowerPriorityOfProcess(
                CompletableFuture.supplyAsync(KernelThread::current, loader).join());
        try (var _ = FrameSocket.listen(socket(), threads, socket -> {
            while (answer(CallHeader.parseFrom(socket.receive(MAX_HEADER_BYTES)), handler, socket)) {}
            // The node may still send, and reads the failure only afterwards.
            socket.discardInput();
        })) {
            watchdog.run();
        }
    }

    /** Returns whether the socket can take another call. */
    private boolean answer(CallHeader header, Handler handler, FrameSocket socket) throws IOException {
        WorkerTask task = new WorkerTask(header, watchdog);
        try {
            CurrentUser.run(
                    header.getUser(),
                    () -> task.run(() -> {
                        watchdog.awaitTurn(task);
                        try {
                            handler.handle(task, socket);
                        } catch (IOException lost) {
                            throw new UncheckedIOException(lost);
                        }
                    }));
            return true;
        } catch (RuntimeException | Error failure) {
            Throwable cause = task.explain(failure);
            if (cause instanceof UncheckedIOException lost) {
                throw lost.getCause();
            }
            var _ = Thread.interrupted(); // would close the socket
            socket.fail(new SearchException(GrpcFailures.toFailure(cause)));
            return false;
        }
    }

    /** The kernel closes the pipe when the node ends, also by SIGKILL. */
    private void readInput() {
        try (DataInputStream in = new DataInputStream(System.in)) {
            while (true) {
                watchdog.cancel(in.readLong(), CancelReason.valueOf(in.readUTF()));
            }
        } catch (IOException ended) {
            delete(directory());
        } catch (OutOfMemoryError full) {
            watchdog.haltForMemory();
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    static void delete(Path directory) {
        try {
            MoreFiles.deleteRecursively(directory);
        } catch (IOException _) {
            // Another worker was faster.
        }
    }
}
