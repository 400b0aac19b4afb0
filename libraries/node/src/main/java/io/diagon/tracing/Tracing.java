package io.diagon.tracing;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Begins the traces of one node. It reads and writes the headers of W3C Trace Context. Thread-safe. */
public final class Tracing implements AutoCloseable {
    public static final Tracing OFF = new Tracing(Tracer.NOOP, Propagator.NOOP, null);
    public static final String OPAQUE_ID = "X-Opaque-Id";

    /** The id travels in a header of gRPC, which has a limit. */
    private static final int MAX_ID_LENGTH = 256;

    final Tracer tracer;
    final Propagator propagator;
    private final @Nullable Runnable stopExport;

    Tracing(Tracer tracer, Propagator propagator, @Nullable Runnable stopExport) {
        this.tracer = tracer;
        this.propagator = propagator;
        this.stopExport = stopExport;
    }

    /**
     * Begins the span of an incoming request, unless the request is not sampled. The caller ends it.
     *
     * @param headers returns the value of a header
     */
    public Trace begin(Supplier<String> name, Function<String, @Nullable String> headers) {
        return begin(name, headers, true);
    }

    /** Continues in a worker the trace that its node has sampled and put into the headers. */
    public Trace beginInWorker(Function<String, @Nullable String> headers) {
        return begin(() -> "worker", headers, headers.apply("traceparent") != null);
    }

    private Trace begin(Supplier<String> name, Function<String, @Nullable String> headers, boolean maySample) {
        String given = Objects.requireNonNullElse(headers.apply(OPAQUE_ID), "");
        String id = given.substring(0, Math.min(given.length(), MAX_ID_LENGTH));
        Span span = stopExport == null || !maySample
                ? null
                : propagator
                        .extract(headers, (_, header) -> headers.apply(header))
                        .name(name.get())
                        .kind(Span.Kind.SERVER)
                        .start();
        Trace trace = new Trace(this, span == null || span.isNoop() ? null : span, id);
        return id.isEmpty() ? trace : trace.tag("diagon.opaque_id", id);
    }

    /** Sends the spans that wait. */
    @Override
    public void close() {
        if (stopExport != null) {
            stopExport.run();
        }
    }
}
