package io.diagon.coordinator.config;

import io.diagon.coordinator.core.embedding.EmbeddingSettings;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** The models that embed texts, and their metrics. */
@Configuration(proxyBeanMethods = false)
class EmbeddingConfiguration {
    @Bean
    Embeddings embeddings(Environment environment, MeterRegistry meters) {
        Embeddings embeddings =
                new Embeddings(Binder.get(environment).bindOrCreate("diagon.embeddings", EmbeddingSettings.class));
        FunctionCounter.builder("diagon.embeddings.chunks", embeddings, all ->
                        (double) all.progress().chunks())
                .description("chunks of documents that were embedded")
                .register(meters);
        Gauge.builder("diagon.embeddings.pending", embeddings, all ->
                        (double) all.progress().pendingChunks())
                .description("chunks of running requests that are not embedded yet")
                .register(meters);
        return embeddings;
    }
}
