package io.diagon.benchmarks.cluster;

import io.diagon.benchmarks.Percentiles;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Sends random searches of a mix, in an open or in a closed loop. */
final class Load {
    private final Endpoint endpoint;
    private final List<SearchMix.Search> searches;
    private final Random random;

    /**
     * @param latencies in microseconds
     * @param failures errors and partial responses
     */
    record Outcome(Histogram latencies, long failures) {
        /** Four cells of a table, in milliseconds: the 50th, 95th and 99th percentile, and the maximum. */
        String cells() {
            return String.format(
                    Locale.ROOT,
                    "%s | %s | %s | %.2f",
                    Percentiles.text(latencies, 50),
                    Percentiles.text(latencies, 95),
                    Percentiles.text(latencies, 99),
                    latencies.getMaxValue() / 1e3);
        }
    }

    Load(Endpoint endpoint, SearchMix mix, long seed) {
        this.endpoint = endpoint;
        this.searches = mix.all();
        this.random = new Random(seed);
    }

    /**
     * Open loop: sends requests at a fixed rate. The latency counts from the time at which a request was due, so a
     * pause counts for every request that it delays.
     */
    Outcome open(int perSecond, Duration time) throws InterruptedException {
        int count = Math.toIntExact(perSecond * time.toSeconds());
        Run run = new Run(0);
        long interval = TimeUnit.SECONDS.toNanos(1) / perSecond;
        for (int i = 0; i < count; i++) {
            long due = run.start + i * interval;
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            run.send(next(), due);
        }
        return run.finish(count);
    }

    /** Closed loop: each client waits for the response before it sends the next request. */
    Outcome closed(int clients, Duration time) throws InterruptedException {
        Run run = new Run(clients);
        long end = run.start + time.toNanos();
        int count = 0;
        for (; System.nanoTime() < end; count++) {
            run.slots.acquire();
            run.send(next(), System.nanoTime());
        }
        return run.finish(count);
    }

    private String next() {
        return searches.get(random.nextInt(searches.size())).body();
    }

    private final class Run {
        final long start = System.nanoTime();
        final Semaphore slots;
        private final Histogram latencies = new ConcurrentHistogram(3);
        private final AtomicLong failures = new AtomicLong();
        private final Semaphore answered = new Semaphore(0);

        /** @param concurrency number of clients of a closed loop; not used by an open loop */
        Run(int concurrency) {
            slots = new Semaphore(concurrency);
        }

        void send(String body, long due) {
            CompletableFuture<String> answer = endpoint.sendAsync("POST", "/bench/_search", body);
            var _ = answer.whenComplete((text, failure) -> {
                latencies.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - due));
                if (failure != null || !text.contains("\"failed\":0")) {
                    failures.incrementAndGet();
                }
                slots.release();
                answered.release();
            });
        }

        Outcome finish(int count) throws InterruptedException {
            answered.acquire(count);
            return new Outcome(latencies, failures.get());
        }
    }
}
