package io.diagon.coordinator.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.IndexTemplates;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.core.tasks.TaskRegistry;
import io.diagon.date.DateFormat;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.AliasMetadata;
import io.diagon.protocol.cluster.ClusterStateMessage;
import io.diagon.protocol.cluster.IndexDefinition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which searches stay in the front. */
class FrontScopeTest {
    private static final String LONG_EXPANSION = "{'simple_query_string': {'query': '" + "a* ".repeat(3000)
            + "', 'fields': ['" + "f".repeat(10_000) + "']}}";

    private final RequestMemory requests = new RequestBreaker(() -> Long.MAX_VALUE).open();
    private long workNanos;
    private final FrontBudget budget = new FrontBudget(32 << 20, () -> ClusterState.UNKNOWN, () -> workNanos);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'query': {'bool': {'must': {'match': {'a': 'b'}}, 'filter': {'range': {'n': {'gt': 1}}}}}}",
                "{'query': {'query_string': {'query': 'a:b OR c*'}}, 'sort': 'n', 'highlight': {'fields': {'*': {}}}}",
                "{'query': {'knn': {'v': {'vector': [1, 2], 'k': 3}}}}",
                "{'query': {'more_like_this': {'like': 'a'}}, 'aggs': {'r': {'rare_terms': {'field': 'a'}}}}",
                "{'query': {'intervals': {'a': {'match': {'query': 'b c'}}}}}",
                "{'query': {'span_or': {'clauses': [{'span_term': {'a': 'b'}}]}}}",
                "{'aggs': {'g': {'geotile_grid': {'field': 'p'}, 'aggs': {'c': {'geo_centroid': {'field': 'p'}}}}}}",
                "{'aggs': {'t': {'terms': {'field': 'a'}, 'aggs': {'m': {'avg': {'field': 'n'}}}}}}"
            })
    void aCommonSearchStays(String body) {
        assertThat(moves(() -> parse(body))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'query': {'bool': {'must': {'wrapper': {'query': 'eyJtYXRjaF9hbGwiOnt9fQ=='}}}}}",
                "{'query': {'percolate': {'field': 'a', 'document': {}}}}",
                "{'aggs': {'m': {'matrix_stats': {'fields': ['a', 'b']}}}}"
            })
    void aTypeThatIsNotListedMoves(String body) {
        assertThat(moves(() -> parse(body))).isTrue();
    }

    @Test
    void aScriptOfTheReduceMovesBeforeTheShardsAreAsked() {
        String terms = "{'significant_terms': {'field': 'a', 'script_heuristic': {'script': '1'}}}";
        assertThat(moves(() -> parse("{'aggs': {'s': " + terms + "}}"))).isTrue();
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
    void manySmallTreesMove() {
        ByteString tree = ByteString.copyFromUtf8("[" + "1,".repeat(100) + "1]");
        assertThat(moves(() -> IntStream.range(0, 1000).forEach(_ -> Json.parse(tree))))
                .isTrue();
    }

    @Test
    void workThatSpendsFarTooLittleMoves() {
        assertThat(moves(() -> IntStream.range(0, 1000).forEach(_ -> {
                    workNanos += 5_000_000;
                    RequestScope.current().spend(1);
                })))
                .isTrue();
    }

    @Test
    void manyDatesInManyFormatsMove() {
        DateFormat format = DateFormat.of("H||".repeat(300) + "epoch_millis");
        assertThat(moves(() -> IntStream.range(0, 2000).forEach(_ -> format.parse("1", ZoneOffset.UTC, false))))
                .isTrue();
    }

    @Test
    void manyDatesInALongFormatMove() {
        DateFormat format = DateFormat.of("yyyy-".repeat(200));
        assertThat(moves(() -> IntStream.range(0, 10_000).forEach(_ -> format.format(0, ZoneOffset.UTC))))
                .isTrue();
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
    void readingALargeDefinitionAgainAndAgainMoves() {
        String large = "x".repeat(20_000);
        Map<String, String> settings = Map.of(IndexSettings.DEFAULT_SEARCH_PIPELINE.name(), large);
        FieldMapping field = FieldMapping.newBuilder()
                .setName("a")
                .setType(FieldType.DATE)
                .setFormat(large)
                .build();
        IndexMapping mapping = IndexMapping.newBuilder().addProperties(field).build();
        ClusterState state = withLogs(IndexMapping.getDefaultInstance());
        List<Runnable> reads = List.of(
                () -> IndexSettings.DEFAULT_SEARCH_PIPELINE.in(settings),
                () -> new FieldCatalog(() -> List.of(mapping)).type("a"),
                () -> state.members("logs"));

        assertThat(reads).noneMatch(this::moves);
        for (Runnable read : reads) {
            assertThat(moves(() -> Collections.nCopies(1000, read).forEach(Runnable::run)))
                    .isTrue();
        }
    }

    @Test
    void aLongTextInADefinitionMoves() {
        assertThat(moves(() -> Json.parse(ByteString.copyFromUtf8('"' + "a".repeat(70_000) + '"'))))
                .isTrue();
    }

    @Test
    void anIntricateFilterOfAnAliasMoves() {
        ByteString filter = ByteString.copyFromUtf8("[" + "\"a\",".repeat(2000) + "1]");
        IndexMetadata index = IndexMetadata.newBuilder()
                .putAliases("a", AliasMetadata.newBuilder().setFilter(filter).build())
                .build();
        assertThat(moves(() -> new ResolvedIndex(index, Set.of("a")).aliasFilters()))
                .isTrue();
    }

    @Test
    void aSearchOfManyIndicesWithManyFieldsStays() {
        IndexMapping.Builder mapping = IndexMapping.newBuilder();
        IntStream.range(0, 1000)
                .forEach(i -> mapping.addPropertiesBuilder().setName("f" + i).setType(FieldType.DATE));
        ClusterState state = withLogs(mapping.build());
        Runnable search = () -> {
            var indices = IndexResolver.resolve(state, "logs*", new IndexOptions(true, true, true, false, false));
            indices.forEach(ResolvedIndex::aliasFilters);
            FieldCatalog fields = new FieldCatalog(() ->
                    indices.stream().map(each -> each.index().getMapping()).toList());
            IntStream.range(950, 1000).forEach(i -> fields.type("f" + i));
        };
        assertThat(moves(search)).isFalse();
    }

    private static ClusterState withLogs(IndexMapping mapping) {
        return ClusterState.UNKNOWN.withIndices(IntStream.range(1000, 1300)
                .mapToObj(i -> IndexMetadata.newBuilder()
                        .setName("logs-" + i)
                        .setUuid("uuid-" + i)
                        .setMapping(mapping)
                        .putAliases("logs", AliasMetadata.getDefaultInstance())
                        .build())
                .toList());
    }

    @Test
    void manySmallRequestsMove() {
        Runnable small = () -> RequestScope.current().spend(4 << 20);
        assertThat(Stream.generate(() -> moves(small)).limit(9)).endsWith(false, true);
        requests.close();
        assertThat(budget.movable().used()).isZero();
    }

    @Test
    void aFloodOfOneUserLeavesRoomForOthers() {
        assertThat(Stream.generate(() -> scopeOf("greedy", 0).tryEnter(Placement.SMALL))
                        .limit(410))
                .endsWith(true, false);
        assertThat(scopeOf("other", 0).tryEnter(Placement.SMALL)).isTrue();
    }

    @Test
    void aRequestThatHasAllocatedMuchMovesWhenTheBudgetIsShort() {
        Runnable allocates = () -> ((FrontScope) RequestScope.current()).hold(100 << 20);
        assertThat(scopeOf("other", 0).tryEnter(Placement.SMALL)).isTrue();
        assertThat(Stream.generate(() -> moves(allocates)).limit(4)).endsWith(false, true);
    }

    @Test
    void statisticsWaitForRoomUntilTheirClientGoes() {
        for (int i = 0; i < 6; i++) {
            scopeOf("greedy", 0).awaitEntry(Placement.STATISTICS);
        }
        FrontScope seventh = scopeOf("greedy", 0);
        seventh.abandon();

        assertThatThrownBy(() -> seventh.awaitEntry(Placement.STATISTICS)).hasMessageContaining("closed");
        scopeOf("other", 0).awaitEntry(Placement.STATISTICS);
    }

    @Test
    void aWaitForTheClusterStateEndsAtTheDeadlineUnlessThatIsExtended() {
        FrontScope late = scopeOf("user", 11);
        try (var watcher = new ClusterStateWatcher((_, _) -> Optional.empty(), Duration.ZERO, false)) {
            assertThatThrownBy(() -> late.run(() -> watcher.await(_ -> false, Duration.ofMinutes(1))))
                    .hasMessageContaining("time limit");
            late.extendDeadline();
            late.checkWait();
        }
    }

    @Test
    void aTaskTakesThePlaceOfItsRequest() {
        TaskRegistry tasks = new TaskRegistry("node", 0, new Ledger());
        FrontScope scope = scopeOf("user", 0);
        scope.describe(new TaskRegistry.Request("search", () -> "", null));
        assertThat(scope.task(tasks)).isPresent();

        scope.run(() -> tasks.register("search", () -> "", scope.memory(), null));

        assertThat(scope.task(tasks)).isEmpty();
        assertThat(tasks.all()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {FrontBudget.OF_REQUEST / 4, 2 * FrontBudget.OF_REQUEST})
    void fewRequestsThatCannotMoveDoLongWork(long steps) {
        assertThatThrownBy(() -> IntStream.range(0, 20).forEach(_ -> {
                    FrontScope scope = scopeOf("busy", 0);
                    scope.awaitEntry(Placement.STATUS);
                    scope.beforeChange();
                    CompletableFuture.runAsync(() -> scope.spend(steps), Thread::startVirtualThread)
                            .join();
                }))
                .hasMessageContaining("too many long requests");
        scopeOf("other", 0).awaitEntry(Placement.STATUS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void administrationMovesIfTheStateHasGrownMuch(int addedBytes) {
        ClusterState grown = ClusterState.of(ClusterStateMessage.newBuilder()
                .setVersion(2)
                .addIndices(IndexMetadata.newBuilder()
                        .setName("a")
                        .setUuid("a")
                        .setMapping(IndexMapping.newBuilder().setMeta(ByteString.copyFrom(new byte[addedBytes]))))
                .build());
        try (var watcher = new ClusterStateWatcher((_, _) -> Optional.of(grown), Duration.ZERO, false)) {
            assertThat(moves(() -> {
                        ((FrontScope) RequestScope.current()).spendOnAdministration(0);
                        watcher.refresh();
                    }))
                    .isEqualTo(addedBytes > 0);
            assertThat(watcher.current().version()).isEqualTo(2);
        }
    }

    private FrontScope scopeOf(String user, int minutesAgo) {
        return new FrontScope(
                System.nanoTime() - Duration.ofMinutes(minutesAgo).toNanos(),
                requests.breaker().open(user),
                budget);
    }

    private static void parse(String body) {
        SearchBodyParser.parse(
                Json.parse(ByteString.copyFromUtf8(body.replace('\'', '"'))),
                SearchBodyParser.defaults(0),
                new QueryContext(new FieldCatalog(List::of), 0));
    }

    @Test
    void aRequestThatCannotMovePaysForOneRoundOfResponses() {
        RequestMemory memory = new RequestBreaker(() -> 10 << 20).open();
        FrontScope scope = new FrontScope(System.nanoTime(), memory, budget);
        scope.awaitEntry(Placement.STATUS);
        IndexMapping response = IndexMapping.newBuilder()
                .setMeta(ByteString.copyFrom(new byte[1 << 20]))
                .build();

        for (int round = 0; round < 3; round++) {
            scope.checkWait();
            scope.onResponse(response);
        }

        assertThatThrownBy(() -> scope.onResponse(response)).hasMessageContaining("Data too large");
    }

    @Test
    void theFailuresOfManyItemsBecomeShort() {
        FrontScope scope = scopeOf("user", 0);
        Failure failure = SearchException.invalid("x".repeat(4000)).toFailure();

        assertThat(scope.keep(failure)).isEqualTo(failure);
        assertThat(Stream.generate(() -> scope.keep(failure))
                        .limit(1000)
                        .mapToInt(Failure::getSerializedSize)
                        .sum())
                .isLessThan(1 << 20);
    }

    @Test
    void aTemplateThatRepeatsALargeObjectMoves() {
        FieldMapping.Builder object = FieldMapping.newBuilder().setName("o").setType(FieldType.OBJECT);
        IndexDefinition.Builder template = IndexDefinition.newBuilder();
        template.getMappingBuilder().addAllProperties(Collections.nCopies(1000, object.build()));
        IntStream.range(0, 1000).forEach(i -> object.addPropertiesBuilder().setName("f" + i));
        template.getMappingBuilder().setProperties(0, object);

        assertThat(moves(() -> IndexTemplates.merge(List.of(template.build())))).isTrue();
    }

    @Test
    void manyCronExpressionsMove() {
        Json never = Json.of("0 0 31 2 *").under("expression").under("cron");
        Runnable evaluate = () -> Schedule.parse(never).next(0);

        assertThat(moves(evaluate)).isFalse();
        assertThat(moves(() -> Collections.nCopies(100, evaluate).forEach(Runnable::run)))
                .isTrue();
        assertThatThrownBy(() -> Schedule.parse(Json.of("0 0 " + "31,".repeat(1000) + "31 2 *")
                        .under("expression")
                        .under("cron")))
                .hasMessageContaining("the expression has more than");
    }

    private boolean moves(Runnable work) {
        FrontScope scope = new FrontScope(0, requests, budget);
        if (!scope.tryEnter(Placement.SMALL)) {
            return true;
        }
        try {
            scope.run(work);
        } catch (SearchException failure) {
            assertThat(failure).hasMessageContaining("starts again in a worker");
        }
        return scope.moves();
    }
}
