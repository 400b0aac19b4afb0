package io.diagon.datanode;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.diagon.datanode.lifecycle.shutdown.ShutdownReason;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.engine.ShardEngine;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.node.ShardWriteServiceGrpc;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.shard.NodeStatsRequest;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.write.Update;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A data node with the native engine. The tests call it like a coordinator. */
class DataNodeTest extends ReplicatedShardFixture {
    @BeforeEach
    void startMaster() throws IOException {
        startMaster(Map.of());
    }

    @Test
    void writesAreSearchableAfterRefresh() throws Exception {
        Copy node = startPrimary("a", "p");

        List<WriteResult> results = tryBulk(
                        node, RefreshPolicy.IMMEDIATE, 0, 30_000, index("1", "the old man"), index("2", "the sea"))
                .getResultsList();
        ShardResult found = query(node, "sea");

        assertThat(results).extracting(WriteResult::getOutcome).containsOnly(WriteResult.Outcome.CREATED);
        ShardSearchResponse hits = ShardSearchResponse.parseFrom(found.getResponse());
        assertThat(hits.getTopHits().getTotalHits()).isEqualTo(1);
        assertThat(source(node, found, hits))
                .isEqualTo(index("2", "the sea").getSource().toStringUtf8());
    }

    @Test
    void nodeRegistersWithItsAdvertisedPort() throws Exception {
        start("a");

        assertThat(master.await(state -> true).getNodes(0).getGrpcPort()).isEqualTo(FIRST_ADVERTISED_PORT);
    }

    @Test
    void getsAreRealTimeAndSearchesAreNot() throws Exception {
        Copy node = startPrimary("a", "p");

        bulk(node, index("1", "sea"));

        assertThat(get(node, "1").getFound()).isTrue();
        assertThat(get(node, "2").getFound()).isFalse();
        assertThat(total(node, "sea")).isZero();
        refresh(node);
        assertThat(total(node, "sea")).isOne();
    }

    @Test
    void updatesSeeEarlierOperationsOfTheSameRequest() throws Exception {
        Copy node = startPrimary("a", "p");

        List<WriteResult> results = bulk(
                        node,
                        index("1", "sea"),
                        update("1", "{\"pages\":1}"),
                        update("1", "{\"pages\":1}"),
                        update("9", "{\"pages\":1}"))
                .getResultsList();

        assertThat(results)
                .extracting(WriteResult::getOutcome)
                .containsExactly(
                        WriteResult.Outcome.CREATED,
                        WriteResult.Outcome.UPDATED,
                        WriteResult.Outcome.NOOP,
                        WriteResult.Outcome.FAILED);
        assertThat(ErrorCode.of(results.get(3).getFailure().getCode())).isEqualTo(ErrorCode.DOCUMENT_MISSING);
        assertThat(get(node, "1").getSource().toStringUtf8()).isEqualTo("{\"title\":\"sea\",\"pages\":1}");
        assertThat(get(node, "1").getVersion()).isEqualTo(2);
    }

    private void wrapEngines(UnaryOperator<ShardEngine> wrap) {
        EngineProvider plain = engines;
        engines = Reflection.newProxy(EngineProvider.class, (_, method, arguments) -> {
            Object result = method.invoke(plain, arguments);
            return result instanceof ShardEngine engine ? wrap.apply(engine) : result;
        });
    }

    @Test
    void aBulkLogsLargeDefinitionsBeforeItGoesOn() throws Exception {
        List<Long> loggedBeforeWrites = new CopyOnWriteArrayList<>();
        AtomicReference<Copy> node = new AtomicReference<>();
        wrapEngines(engine -> withLargeDefinitions(engine, () -> loggedBeforeWrites.add(loggedOperations(node.get()))));
        node.set(startPrimary("a", "p"));
        bulk(node.get(), index("0", "sea"));

        List<WriteResult> results = bulk(
                        node.get(), index("1", "sea"), update("0", "{\"pages\":1}"), update("9", "{}"), delete("1"))
                .getResultsList();

        assertThat(results)
                .extracting(WriteResult::getOutcome)
                .containsExactly(
                        WriteResult.Outcome.CREATED,
                        WriteResult.Outcome.UPDATED,
                        WriteResult.Outcome.FAILED,
                        WriteResult.Outcome.DELETED);
        assertThat(loggedBeforeWrites.getLast()).isEqualTo(2);
        assertThat(get(node.get(), "0").getVersion()).isEqualTo(2);
    }

    private static ShardEngine withLargeDefinitions(ShardEngine engine, Runnable beforeWrite) {
        return Reflection.newProxy(ShardEngine.class, (_, method, arguments) -> {
            if (!method.getName().equals("write")) {
                return method.invoke(engine, arguments);
            }
            beforeWrite.run();
            WriteBatchResult.Builder result = engine.write((WriteBatch) arguments[0]).toBuilder();
            result.getResultsBuilderList().forEach(one -> one.setDefinition(ByteString.copyFrom(new byte[5 << 20])));
            return result.build();
        });
    }

    private static long loggedOperations(Copy node) {
        return ShardAdminServiceGrpc.newBlockingStub(node.channel())
                .stats(NodeStatsRequest.newBuilder().setRecent(true).build())
                .getShards(0)
                .getTranslogOperations();
    }

    /** As the engine does after a large definition. */
    private static ShardEngine returningAfterOneOperation(ShardEngine engine) {
        ShardEngine large = withLargeDefinitions(engine, () -> {});
        return Reflection.newProxy(
                ShardEngine.class,
                (_, method, arguments) -> method.getName().equals("write") && arguments[0] instanceof WriteBatch batch
                        ? large.write(batch.toBuilder()
                                .clearOperations()
                                .addOperations(batch.getOperations(0))
                                .build())
                        : method.invoke(engine, arguments));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgedWritesSurviveACrash(boolean replaysInParts) throws Exception {
        Copy node = startPrimary("a", "p");
        bulk(node, index("1", "old"), index("2", "sea"));
        bulk(node, index("1", "new"), delete("2"));
        copy(temporary.resolve("a"), temporary.resolve("b"));
        node.node().close();
        wrapEngines(engine -> replaysInParts ? returningAfterOneOperation(engine) : engine);

        Copy restarted = start("b");
        master.reopen(restarted.id(), "p");
        master.awaitStarted("p");

        assertThat(get(restarted, "1").getSource().toStringUtf8()).isEqualTo("{\"title\":\"new\"}");
        assertThat(get(restarted, "1").getVersion()).isEqualTo(2);
        assertThat(get(restarted, "2").getFound()).isFalse();
        assertThat(total(restarted, "new")).isOne();
    }

    @Test
    void restartWithoutMasterServesSearchesButNoWritesOrGets() throws Exception {
        Copy node = startPrimary("a", "p");
        bulk(node, index("1", "sea"));
        node.node().close();
        stopMaster();

        Copy restarted = startUnregistered("a", Duration.ZERO, Duration.ZERO, () -> ShutdownReason.RESTART);

        assertThat(ErrorCode.of(tryGet(restarted, "1").getFailure().getCode())).isEqualTo(ErrorCode.SHARD_NOT_FOUND);
        assertThat(total(restarted, "sea")).isOne();
        ShardBulkResult refused = tryBulk(restarted, index("2", "sea"));
        assertThat(ErrorCode.of(refused.getFailure().getCode())).isEqualTo(ErrorCode.SHARD_NOT_FOUND);
        assertThat(refused.getMaybeApplied()).isFalse();
    }

    /** A master without checks, such as an older one, could store an analyzer that does not exist. */
    @Test
    void indexThatDoesNotOpenIsReportedAndCanBeDeleted() throws Exception {
        master.change(state -> state.getIndicesBuilder(0)
                .getMappingBuilder()
                .addProperties(FieldMapping.newBuilder()
                        .setName("broken")
                        .setType(FieldType.TEXT)
                        .setAnalyzer("nowhere")));
        master.assign(start("a").id(), "p", true);

        assertThat(master.awaitFailure("p")).contains("analyzer [nowhere] has not been configured in mappings");
        deleteIndexAndAwaitItsFiles();
    }

    @Test
    void filesOfADeletedIndexAreDeleted() throws Exception {
        bulk(startPrimary("a", "p"), index("1", "sea"));

        deleteIndexAndAwaitItsFiles();
    }

    private void deleteIndexAndAwaitItsFiles() {
        master.change(state -> state.clearIndices().clearRouting());
        Path files = temporary.resolve("a/indices").resolve(FakeMaster.UUID);
        long end = System.nanoTime() + 20_000_000_000L;
        while (Files.exists(files) && System.nanoTime() < end) {
            Thread.onSpinWait();
        }
        assertThat(files).doesNotExist();
    }

    @Test
    void writeToAMissingShardFails() throws Exception {
        NodeBulkResponse response = ShardWriteServiceGrpc.newBlockingStub(
                        start("a").channel())
                .bulk(NodeBulkRequest.newBuilder()
                        .addShards(ShardBulk.newBuilder()
                                .setShard(SHARD.toBuilder().setNumber(7))
                                .addOperations(index("1", "x")))
                        .build());

        assertThat(ErrorCode.of(response.getShards(0).getFailure().getCode())).isEqualTo(ErrorCode.SHARD_NOT_FOUND);
    }

    private static ShardResult query(Copy node, String word) {
        ShardSearchRequest request = ShardSearchRequest.newBuilder()
                .setQuery(Query.newBuilder()
                        .setMatch(MatchQuery.newBuilder()
                                .setField("title")
                                .setQuery(Value.newBuilder().setStringValue(word))))
                .setSize(10)
                .setTrackTotalHitsUpTo(-1)
                .build();
        return ShardSearchServiceGrpc.newBlockingStub(node.channel())
                .query(NodeQueryRequest.newBuilder()
                        .addTargets(ShardTarget.newBuilder().setShard(SHARD))
                        .setShardSearchRequest(request.toByteString())
                        .setRequestCache(false)
                        .build())
                .getResults(0);
    }

    private static long total(Copy node, String word) throws IOException {
        ShardResult result = query(node, word);
        assertThat(result.getFailure().getReason()).isEmpty();
        return ShardSearchResponse.parseFrom(result.getResponse()).getTopHits().getTotalHits();
    }

    private static String source(Copy node, ShardResult found, ShardSearchResponse hits) throws IOException {
        ByteString fetched = ShardSearchServiceGrpc.newBlockingStub(node.channel())
                .fetch(NodeFetchRequest.newBuilder()
                        .addShards(NodeFetchRequest.ShardFetch.newBuilder()
                                .setTarget(ShardTarget.newBuilder().setShard(SHARD))
                                .setReaderGeneration(found.getReaderGeneration())
                                .addAllDocs(hits.getTopHits().getDocsList()))
                        .setFetchSpec(
                                FetchSpec.newBuilder().setSource(true).build().toByteString())
                        .build())
                .getResults(0)
                .getResponse();
        return ShardFetchResponse.parseFrom(fetched).getDocuments(0).getSource().toStringUtf8();
    }

    private static WriteOperation update(String id, String partial) {
        return WriteOperation.newBuilder()
                .setType(WriteOperation.Type.UPDATE)
                .setId(id)
                .setUpdate(Update.newBuilder().setPartialDocument(ByteString.copyFromUtf8(partial)))
                .build();
    }

    /** Copies the files that a crash would leave, except temporary files that the node is about to rename. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path :
                    tree.filter(path -> !path.toString().endsWith(".tmp")).toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }
}
