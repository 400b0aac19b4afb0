package io.diagon.coordinator.core.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other coordinators for their tasks and statistics. They have no port but that of the REST API. Thread-safe. */
public final class CoordinatorClient {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorClient.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int PART_BYTES = 64 << 10;
    private static final Set<ErrorCode> MALFORMED = Set.of(ErrorCode.PARSING, ErrorCode.JSON_PARSE);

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
     * @param memory pays for the answers, from several threads
     */
    public Map<Node, Optional<Json>> entries(
            Collection<Node> nodes, String ownId, String api, Duration timeout, MemoryAccount memory) {
        String path = "/_nodes/_local/" + api;
        return nodes.stream()
                .filter(node -> node.getRolesList().contains(NodeRole.COORDINATOR)
                        && !node.getId().equals(ownId))
                .gather(Gatherers.mapConcurrent(
                        nodes.size() + 1,
                        node -> Map.entry(
                                node,
                                Optional.ofNullable(ask(node, "GET", path, timeout, memory))
                                        .flatMap(answer -> answer.find("nodes"))
                                        .flatMap(all -> all.find(node.getId())))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns null if the coordinator does not answer. Blocks. Fails if the memory cannot pay for the answer. */
    public @Nullable Json ask(Node node, String method, String path, MemoryAccount memory) {
        return ask(node, method, path, TIMEOUT, memory);
    }

    private @Nullable Json ask(Node node, String method, String path, Duration timeout, MemoryAccount memory) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(scheme + node.getHost() + ':' + node.getHttpPort() + path))
                .timeout(timeout)
                .header("Authorization", authorization.apply(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try (InputStream body =
                client.send(request, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            return Json.parse(read(body, memory), memory);
        } catch (IOException | SearchException unavailable) {
            if (unavailable instanceof SearchException own && !MALFORMED.contains(own.code())) {
                throw own;
            }
            LOG.warn("coordinator does not answer [{}]: {}", node.getName(), unavailable.getMessage());
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SearchException(
                    ErrorCode.TASK_CANCELLED, "interrupted while asking another coordinator", interrupted);
        }
    }

    private static ByteString read(InputStream body, MemoryAccount memory) throws IOException {
        ByteString all = ByteString.EMPTY;
        for (byte[] part = body.readNBytes(PART_BYTES); part.length > 0; part = body.readNBytes(PART_BYTES)) {
            memory.add(part.length, "<coordinator_response>");
            all = all.concat(UnsafeByteOperations.unsafeWrap(part));
        }
        return all;
    }
}
