package io.diagon.coordinator.core.cluster;

import com.google.protobuf.ByteString;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other coordinators for their tasks and statistics. They have no port but that of the REST API. Thread-safe. */
public final class CoordinatorClient {
    /** For one response: about 10,000 tasks. */
    public static final long MAX_TREE_BYTES = 32 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorClient.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String scheme;
    private final UnaryOperator<String> authorization;
    private final HttpClient client;

    /**
     * @param tls null: plain HTTP
     * @param authorization returns the header for a URI
     */
    public CoordinatorClient(@Nullable SSLContext tls, UnaryOperator<String> authorization) {
        this.scheme = tls == null ? "http://" : "https://";
        this.authorization = authorization;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        this.client = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /**
     * Returns the entry that each other coordinator among the nodes has in its own nodes API; it is empty if that does
     * not answer. Blocks.
     *
     * @param api follows the node in the URI, such as {@code stats/jvm}
     */
    public Map<Node, Optional<Json>> entries(Collection<Node> nodes, String ownId, String api, Duration timeout) {
        String path = "/_nodes/_local/" + api;
        return nodes.stream()
                .filter(node -> node.getRolesList().contains(NodeRole.COORDINATOR)
                        && !node.getId().equals(ownId))
                .gather(Gatherers.mapConcurrent(
                        nodes.size() + 1,
                        node -> Map.entry(
                                node,
                                Optional.ofNullable(ask(node, "GET", path, timeout))
                                        .flatMap(answer -> answer.find("nodes"))
                                        .flatMap(all -> all.find(node.getId())))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns null if the coordinator does not answer. Blocks. */
    public @Nullable Json ask(Node node, String method, String path) {
        return ask(node, method, path, TIMEOUT);
    }

    private @Nullable Json ask(Node node, String method, String path, Duration timeout) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(scheme + node.getHost() + ':' + node.getHttpPort() + path))
                .timeout(timeout)
                .header("Authorization", authorization.apply(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return Json.parse(
                    ByteString.copyFrom(client.send(request, HttpResponse.BodyHandlers.ofByteArray())
                            .body()),
                    MemoryAccount.upTo(MAX_TREE_BYTES));
        } catch (IOException | SearchException unavailable) {
            LOG.warn("coordinator does not answer [{}]: {}", node.getName(), unavailable.getMessage());
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(
                    ErrorCode.TASK_CANCELLED, "interrupted while asking another coordinator", interrupted);
        }
    }
}
