package io.diagon.kubernetes;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.openapi.ApiException;
import io.kubernetes.client.openapi.apis.AppsV1Api;
import io.kubernetes.client.openapi.apis.CoreV1Api;
import io.kubernetes.client.util.ClientBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.kubernetes.client.KubernetesClientUtils;

/**
 * A client of the Kubernetes API server that uses the pod's service account. Creating the client takes about a second
 * of CPU time, so it happens on a separate thread while the service starts. Earlier callers wait for it.
 */
public final class KubernetesApi {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    /** Long enough for the first call, which loads classes while the pod starts and the CPU is busy. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private record Clients(CoreV1Api core, AppsV1Api apps) {}

    private final CompletableFuture<Clients> clients;

    private KubernetesApi(CompletableFuture<Clients> clients) {
        this.clients = clients;
    }

    /**
     * @param server the base URL of an API server that needs no token, for example a proxy; null for the cluster of the
     *     pod
     */
    public static KubernetesApi starting(@Nullable String server) {
        Thread.Builder thread = Thread.ofPlatform().daemon().name("kubernetes-client");
        return new KubernetesApi(CompletableFuture.supplyAsync(() -> clients(server), thread::start));
    }

    private static Clients clients(@Nullable String server) {
        ApiClient client = server == null
                ? KubernetesClientUtils.kubernetesApiClient()
                : new ClientBuilder().setBasePath(server).build();
        client.setHttpClient(client.getHttpClient()
                .newBuilder()
                .connectTimeout(CONNECT_TIMEOUT)
                .callTimeout(CALL_TIMEOUT)
                .build());
        return new Clients(new CoreV1Api(client), new AppsV1Api(client));
    }

    /** One line with the status of the response, or the reason why there is none. */
    public static String describe(ApiException failure) {
        if (failure.getCode() > 0) {
            return "status " + failure.getCode();
        }
        return failure.getCause() == null ? "no answer" : String.valueOf(failure.getCause());
    }

    /** The API for pods, nodes and ConfigMaps. */
    public CoreV1Api core() {
        return clients.join().core();
    }

    /** The API for StatefulSets. */
    public AppsV1Api apps() {
        return clients.join().apps();
    }
}
