package io.diagon.coordinator.core.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.core.write.FakeWriteNode.Behaviour;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.write.WriteOperation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BulkExecutorTest {
    private static final BulkOptions LONG_TIMEOUT =
            new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, Duration.ofMinutes(1), BulkOptions.FROM_INDEX);

    private final FakeCluster cluster = new FakeCluster();

    private static BulkItem item(WriteOperation.Builder operation) {
        return new BulkItem(
                "books", operation.setSource(ByteString.copyFromUtf8("{}")).build(), false, null, null);
    }

    private static WriteOperation.Builder index(String id) {
        return WriteOperation.newBuilder().setType(WriteOperation.Type.INDEX).setId(id);
    }

    private static ErrorCode code(BulkItemResponse response) {
        return ErrorCode.of(response.result().getFailure().getCode());
    }

    /** Moves the primary in the masters' cluster state. The coordinator does not know the new state yet. */
    private void promote(String from, String to, Behaviour of) {
        cluster.node(from).behaviour = of;
        cluster.started(to);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void responseCountsTotalAndSuccessfulCopies() {
        cluster.started("a", "b").known();
        BulkItemResponse response = cluster.writes().execute(item(index("1")), LONG_TIMEOUT);
        assertThat(response.hasFailed()).isFalse();
        assertThat(response.totalCopies()).isEqualTo(2);
        assertThat(response.successfulCopies()).isEqualTo(2);
        assertThat(cluster.node("b").bulks).isEmpty();
    }

    @Test
    void aPlainWriteHasNoStepThatBlocks() throws InterruptedException {
        cluster.started("a", "b").known();
        var write = cluster.writes().start(item(index("1")), LONG_TIMEOUT);
        CountDownLatch responded = new CountDownLatch(1);
        write.responses().whenReady(responded::countDown);
        responded.await();
        assertThat(write.isReady()).isTrue();
        assertThat(write.advance().isDone()).isTrue();
    }

    @Test
    void waitsForTheStateThatTheDataNodeKnows() throws Exception {
        cluster.started("a", "b").known();
        cluster.started("a", "b");
        long newest = cluster.watcher.current().version() + 1;
        cluster.node("a").stateVersion = newest;
        Thread masters = Thread.startVirtualThread(() -> {
            while (cluster.node("a").bulks.isEmpty()) {
                Thread.onSpinWait();
            }
            cluster.known();
        });

        cluster.writes().execute(item(index("1")), LONG_TIMEOUT);

        assertThat(cluster.watcher.current().version()).isEqualTo(newest);
        masters.join();
    }

    @Test
    void retriesOnTheNewPrimary() {
        for (Behaviour behaviour : List.of(Behaviour.NOT_HERE, Behaviour.STALE)) {
            cluster.started("a", "b").known();
            promote("a", "b", behaviour);
            BulkItemResponse response =
                    cluster.writes().execute(item(index("1").setIfSeqNo(1).setIfPrimaryTerm(1)), LONG_TIMEOUT);
            assertThat(response.hasFailed()).as("%s", behaviour).isFalse();
            assertThat(cluster.node("b").operations).last().matches(WriteOperation::hasIfSeqNo);
        }
    }

    @Test
    void retriesAnyOperationThatWasNotSent() {
        cluster.started("a", "b").known();
        promote("a", "b", Behaviour.REFUSE);
        BulkItemResponse response =
                cluster.writes().execute(item(index("1").setIfSeqNo(1).setIfPrimaryTerm(1)), LONG_TIMEOUT);
        assertThat(response.hasFailed()).isFalse();
        assertThat(cluster.node("b").operations).hasSize(1);
    }

    @Test
    void reportsLostResponseOfNonIdempotentOperation() {
        cluster.started("a", "b").known();
        promote("a", "b", Behaviour.LOSE);
        List<BulkItemResponse> outcomes = cluster.writes()
                .execute(
                        List.of(
                                item(index("1").setIfSeqNo(1).setIfPrimaryTerm(1)),
                                item(index("2").setType(WriteOperation.Type.CREATE)),
                                item(index("3").setType(WriteOperation.Type.UPDATE)),
                                item(index("4"))),
                        LONG_TIMEOUT);
        assertThat(outcomes.subList(0, 3))
                .allMatch(BulkItemResponse::hasFailed)
                .allMatch(response -> code(response) == ErrorCode.NODE_NOT_CONNECTED);
        assertThat(outcomes.get(3).hasFailed()).isFalse();
        assertThat(cluster.node("b").operations)
                .extracting(WriteOperation::getId)
                .containsExactly("4");
    }

    @Test
    void reportsNonIdempotentOperationThatMayHaveBeenExecuted() {
        cluster.started("a", "b").known();
        promote("a", "b", Behaviour.STALE_MIDWAY);
        List<BulkItemResponse> outcomes = cluster.writes()
                .execute(
                        List.of(
                                item(index("1").setType(WriteOperation.Type.CREATE)),
                                item(index("2")),
                                item(index(""))),
                        LONG_TIMEOUT);
        assertThat(code(outcomes.getFirst())).isEqualTo(ErrorCode.STALE_PRIMARY);
        assertThat(outcomes.subList(1, 3)).noneMatch(BulkItemResponse::hasFailed);
        assertThat(cluster.node("b").operations)
                .hasSize(2)
                .noneMatch(operation -> operation.getId().equals("1"))
                .noneMatch(WriteOperation::getAutoGeneratedId);
    }

    @Test
    void aSuspectedOperationKeepsItsPlaceAmongThoseOfItsDocument() {
        cluster.started("a", "b").known();
        promote("a", "b", Behaviour.CRASH);
        BulkItem suspect = new BulkItem(
                "books",
                index("1")
                        .setType(WriteOperation.Type.CREATE)
                        .setSource(ByteString.copyFromUtf8("{\"a\": \"poison\"}"))
                        .build(),
                false,
                null,
                null);
        assertThat(cluster.writes().execute(suspect, LONG_TIMEOUT).hasFailed()).isTrue();

        cluster.known().writes().execute(List.of(suspect, item(index("1"))), LONG_TIMEOUT);
        assertThat(cluster.node("b").operations)
                .extracting(WriteOperation::getType)
                .containsExactly(WriteOperation.Type.CREATE, WriteOperation.Type.INDEX);
    }

    @Test
    void blocksDocumentThatCrashesPrimariesAndWritesTheOthers() {
        cluster.started("a", "b", "c").known();
        List.of("a", "b", "c").forEach(id -> cluster.node(id).behaviour = Behaviour.CRASH);
        cluster.node("a").crashed = () -> cluster.started("b", "c");
        cluster.node("b").crashed = () -> cluster.started("c");
        cluster.node("c").crashed = () -> {
            throw new AssertionError("a third node is sent the document");
        };
        BulkItem poison = new BulkItem(
                "books",
                index("2")
                        .setSource(ByteString.copyFromUtf8("{\"a\": \"poison\"}"))
                        .build(),
                false,
                null,
                null);
        BulkExecutor writes = cluster.writes();
        List<BulkItemResponse> outcomes =
                writes.execute(List.of(item(index("1")), poison, item(index("3"))), LONG_TIMEOUT);
        assertThat(outcomes).extracting(BulkItemResponse::hasFailed).containsExactly(false, true, false);
        assertThat(code(outcomes.get(1))).isEqualTo(ErrorCode.REQUEST_BLOCKED);
        assertThat(code(writes.execute(poison, LONG_TIMEOUT))).isEqualTo(ErrorCode.REQUEST_BLOCKED);
    }

    @Test
    void retriesWhenAnUnresponsiveNodeLeavesTheCluster() throws Exception {
        cluster.started("a", "b").known();
        cluster.node("a").behaviour = Behaviour.HANG;
        BulkExecutor writes = cluster.writes();
        CompletableFuture<BulkItemResponse> response = CompletableFuture.supplyAsync(
                () -> writes.execute(item(index("1")), LONG_TIMEOUT),
                task -> Thread.ofVirtual().start(task));
        assertThat(cluster.node("a").hanging.await(1, TimeUnit.MINUTES)).isTrue();
        cluster.started("b").known();
        assertThat(response.get(1, TimeUnit.MINUTES).hasFailed()).isFalse();
        assertThat(cluster.node("b").operations).hasSize(1);
    }

    @Test
    void retriesWithTheSameGeneratedId() {
        cluster.started("a", "b").known();
        promote("a", "b", Behaviour.LOSE);
        BulkItemResponse response =
                cluster.writes().execute(item(index("").setType(WriteOperation.Type.INDEX)), LONG_TIMEOUT);
        assertThat(response.hasFailed()).isFalse();
        WriteOperation first = cluster.node("a").operations.getFirst();
        WriteOperation second = cluster.node("b").operations.getFirst();
        assertThat(first.getAutoGeneratedId()).isTrue();
        assertThat(second.getId()).isEqualTo(first.getId());
        assertThat(second.getAutoGeneratedId()).as("it may be there already").isFalse();
        assertThat(second.getType()).isEqualTo(WriteOperation.Type.INDEX);
    }

    @Test
    void waitsForActiveCopiesUntilTheTimeout() {
        cluster.started("a").known();
        BulkOptions all =
                new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, Duration.ofMillis(20), BulkOptions.ALL);
        BulkItemResponse response = cluster.writes().execute(item(index("1")), all);
        assertThat(code(response)).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        assertThat(response.result().getFailure().getReason())
                .contains("Not enough active copies to meet shard count of [ALL] (have 1, needed 2)");
        assertThat(cluster.node("a").bulks).isEmpty();
        cluster.started("a", "b").known();
        assertThat(cluster.writes().execute(item(index("1")), all).hasFailed()).isFalse();
    }

    @Test
    void waitForActiveShardsDefaultsToTheIndexSetting() {
        cluster.with("index.write.wait_for_active_shards", "2").started("a").known();
        Duration soon = Duration.ofMillis(20);
        BulkOptions asSet = new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, soon, BulkOptions.FROM_INDEX);
        assertThat(code(cluster.writes().execute(item(index("1")), asSet))).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        BulkOptions one = new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, soon, 1);
        assertThat(cluster.writes().execute(item(index("1")), one).hasFailed()).isFalse();
        assertThat(cluster.node("a").bulks)
                .extracting(bulk -> bulk.getWaitForActiveShards())
                .containsExactly(1);
    }
}
