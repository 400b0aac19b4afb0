package io.diagon.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes metrics in Prometheus' text format. Caches the text for one second. Thread-safe; concurrent callers wait for
 * each other.
 */
public final class Exposition {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final long CACHE_NANOS = Duration.ofSeconds(1).toNanos();

    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    private final Supplier<MetricSnapshots> values;
    private final LongSupplier nanoTime;
    private byte @Nullable [] text;
    private long writtenNanos;

    public Exposition(Supplier<MetricSnapshots> values, LongSupplier nanoTime) {
        this.values = values;
        this.nanoTime = nanoTime;
    }

    /** Returns the cached UTF-8 bytes. The caller must not change the array. */
    public synchronized byte[] text() {
        byte[] current = text;
        if (current == null || nanoTime.getAsLong() - writtenNanos > CACHE_NANOS) {
            current = write(values.get());
            text = current;
            writtenNanos = nanoTime.getAsLong();
        }
        return current;
    }

    private byte[] write(MetricSnapshots snapshots) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            writer.write(out, snapshots, EscapingScheme.UNDERSCORE_ESCAPING);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }
}
