package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.write.WriteOperation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Work that was given up must not meet the work that replaces it. */
class LateWorkTest extends ReplicatedShardFixture {
    private static final WriteOperation WRITE = index("a", "title");

    @Test
    void aFailedShardOpensAgainOnlyAfterItsEngineHasClosed() throws Exception {
        CountDownLatch openings = new CountDownLatch(2);
        CompletableFuture<Boolean> overlapped = new CompletableFuture<>();
        beforeEngineCalls(method -> {
            switch (overlapped.isDone() ? "" : method) {
                case "open" -> openings.countDown();
                case "write" -> throw new SearchException(ErrorCode.IO, "the disk has failed");
                case "close" -> overlapped.complete(openings.await(3, TimeUnit.SECONDS)); // a slow commit
                default -> {}
            }
        });
        startMaster(Map.of());

        assertThat(tryBulk(startPrimary("node", "primary"), WRITE).hasFailure()).isTrue();
        assertThat(overlapped.get(1, TimeUnit.MINUTES)).isFalse();
    }

    @Test
    void anAbandonedWriteIsNotApplied() throws Exception {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        CompletableFuture<Void> overtaken = new CompletableFuture<>();
        CountDownLatch lateWrite = new CountDownLatch(1);
        beforeEngineCalls(method -> {
            if (method.equals("prepare") && waiting.complete(null)) {
                overtaken.join();
            } else if (method.equals("write") && overtaken.isDone()) {
                lateWrite.countDown();
            }
        });
        startMaster(Map.of());
        Copy primary = startPrimary("node", "primary");
        Future<?> first = ShardWriteServiceGrpc.newFutureStub(primary.channel())
                .bulk(NodeBulkRequest.newBuilder()
                        .addShards(ShardBulk.newBuilder()
                                .setShard(SHARD)
                                .addAllOperations(Collections.nCopies(100, WRITE)))
                        .build());
        waiting.get(1, TimeUnit.MINUTES);

        first.cancel(true);
        bulk(primary, index("a", "later"));
        overtaken.complete(null);
        assertThat(lateWrite.await(1, TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void aPrimaryIndexesNothingWithReplacedAnalyzers() throws Exception {
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> refused = new CompletableFuture<>();
        beforeEngineCalls(method -> {
            if (method.equals("applyAnalysis")) {
                applying.complete(null);
                refused.get(1, TimeUnit.MINUTES); // a busy worker
            }
        });
        startMaster(Map.of());
        Copy primary = startPrimary("node", "primary");
        master.change(state -> {
            IndexMetadata.Builder index = state.getIndicesBuilder(0);
            long version = index.getMapping().getVersion() + 1;
            index.setMappingVersion(version).getMappingBuilder().setVersion(version);
            index.getAnalysisBuilder()
                    .setGeneration(version)
                    .addAnalyzersBuilder()
                    .setName("default")
                    .setType("simple");
        });
        applying.get(1, TimeUnit.MINUTES);

        ShardBulkResult early = tryBulk(primary, WRITE);
        refused.complete(null);

        assertThat(ErrorCode.of(early.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        awaitWritten(primary, WRITE);
    }

    private void beforeEngineCalls(ThrowingConsumer<String> listener) {
        EngineProvider real = engines;
        engines = proxy(EngineProvider.class, (_, open, config) -> {
            listener.accept(open.getName());
            Object result = open.invoke(real, config);
            return !(result instanceof ShardEngine)
                    ? result
                    : proxy(ShardEngine.class, (_, method, arguments) -> {
                        listener.accept(method.getName());
                        return method.invoke(result, arguments);
                    });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
