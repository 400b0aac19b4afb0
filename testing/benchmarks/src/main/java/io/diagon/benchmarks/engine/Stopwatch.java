package io.diagon.benchmarks.engine;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures one search as the mean of enough runs to make the precision of the clock irrelevant. */
final class Stopwatch {
    private static final long LEAST_NANOS = 200_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Engine.Search search;
    private final Turns turns;
    private int runs = 1;

    Stopwatch(Engine.Search search, Turns turns) {
        this.search = search;
        this.turns = turns;
    }

    /** Elapsed time and CPU time of one run in microseconds. */
    record Time(double wall, double cpu) {}

    /** CPU time of the current thread. */
    static long cpuNanos() {
        return THREADS.getCurrentThreadCpuTime();
    }

    /** The mean of all concurrent threads. */
    Time take() {
        List<Time> times = turns.take(this::measure);
        double wall = times.stream().mapToDouble(Time::wall).average().orElseThrow();
        double cpu = times.stream().mapToDouble(Time::cpu).average().orElseThrow();
        if (wall * runs * 1e3 < LEAST_NANOS * turns.threads() && runs < 1024) {
            runs *= 2;
        }
        return new Time(wall, cpu);
    }

    private Time measure() throws Exception {
        long sum = 0;
        long cpu = cpuNanos();
        long start = System.nanoTime();
        for (int i = 0; i < runs; i++) {
            sum += search.run();
        }
        long wall = System.nanoTime() - start;
        cpu = cpuNanos() - cpu;
        if (sum < 0) { // uses the results, so that the JVM cannot skip the searches
            throw new IllegalStateException("an answer of negative size");
        }
        return new Time(wall / 1e3 / runs, cpu / 1e3 / runs);
    }

    /** Threads that run the same task at the same time. */
    static final class Turns implements AutoCloseable {
        private final int threads;
        private final ExecutorService executor;

        Turns(int threads) {
            this.threads = threads;
            this.executor = Executors.newFixedThreadPool(threads);
        }

        int threads() {
            return threads;
        }

        /** Returns the result of each thread. */
        <T> List<T> take(Callable<T> work) {
            try {
                List<T> results = new ArrayList<>();
                for (Future<T> each : executor.invokeAll(Collections.nCopies(threads, work))) {
                    results.add(each.get());
                }
                return results;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }

        @Override
        public void close() {
            executor.close();
        }
    }
}
