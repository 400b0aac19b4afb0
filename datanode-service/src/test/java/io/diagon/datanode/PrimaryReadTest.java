package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.error.ErrorCode;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A primary does not return writes that are not acknowledged, because they may still be lost. */
class PrimaryReadTest extends ReplicatedShardFixture {
    private static final Executor THREADS = work -> Thread.ofVirtual().start(work);

    private Copy primary;

    @BeforeEach
    void loseTheReplica() throws Exception {
        startMaster(Map.of());
        primary = start("a");
        master.assign(primary.id(), "p", true);
        master.awaitStarted("p");
        Copy replica = startReplica("b", "r");
        bulk(primary, index("1", "acknowledged"), index("2", "acknowledged"));
        master.ignoreFailedCopies();
        replica.node().close();
    }

    @Test
    void unacknowledgedDocumentIsNotReturned() {
        long before = get(primary, "1").getSeqNo();
        CompletableFuture<ShardBulkResult> writing = write(index("1", "on its way"));
        // Until the write reaches the engine, gets return the previous version.
        ShardResult read = tryGet(primary, "1");
        while (!read.hasFailure()) {
            assertThat(documents(read).getFirst().getSeqNo()).isEqualTo(before);
            read = tryGet(primary, "1");
        }
        assertThat(ErrorCode.of(read.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);
        assertThat(get(primary, "2").getFound()).as("another document").isTrue();

        master.answerFailedCopies();
        assertThat(writing.join().hasFailure()).isFalse();
        assertThat(get(primary, "1").getSource().toStringUtf8()).contains("on its way");
    }

    @Test
    void onlyTheUnacknowledgedDocumentFails() {
        CompletableFuture<ShardBulkResult> writing = write(index("1", "on its way"));
        while (!tryGet(primary, "1").hasFailure()) {
            Thread.onSpinWait();
        }
        List<GetResponse.Document> read = documents(tryGet(primary, "2", "1", "3"));
        assertThat(read).extracting(GetResponse.Document::getId).containsExactly("2", "1", "3");
        assertThat(read).extracting(GetResponse.Document::getFound).containsExactly(true, false, false);
        assertThat(read).extracting(GetResponse.Document::hasFailure).containsExactly(false, true, false);

        master.answerFailedCopies();
        assertThat(writing.join().hasFailure()).isFalse();
    }

    @Test
    void aReplacedPrimaryFailsTheWholeShard() {
        var _ = write(index("1", "on its way"));
        while (!tryGet(primary, "1").hasFailure()) {
            Thread.onSpinWait();
        }
        CompletableFuture<ShardResult> waiting =
                CompletableFuture.supplyAsync(() -> tryGet(primary, "2", "1"), THREADS);
        assertThat(get(primary, "2").getFound()).isTrue();

        master.promote("r");

        assertThat(waiting.join().hasFailure()).isTrue();
    }

    @Test
    void getsDuringWritesReturnTheDocument() {
        master.answerFailedCopies();
        CompletableFuture<Void> writing = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < 200; i++) {
                        bulk(primary, index("new" + i, "x".repeat(100_000)));
                    }
                },
                THREADS);
        while (!writing.isDone()) {
            assertThat(get(primary, "1").getSource().toStringUtf8()).contains("acknowledged");
        }
        writing.join();
    }

    @Test
    void largeDocumentsAreReturnedInPortions() {
        master.answerFailedCopies();
        String[] ids = IntStream.range(0, 20).mapToObj(id -> "large" + id).toArray(String[]::new);
        for (String id : ids) {
            bulk(primary, index(id, " ".repeat(1 << 20)));
        }
        List<GetResponse.Document> read = documents(tryGet(primary, ids));
        assertThat(read)
                .hasSizeBetween(4, 19)
                .extracting(GetResponse.Document::getId)
                .containsExactly(Arrays.copyOf(ids, read.size()));
    }

    @Test
    void unacknowledgedDeletionIsNotVisible() {
        CompletableFuture<ShardBulkResult> deleting = write(delete("1"));
        ShardResult read = tryGet(primary, "1");
        while (!read.hasFailure()) {
            assertThat(documents(read).getFirst().getFound()).isTrue();
            read = tryGet(primary, "1");
        }
        assertThat(ErrorCode.of(read.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);

        master.answerFailedCopies();
        assertThat(deleting.join().hasFailure()).isFalse();
        assertThat(get(primary, "1").getFound()).isFalse();
    }

    @Test
    void conflictWithAnUnacknowledgedDocumentIsNotReported() {
        CompletableFuture<ShardBulkResult> writing = write(index("3", "on its way"));
        while (!tryGet(primary, "3").hasFailure()) {
            Thread.onSpinWait();
        }
        WriteOperation create = index("3", "again").toBuilder()
                .setType(WriteOperation.Type.CREATE)
                .build();
        ShardBulkResult early = tryBulk(primary, RefreshPolicy.NONE, 0, 200, create);
        assertThat(ErrorCode.of(early.getFailure().getCode())).isEqualTo(ErrorCode.UNAVAILABLE_SHARDS);

        master.answerFailedCopies();
        assertThat(writing.join().hasFailure()).isFalse();
        ShardBulkResult late = bulk(primary, create);
        assertThat(late.getResults(0).getOutcome()).isEqualTo(WriteResult.Outcome.FAILED);
        assertThat(ErrorCode.of(late.getResults(0).getFailure().getCode())).isEqualTo(ErrorCode.VERSION_CONFLICT);
    }

    private CompletableFuture<ShardBulkResult> write(WriteOperation operation) {
        return CompletableFuture.supplyAsync(() -> tryBulk(primary, RefreshPolicy.NONE, 0, 60_000, operation), THREADS);
    }
}
