package io.diagon.config;

import io.diagon.cluster.BuildVersion;
import io.diagon.tracing.OtlpExport;
import io.diagon.tracing.TracedCalls;
import io.diagon.tracing.Tracing;
import io.grpc.ServerBuilder;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GlobalClientInterceptor;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/**
 * Tracing is off unless {@code diagon.tracing.endpoint} is set. While it is off, no class of OpenTelemetry is loaded.
 */
@AutoConfiguration
@EnableConfigurationProperties(TracingConfiguration.TracingProperties.class)
public class TracingConfiguration {
    /** @param endpoint such as {@code http://collector:4318/v1/traces} */
    @ConfigurationProperties("diagon.tracing")
    record TracingProperties(
            @DefaultValue("") String endpoint,
            @DefaultValue("0.01") double samplingProbability,
            @DefaultValue Map<String, String> headers) {}

    @Bean
    Tracing tracing(TracingProperties properties, Environment environment) {
        return properties.endpoint.isEmpty()
                ? Tracing.OFF
                : OtlpExport.start(
                        properties.endpoint,
                        properties.headers,
                        properties.samplingProbability,
                        Map.of(
                                "service.name", environment.getRequiredProperty("spring.application.name"),
                                "service.namespace", environment.getRequiredProperty("management.metrics.tags.cluster"),
                                "service.instance.id", environment.getRequiredProperty("management.metrics.tags.node"),
                                "service.version", BuildVersion.CURRENT));
    }

    @Bean
    @GlobalClientInterceptor
    TracedCalls tracedCalls(Tracing tracing) {
        return new TracedCalls(tracing);
    }

    @Bean
    <B extends ServerBuilder<B>> ServerBuilderCustomizer<B> tracedServer(TracedCalls calls) {
        return builder -> builder.intercept(calls);
    }
}
