package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.datanode.rpc.ShardWriteGrpcService;
import io.diagon.datanode.shard.EngineProvider;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.write.WriteOperation;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Work that was given up must not meet the work that replaces it. */
class LateWorkTest extends ReplicatedShardFixture {
    private static final WriteOperation WRITE = index("a", "title");

    @Test
    void aFailedShardOpensAgainOnlyAfterItsEngineHasClosed() throws Exception {
        CountDownLatch openings = new CountDownLatch(2);
        CompletableFuture<Boolean> overlapped = new CompletableFuture<>();
        EngineProvider real = engines;
        engines = proxy(EngineProvider.class, (_, open, config) -> {
            Object result = open.invoke(real, config);
            if (!(result instanceof ShardEngine engine)) {
                return result;
            }
            openings.countDown();
            return proxy(ShardEngine.class, (_, method, arguments) -> {
                if (method.getName().equals("write") && !overlapped.isDone()) {
                    throw new SearchException(ErrorCode.IO, "the disk has failed");
                }
                if (method.getName().equals("close") && !overlapped.isDone()) {
                    overlapped.complete(openings.await(3, TimeUnit.SECONDS)); // a slow commit
                }
                return method.invoke(engine, arguments);
            });
        });
        startMaster(Map.of());

        assertThat(tryBulk(startPrimary("node", "primary"), WRITE).hasFailure()).isTrue();
        assertThat(overlapped.get(1, TimeUnit.MINUTES)).isFalse();
    }

    @Test
    void anAbandonedWriteIsNotApplied() throws Exception {
        startMaster(Map.of());
        Copy primary = startPrimary("node", "primary");
        awaitWritten(primary, WRITE);
        NodeBulkRequest request = NodeBulkRequest.newBuilder()
                .addShards(ShardBulk.newBuilder().setShard(SHARD).addOperations(WRITE))
                .build();
        @SuppressWarnings("unchecked")
        StreamObserver<NodeBulkResponse> nobody = proxy(StreamObserver.class, (_, _, _) -> null);

        try (Context.CancellableContext call = Context.current().withCancellation()) {
            call.cancel(null);
            call.run(() -> ((ShardWriteGrpcService) primary.node().services().write()).bulk(request, nobody));
        }
        assertThat(get(primary, "a").getVersion()).isOne();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
