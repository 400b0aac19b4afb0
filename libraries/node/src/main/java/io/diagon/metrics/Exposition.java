package io.diagon.metrics;

import com.google.common.base.Suppliers;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Writes metrics in Prometheus' text format. Caches the text for one second. Thread-safe; concurrent callers wait for
 * each other.
 */
public final class Exposition {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    private final Supplier<byte[]> text;

    public Exposition(Supplier<MetricSnapshots> values) {
        text = Suppliers.memoizeWithExpiration(() -> write(values.get()), Duration.ofSeconds(1));
    }

    /** Returns the cached UTF-8 bytes. The caller must not change the array. */
    public byte[] text() {
        return text.get();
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
