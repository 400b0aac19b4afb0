package io.diagon.tracing;

import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.Map;

/**
 * Sends spans to a collector, as OTLP over HTTP. At most 2,048 spans wait, and further ones are dropped. So a slow
 * collector delays no request.
 */
public final class OtlpExport {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private OtlpExport() {}

    /**
     * @param probability that a request without a {@code traceparent} is sampled; 0 to 1
     * @param resource the attributes of this node
     * @throws IllegalArgumentException for an invalid URL or probability
     */
    public static Tracing start(
            String url, Map<String, String> headers, double probability, Map<String, String> resource) {
        ResourceBuilder node = Resource.getDefault().toBuilder();
        resource.forEach(node::put);
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(url)
                .setHeaders(() -> headers)
                .setTimeout(TIMEOUT)
                .build();
        SdkTracerProvider provider = SdkTracerProvider.builder()
                .setResource(node.build())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(probability)))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setScheduleDelay(Duration.ofSeconds(1))
                        .build())
                .build();
        var tracer = provider.get("io.diagon");
        return new Tracing(
                new OtelTracer(tracer, new OtelCurrentTraceContext(), _ -> {}),
                new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), tracer),
                provider::close);
    }
}
