package io.diagon.coordinator.core.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetItem;
import io.diagon.coordinator.core.search.fanout.DocumentReader.GetResult;
import io.diagon.coordinator.core.search.fanout.DocumentReader.ReadOptions;
import io.diagon.coordinator.core.write.FakeWriteNode.Behaviour;
import io.diagon.error.ErrorCode;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.write.GetRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DocumentReaderTest {
    private static final RequestMemory MEMORY = new RequestBreaker(() -> Long.MAX_VALUE).open();

    private final FakeCluster cluster = new FakeCluster();

    private GetResult read(boolean realtime, String preference) {
        GetItem item = new GetItem(
                "books", "", GetRequest.Document.newBuilder().setId("1").build());
        return cluster.reads()
                .start(item, ReadOptions.of(Access.UNRESTRICTED, realtime, false, preference), MEMORY)
                .finish();
    }

    private int countGets(String node) {
        return cluster.node(node).gets.size();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void realtimeGetsUseThePrimary() {
        cluster.started("a", "b").known();
        for (int i = 0; i < 10; i++) {
            assertThat(read(true, "").orThrow().getFound()).isTrue();
        }
        assertThat(countGets("a")).isEqualTo(10);
        assertThat(cluster.node("a").gets)
                .allMatch(get -> get.getShards(0).getRequest().getRealtime());
    }

    @Test
    void otherGetsUseAllCopies() {
        cluster.started("a", "b").known();
        DocumentReader reads = cluster.reads();
        GetItem item = new GetItem(
                "books", "", GetRequest.Document.newBuilder().setId("1").build());
        for (int i = 0; i < 10; i++) {
            reads.start(item, ReadOptions.of(Access.UNRESTRICTED, false, false, ""), MEMORY)
                    .finish();
        }
        assertThat(countGets("a")).isPositive();
        assertThat(countGets("b")).isPositive();
    }

    @Test
    void preferenceOverridesThePrimary() {
        cluster.started("a", "b").known();
        read(true, "_replica");
        read(true, "_only_nodes:b");
        assertThat(countGets("a")).isZero();
        assertThat(countGets("b")).isEqualTo(2);
    }

    @Test
    void retriesOnTheNextCopy() {
        for (Behaviour behaviour : Behaviour.values()) {
            cluster.started("a", "b").known();
            cluster.node("a").behaviour = behaviour;
            assertThat(read(true, "").orThrow().getFound()).as("%s", behaviour).isTrue();
        }
    }

    @Test
    void findsRelocatedShardInANewerState() {
        cluster.started("a").known();
        cluster.node("a").behaviour = Behaviour.NOT_HERE;
        cluster.started("c");
        assertThat(read(true, "").orThrow().getFound()).isTrue();
        assertThat(countGets("c")).isEqualTo(1);
    }

    @Test
    void findsTheSuccessorOfAReplacedPrimary() {
        cluster.started("a", "b").known();
        cluster.node("a").behaviour = Behaviour.STALE;
        cluster.started("b");

        assertThat(read(true, "_primary").orThrow().getFound()).isTrue();
    }

    @Test
    void retriesWhileAShardRelocates() throws Exception {
        cluster.started("a").known();
        cluster.node("a").behaviour = Behaviour.NOT_HERE;
        CompletableFuture<GetResult> found = CompletableFuture.supplyAsync(
                () -> read(true, ""), task -> Thread.ofVirtual().start(task));
        while (countGets("a") < 3) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        cluster.started("c");
        assertThat(found.get(1, TimeUnit.MINUTES).orThrow().getFound()).isTrue();
    }

    private static List<GetItem> documents(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> new GetItem(
                        "books",
                        "",
                        GetRequest.Document.newBuilder().setId("d" + id).build()))
                .toList();
    }

    @Test
    void readsDocumentsOfAShardInAsFewRequestsAsPossible() {
        cluster.started("a", "b").known();
        List<GetItem> items = documents(100);
        for (int portion : new int[] {100, 30}) {
            cluster.node("a").gets.clear();
            cluster.node("a").portion = portion;
            List<GetResult> found =
                    cluster.reads().read(items, ReadOptions.of(Access.UNRESTRICTED, true, false, ""), MEMORY);
            assertThat(found)
                    .extracting(one -> one.orThrow().getId())
                    .containsExactlyElementsOf(
                            items.stream().map(one -> one.document().getId()).toList());
            assertThat(countGets("a")).isEqualTo((100 + portion - 1) / portion);
        }
    }

    @Test
    void anAbandonedRequestReadsNoFurtherPortions() {
        cluster.started("a").known();
        cluster.node("a").portion = 1;
        RequestMemory memory = MEMORY.part();
        var pending =
                cluster.reads().start(documents(100), ReadOptions.of(Access.UNRESTRICTED, true, false, ""), memory);

        memory.abandon();

        assertThatThrownBy(pending::finish).hasMessageContaining("cancelled");
        assertThat(countGets("a")).isLessThanOrEqualTo(1);
    }

    @Test
    void readsFailedDocumentsFromAnotherCopy() {
        cluster.shards = 5;
        cluster.started("a", "b").known();
        cluster.node("a").damaged = id -> id.hashCode() % 2 == 0;
        cluster.node("b").portion = 1;
        for (int portion = 1; portion < 6; portion++) {
            cluster.node("a").portion = portion;
            List<GetResult> found =
                    cluster.reads().read(documents(60), ReadOptions.of(Access.UNRESTRICTED, true, false, ""), MEMORY);
            assertThat(found).allMatch(one -> one.orThrow().getFound());
        }
    }

    @Test
    void rejectsDocumentsThatExceedTheMemoryLimit() {
        cluster.started("a").known();
        RequestBreaker breaker = new RequestBreaker(() -> 100);
        try (RequestMemory memory = breaker.open()) {
            assertThatThrownBy(() -> cluster.reads()
                            .read(documents(100), ReadOptions.of(Access.UNRESTRICTED, true, false, ""), memory))
                    .hasMessageStartingWith("[request] Data too large, data for [<documents>]");
        }
        assertThat(breaker.usedBytes()).isZero();
    }

    @Test
    void reportsTheFailureOfTheLastCopy() {
        cluster.started("a", "b").known();
        cluster.node("a").behaviour = Behaviour.LOSE;
        cluster.node("b").behaviour = Behaviour.LOSE;
        GetResult found = read(true, "");
        assertThat(found.failure()).isNotNull();
        assertThat(found.failure().code()).isEqualTo(ErrorCode.NODE_NOT_CONNECTED);
    }
}
