package io.diagon.datanode.api.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.dsl.EncodedFields;
import io.diagon.dsl.reduce.PartialReduce;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CpuScheduler;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Merges the aggregations of the shards of one request, so that the coordinator's work grows with the nodes and not
 * with the shards. The first result with aggregations gets those of all. Hits and failures stay with their shards. If
 * the node lacks time, memory or a thread, it answers with the results as they are.
 */
final class NodeReduce {
    /** Fewer shards save the coordinator less than another merge costs. */
    private static final int MIN_SHARDS = 4;
    /** So do small results, unless they are many. */
    private static final int MIN_BYTES = 32 << 10;

    private static final int MANY_SHARDS = 16;
    /** No account covers the parsed aggregations of a request. They may take twenty times their bytes. */
    private static final int MAX_DEFINITION_BYTES = 256 << 10;

    /** All merges together take only a part of the request breaker, because other searches fail without memory. */
    private static final RequestBreaker MERGES =
            new RequestBreaker(() -> Runtime.getRuntime().maxMemory() / 6);

    private final NodeQueryRequest request;
    private final ResponseMemory memory;
    private final BooleanSupplier isLate;
    private final Thread eventLoop = Thread.currentThread();

    /**
     * Must be called by the thread that has received the request.
     *
     * @param isLate whether the request is cancelled, or may time out during a merge
     */
    NodeReduce(NodeQueryRequest request, ResponseMemory memory, BooleanSupplier isLate) {
        this.request = request;
        this.memory = memory;
        this.isLate = isLate;
    }

    /** Merges on the thread of the last shard, or in the pool if that is the event loop. */
    CompletableFuture<NodeResponse> start(NodeResponse response, WorkerPool pool) {
        int shards = response.getResultsCount();
        boolean pays = request.getMayCombine()
                && (shards >= MANY_SHARDS || (shards >= MIN_SHARDS && response.getSerializedSize() >= MIN_BYTES));
        try {
            List<Aggregation> aggregations = pays ? aggregations() : List.of();
            boolean needsThread = Thread.currentThread().equals(eventLoop);
            if (!PartialReduce.paysEarly(aggregations) || (needsThread && pool.queued() > 0)) {
                return CompletableFuture.completedFuture(response);
            }
            return CompletableFuture.supplyAsync(
                    () -> merge(aggregations, response),
                    needsThread ? task -> CurrentUser.run(request.getUser(), () -> pool.execute(task)) : Runnable::run);
        } catch (IOException | SearchException tooDeepOrRejected) {
            return CompletableFuture.completedFuture(response);
        }
    }

    /** Leaves the query encoded, which may be large. Returns no aggregations if they are large. */
    private List<Aggregation> aggregations() throws IOException {
        ShardSearchRequest.Builder search = ShardSearchRequest.newBuilder();
        long[] bytes = {0};
        EncodedFields.split(request.getShardSearchRequest(), search, (field, value) -> {
            boolean isAggregation = field == ShardSearchRequest.AGGREGATIONS_FIELD_NUMBER;
            bytes[0] += isAggregation ? value.size() : 0;
            return !isAggregation || bytes[0] > MAX_DEFINITION_BYTES;
        });
        return bytes[0] > MAX_DEFINITION_BYTES ? List.of() : search.getAggregationsList();
    }

    private NodeResponse merge(List<Aggregation> aggregations, NodeResponse response) {
        try (RequestMemory work = memory.part();
                RequestMemory share = MERGES.open(FairShare.NO_USER)) {
            MemoryAccount account = (bytes, label) -> {
                requireTime();
                share.add(bytes, label);
                work.add(bytes, label);
            };
            PartialReduce reduce = new PartialReduce(aggregations, account);
            NodeResponse.Builder combined = response.toBuilder().setIsCombined(true);
            ShardResult.Builder first = null;
            for (ShardResult.Builder result : combined.getResultsBuilderList()) {
                account.add(2L * result.getResponse().size(), "<query_results>"); // the hits are decoded and encoded
                List<ByteString> partials = new ArrayList<>();
                Empty.Builder rest = Empty.newBuilder(); // keeps all fields encoded, because it knows none
                EncodedFields.split(
                        result.getResponse(),
                        rest,
                        (field, value) ->
                                field == ShardSearchResponse.AGGREGATIONS_FIELD_NUMBER && partials.add(value));
                if (!partials.isEmpty()) {
                    reduce.add(result.getOrdinal(), partials);
                    result.setResponse(rest.build().toByteString());
                    first = first == null ? result : first;
                }
            }
            if (first == null) {
                return response;
            }
            first.setResponse(first.getResponse().concat(asAggregations(reduce.merge())));
            memory.add(first.getResponse().size(), "<query_results>");
            return combined.build();
        } catch (IOException | SearchException failure) {
            return response; // the coordinator has its own memory, and reports any other failure
        }
    }

    private void requireTime() {
        do {
            if (isLate.getAsBoolean()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "no time is left for the merge");
            }
        } while (!CpuScheduler.awaitTurn());
    }

    /** Encodes a {@link ShardSearchResponse} that has only these aggregations. */
    private static ByteString asAggregations(List<ByteString> partials) {
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        partials.forEach(field::addLengthDelimited);
        return UnknownFieldSet.newBuilder()
                .addField(ShardSearchResponse.AGGREGATIONS_FIELD_NUMBER, field.build())
                .build()
                .toByteString();
    }
}
