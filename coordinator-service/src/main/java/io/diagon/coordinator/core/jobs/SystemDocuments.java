package io.diagon.coordinator.core.jobs;

import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.search.Searches;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.fanout.SearchPhaseException;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Reads and writes the documents of system indices, with all permissions. All methods block. Thread-safe. */
public final class SystemDocuments {
    /** An alert waits this long for an index without a primary. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final IndexCommands commands;
    private final BulkExecutor writes;
    private final DocumentReader reader;
    private final Searches searches;
    private final RequestBreaker breaker;

    public SystemDocuments(
            IndexCommands commands,
            BulkExecutor writes,
            DocumentReader reader,
            Searches searches,
            RequestBreaker breaker) {
        this.commands = commands;
        this.writes = writes;
        this.reader = reader;
        this.searches = searches;
        this.breaker = breaker;
    }

    /** Reads from the primary, because a replica may lack the last write. */
    public GetResponse.Document get(SystemIndex index, String id) {
        if (!index.existsIn(commands.state())) {
            return GetResponse.Document.getDefaultInstance();
        }
        try (RequestMemory memory = breaker.open()) {
            return reader.read(
                            List.of(DocumentReader.GetItem.of(index.indexName(), "", id, true)),
                            DocumentReader.ReadOptions.of(Access.UNRESTRICTED, true, false, "_primary"),
                            memory)
                    .getFirst()
                    .orThrow();
        }
    }

    /** The hits of a search; none if the index is missing. */
    public List<FetchedDocument> search(SystemIndex index, Json body) {
        return index.existsIn(commands.state())
                ? search(
                        index,
                        body,
                        response -> response.hits().hits().stream()
                                .map(SearchHits.SearchHit::document)
                                .toList())
                : List.of();
    }

    /** The number of matches of a query; 0 if the index is missing. */
    public long count(SystemIndex index, Json query) {
        Json body = query.under("query").with("size", Json.of(0)).with("track_total_hits", Json.of(true));
        return index.existsIn(commands.state())
                ? search(index, body, response -> response.hits().total())
                : 0;
    }

    /** The sum of a field in the matches of a query; 0 if the index is missing. */
    public long sum(SystemIndex index, Json query, String field) {
        Json body = Json.of(field)
                .under("field")
                .under("sum")
                .under("sum")
                .under("aggs")
                .with("query", query)
                .with("size", Json.of(0));
        return index.existsIn(commands.state())
                ? search(index, body, response ->
                        (long) response.aggregations().getFirst().getStats().getSum())
                : 0;
    }

    private <T> T search(SystemIndex index, Json body, Function<SearchResponse, T> read) {
        try (RequestMemory memory = breaker.open()) {
            return read.apply(searches.search(
                    Caller.ofTask(Access.UNRESTRICTED, memory),
                    index.indexName(),
                    (search, context) -> SearchBodyParser.parse(body, search, context),
                    SearchOptions.DEFAULT.withPipeline(PipelineChoice.NONE)));
        } catch (SearchPhaseException failed) {
            throw failed.ofFirstShard();
        }
    }

    /** The results are in the order of the operations, and may be failures. */
    public List<WriteResult> write(SystemIndex index, List<WriteOperation> operations, RefreshPolicy refresh) {
        create(index);
        List<BulkExecutor.BulkItem> items = operations.stream()
                .map(operation -> new BulkExecutor.BulkItem(index.indexName(), operation, false, null, null))
                .toList();
        return writes.writeOwn(items, refresh, TIMEOUT);
    }

    /** Writes one document, and fails if that does. */
    public WriteResult write(SystemIndex index, WriteOperation.Builder operation, RefreshPolicy refresh) {
        WriteResult result = write(index, List.of(operation.build()), refresh).getFirst();
        if (result.hasFailure()) {
            throw new SearchException(result.getFailure());
        }
        return result;
    }

    /** Does nothing if the index exists. It has no owner, because it serves all users. */
    public void create(SystemIndex index) {
        if (index.existsIn(commands.state())) {
            return;
        }
        try {
            CurrentUser.run(FairShare.NO_USER, () -> commands.create(index.definition(), 1, TIMEOUT, TIMEOUT));
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.RESOURCE_ALREADY_EXISTS || !commands.await(index::existsIn, TIMEOUT)) {
                throw failure;
            }
        }
    }
}
