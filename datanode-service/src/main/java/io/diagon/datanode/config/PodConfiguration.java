package io.diagon.datanode.config;

import io.diagon.datanode.lifecycle.kubernetes.PodAttributes;
import io.diagon.datanode.lifecycle.kubernetes.StatefulSetScale;
import io.diagon.kubernetes.KubernetesApi;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnCloudPlatform;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Parts that a data node has only as a Kubernetes pod. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnCloudPlatform(CloudPlatform.KUBERNETES)
class PodConfiguration {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Bean
    PodAttributes podAttributes(
            KubernetesApi api, @Value("${POD_NAMESPACE}") String namespace, @Value("${POD_NAME}") String pod) {
        return new PodAttributes(api, namespace, pod, PAUSE);
    }

    /** A search node never drains, and the random name of its pod may end in digits like an ordinal. */
    @Bean
    @ConditionalOnProperty(name = "diagon.node.role", havingValue = "data", matchIfMissing = true)
    StatefulSetScale statefulSetScale(
            KubernetesApi api, @Value("${POD_NAMESPACE}") String namespace, @Value("${POD_NAME}") String pod) {
        return new StatefulSetScale(api, namespace, pod);
    }
}
