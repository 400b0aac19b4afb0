package io.diagon.tracing;

import io.diagon.protocol.common.ShardId;
import io.grpc.Context;
import io.micrometer.tracing.Span;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The place of some work in its request. Without a span, all methods do nothing but carry the id. Thread-safe.
 *
 * <p>Searches change threads without blocking, so they add their spans afterwards, from the times that they measure
 * anyway.
 *
 * @param span null: the request is not sampled
 * @param opaqueId the header {@code X-Opaque-Id}; empty: none
 */
public record Trace(Tracing tracing, @Nullable Span span, String opaqueId) {
    public static final Trace NONE = new Trace(Tracing.OFF, null, "");

    static final Context.Key<Trace> KEY = Context.keyWithDefault("trace", NONE);

    /** That of the gRPC call that this thread handles, or of the enclosing {@link #run}. */
    public static Trace current() {
        return KEY.get();
    }

    /** Whether there is neither a span nor an opaque id to pass on. */
    public boolean isEmpty() {
        return span == null && opaqueId.isEmpty();
    }

    /** Empty if the request is not sampled. */
    public String id() {
        return span == null ? "" : span.context().traceId();
    }

    /** Calls of other nodes within the work pass this trace on. */
    public void run(Runnable work) {
        if (isEmpty() && current().isEmpty()) {
            work.run();
        } else {
            Context.current().withValue(KEY, this).run(work);
        }
    }

    /** Returns work that runs in this trace on any thread. */
    public <T> Callable<T> bound(Callable<T> work) {
        return isEmpty() ? work : Context.ROOT.withValue(KEY, this).wrap(work);
    }

    /** @param startNanos as {@link System#nanoTime} */
    public Trace child(String name, long startNanos) {
        return span == null
                ? this
                : with(childOf(span, name)
                        .startTimestamp(epochNanos(startNanos), TimeUnit.NANOSECONDS)
                        .start());
    }

    /** A child for the work on one shard. */
    public Trace child(String name, ShardId shard, long startNanos) {
        return child(name, startNanos).tag("diagon.index", shard.getIndexName()).tag("diagon.shard", shard.getNumber());
    }

    Trace call(String method) {
        return span == null
                ? this
                : with(childOf(span, method).kind(Span.Kind.CLIENT).start());
    }

    private Span.Builder childOf(Span parent, String name) {
        return tracing.tracer.spanBuilder().setParent(parent.context()).name(name);
    }

    private Trace with(Span other) {
        return new Trace(tracing, other, opaqueId);
    }

    /** Sets a string attribute of the span, if there is one, and returns this trace. */
    public Trace tag(String name, String value) {
        if (span != null) {
            span.tag(name, value);
        }
        return this;
    }

    /** Sets a numeric attribute of the span, if there is one, and returns this trace. */
    public Trace tag(String name, long value) {
        if (span != null) {
            span.tag(name, value);
        }
        return this;
    }

    /** @param type of the error. Its reason stays out of the trace, because it may quote a document. */
    public Trace failed(String type) {
        if (span != null) {
            span.tag("error.type", type).error(new Failure(type));
        }
        return this;
    }

    /** Ends the span at the current time, if there is a span. */
    public void end() {
        if (span != null) {
            end(System.nanoTime());
        }
    }

    /** @param nanos as {@link System#nanoTime} */
    public void end(long nanos) {
        if (span != null) {
            span.end(epochNanos(nanos), TimeUnit.NANOSECONDS);
        }
    }

    private static long epochNanos(long nanoTime) {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now()) - (System.nanoTime() - nanoTime);
    }

    private static final class Failure extends RuntimeException {
        Failure(String type) {
            super(type, null, false, false);
        }
    }

    /** Sets the headers with which another process continues this trace. */
    public void inject(BiConsumer<String, String> headers) {
        if (span != null) {
            tracing.propagator.inject(span.context(), headers, (_, name, value) -> headers.accept(name, value));
        }
    }
}
