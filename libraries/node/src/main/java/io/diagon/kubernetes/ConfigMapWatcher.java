package io.diagon.kubernetes;

import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.kubernetes.client.config.KubernetesClientConfigMapPropertySourceLocator;
import org.springframework.cloud.kubernetes.commons.KubernetesNamespaceProvider;
import org.springframework.cloud.kubernetes.commons.config.ConfigMapConfigProperties;
import org.springframework.cloud.kubernetes.commons.config.ReadType;
import org.springframework.cloud.kubernetes.commons.config.RetryProperties;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Polls the ConfigMap with the dynamic settings and passes its values on. While it cannot be read, the last values stay
 * in effect. The ConfigMap is read by name, so the service account needs only the verb {@code get}.
 */
final class ConfigMapWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigMapWatcher.class);

    private static final int FORBIDDEN = 403;

    private final KubernetesApi api;
    private final Environment environment;
    private final ConfigMapConfigProperties properties;
    private final Consumer<Map<String, Object>> target;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("dynamic-configuration").factory());
    /** Whether the current failure has been logged. Used only by the timer's thread. */
    private boolean failureLogged;

    /** @param target receives all values after each read */
    ConfigMapWatcher(
            KubernetesApi api,
            Environment environment,
            String name,
            String namespace,
            Consumer<Map<String, Object>> target) {
        this.api = api;
        this.environment = environment;
        this.properties = new ConfigMapConfigProperties(
                true,
                List.of(),
                Map.of(),
                name,
                namespace,
                false,
                false,
                true,
                RetryProperties.DEFAULT,
                ReadType.SINGLE);
        this.target = target;
    }

    void start(Duration interval) {
        var _ = timer.scheduleWithFixedDelay(this::poll, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Catches every failure, since the timer stops a task that throws. */
    private void poll() {
        try {
            target.accept(new TreeMap<>(read()));
            if (failureLogged) {
                LOG.info("dynamic configuration is readable again");
            }
            failureLogged = false;
        } catch (RuntimeException | LinkageError failure) {
            if (!failureLogged) {
                LOG.warn("cannot read the dynamic configuration, the last values stay in effect: {}", reason(failure));
                LOG.debug("cannot read the dynamic configuration", failure);
            }
            failureLogged = true;
        }
    }

    /** The values of the ConfigMap; empty if it does not exist. */
    Map<String, Object> read() {
        return values(new KubernetesClientConfigMapPropertySourceLocator(
                        api.core(), properties, new KubernetesNamespaceProvider(environment))
                .locate(environment));
    }

    private static Map<String, Object> values(PropertySource<?> source) {
        return switch (source) {
            case MapPropertySource map -> map.getSource();
            case CompositePropertySource composite ->
                composite.getPropertySources().stream()
                        .map(ConfigMapWatcher::values)
                        .findFirst()
                        .orElse(Map.of());
            default -> throw new IllegalStateException("unexpected property source of a ConfigMap [" + source + "]");
        };
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof ApiException)) {
            cause = cause.getCause();
        }
        if (!(cause instanceof ApiException answer)) {
            return cause.toString();
        }
        String reason = KubernetesApi.describe(answer);
        return answer.getCode() == FORBIDDEN
                ? reason + "; the service account needs the verb get for the ConfigMap"
                : reason;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
