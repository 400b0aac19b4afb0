package io.diagon.kubernetes;

import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnCloudPlatform;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/** Watches the ConfigMap with the dynamic settings if its name is configured. */
@AutoConfiguration
@ConditionalOnCloudPlatform(CloudPlatform.KUBERNETES)
class KubernetesConfiguration {
    @Bean
    DynamicConfiguration dynamicConfiguration(
            ConfigurableEnvironment environment, LoggingSystem logging, ObjectProvider<DynamicSettings<?>> settings) {
        return new DynamicConfiguration(environment, logging, settings.stream().toList());
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnProperty("spring.cloud.kubernetes.config.name")
    ConfigMapWatcher configMapWatcher(
            KubernetesApi api,
            ConfigurableEnvironment environment,
            DynamicConfiguration configuration,
            @Value("${spring.cloud.kubernetes.config.name}") String name,
            @Value("${spring.cloud.kubernetes.client.namespace:${POD_NAMESPACE:default}}") String namespace,
            @Value("${diagon.kubernetes.poll-interval:10s}") Duration interval) {

        ConfigMapWatcher watcher = new ConfigMapWatcher(api, environment, name, namespace, configuration::apply);
        watcher.start(interval);
        return watcher;
    }
}
