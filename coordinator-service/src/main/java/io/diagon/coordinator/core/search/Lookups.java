package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchHits;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.settings.IndexSettings;
import java.lang.ref.Reference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents that a query names or searches for, with the rights of its user.
 *
 * @param searchedIndices those of the request
 */
record Lookups(
        Searches searches, DocumentReader reader, Access access, RequestMemory memory, List<String> searchedIndices)
        implements IndexedDocuments {
    /** As in OpenSearch. */
    private static final int MAX_DOCUMENTS = 1024;

    /** A search parses its query on the thread of the search around it. */
    private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();

    private static final int MAX_DEPTH = 5;

    @Override
    public @Nullable ByteString read(Reference wanted) {
        GetResponse.Document found = get(wanted);
        return found.getFound() ? found.getSource() : null;
    }

    @Override
    public Stored readStored(Reference wanted) {
        GetResponse.Document found = get(wanted);
        return new Stored(found.getSource(), found.getStoredFields());
    }

    private GetResponse.Document get(Reference wanted) {
        EventLoops.requireOtherThread();
        GetRequest.Document.Builder document =
                GetRequest.Document.newBuilder().setId(wanted.id()).setSource(true);
        if (wanted.version() != null) {
            document.setVersion(wanted.version());
        }
        return reader.start(
                        new DocumentReader.GetItem(wanted.index(), wanted.routing(), document.build()),
                        DocumentReader.ReadOptions.of(access.to(Action.GET), true, false, wanted.preference()),
                        memory)
                .finish()
                .orThrow();
    }

    @Override
    public List<ByteString> search(String indices, Json query) {
        EventLoops.requireOtherThread();
        int depth = DEPTH.orElse(0) + 1;
        if (depth > MAX_DEPTH) {
            throw query.invalid("lookups are nested deeper than [" + MAX_DEPTH + "] levels");
        }
        SearchHits found = ScopedValue.where(DEPTH, depth)
                .call(() -> searches.search(
                                Caller.ofTask(access.to(Action.SEARCH), memory),
                                indices,
                                (body, context) -> {
                                    body.clearTimeoutMillis(); // a query needs all of its terms
                                    SearchBodyParser.parseQuery(query, body, context);
                                    body.getShardBuilder()
                                            .setSize(IndexResolver.resolve(
                                                            context.state(),
                                                            indices,
                                                            SearchOptions.ALL_SHARDS
                                                                    .indices()
                                                                    .lenientIf(true))
                                                    .stream()
                                                    .mapToInt(index -> IndexSettings.MAX_RESULT_WINDOW.in(
                                                            index.index().getSettingsMap()))
                                                    .reduce(MAX_DOCUMENTS, Math::min));
                                },
                                SearchOptions.ALL_SHARDS.withPipeline(PipelineChoice.NONE))
                        .hits());
        if (found.total() > found.hits().size()) {
            throw SearchException.invalid("Terms lookup subquery total hits [" + found.total()
                    + "] exceed fetch limit [" + found.hits().size() + "]; filter may be incomplete.");
        }
        return found.hits().stream().map(hit -> hit.document().getSource()).toList();
    }
}
