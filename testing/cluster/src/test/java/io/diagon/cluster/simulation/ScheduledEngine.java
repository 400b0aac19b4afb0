package io.diagon.cluster.simulation;

import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.engine.EngineView;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.SearchException;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes calls to a native engine, tells the {@link History} of them, and frees its handles when the process dies. */
final class ScheduledEngine {
    private final Scheduler time = Scheduler.current();
    private final SimulatedProcess process = SimulatedProcess.current();
    private final ShardEngine engine;
    private final History history;
    private final int shard;
    private final List<Merge> merges = new ArrayList<>();

    private ScheduledEngine(ShardEngine engine, History history, int shard) {
        this.engine = engine;
        this.history = history;
        this.shard = shard;
        process.own(() -> {
            merges.forEach(Merge::finish);
            engine.close();
        });
    }

    static ShardEngine wrap(ShardEngine engine, History history, int shard) {
        return (ShardEngine) Proxy.newProxyInstance(
                ShardEngine.class.getClassLoader(),
                new Class<?>[] {ShardEngine.class},
                new ScheduledEngine(engine, history, shard)::invoke);
    }

    @SuppressWarnings("unchecked")
    private Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        time.preempt();
        if (method.getName().equals("merge") && engine.stats().getPendingMerges() > 0) {
            return new Merge((boolean) arguments[0]).run((Consumer<ViewTransfer>) arguments[1]);
        }
        while (method.getName().equals("close") && !merges.isEmpty()) {
            time.sleep(10); // the engine would wait in native code
        }
        try {
            Object result = method.invoke(engine, arguments);
            switch (method.getName()) {
                case "write" -> history.indexed(shard, (WriteBatch) arguments[0], (WriteBatchResult) result);
                case "commit" -> history.reliesOn(shard, ((EngineView) arguments[0]).checkpoint());
                case "install" -> history.reliesOn(shard, ((ShardView) arguments[0]).getCheckpoint());
                default -> {}
            }
            if (result instanceof AutoCloseable handle) {
                process.own(() -> closeIfOpen(handle));
            }
            return result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static void closeIfOpen(AutoCloseable handle) throws Exception {
        try {
            handle.close();
        } catch (SearchException closed) {
            // The engine never uses the number of a handle again.
        }
    }

    /**
     * The listener of a merge waits for replicas, but a virtual thread can not wait below a native frame. So the native
     * part runs on a real thread, while the scheduler stands still.
     */
    private final class Merge {
        private final CompletableFuture<@Nullable ViewTransfer> merged = new CompletableFuture<>();
        private final CompletableFuture<Void> copied = new CompletableFuture<>();
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();
        private final Thread thread;

        Merge(boolean onlySmall) {
            thread = Thread.ofPlatform().daemon().unstarted(() -> mergeNatively(onlySmall));
        }

        private void mergeNatively(boolean onlySmall) {
            try {
                result.complete(engine.merge(onlySmall, segment -> {
                    merged.complete(segment);
                    copied.join();
                }));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            } finally {
                merged.complete(null);
            }
        }

        boolean run(Consumer<ViewTransfer> listener) throws Throwable {
            merges.add(this);
            try {
                CompletableFuture.runAsync(
                                () -> {
                                    thread.start();
                                    merged.join();
                                },
                                process)
                        .join();
                Optional.ofNullable(merged.join()).ifPresent(listener);
            } finally {
                CompletableFuture.runAsync(this::finish, process).join();
                merges.remove(this);
            }
            if (result.isCompletedExceptionally()) {
                throw result.exceptionNow();
            }
            return result.join();
        }

        /** Blocks the thread of the scheduler. */
        void finish() {
            copied.complete(null);
            if (merged.isDone()) {
                result.exceptionally(_ -> false).join();
            }
        }
    }
}
