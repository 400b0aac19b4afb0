package io.diagon.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteOrigin;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At the feature level 1, the engine accepts and indexes only the values that version 1.0 replays. */
class FeatureLevelTest {
    private static final String CONFIG = """
            mapping {
              properties {name: 'ip' type: IP}
              properties {name: 'default' type: IP null_value {string_value: 'fe80::1%eth0'}}
              properties {name: 'network' type: IP_RANGE}
              properties {name: 'range' type: LONG_RANGE coerce: false}
              properties {name: 'near' type: LONG_RANGE}
              properties {name: 'column' type: KEYWORD index: false}
              properties {name: 'query' type: PERCOLATOR}
              properties {name: 'o' type: NESTED
                          properties {name: 'kind' type: CONSTANT_KEYWORD null_value {string_value: 'a'}}}}""";

    private ShardEngine engine;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        engine = NativeShardEngine.open(directory, TextFormat.parse(CONFIG, ShardConfig.class));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'ip': ['::1', 'fe80::1%eth0']}", "{'default': null}", "{'network': {'gte': '::1%2'}}"})
    void aZoneNeedsTheFinishedUpgrade(String source) {
        assertThat(failure(1, document(source))).contains("finish the upgrade first");
        assertThat(failure(2, document(source))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "term {field: 'ip' value {string_value: '::1%2'}}",
                "fuzzy {field: 'column' value {string_value: 'a'}}"
            })
    void soDoesAStoredQueryThatTheOldVersionCannotRun(String query) throws IOException {
        WriteOperation.Builder stored = document("{'query': {}}");
        stored.addPercolatorQueriesBuilder()
                .setField("query")
                .setQuery(TextFormat.parse(query, Query.class).toByteString());
        assertThat(failure(1, stored)).isNotEmpty();
        assertThat(failure(2, stored)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void nestedObjectsGetTheirConstantsAfterTheUpgrade(int level) throws IOException {
        assertThat(failure(level, document("{'o': {}}"))).isEmpty();
        assertThat(matches("nested {path: 'o' query {term {field: 'o.kind' value {string_value: 'a'}}}}"))
                .isEqualTo(level == 2);
    }

    @Test
    void aReplayKeepsABoundThatOnlyTheOldVersionAccepts() throws IOException {
        WriteOperation.Builder quoted = document("{'range': {'gte': '7'}, 'near': {'gt': 1.5, 'lt': 2.5}}");
        engine.write(WriteBatch.newBuilder()
                .addOperations(quoted)
                .setOrigin(WriteOrigin.HISTORY)
                .setFeatureLevel(2)
                .build());
        assertThat(matches("term {field: 'range' value {long_value: 8}}")).isTrue();
        assertThat(matches("term {field: 'near' value {long_value: 2}}")).isTrue();
        assertThat(failure(1, quoted)).isEmpty();
        assertThat(failure(2, quoted)).contains("passed as String");
    }

    private static WriteOperation.Builder document(String source) {
        return WriteOperation.newBuilder()
                .setId("id")
                .setVersion(1)
                .setPrimaryTerm(1)
                .setSource(ByteString.copyFromUtf8(source.replace('\'', '"')));
    }

    /** Writes as a bulk does. A document that fails in its preparation is parsed again, like a single one. */
    private String failure(int level, WriteOperation.Builder operation) {
        WriteBatch.Builder batch = WriteBatch.newBuilder()
                .addOperations(operation)
                .setPrimaryTerm(1)
                .setFeatureLevel(level);
        try (PreparedBatch prepared = engine.prepare(batch.build())) {
            batch.setPrepared(prepared.handle()).getOperationsBuilder(0).setPrepared(1);
            return engine.write(batch.build()).getResults(0).getFailure().toString();
        }
    }

    private boolean matches(String query) throws IOException {
        engine.refresh();
        ByteString request = TextFormat.parse("size: 1 query {" + query + "}", ShardSearchRequest.class)
                .toByteString();
        try (EngineSearcher searcher = engine.acquireSearcher()) {
            return ShardSearchResponse.parseFrom(searcher.search(request, 0, 0, new Cancellation()))
                            .getTopHits()
                            .getDocsCount()
                    > 0;
        }
    }
}
