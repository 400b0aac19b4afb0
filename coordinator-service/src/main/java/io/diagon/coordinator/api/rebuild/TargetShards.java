package io.diagon.coordinator.api.rebuild;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.DocumentRouter;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Chooses the shards of the target for one batch of changes. One thread uses it, once.
 *
 * <p>An id is unique within a shard, and routing values do not change that. So two documents with one id may collide in
 * a shard of the target. A write may also replace a document that maps to another shard. This class reads the routing
 * values of the target only if documents have some and the two indices have different shards.
 */
final class TargetShards {
    private static final Duration CALL_TIME = Duration.ofSeconds(30);

    private final IndexMetadata source;
    private final IndexMetadata target;
    private final boolean areSame;
    /** By shard and id: the routing of the documents that the target has, or gets from this batch. */
    private final Table<Integer, String, String> routings = HashBasedTable.create();

    /**
     * The last change of a document in a batch.
     *
     * @param shard of the source
     * @param isFromLog false: it is a live document, which replaces nothing
     */
    record Read(int shard, WriteOperation operation, boolean isFromLog) {}

    TargetShards(IndexMetadata source, IndexMetadata target) {
        this.source = source;
        this.target = target;
        this.areSame = Replacements.haveSameShards(source, target);
    }

    /** A tombstone has no routing, so any shard may need it. */
    IntStream ofTombstone(int sourceShard) {
        return areSame ? IntStream.of(sourceShard) : IntStream.range(0, target.getNumberOfShards());
    }

    /** Must precede {@link #place} if any change of the source has had a routing value. */
    void readRoutings(List<Read> reads, ClusterState state, NodeClient client) {
        for (int shard = 0; !areSame && shard < target.getNumberOfShards(); shard++) {
            int number = shard;
            List<GetRequest.Document> wanted = reads.stream()
                    .filter(read -> read.isFromLog || shardOf(read) == number)
                    .map(read -> GetRequest.Document.newBuilder()
                            .setId(read.operation.getId())
                            .build())
                    .toList();
            while (!wanted.isEmpty()) {
                List<GetResponse.Document> found = get(shard, wanted, state, client);
                found.stream()
                        .filter(GetResponse.Document::getFound)
                        .forEach(document -> routings.put(number, document.getId(), document.getRouting()));
                wanted = wanted.subList(found.size(), wanted.size());
            }
        }
    }

    /** Returns the first documents. */
    private List<GetResponse.Document> get(
            int shard, List<GetRequest.Document> wanted, ClusterState state, NodeClient client) {
        Node primary = state.primary(target.getUuid(), shard)
                .map(copy -> state.node(copy.getNodeId()))
                .orElseThrow(() -> new SearchException(ErrorCode.UNAVAILABLE_SHARDS, "a new shard has no primary"));
        NodeGetRequest.Builder request = NodeGetRequest.newBuilder().setUser(CurrentUser.name());
        request.addShardsBuilder()
                .setShard(ShardKey.id(target, shard))
                .getRequestBuilder()
                .addAllDocuments(wanted);
        ShardResult result = client.call(primary, ShardWriteServiceGrpc.getGetMethod(), request.build(), CALL_TIME)
                .getResults(0);
        try {
            List<GetResponse.Document> found =
                    GetResponse.parseFrom(result.getResponse()).getDocumentsList();
            if (found.isEmpty() || found.stream().anyMatch(GetResponse.Document::hasFailure)) {
                throw new SearchException(
                        ErrorCode.UNAVAILABLE_SHARDS,
                        "a new shard does not answer: " + result.getFailure().getReason());
            }
            return found;
        } catch (InvalidProtocolBufferException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private int shardOf(Read read) {
        return areSame ? read.shard : DocumentRouter.shard(read.operation.getId(), read.operation.getRouting(), target);
    }

    /**
     * Returns the operations that repeat the change, the change itself last. Fails with status 400 if the target has
     * another document with its id.
     *
     * @param tracksRouting whether {@link #readRoutings} has run
     */
    List<BulkExecutor.Copied> place(Read read, boolean tracksRouting) {
        WriteOperation operation = read.operation;
        String id = operation.getId();
        int shard = shardOf(read);
        boolean isDeletion = operation.getType() == WriteOperation.Type.DELETE;
        if (!isDeletion
                && target.getMapping().getRoutingRequired()
                && operation.getRouting().isEmpty()) {
            throw SearchException.invalid("the new mapping requires a routing value");
        }
        if (areSame || !tracksRouting) {
            return List.of(new BulkExecutor.Copied(operation, shard));
        }
        Predicate<String> isOwn = routing ->
                routing.equals(operation.getRouting()) || DocumentRouter.shard(id, routing, source) == read.shard;
        String present = routings.get(shard, id);
        boolean isTaken = present != null && !isOwn.test(present);
        if (isTaken && !isDeletion) {
            throw SearchException.invalid("the document with the same id and the routing [" + present
                    + "] is in the same new shard, routing [" + operation.getRouting() + "]");
        }
        List<BulkExecutor.Copied> copies = new ArrayList<>();
        for (int other = 0; other < target.getNumberOfShards(); other++) {
            String routing = routings.get(other, id);
            if (routing != null && isOwn.test(routing)) {
                routings.remove(other, id);
                if (other != shard) {
                    WriteOperation deletion = operation.toBuilder()
                            .setType(WriteOperation.Type.DELETE)
                            .setRouting(routing)
                            .clearSource()
                            .build();
                    copies.add(new BulkExecutor.Copied(deletion, other));
                }
            }
        }
        if (!isDeletion) {
            routings.put(shard, id, operation.getRouting());
        }
        if (!isTaken) {
            copies.add(new BulkExecutor.Copied(operation, shard));
        }
        return copies;
    }
}
