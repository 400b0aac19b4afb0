package io.diagon.datanode.lifecycle.kubernetes;

import io.diagon.kubernetes.KubernetesApi;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.models.V1Node;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads node attributes from the labels of the node's pod: {@code diagon.io/attribute.<name>}, and the zone and region.
 * If the pod has no zone, the labels of its Kubernetes node tell it. Retries until the API server answers.
 */
public final class PodAttributes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodAttributes.class);
    private static final String ATTRIBUTE = "diagon.io/attribute.";
    private static final Map<String, String> PLACES =
            Map.of("topology.kubernetes.io/zone", "zone", "topology.kubernetes.io/region", "region");

    private final KubernetesApi api;
    private final String namespace;
    private final String pod;
    private final Duration pause;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Whether the current failure is already logged. */
    private boolean failureLogged;

    /** The API server does not answer, or has a temporary failure. */
    private static final class Unavailable extends Exception {
        private static final long serialVersionUID = 1L;

        Unavailable(ApiException cause) {
            super(KubernetesApi.describe(cause), cause);
        }
    }

    /** @param pause between two attempts */
    public PodAttributes(KubernetesApi api, String namespace, String pod, Duration pause) {
        this.api = api;
        this.namespace = namespace;
        this.pod = pod;
        this.pause = pause;
    }

    /**
     * Returns the attributes, or none if the API server does not answer in time: a node without attributes is better
     * than no node.
     *
     * @param late receives the attributes, once, if they are found later
     */
    public Map<String, String> read(Duration timeout, Consumer<Map<String, String>> late) {
        Map<String, String> found = attempt(timeout);
        if (found != null) {
            return found;
        }
        Thread.ofVirtual().name("pod-attributes").start(() -> {
            Map<String, String> attributes = attempt(Duration.ofNanos(Long.MAX_VALUE));
            if (attributes != null) {
                LOG.info("labels of the pod are known now {}", attributes);
                late.accept(attributes);
            }
        });
        return Map.of();
    }

    /** Null: the API server did not answer in time. */
    private @Nullable Map<String, String> attempt(Duration timeout) {
        long start = System.nanoTime();
        try {
            do {
                try {
                    return ask();
                } catch (Unavailable failure) {
                    logOnce(failure);
                }
            } while (System.nanoTime() - start < timeout.toNanos()
                    && !closed.await(pause.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private void logOnce(Unavailable failure) {
        if (!failureLogged) {
            failureLogged = true;
            LOG.warn(
                    "labels of the pod are unknown, the Kubernetes API is asked again until it answers [{}/{}]: {}",
                    namespace,
                    pod,
                    failure.getMessage());
        }
    }

    private Map<String, String> ask() throws Unavailable {
        Map<String, String> attributes = new HashMap<>();
        try {
            V1Pod own = api.core().readNamespacedPod(pod, namespace).execute();
            Map<String, String> labels = labels(own.getMetadata());
            labels.forEach((name, value) -> {
                if (name.startsWith(ATTRIBUTE)) {
                    attributes.put(name.substring(ATTRIBUTE.length()), value);
                }
            });
            PLACES.forEach((label, attribute) -> copy(labels, label, attributes, attribute));
            String node = own.getSpec() == null ? null : own.getSpec().getNodeName();
            if (!attributes.containsKey("zone") && node != null) {
                askNode(node, attributes);
            }
        } catch (ApiException failure) {
            requireAnswer(failure);
            LOG.warn(
                    "labels of the pod can not be read, the node has no attributes of them [{}/{}]: {}; "
                            + "the service account needs the verb" + " get for pods",
                    namespace,
                    pod,
                    KubernetesApi.describe(failure));
        } catch (RuntimeException failure) {
            LOG.warn(
                    "labels of the pod can not be read, the node has no attributes of them [{}/{}]",
                    namespace,
                    pod,
                    failure);
        }
        return attributes;
    }

    private void askNode(String name, Map<String, String> attributes) throws Unavailable {
        try {
            V1Node node = api.core().readNode(name).execute();
            Map<String, String> labels = labels(node.getMetadata());
            PLACES.forEach((label, attribute) -> {
                if (!attributes.containsKey(attribute)) {
                    copy(labels, label, attributes, attribute);
                }
            });
        } catch (ApiException failure) {
            requireAnswer(failure);
            LOG.info(
                    "zone is unknown [{}]: {}; label the pods with topology.kubernetes.io/zone, "
                            + "or allow the service account the verb get for" + " nodes by a ClusterRole",
                    name,
                    KubernetesApi.describe(failure));
        }
    }

    /**
     * A refusal such as 403 is an answer. A missing connection, too many requests and failures of the server are not.
     */
    private static void requireAnswer(ApiException failure) throws Unavailable {
        int status = failure.getCode();
        if (status < 400 || status == 408 || status == 429 || status >= 500) {
            throw new Unavailable(failure);
        }
    }

    private static void copy(Map<String, String> labels, String label, Map<String, String> attributes, String name) {
        String value = labels.get(label);
        if (value != null && !value.isEmpty()) {
            attributes.put(name, value);
        }
    }

    private static Map<String, String> labels(@Nullable V1ObjectMeta metadata) {
        return metadata == null || metadata.getLabels() == null ? Map.of() : metadata.getLabels();
    }

    /** Stops the retries. */
    @Override
    public void close() {
        closed.countDown();
    }
}
