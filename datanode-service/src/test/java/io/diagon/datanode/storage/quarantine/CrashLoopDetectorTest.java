package io.diagon.datanode.storage.quarantine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ShardKey;
import io.diagon.datanode.storage.shard.CorruptionMarkers;
import io.diagon.datanode.storage.shard.FakeEngine;
import io.diagon.datanode.storage.shard.OpenShards;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RegexpQuery;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.shard.CorruptionMarker;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashLoopDetectorTest {
    private static final ShardKey SHARD = ShardKey.of(OpenShards.id(0));
    private static final ShardKey OTHER = ShardKey.of(OpenShards.id(1));

    @TempDir
    Path data;

    private List<CallJournal.Call> calls() throws IOException {
        return CallJournal.read(data.resolve("calls")).orElseThrow().calls();
    }

    @Test
    void journalHasOnlyCallsThatAreUnderWay() throws IOException {
        CallJournal journal = CallJournal.begin(data.resolve("calls"), data.resolve("report"));
        int ended = journal.enter(new CallJournal.Entry(OTHER), Phase.WRITE, CallJournal.Request.NONE);
        int underWay = journal.enter(new CallJournal.Entry(SHARD), Phase.SEARCH, search("secret")::writeTo);
        journal.exit(ended);

        assertThat(CallJournal.read(data.resolve("calls")).orElseThrow().crashReport())
                .isEqualTo(data.resolve("report"));
        assertThat(calls())
                .containsExactly(new CallJournal.Call(
                        SHARD,
                        Phase.SEARCH,
                        Thread.currentThread().getName(),
                        "query{regexp{field{title} value}} size"));

        journal.exit(underWay);
        assertThat(calls()).isEmpty();
    }

    @Test
    void longRequestIsDescribedByItsBeginning() throws IOException {
        CallJournal journal = CallJournal.begin(data.resolve("calls"), data.resolve("report"));
        journal.enter(
                new CallJournal.Entry(SHARD),
                Phase.SEARCH,
                CallJournal.Request.of(search("x".repeat(5000)).toByteString()));
        WriteBatch.Builder batch = WriteBatch.newBuilder();
        for (int i = 0; i < 1000; i++) {
            batch.addOperations(WriteOperation.newBuilder().setSource(ByteString.copyFromUtf8("{\"a\": 1}")));
        }
        journal.enter(new CallJournal.Entry(SHARD), Phase.WRITE, batch.build()::writeTo);

        assertThat(calls())
                .extracting(CallJournal.Call::request)
                .containsExactlyInAnyOrder("query{regexp{field{title} value}} …", "operations{source{a}, source} …");
    }

    private static ShardSearchRequest search(String expression) {
        return ShardSearchRequest.newBuilder()
                .setQuery(Query.newBuilder()
                        .setRegexp(RegexpQuery.newBuilder().setField("title").setValue(expression)))
                .setSize(10)
                .build();
    }

    @Test
    void callsBeyondTheCapacityAreNotRecorded() throws IOException {
        CallJournal journal = CallJournal.begin(data.resolve("calls"), data.resolve("report"));
        for (int i = 0; i < 2 * CallJournal.SLOTS; i++) {
            journal.enter(new CallJournal.Entry(SHARD), Phase.SEARCH, CallJournal.Request.NONE);
        }

        assertThat(calls()).isNotEmpty();
    }

    @Test
    void onlyCallsOfTheCrashedThreadAreSuspects() {
        List<CallJournal.Call> calls = List.of(
                new CallJournal.Call(SHARD, Phase.SEARCH, "diagon-search-1", ""),
                new CallJournal.Call(OTHER, Phase.WRITE, "diagon-write-0", ""),
                new CallJournal.Call(new ShardKey("virtual", 0), Phase.COMMIT, "", ""));

        assertThat(CrashLoopDetector.suspects(calls, Optional.of("diagon-search-1")))
                .containsExactly(calls.getFirst());
        assertThat(CrashLoopDetector.suspects(calls, Optional.of("ForkJoinPool-1-worker-1")))
                .containsExactly(calls.getLast());
        assertThat(CrashLoopDetector.suspects(calls, Optional.empty())).hasSize(3);
    }

    @Test
    void secondCrashQuarantinesTheShard() throws IOException {
        OpenShards.open(data, OpenShards.id(0), new FakeEngine()).close(false);
        OpenShards.open(data, OpenShards.id(1), new FakeEngine()).close(false);

        dieIn(SHARD, true);
        assertThat(inspect().all()).isEmpty();
        dieIn(OTHER, true);
        assertThat(inspect().all()).isEmpty();
        dieIn(SHARD, true);
        assertThat(inspect().all()).singleElement().satisfies(copy -> {
            assertThat(copy.getCause()).isEqualTo(CorruptionMarker.Cause.QUARANTINED);
            assertThat(copy.getShard()).isEqualTo(OpenShards.id(0));
            assertThat(copy.getReason()).contains("crashed the process [2] times", "SEARCH");
        });
    }

    @Test
    void killedProcessDoesNotCountAsACrash() throws IOException {
        OpenShards.open(data, OpenShards.id(0), new FakeEngine()).close(false);

        for (int i = 0; i < 3; i++) {
            dieIn(SHARD, false);
            assertThat(inspect().all()).isEmpty();
        }
    }

    @Test
    void searchesOfTheSameShapeCountAsOneCrash() throws IOException {
        OpenShards.open(data, OpenShards.id(0), new FakeEngine()).close(false);

        for (int i = 1; i <= 3; i++) {
            dieIn(SHARD, true, search("x".repeat(i))::writeTo);
            assertThat(inspect().all()).isEmpty();
        }
        dieIn(SHARD, true, ShardSearchRequest.newBuilder().setSize(1).build()::writeTo);
        assertThat(inspect().all()).hasSize(1);
    }

    @Test
    void requestsAreReportedAfterADeathWithoutReportButNotAfterAShutdown() throws IOException {
        Path file = data.resolve("calls");
        CallJournal journal = CallJournal.begin(file, data.resolve("report"));
        journal.enter(new CallJournal.Entry(SHARD), Phase.SEARCH, search("secret")::writeTo);
        CrashLoopDetector detector = new CrashLoopDetector(new ShardStore(data));
        journal = detector.inspect(file);
        assertThat(detector.uncleanShutdown()).hasValueSatisfying(shutdown -> {
            assertThat(shutdown.getCrashReport()).isEmpty();
            assertThat(shutdown.getCallsList()).singleElement().satisfies(call -> {
                assertThat(call.getPhase()).isEqualTo("SEARCH");
                assertThat(call.getRequest()).contains("title").doesNotContain("secret");
            });
        });
        assertThat(detector.crashes()).isZero();

        journal.enter(new CallJournal.Entry(SHARD), Phase.MERGE, CallJournal.Request.NONE);
        journal.shutDown();
        detector = new CrashLoopDetector(new ShardStore(data));
        detector.inspect(file);
        assertThat(detector.uncleanShutdown()).isEmpty();
    }

    private void dieIn(ShardKey shard, boolean crash) throws IOException {
        dieIn(shard, crash, CallJournal.Request.NONE);
    }

    private void dieIn(ShardKey shard, boolean crash, CallJournal.Request request) throws IOException {
        Path report = data.resolve("hs_err.log");
        Files.deleteIfExists(report);
        CallJournal journal = CallJournal.begin(data.resolve("calls"), report);
        journal.enter(new CallJournal.Entry(shard), Phase.SEARCH, request);
        if (crash) {
            Files.writeString(report, """
                #
                # A fatal error has been detected by the Java Runtime Environment:
                #
                Current thread (0x00007f8a1c0d3a40):  JavaThread "%s" daemon [_thread_in_native, id=4711, \
                stack(0x1,0x2)]
                """.formatted(Thread.currentThread().getName()));
        }
    }

    private CorruptionMarkers inspect() throws IOException {
        ShardStore store = new ShardStore(data);
        new CrashLoopDetector(store).inspect(data.resolve("calls"));
        return store.corruptionMarkers();
    }
}
