package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.ShardState;
import io.diagon.engine.ShardEngine;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.shard.ForceMergeRequest;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.testing.Poll;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One kind of call never ends in the engines of an index with more shards than any pool has threads. */
class LongWorkTest extends ReplicatedShardFixture {
    private static final String LARGE = "large";
    private static final List<ShardId> SHARDS = IntStream.range(
                    0, 4 + Runtime.getRuntime().availableProcessors())
            .mapToObj(number -> ShardId.newBuilder()
                    .setIndexName(LARGE)
                    .setIndexUuid(LARGE)
                    .setNumber(number)
                    .build())
            .toList();
    private static final ShardsRequest ALL =
            ShardsRequest.newBuilder().addAllShards(SHARDS).build();

    private final CountDownLatch begun = new CountDownLatch(2);
    private final CountDownLatch end = new CountDownLatch(1);
    private volatile String endless = "";

    @AfterEach
    void endLongWork() {
        end.countDown();
    }

    @ParameterizedTest
    @ValueSource(strings = {"forceMerge", "merge", "commit", "cacheVectors", "open", "close"})
    @Timeout(60)
    void anotherIndexStartsRefreshesAndMergesDuring(String call) throws Exception {
        engines = delaying(EngineProvider.class, engines, false);
        startMaster(Map.of("index.refresh_interval", "100ms"));
        Copy node = begin(call, startWithLargeIndex());
        begun.await();

        master.assign(node.id(), "p", true);
        master.awaitStarted("p");
        for (int segment = 0; segment < 10; segment++) {
            bulk(node, index("id" + segment, "sea"));
            refresh(node);
        }
        assertThat(tryBulk(node, RefreshPolicy.WAIT_FOR, 0, 120_000, index("last", "sea"))
                        .hasFailure())
                .isFalse();
        Poll.until(
                "the segments are merged",
                () -> ShardAdminServiceGrpc.newBlockingStub(node.channel())
                                .stats(NodeStatsRequest.newBuilder()
                                        .addShards(SHARD)
                                        .build())
                                .getShards(0)
                                .getEngine()
                                .getMergedDocs()
                        > 0);
    }

    private Copy begin(String call, Copy node) throws Exception {
        endless = call;
        var admin = ShardAdminServiceGrpc.newFutureStub(node.channel());
        switch (call) {
            case "forceMerge" ->
                admin.forceMerge(
                        ForceMergeRequest.newBuilder().addAllShards(SHARDS).build());
            case "merge" -> admin.refresh(ALL);
            case "commit" -> admin.flush(ALL);
            case "cacheVectors" -> admin.warmUpVectors(ALL);
            case "close" -> master.change(state -> state.removeIndices(1).removeRouting(1));
            default -> {
                node.node().close();
                return start("a");
            }
        }
        return node;
    }

    private Copy startWithLargeIndex() throws Exception {
        Copy node = start("a");
        master.change(state -> {
            var index = state.addIndicesBuilder().setName(LARGE).setUuid(LARGE).setNumberOfShards(SHARDS.size());
            var routing = state.addRoutingBuilder().setIndexUuid(LARGE);
            for (ShardId shard : SHARDS) {
                index.addPrimaryTerms(1).addInSyncBuilder().addAllocationIds(LARGE);
                routing.addShardsBuilder()
                        .setShard(shard.getNumber())
                        .setPrimary(true)
                        .setCreateEmpty(true)
                        .setState(ShardRouting.State.STARTED)
                        .setNodeId(node.id())
                        .setAllocationId(LARGE);
            }
        });
        Poll.until(
                "the shards have started",
                () -> SHARDS.stream()
                        .allMatch(shard -> node.node().shardState(LARGE, shard.getNumber()) == ShardState.STARTED));
        return node;
    }

    private <T> T delaying(Class<T> type, T real, boolean isLargeEngine) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, values) -> {
            String name = method.getName();
            boolean isLarge = isLargeEngine
                    || name.equals("open")
                            && ((ShardConfig) values[1]).getIndexName().equals(LARGE);
            boolean isSmallMerge = name.equals("merge") && values[0].equals(true);
            if (isLarge && name.equals(endless) && !isSmallMerge) {
                begun.countDown();
                end.await();
            }
            try {
                Object result = method.invoke(real, values);
                return result instanceof ShardEngine engine ? delaying(ShardEngine.class, engine, isLarge) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
