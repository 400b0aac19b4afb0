package io.diagon.datanode.api.write;

import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.ShortTasks;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardCounters;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.error.Attempt;
import io.diagon.error.ErrorCode;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.NodeGetRequest.ShardGet;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Gets documents by id, by default in real time. A primary returns only acknowledged versions. A version that is not
 * acknowledged may still be lost, and a later get would return an older one; so the get waits until the in-sync copies
 * have it. A replica reads in real time only if its view covers its log.
 */
public final class ShardReader {
    private static final long WAIT_MILLIS = 5_000;
    /** What one call of the engine reads at most, unless one document is larger. */
    private static final int PART_DOCUMENTS = 1024;

    private static final int PART_BYTES = 256 << 10;

    /** Unlike a search, a get that takes longer than expected is not stopped. */
    private static final int MAX_SHORT_DOCUMENTS = 128;

    private final ShardRegistry shards;
    private final PrimaryGroups groups;
    private final WorkerPool pool;
    private final ShortTasks shortTasks;
    private final Executor waiting;

    /** @param waiting of threads that may block */
    public ShardReader(
            ShardRegistry shards, PrimaryGroups groups, WorkerPool pool, ShortTasks shortTasks, Executor waiting) {
        this.shortTasks = shortTasks;
        this.waiting = waiting;
        this.shards = shards;
        this.groups = groups;
        this.pool = pool;
    }

    /**
     * Returns the first documents, as many as fit into the portion; none if other shards have filled it. Never fails. A
     * short get runs on the calling thread if it does not have to wait. Only a get that has to wait takes a thread that
     * may block.
     *
     * @param isAlone whether the sender waits for nothing else from this node. Otherwise only one document is short
     */
    public CompletableFuture<ShardResult> get(ShardGet get, boolean isAlone, ResponseMemory memory) {
        CompletableFuture<ShardResult> result = new CompletableFuture<>();
        complete(get, result, () -> {
            if (!isShort(get, isAlone) || !begin(get, memory, false, result)) {
                pool.orRemote(shards.mayWait(get.getShard()))
                        .execute(() -> complete(get, result, () -> begin(get, memory, true, result)));
            }
        });
        return result;
    }

    private boolean isShort(ShardGet get, boolean isAlone) {
        int documents = get.getRequest().getDocumentsCount();
        if (get.getRequest().getRefresh() || documents > MAX_SHORT_DOCUMENTS) {
            return false;
        }
        return isAlone ? shortTasks.isShortAlone(kind(get)) : documents == 1 && shortTasks.areShort(kind(get), 1);
    }

    private static long kind(ShardGet get) {
        long shard = ShortTasks.kind(
                get.getShard().getIndexUuid().hashCode(), get.getShard().getNumber());
        return ShortTasks.kind(shard, Integer.highestOneBit(get.getRequest().getDocumentsCount()));
    }

    /**
     * @param mayWait whether the calling thread may wait for the disk
     * @return false if it would have to
     */
    private boolean begin(ShardGet get, ResponseMemory memory, boolean mayWait, CompletableFuture<ShardResult> result) {
        IndexShard shard = shards.get(get.getShard());
        boolean started = shard.state() == ShardState.STARTED;
        PrimaryGroup group = started && shard.assignment().primary() ? groups.find(shard) : null;
        if (!started || (shard.assignment().primary() && group == null)) {
            waiting.execute(() -> complete(get, result, () -> result.complete(getOnceStarted(get, memory))));
            return true;
        }
        if (!mayWait && shard.remote().isSuspended()) {
            return false;
        }
        long start = System.nanoTime();
        GetRequest request = get.getRequest();
        Attempt<GetResponse> attempt = mayWait
                ? new Attempt.Done<>(read(shard, request, memory))
                : shortTasks.tryOnEventLoop(kind(get), () -> read(shard, request, memory));
        if (!(attempt instanceof Attempt.Done<GetResponse>(GetResponse response))) {
            return false;
        }
        if (response.getDocumentsCount() > 0) {
            shortTasks.record(kind(get), System.nanoTime() - start);
        }
        if (group == null
                && newest(response)
                        > shard.replicationState().globalCheckpoint().get()) {
            waiting.execute(() ->
                    complete(get, result, () -> result.complete(result(get, afterPromotion(shard, response)))));
        } else if (group == null || group.isAcknowledged(newest(response))) {
            result.complete(result(get, response));
        } else {
            waiting.execute(() ->
                    complete(get, result, () -> result.complete(result(get, acknowledged(group, response)))));
        }
        return true;
    }

    private ShardResult getOnceStarted(ShardGet get, ResponseMemory memory) {
        IndexShard shard = shards.awaitStarted(get.getShard(), WAIT_MILLIS);
        Optional<PrimaryGroup> primary =
                shard.assignment().primary() ? Optional.of(groups.of(shard, WAIT_MILLIS)) : Optional.empty();
        GetResponse response =
                pool.orRemote(shard.remote().mayWait()).call(() -> read(shard, get.getRequest(), memory));
        return result(
                get, primary.isPresent() ? acknowledged(primary.get(), response) : afterPromotion(shard, response));
    }

    /** A promotion may have begun before the read. It indexes operations that other copies may lack. */
    private GetResponse afterPromotion(IndexShard shard, GetResponse response) {
        shard.awaitRunningWrite();
        shard.awaitStarted(0);
        return shard.assignment().primary() ? acknowledged(groups.of(shard, WAIT_MILLIS), response) : response;
    }

    private static ShardResult result(ShardGet get, GetResponse response) {
        return ShardResult.newBuilder()
                .setOrdinal(get.getOrdinal())
                .setResponse(response.toByteString())
                .build();
    }

    /** Runs a part of the work. Its failure becomes the result. */
    private static void complete(ShardGet get, CompletableFuture<ShardResult> result, Runnable work) {
        try {
            work.run();
        } catch (Throwable failure) {
            result.complete(ShardResult.newBuilder()
                    .setOrdinal(get.getOrdinal())
                    .setFailure(GrpcFailures.toFailure(failure))
                    .build());
        }
    }

    /**
     * Only the documents that are not acknowledged in time fail. A replaced primary fails the shard, so that the
     * coordinator looks for its successor.
     */
    private static GetResponse acknowledged(PrimaryGroup group, GetResponse response) {
        try {
            group.awaitAcknowledged(newest(response), WAIT_MILLIS);
            return response;
        } catch (SearchException late) {
            if (response.getDocumentsCount() == 1 || late.code() == ErrorCode.STALE_PRIMARY) {
                throw late;
            }
        }
        GetResponse.Builder each = response.toBuilder();
        for (GetResponse.Document.Builder document : each.getDocumentsBuilderList()) {
            try {
                if (document.getPrimaryTerm() > 0) {
                    group.awaitAcknowledged(document.getSeqNo(), 0);
                }
            } catch (SearchException late) {
                String id = document.getId();
                document.clear().setId(id).setFailure(late.toFailure());
            }
        }
        return each.build();
    }

    private static long newest(GetResponse response) {
        long newest = -1;
        for (GetResponse.Document document : response.getDocumentsList()) {
            if (document.getPrimaryTerm() > 0) {
                newest = Math.max(newest, document.getSeqNo());
            }
        }
        return newest;
    }

    private static GetRequest part(GetRequest request, int from, long maxBytes) {
        if (request.getDocumentsCount() == 1) {
            return request;
        }
        int to = Math.min(from + PART_DOCUMENTS, request.getDocumentsCount());
        return request.toBuilder()
                .setMaxSourceBytes(to - from == 1 ? 0 : maxBytes)
                .clearDocuments()
                .addAllDocuments(request.getDocumentsList().subList(from, to))
                .build();
    }

    private GetResponse read(IndexShard shard, GetRequest request, ResponseMemory memory) {
        if (!request.hasRealtime() || request.getRealtime() || request.getRefresh()) {
            shard.replicaView().requireCoversLog(shards.hasNodeLeft());
        }
        long start = System.nanoTime();
        GetResponse.Builder response = GetResponse.newBuilder();
        shard.counters().get.begin(request.getDocumentsCount());
        try {
            if (request.getRefresh()) {
                shard.maintenance().refresh();
            }
            long nextBytes = 0;
            while (response.getDocumentsCount() < request.getDocumentsCount() && !memory.portionIsFull()) {
                GetRequest rest = part(request, response.getDocumentsCount(), Math.max(PART_BYTES, nextBytes));
                GetResponse part = shard.maintenance()
                        .guarded(() -> memory.readDocuments(
                                GetResponse::getSerializedSize,
                                () -> shard.engine().get(rest)));
                response.addAllDocuments(part.getDocumentsList());
                nextBytes = part.getNextSourceBytes();
            }
            return response.build();
        } finally {
            shard.counters().get.end(request.getDocumentsCount());
            count(shard.counters(), response.getDocumentsList(), System.nanoTime() - start);
        }
    }

    /** The engine reads the documents together, so each gets an equal share of the time. */
    private static void count(ShardCounters counters, List<GetResponse.Document> documents, long nanos) {
        long missing = 0;
        for (GetResponse.Document document : documents) {
            missing += document.getFound() ? 0 : 1;
        }
        counters.get.record(documents.size(), nanos);
        counters.getMissing.record(missing, missing == 0 ? 0 : nanos * missing / documents.size());
    }
}
