package io.diagon.datanode.api.rpc;

import com.google.protobuf.Message;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.api.metrics.NodeStatistics;
import io.diagon.datanode.api.metrics.ShardStatistics;
import io.diagon.datanode.api.search.RequestCache;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.lifecycle.replication.PrimaryGroup;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardSettings;
import io.diagon.engine.NativeTexts;
import io.diagon.error.GrpcFailures;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.metrics.HotThreads;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.AwaitMappingsRequest;
import io.diagon.protocol.shard.CheckDefinitionRequest;
import io.diagon.protocol.shard.CheckDefinitionResponse;
import io.diagon.protocol.shard.ForceMergeRequest;
import io.diagon.protocol.shard.NodeAnalyzeRequest;
import io.diagon.protocol.shard.NodeSamples;
import io.diagon.protocol.shard.NodeSamplesRequest;
import io.diagon.protocol.shard.NodeStats;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardStats;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.protocol.shard.ShardsResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Administrative requests, such as refresh, flush, force merge and statistics. Each shard waits for other nodes on a
 * virtual thread. It takes a thread of a pool only to call the engine, which would pin a carrier.
 */
public final class ShardAdminGrpcService extends ShardAdminServiceGrpc.ShardAdminServiceImplBase {
    private static final long COPIES_TIMEOUT_MILLIS = 60_000;
    /** The heap of the statistics of one field in one shard. */
    private static final long FIELD_BYTES = 64;
    /** Readers name the groups of searches, and no worker can take the statistics of a whole node. */
    private static final long MAX_GROUP_BYTES = 512 << 10;
    /** Owners name the fields. Above this sum, only the shards of a usual size report theirs. */
    private static final long MAX_ENGINE_BYTES = 4 << 20;

    private static final int USUAL_ENGINE_BYTES = 2 << 10;

    private static final Duration MAPPING_TIMEOUT = Duration.ofSeconds(25);

    private final ShardRegistry shards;
    private final PrimaryGroups groups;
    private final EngineProvider engines;
    private final RequestCache cache;
    /** Evicts the remote pages of a shard. */
    private final Consumer<IndexShard> fileCache;

    private final ShardStatistics shardStatistics;
    private final NodeStatistics nodeStatistics;
    private final ThreadPools pools;
    private final RequestBreaker breaker;
    /** Pays for statistics and the threads of shards. These may wait for long, so they take nothing from searches. */
    private final RequestBreaker adminMemory =
            new RequestBreaker(() -> Runtime.getRuntime().maxMemory() / 6);

    public ShardAdminGrpcService(
            ShardRegistry shards,
            PrimaryGroups groups,
            EngineProvider engines,
            RequestCache cache,
            Consumer<IndexShard> fileCache,
            ShardStatistics shardStatistics,
            NodeStatistics nodeStatistics,
            ThreadPools pools,
            RequestBreaker breaker) {
        this.shards = shards;
        this.groups = groups;
        this.engines = engines;
        this.cache = cache;
        this.fileCache = fileCache;
        this.shardStatistics = shardStatistics;
        this.nodeStatistics = nodeStatistics;
        this.pools = pools;
        this.breaker = breaker;
    }

    @Override
    public void refresh(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        Calls.answer(observer, () -> {
            ShardsResponse.Builder response =
                    each(request, request.getUser(), request.getShardsList(), this::refresh).toBuilder();
            response.getShardsBuilderList()
                    .forEach(result -> Optional.ofNullable(shards.find(ShardKey.of(result.getShard())))
                            .map(groups::find)
                            .ifPresent(group -> result.addAllInSync(group.inSyncIds())));
            return response.build();
        });
    }

    private void refresh(IndexShard shard) {
        shard.replicaView().catchUp();
        pools.admin().run(shard.maintenance()::refresh);
        awaitCopies(shard);
    }

    /**
     * A primary waits until its in-sync copies have its view. The coordinator may not know yet that one of them has
     * started.
     */
    private void awaitCopies(IndexShard shard) {
        PrimaryGroup group = groups.find(shard);
        if (group != null) {
            group.views().awaitCopies(COPIES_TIMEOUT_MILLIS);
        }
    }

    @Override
    public void flush(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, request.getUser(), request.getShardsList(), shard -> {
            shard.replicaView().catchUp();
            pools.flush().run(shard.maintenance()::flush);
        });
    }

    @Override
    public void forceMerge(ForceMergeRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, request.getUser(), request.getShardsList(), shard -> {
            if (shard.assignment().primary()) {
                pools.forceMerge().run(() -> forceMerge(shard, request));
                awaitCopies(shard);
            }
        });
    }

    private void forceMerge(IndexShard shard, ForceMergeRequest request) {
        groups.of(shard, COPIES_TIMEOUT_MILLIS).idle().wake();
        shard.maintenance().forceMerge(request.getMaxNumSegments(), request.getOnlyExpungeDeletes());
    }

    @Override
    public void clearCache(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, request.getUser(), request.getShardsList(), shard -> {
            if (request.getFielddataCount() > 0) {
                pools.warmer().run(() -> request.getFielddataList().forEach(shard.engine()::clearFielddata));
            }
            if (!request.getKeepsQueryCache()) {
                pools.admin().run(() -> shard.engine().clearQueryCache());
            }
            if (!request.getKeepsRequestCache()) {
                pools.admin().run(() -> cache.clear(shard));
            }
        });
    }

    @Override
    public void clearFileCache(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, pools.flush(), fileCache);
    }

    @Override
    public void warmUpVectors(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, pools.warmer(), shard -> shard.engine().cacheVectors(true));
    }

    @Override
    public void evictVectors(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(observer, request, pools.warmer(), shard -> shard.engine().cacheVectors(false));
    }

    @Override
    public void reloadAnalyzers(ShardsRequest request, StreamObserver<ShardsResponse> observer) {
        Map<String, List<String>> byIndex = new ConcurrentHashMap<>();
        Calls.answer(observer, () -> {
            ShardsResponse.Builder response = eachId(request, request.getUser(), request.getShardsList(), id -> {
                        IndexShard shard = shards.get(id); // a recovering copy has read the files too
                        byIndex.computeIfAbsent(
                                shard.id().getIndexName(),
                                index -> pools.analyze().call(() -> NativeTexts.LIBRARY.reload(index)));
                        cache.clear(shard);
                    })
                    .toBuilder();
            response.getShardsBuilderList()
                    .forEach(result -> result.addAllReloadedAnalyzers(
                            byIndex.getOrDefault(result.getShard().getIndexName(), List.of())));
            return response.build();
        });
    }

    @Override
    public void awaitMappings(AwaitMappingsRequest request, StreamObserver<ShardsResponse> observer) {
        answerEach(
                observer,
                request,
                FairShare.NO_USER,
                request.getShardsList(),
                shard -> shard.awaitMapping(
                        request.getVersionsOrThrow(shard.id().getIndexUuid()),
                        request.getRevisionsOrDefault(shard.id().getIndexUuid(), 0),
                        MAPPING_TIMEOUT));
    }

    @Override
    public void analyze(NodeAnalyzeRequest request, StreamObserver<AnalyzeResponse> observer) {
        Supplier<AnalyzeResponse> tokens = () -> request.hasShard()
                ? shards.get(request.getShard()).engine().analyze(request.getRequest())
                : engines.analyze(request.getRequest());
        Calls.answerLater(observer, breaker, request, request.getUser(), memory -> {
            memory.add(MessageHeap.of(request), "<analyze>"); // the engine may pass the texts back
            return CompletableFuture.completedFuture(
                    pools.analyze().call(() -> memory.read("<analyze>", AnalyzeResponse::getSerializedSize, tokens)));
        });
    }

    @Override
    public void checkDefinition(CheckDefinitionRequest request, StreamObserver<CheckDefinitionResponse> observer) {
        Calls.answerLater(observer, breaker, request, request.getUser(), _ -> {
            pools.analyze().run(() -> ShardSettings.check(request, engines));
            return CompletableFuture.completedFuture(CheckDefinitionResponse.getDefaultInstance());
        });
    }

    @Override
    public void stats(NodeStatsRequest request, StreamObserver<NodeStats> observer) {
        Calls.answerLater(
                observer,
                adminMemory,
                request,
                request.getUser(),
                memory -> CompletableFuture.completedFuture(statsOf(request, memory)));
    }

    private NodeStats statsOf(NodeStatsRequest request, ResponseMemory memory) {
        NodeStats.Builder stats = NodeStats.newBuilder();
        if (request.getOnlyWorkloads()) {
            return stats.addAllWorkloads(nodeStatistics.workloads()).build();
        }
        if (request.hasHotThreads()) {
            return stats.setHotThreads(HotThreads.describe(request.getHotThreads()))
                    .build();
        }
        Collection<IndexShard> asked = asked(request);
        long groupBytes = 0;
        long engineBytes = 0;
        var all = (request.getRecent() ? shardStatistics.recent(asked) : shardStatistics.now(asked)).iterator();
        while (all.hasNext()) {
            ShardStats shard = all.next();
            ShardStats.Builder sent = stats.addShardsBuilder().mergeFrom(shard);
            groupBytes += shard.getSearchGroupsMap().keySet().stream()
                    .mapToLong(name -> FIELD_BYTES + name.length())
                    .sum();
            if (request.getShardsCount() == 0 && groupBytes > MAX_GROUP_BYTES) {
                sent.clearSearchGroups();
            }
            int own = shard.getEngine().getSerializedSize();
            engineBytes += own;
            if (own > USUAL_ENGINE_BYTES && engineBytes > MAX_ENGINE_BYTES) {
                sent.getEngineBuilder().clearCompletion().clearFielddata();
            }
            memory.add(MessageHeap.of(sent.build()), "<statistics>");
        }
        if (request.getWithNode()) {
            stats.setHost(nodeStatistics.host()).addAllCorruptionMarkers(nodeStatistics.corruptionMarkers());
            nodeStatistics.uncleanShutdown().ifPresent(stats::setUncleanShutdown);
        }
        if (request.getWithReplicas()) {
            asked.stream()
                    .map(groups::find)
                    .filter(Objects::nonNull)
                    .forEach(group -> stats.addAllReplicas(group.views().progress()));
        }
        if (request.getWithRecoveries()) {
            asked.forEach(shard -> stats.addRecoveries(shard.recovery().describe()));
        }
        return stats.build();
    }

    @Override
    public void samples(NodeSamplesRequest request, StreamObserver<NodeSamples> observer) {
        Calls.answer(
                observer,
                () -> NodeSamples.newBuilder()
                        .addAllSamples(nodeStatistics.samplesAfter(request.getAfterMillis()))
                        .build());
    }

    private Collection<IndexShard> asked(NodeStatsRequest request) {
        if (request.getShardsCount() == 0) {
            return shards.all();
        }
        return request.getShardsList().stream()
                .map(id -> shards.find(ShardKey.of(id)))
                .filter(Objects::nonNull)
                .toList();
    }

    private void answerEach(
            StreamObserver<ShardsResponse> observer,
            ShardsRequest request,
            WorkerPool pool,
            Consumer<IndexShard> work) {
        answerEach(
                observer,
                request,
                request.getUser(),
                request.getShardsList(),
                shard -> pool.run(() -> work.accept(shard)));
    }

    private void answerEach(
            StreamObserver<ShardsResponse> observer,
            Message request,
            String user,
            List<ShardId> ids,
            Consumer<IndexShard> work) {
        Calls.answer(observer, () -> each(request, user, ids, work));
    }

    private ShardsResponse each(Message request, String user, List<ShardId> ids, Consumer<IndexShard> work) {
        return eachId(request, user, ids, id -> work.accept(shards.awaitStarted(id, 1_000)));
    }

    private ShardsResponse eachId(Message request, String user, List<ShardId> ids, Consumer<ShardId> work) {
        try (RequestMemory memory = adminMemory.open(user)) {
            memory.add(MessageHeap.of(request) + Calls.THREAD_BYTES * ids.size(), "<shard_tasks>");
            return ShardsResponse.newBuilder()
                    .addAllShards(Calls.each(ids, Thread::startVirtualThread, id -> {
                        ShardsResponse.ShardResult.Builder result =
                                ShardsResponse.ShardResult.newBuilder().setShard(id);
                        try {
                            CurrentUser.run(user, () -> work.accept(id));
                        } catch (Throwable e) {
                            result.setFailure(GrpcFailures.toFailure(e));
                        }
                        return result.build();
                    }))
                    .build();
        }
    }
}
