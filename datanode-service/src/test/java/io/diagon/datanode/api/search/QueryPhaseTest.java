package io.diagon.datanode.api.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.base.admission.ScriptPool;
import io.diagon.datanode.base.admission.ShortTasks;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.FakeEngine;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.datanode.storage.shard.ShardObserver;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.script.Scripts;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryPhaseTest {
    private static final ShardId SHARD = OpenShards.id(0);

    @TempDir
    Path temporary;

    private final AtomicLong clock = new AtomicLong(1);
    private final FakeEngine engine = new FakeEngine();
    private final ShardRegistry shards = new ShardRegistry();
    private final ReaderLeases leases = new ReaderLeases(clock::get);
    private final OpenReaders readers = new OpenReaders(leases, _ -> true, _ -> 2, clock::get, new Ledger());
    private final WorkerPool pool = new WorkerPool("search", 1, 1);
    private final ShortTasks shortTasks = new ShortTasks(System::nanoTime);
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

    private final ScriptPool scripts =
            new ScriptPool(WorkerPool.sandboxed("script", 1, 10, new Ledger()), new Scripts(_ -> ClusterState.UNKNOWN));
    private final QueryPhase phase = new QueryPhase(
            () -> ClusterState.UNKNOWN,
            shards,
            pool,
            scripts,
            shortTasks,
            readers,
            new RequestCache(1 << 20),
            ShardObserver.NONE);

    @BeforeEach
    void openShard() {
        var _ = timer.scheduleWithFixedDelay(phase::failExpired, 50, 50, TimeUnit.MILLISECONDS);
        IndexShard shard = OpenShards.open(temporary, SHARD, engine);
        shards.put(shard);
    }

    @AfterEach
    void closePool() {
        engine.release();
        pool.close();
        timer.shutdownNow();
    }

    @Test
    void searchThatTimesOutInTheQueueDoesNotRun() throws Exception {
        CompletableFuture<ShardResult> blocking = blockTheOnlyThread();

        ShardResult expired = query(request(10, 1).setTimeoutMillis(30));

        assertThat(ShardSearchResponse.parseFrom(expired.getResponse()).getTimedOut())
                .isTrue();
        assertThat(engine.searches()).isEqualTo(1);
        engine.release();
        assertThat(blocking.get().hasResponse()).isTrue();
    }

    @Test
    void cancelledSearchLeavesTheQueue() throws Exception {
        var _ = blockTheOnlyThread();
        ResponseMemory memory = memory();
        var response = phase.query(request(10, 1).build(), System.nanoTime(), memory);

        memory.cancellation().cancel();
        phase.failExpired();

        assertThat(pool.queued()).isZero();
        assertThat(ErrorCode.of(response.get().getResults(0).getFailure().getCode()))
                .isEqualTo(ErrorCode.TASK_CANCELLED);
    }

    @Test
    void aPointInTimePaysForItsFilters() {
        ByteString filters = ByteString.copyFrom(new byte[1 << 20]);
        while (filters.size() <= Runtime.getRuntime().maxMemory() / 16) {
            filters = filters.concat(filters); // shares its bytes
        }
        OpenReadersRequest request =
                OpenReadersRequest.newBuilder().setPointInTime(filters).build();

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> readers.open(shards.get(SHARD), 0, request))
                    .hasMessageContaining("<point_in_time>");
        }
        assertThat(engine.openSearchers()).isZero();
    }

    @Test
    void anIndexAboveItsShareOfMemoryKeepsOnlyOneView() {
        OpenReadersRequest scroll = OpenReadersRequest.getDefaultInstance();
        engine.exceedShare();
        readers.open(shards.get(SHARD), 0, scroll);
        engine.refreshed();

        assertThatThrownBy(() -> readers.open(shards.get(SHARD), 0, scroll)).hasMessageContaining("above its share");
        assertThat(readers.size(OpenReaders.Kind.SCROLL)).isOne();
    }

    @Test
    void fullQueueRejectsSearches() throws Exception {
        CompletableFuture<ShardResult> blocking = blockTheOnlyThread();
        CompletableFuture<ShardResult> queued = CompletableFuture.supplyAsync(() -> query(request(10, 2)));
        while (pool.queued() == 0) {
            Thread.onSpinWait();
        }

        ShardResult refused = query(request(10, 3));

        assertThat(ErrorCode.of(refused.getFailure().getCode())).isEqualTo(ErrorCode.REJECTED_EXECUTION);
        assertThat(pool.rejected()).isEqualTo(1);
        engine.release();
        blocking.get();
        queued.get();
    }

    @Test
    void aSearchOfMoreShardsThanTheQueueHoldsIsNotRejected() {
        try (WorkerPool wide = new WorkerPool("search", 1, 100)) {
            NodeQueryRequest.Builder request = request(10, 1);
            for (int ordinal = 1; ordinal < 1000; ordinal++) {
                request.addTargets(request.getTargets(0).toBuilder().setOrdinal(ordinal));
            }
            engine.block();
            var response = new QueryPhase(
                            () -> ClusterState.UNKNOWN,
                            shards,
                            wide,
                            scripts,
                            shortTasks,
                            readers,
                            new RequestCache(0),
                            ShardObserver.NONE)
                    .query(request.build(), System.nanoTime(), memory());
            engine.release();
            assertThat(response.join().getResultsList()).hasSize(1000).allMatch(ShardResult::hasResponse);

            NodeFetchRequest.Builder fetch = NodeFetchRequest.newBuilder();
            long generation = response.join().getResults(0).getReaderGeneration();
            request.getTargetsList()
                    .forEach(target -> fetch.addShardsBuilder()
                            .setTarget(target)
                            .setReaderGeneration(generation)
                            .addDocs(0));
            CompletableFuture<Void> queued = new CompletableFuture<>();
            wide.execute(queued::join);
            var fetched = new FetchPhase(shards, wide, scripts, shortTasks, readers, ShardObserver.NONE)
                    .fetch(fetch.build(), memory());
            queued.complete(null);
            assertThat(fetched).allMatch(result -> result.join().hasResponse());
        }
    }

    @Test
    void searchesThatWereShortRunOnTheCallingThread() {
        NodeQueryRequest.Builder request = request(10, 1).setShape(7);
        long generation = query(request).getReaderGeneration();
        pool.close();

        assertThat(IntStream.range(0, 100).anyMatch(_ -> {
                    recordAsShort(request, generation);
                    return query(request).hasResponse();
                }))
                .isTrue();
        assertThat(query(request(10, 1).setShape(8)).hasFailure())
                .as("another shape")
                .isTrue();
        engine.refreshed();
        assertThat(query(request).hasFailure()).as("another reader").isTrue();
    }

    @Test
    void aSearchThatTheEngineRefusesOnTheCallingThreadStartsAgainInThePool() {
        NodeQueryRequest.Builder request = request(10, 1).setShape(7);
        recordAsShort(request, query(request).getReaderGeneration());
        engine.refuseEventLoops();

        assertThat(query(request).hasResponse()).isTrue();
        assertThat(engine.searches()).isEqualTo(3);
    }

    /** On a busy machine the search itself may take too long to count as short. */
    private void recordAsShort(NodeQueryRequest.Builder request, long generation) {
        long kind = ShortTasks.kind(request.getShape(), generation);
        while (!shortTasks.areShort(kind, 1)) {
            shortTasks.record(kind, 0);
        }
    }

    @Test
    void aFetchWithoutDocumentsKeepsReadersOpen() {
        NodeFetchRequest.Builder renewal = NodeFetchRequest.newBuilder();
        renewal.addShardsBuilder()
                .setReaderGeneration(
                        query(request(10, 1).setRequestCache(false)).getReaderGeneration())
                .getTargetBuilder()
                .setShard(SHARD);
        engine.refreshed();
        renewal.addShardsBuilder()
                .getTargetBuilder()
                .setReaderId(readers.open(shards.get(SHARD), 0, OpenReadersRequest.getDefaultInstance()));
        FetchPhase fetch = new FetchPhase(shards, pool, scripts, shortTasks, readers, ShardObserver.NONE);

        for (int second = 0; second < 180; second++) {
            fetch.fetch(renewal.build(), memory());
            assertThat(readersAfterSeconds(1)).isEqualTo(2);
        }
        assertThat(readersAfterSeconds(60)).isZero();
    }

    private int readersAfterSeconds(long seconds) {
        clock.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        readers.closeExpired();
        leases.closeExpired();
        return leases.size();
    }

    @Test
    void cancelledSearchDoesNotRun() {
        ResponseMemory memory = memory();
        memory.cancellation().cancel();

        ShardResult cancelled = phase.query(request(10, 1).build(), System.nanoTime(), memory)
                .join()
                .getResults(0);

        assertThat(ErrorCode.of(cancelled.getFailure().getCode())).isEqualTo(ErrorCode.TASK_CANCELLED);
        assertThat(engine.searches()).isZero();
    }

    @Test
    void responsesWithoutHitsAreCachedUntilTheReaderChanges() {
        ShardResult first = query(request(0, 0));
        assertThat(query(request(0, 0)).getResponse()).isEqualTo(first.getResponse());
        assertThat(engine.searches()).isEqualTo(1);

        engine.refreshed();
        query(request(0, 0));
        query(request(0, 0));
        assertThat(engine.searches()).isEqualTo(2);

        query(request(0, 0).setRequestCache(false));
        assertThat(engine.searches()).isEqualTo(3);
    }

    @Test
    void readerWithHitsStaysOpenForTheFetchPhase() {
        FetchPhase fetch = new FetchPhase(shards, pool, scripts, shortTasks, readers, ShardObserver.NONE);
        long generation = query(request(10, 1)).getReaderGeneration();
        engine.refreshed();
        leases.closeExpired();

        assertThat(fetch(fetch, generation).hasResponse()).isTrue();
        clock.addAndGet(31_000_000_000L);
        leases.closeExpired();
        assertThat(ErrorCode.of(fetch(fetch, generation).getFailure().getCode()))
                .isEqualTo(ErrorCode.SEARCH_CONTEXT_MISSING);
        assertThat(engine.openSearchers()).isZero();
    }

    @Test
    void openReaderExpiresWhenItIsNotUsed() {
        IndexShard shard = shards.get(SHARD);
        String id = readers.open(
                shard,
                0,
                OpenReadersRequest.newBuilder().setKeepAliveMillis(1000).build());
        clock.addAndGet(900_000_000L);
        assertThat(query(withReader(id)).hasResponse()).isTrue();
        clock.addAndGet(900_000_000L);
        readers.closeExpired();
        assertThat(readers.size(OpenReaders.Kind.SCROLL)).isOne();

        clock.addAndGet(1_100_000_000L);
        readers.closeExpired();

        assertThat(ErrorCode.of(query(withReader(id)).getFailure().getCode()))
                .isEqualTo(ErrorCode.SEARCH_CONTEXT_MISSING);
    }

    @Test
    void openReadersAreLimited() {
        IndexShard shard = shards.get(SHARD);
        readers.open(
                shard,
                0,
                OpenReadersRequest.newBuilder().setKeepAliveMillis(1000).build());
        readers.open(
                shard,
                0,
                OpenReadersRequest.newBuilder().setKeepAliveMillis(1000).build());

        assertThatThrownBy(() -> readers.open(
                        shard,
                        0,
                        OpenReadersRequest.newBuilder().setKeepAliveMillis(1000).build()))
                .hasMessageContaining("less than or equal to: [2]");
    }

    private CompletableFuture<ShardResult> blockTheOnlyThread() throws InterruptedException {
        CountDownLatch entered = engine.block();
        CompletableFuture<ShardResult> blocking = CompletableFuture.supplyAsync(() -> query(request(10, 0)));
        entered.await();
        return blocking;
    }

    private static ResponseMemory memory() {
        return new ResponseMemory(new RequestBreaker(() -> Long.MAX_VALUE).open());
    }

    private ShardResult query(NodeQueryRequest.Builder request) {
        return phase.query(request.build(), System.nanoTime(), memory()).join().getResults(0);
    }

    private static NodeQueryRequest.Builder request(int size, long nowMillis) {
        ByteString search = ShardSearchRequest.newBuilder()
                .setSize(size)
                .setNowMillis(nowMillis)
                .build()
                .toByteString();
        NodeQueryRequest.Builder request = NodeQueryRequest.newBuilder()
                .addTargets(ShardTarget.newBuilder().setShard(SHARD))
                .setShardSearchRequest(search);
        return size > 0 ? request.setRequestCache(false) : request;
    }

    private static NodeQueryRequest.Builder withReader(String id) {
        NodeQueryRequest.Builder request = request(10, 1);
        request.getTargetsBuilder(0).setReaderId(id);
        return request;
    }

    private static ShardResult fetch(FetchPhase fetch, long generation) {
        return fetch.fetch(
                        NodeFetchRequest.newBuilder()
                                .addShards(NodeFetchRequest.ShardFetch.newBuilder()
                                        .setTarget(ShardTarget.newBuilder().setShard(SHARD))
                                        .setReaderGeneration(generation)
                                        .addDocs(0))
                                .build(),
                        memory())
                .getFirst()
                .join();
    }
}
