package io.diagon.migration.copy;

import io.diagon.client.Document;
import io.diagon.migration.source.Part;
import java.io.Console;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Prints how far a phase is, with its rate and the time that is left: each second on a terminal, and else every five.
 * Thread-safe.
 */
public final class Progress implements AutoCloseable {
    private static final int BAR_WIDTH = 10;
    private static final boolean IS_TERMINAL =
            Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();

    private final String phase;
    private final long total;
    private final long doneBefore;
    private final long startNanos = System.nanoTime();
    private final LongAdder estimated = new LongAdder();
    private final LongAdder documents = new LongAdder();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** @param total in the estimates of the parts, like {@code doneBefore} */
    public Progress(String phase, long total, long doneBefore) {
        this.phase = phase;
        this.total = Math.max(1, total);
        this.doneBefore = doneBefore;
        int seconds = IS_TERMINAL ? 1 : 5;
        var _ = timer.scheduleAtFixedRate(this::print, seconds, seconds, TimeUnit.SECONDS);
    }

    /** For a phase whose total is exact. */
    public void add(long count) {
        documents.add(count);
        estimated.add(count);
    }

    /** Reads a part, and sums up the digests of its documents. */
    Digest read(Part part, Function<Document, Digest> sink) {
        Digest[] sum = {Digest.EMPTY};
        part.reader().accept(document -> {
            sum[0] = sum[0].plus(sink.apply(document));
            documents.increment();
            estimated.add(sum[0].documents() <= part.documents() ? 1 : 0);
        });
        estimated.add(Math.max(0, part.documents() - sum[0].documents()));
        return sum[0];
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void print() {
        long done = estimated.sum();
        long left = Math.max(0, total - doneBefore - done);
        int open = (int) Math.ceilDiv(BAR_WIDTH * left, total);
        show(
                "%s: %s%d %%, %,d documents, %,.0f a second, %s left"
                        .formatted(
                                phase,
                                IS_TERMINAL ? "█".repeat(BAR_WIDTH - open) + "░".repeat(open) + " " : "",
                                100 - Math.ceilDiv(100 * left, total),
                                documents.sum(),
                                documents.sum() / seconds(),
                                done == 0 ? "?" : clock(seconds() * left / done)),
                IS_TERMINAL ? "" : "\n");
    }

    private static void show(String line, String end) {
        System.out.print((IS_TERMINAL ? "\r\033[K" : "") + line + end);
        System.out.flush();
    }

    private static String clock(double seconds) {
        Duration time = Duration.ofSeconds(Math.round(seconds));
        return "%d:%02d:%02d".formatted(time.toHours(), time.toMinutesPart(), time.toSecondsPart());
    }

    @Override
    public void close() {
        timer.close();
        show(
                "%s: %,d documents in %s, %,.0f a second"
                        .formatted(phase, documents.sum(), clock(seconds()), documents.sum() / seconds()),
                "\n");
    }
}
