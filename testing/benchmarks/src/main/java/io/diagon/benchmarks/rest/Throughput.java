package io.diagon.benchmarks.rest;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures how many requests per second a side answers in a closed loop. */
final class Throughput {
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final int WARMING_CONNECTIONS = 4;
    private static final int WARMING_ROUNDS = 3;

    private final Sides<SearchServer> servers;

    Throughput(Sides<SearchServer> servers) {
        this.servers = servers;
    }

    /** Sends requests of all classes, several times. */
    void warmUp(Collection<List<byte[]>> classes, Duration time) throws InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(WARMING_CONNECTIONS)) {
            for (int round = 0; round < WARMING_ROUNDS; round++) {
                for (List<byte[]> requests : classes) {
                    for (SearchServer server : servers) {
                        long slice = time.toNanos() / WARMING_ROUNDS / classes.size();
                        run(threads, WARMING_CONNECTIONS, server, requests, slice);
                    }
                }
            }
        }
    }

    /** @param cpuMicros CPU time of all processes per request */
    record Figures(double perSecond, double cpuMicros) {}

    /** @param rounds measured rounds, after one round of warm-up */
    Sides<Figures> measure(Sides<List<byte[]>> requests, int connections, int rounds)
            throws IOException, InterruptedException {
        long[] answered = new long[2];
        double[] cpuSeconds = new double[2];
        double[] seconds = new double[2];
        try (ExecutorService threads = Executors.newFixedThreadPool(connections)) {
            for (int round = 0; round <= rounds; round++) {
                for (int turn = 0; turn < 2; turn++) {
                    int side = (round + turn) % 2;
                    SearchServer server = servers.get(side);
                    double before = server.usage().cpuSeconds();
                    long start = System.nanoTime();
                    long count = run(threads, connections, server, requests.get(side), SLICE_NANOS);
                    if (round > 0) {
                        seconds[side] += (System.nanoTime() - start) / 1e9;
                        cpuSeconds[side] += server.usage().cpuSeconds() - before;
                        answered[side] += count;
                    }
                }
            }
        }
        return Sides.of(side -> new Figures(answered[side] / seconds[side], cpuSeconds[side] * 1e6 / answered[side]));
    }

    private static long run(
            ExecutorService threads, int connections, SearchServer server, List<byte[]> requests, long nanos)
            throws InterruptedException {
        long end = System.nanoTime() + nanos;
        List<Callable<Long>> work = IntStream.range(0, connections)
                .mapToObj(number -> (Callable<Long>) () -> {
                    long count = 0;
                    try (Connection connection = new Connection(server.endpoint())) {
                        // Each connection starts with another request, the same on both sides.
                        for (int i = number * requests.size() / connections; System.nanoTime() - end < 0; i++) {
                            connection.exchange(requests.get(i % requests.size()));
                            count++;
                        }
                    }
                    return count;
                })
                .toList();
        long count = 0;
        for (Future<Long> client : threads.invokeAll(work)) {
            try {
                count += client.get();
            } catch (ExecutionException failed) {
                throw new IllegalStateException("a request failed", failed.getCause());
            }
        }
        return count;
    }
}
