package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which searches stay in the front. */
class FrontScopeTest {
    private static final String LONG_EXPANSION = "{'simple_query_string': {'query': '" + "a* ".repeat(3000)
            + "', 'fields': ['" + "f".repeat(10_000) + "']}}";

    private final RequestMemory requests = new RequestBreaker(() -> Long.MAX_VALUE).open();
    private final FairShare budgets = new FairShare(() -> 32 << 20);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'query': {'bool': {'must': {'match': {'a': 'b'}}, 'filter': {'range': {'n': {'gt': 1}}}}}}",
                "{'query': {'query_string': {'query': 'a:b OR c*'}}, 'sort': 'n', 'highlight': {'fields': {'*': {}}}}",
                "{'query': {'knn': {'v': {'vector': [1, 2], 'k': 3}}}}",
                "{'aggs': {'t': {'terms': {'field': 'a'}, 'aggs': {'m': {'avg': {'field': 'n'}}}}}}"
            })
    void aCommonSearchStays(String body) {
        assertThat(moves(() -> parse(body))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'query': {'bool': {'must': {'wrapper': {'query': 'eyJtYXRjaF9hbGwiOnt9fQ=='}}}}}",
                "{'query': {'more_like_this': {'like': 'a'}}}",
                "{'aggs': {'m': {'matrix_stats': {'fields': ['a', 'b']}}}}"
            })
    void aTypeThatIsNotListedMoves(String body) {
        assertThat(moves(() -> parse(body))).isTrue();
    }

    @Test
    void aQueryThatExpandsMoves() {
        assertThat(moves(() -> parse("{'query': " + LONG_EXPANSION + "}"))).isTrue();
    }

    @Test
    void aStoredQueryThatExpandsIsRefused() {
        assertThatThrownBy(() -> parse("{'query': " + LONG_EXPANSION + "}")).hasMessageContaining("expands to more");
    }

    @Test
    void aLargeTreeMoves() {
        assertThat(moves(() -> Json.parse(ByteString.copyFromUtf8("[" + "1,".repeat(100_000) + "1]"))))
                .isTrue();
    }

    @Test
    void slowOrManyPatternsMove() {
        assertThat(moves(() -> Wildcards.matches("*" + "a".repeat(5000) + "b", "a".repeat(10_000))))
                .isTrue();
        assertThat(moves(() -> Wildcards.matchesAny(Collections.nCopies(1_000_000, "a*"), "b")))
                .isTrue();
        assertThat(moves(() -> Wildcards.matchesAny(Collections.nCopies(50_000, "logs-*x"), "logs-2026")))
                .isFalse();
    }

    @Test
    void manySmallRequestsMove() {
        Runnable small = () -> RequestScope.current().spend(4 << 20);
        assertThat(Stream.generate(() -> moves(small)).limit(9)).endsWith(false, true);
        requests.close();
        assertThat(budgets.used()).isZero();
    }

    private static void parse(String body) {
        SearchBodyParser.parse(
                Json.parse(ByteString.copyFromUtf8(body.replace('\'', '"'))),
                SearchBodyParser.defaults(0),
                new QueryContext(new FieldCatalog(List::of), 0));
    }

    private boolean moves(Runnable work) {

        FrontScope scope = new FrontScope(0, requests, budgets);
        scope.limitToSmallWork(true);
        try {
            scope.run(work);
        } catch (SearchException failure) {
            assertThat(failure).hasMessageContaining("starts again in a worker");
        }
        return scope.moves();
    }
}
