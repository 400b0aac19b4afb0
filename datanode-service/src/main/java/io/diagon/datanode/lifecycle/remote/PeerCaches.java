package io.diagon.datanode.lifecycle.remote;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Uploads;
import io.diagon.datanode.storage.repository.FileCache;
import io.diagon.datanode.storage.repository.UploadName;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.error.SearchException;
import io.diagon.protocol.cache.CachedFiles;
import io.diagon.protocol.cache.CachedFilesRequest;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other data nodes for the content of their caches. Thread-safe. */
public final class PeerCaches {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCaches.class);
    /**
     * A new search replica warms its cache for this long. A longer time would spare it more misses, but delay the
     * relief of its siblings.
     */
    private static final Duration WARMING = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Fails with a {@link SearchException} if the node does not answer in time. */
    @FunctionalInterface
    public interface Client {
        CachedFiles list(Node node, CachedFilesRequest request, Duration timeout);
    }

    private final String nodeId;
    private final Supplier<ClusterState> state;
    private final FileCache cache;
    private final Client client;

    public PeerCaches(String nodeId, Supplier<ClusterState> state, FileCache cache, Client client) {
        this.nodeId = nodeId;
        this.state = state;
        this.cache = cache;
        this.client = client;
    }

    /** The blobs that any node has open. */
    public Set<String> openBlobs(String prefix) {
        CachedFilesRequest request =
                CachedFilesRequest.newBuilder().setBlobPrefix(prefix).build();
        return state.get().nodesWith(NodeRole.DATA).stream()
                .flatMap(node -> (node.getId().equals(nodeId)
                                ? cache.files(request)
                                : client.list(node, request, TIMEOUT))
                        .getFilesList().stream())
                .filter(CachedFiles.File::getOpen)
                .map(file -> file.getFile().getLocation().getBlob())
                .collect(Collectors.toSet());
    }

    /**
     * Loads the pages that another search replica of the shard uses, or else another copy. A failure is only logged.
     */
    public void warm(IndexShard shard) {
        ClusterState current = state.get();
        CachedFilesRequest request = CachedFilesRequest.newBuilder()
                .setBlobPrefix(
                        UploadName.prefix(UploadName.root(current, Uploads.repository(shard.index())), shard.key()))
                .setWithChunks(true)
                .build();
        try {
            current.copies(shard.id().getIndexUuid(), shard.id().getNumber())
                    .filter(copy ->
                            ShardCopies.isActive(copy) && !copy.getNodeId().equals(nodeId))
                    .max(Comparator.comparing(ShardRouting::getSearchOnly))
                    .map(copy -> current.node(copy.getNodeId()))
                    .map(node -> client.list(node, request, WARMING).getFilesList().stream()
                            .filter(CachedFiles.File::getOpen)
                            .toList())
                    .ifPresent(files -> cache.warm(
                            CachedFiles.newBuilder().addAllFiles(files).build(), WARMING));
        } catch (SearchException e) {
            LOG.info("search replica starts with a cold cache [{}]: {}", shard.key(), e.getMessage());
        }
    }
}
