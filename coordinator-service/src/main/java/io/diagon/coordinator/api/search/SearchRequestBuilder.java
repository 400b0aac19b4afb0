package io.diagon.coordinator.api.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.BlockingRequiredException;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.search.DocumentReader;
import io.diagon.coordinator.core.search.ExpensiveQueries;
import io.diagon.coordinator.core.search.SearchRequest;
import io.diagon.coordinator.core.search.SearchSteps;
import io.diagon.coordinator.core.search.pipeline.SearchPipelines;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.VectorContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Builds search requests from parameters and bodies. */
@Component
public final class SearchRequestBuilder {
    private final Supplier<ClusterState> state;
    private final DocumentReader reader;
    private final SearchPipelines pipelines;
    private final Embeddings embeddings;

    /** @param reader reads the documents that queries name */
    SearchRequestBuilder(
            ClusterStateWatcher watcher, DocumentReader reader, SearchPipelines pipelines, Embeddings embeddings) {
        this.embeddings = embeddings;
        this.state = watcher::current;
        this.pipelines = pipelines;
        this.reader = reader;
    }

    public SearchRequest build(
            Access access, SearchParameters parameters, @Nullable Json body, long nanoTime, RequestMemory memory) {
        ClusterState whole = state.get();
        access.checkExpression(whole, parameters.indices());
        ClusterState now = access.view(whole);
        long nowMillis = System.currentTimeMillis();
        boolean pit = body != null && body.members().containsKey("pit");
        if (pit && parameters.namesIndices()) {
            throw new SearchException(
                    ErrorCode.ACTION_REQUEST_VALIDATION,
                    "Validation Failed: 1: [indices] cannot be used with point in time. Do not specify any index with point in time.;");
        }
        if (body != null && body.members().containsKey("slice") && !pit && parameters.scroll() == null) {
            throw SearchException.validation(
                    List.of("[slice] can only be used with [scroll] or [point-in-time] requests"));
        }
        requireKnown(now);
        List<ResolvedIndex> indices =
                pit ? List.of() : IndexResolver.resolveOpen(now, parameters.indices(), parameters.indexOptions());
        Supplier<Collection<IndexMapping>> mappings =
                () -> (pit ? now.indices().values().stream() : indices.stream().map(ResolvedIndex::index))
                        .map(index -> index.getMapping())
                        .toList();
        FieldCatalog fields = new FieldCatalog(mappings);
        boolean lenientQueryStrings = indices.stream()
                .anyMatch(index ->
                        IndexSettings.LENIENT_QUERY_STRINGS.in(index.index().getSettingsMap()));
        IndexedDocuments documents = new IndexedDocuments() {
            @Override
            public @Nullable ByteString read(Reference document) {
                return readDocument(access.to(Action.GET), document, memory);
            }

            @Override
            public List<String> searchedIndices() {
                return indices.stream().map(index -> index.index().getName()).toList();
            }
        };
        QueryContext context =
                new QueryContext(fields, nowMillis, lenientQueryStrings, now, vectors(indices), documents);
        SearchBody.Builder search = SearchBodyParser.defaults(nowMillis);
        if (parameters.requiresExactTotal()) {
            SearchBodyParser.trackTotalHits(-1, search);
        }
        if (body != null) {

            SearchBodyParser.parse(body, search, context);
            Json boosts = body.members().get("indices_boost");
            if (boosts != null) {
                search.putAllIndexBoosts(IndexBoosts.parse(boosts, now, parameters.indexOptions()));
            }
        }
        parameters.apply(search, context);
        SearchSteps steps = SearchSteps.NONE;
        ByteString pipeline = SearchPipelines.find(
                now,
                parameters.pipeline(),
                body == null ? null : body.members().get("search_pipeline"),
                parameters.namesIndices() ? indices : List.of());
        if (pipeline != null) {
            BlockingRequiredException.checkThread();
            steps = pipelines.start(pipeline, search, context);
        }
        SearchBodyParser.validate(search);
        List<SearchRequest.Target> targets = targets(indices, parameters.routing(), context);
        if (!ClusterSettings.ALLOW_EXPENSIVE_QUERIES.in(now.settings())) {
            ExpensiveQueries expensive = new ExpensiveQueries(mappings.get());
            expensive.reject(search.build());
            targets.forEach(target -> target.filters().forEach(expensive::reject));
        }
        return new SearchRequest(
                access,
                targets,
                search.build(),
                parameters.preference(),
                parameters.statistics(),
                parameters.allowPartialResults(),
                parameters.requestCache(),
                nanoTime,
                memory,
                new Cancellation(),
                parameters.fanOut(),
                steps);
    }

    private VectorContext vectors(List<ResolvedIndex> indices) {
        return new VectorContext() {
            @Override
            public float[] embed(String model, String text) {
                return embeddings.ofQuery(model, text, BlockingRequiredException::checkThread);
            }

            @Override
            public int efSearch() {
                return indices.stream()
                        .mapToInt(index ->
                                IndexSettings.KNN_EF_SEARCH.in(index.index().getSettingsMap()))
                        .max()
                        .orElse(0);
            }
        };
    }

    private @Nullable ByteString readDocument(Access access, IndexedDocuments.Reference wanted, RequestMemory memory) {
        BlockingRequiredException.checkThread();
        GetRequest.Document.Builder document =
                GetRequest.Document.newBuilder().setId(wanted.id()).setSource(true);
        if (wanted.version() != null) {
            document.setVersion(wanted.version());
        }
        GetResponse.Document found = reader.start(
                        new DocumentReader.GetItem(wanted.index(), wanted.routing(), document.build()),
                        DocumentReader.ReadOptions.of(access, true, false, wanted.preference()),
                        memory)
                .finish()
                .orThrow();
        return found.getFound() ? found.getSource() : null;
    }

    private static void requireKnown(ClusterState state) {
        if (!state.known()) {
            throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "no cluster state is known yet");
        }
    }

    private static List<SearchRequest.Target> targets(
            List<ResolvedIndex> indices, Set<String> routing, QueryContext context) {
        List<SearchRequest.Target> targets = new ArrayList<>(indices.size());
        for (ResolvedIndex index : indices) {
            Set<String> both = index.searchRouting();
            if (both.isEmpty()) {
                both = routing;
            } else if (!routing.isEmpty()) {
                both = new HashSet<>(both);
                both.retainAll(routing);
                if (both.isEmpty()) {
                    continue; // no document has both the routing of the alias and that of the request
                }
            }
            targets.add(new SearchRequest.Target(index.index(), filters(index, context), both));
        }
        return targets;
    }

    private static List<Query> filters(ResolvedIndex index, QueryContext context) {
        List<Query> filters = new ArrayList<>(index.aliasFilters().size());
        for (ByteString filter : index.aliasFilters()) {
            filters.add(QueryParser.parse(Json.parse(filter.toByteArray()), context));
        }
        return filters;
    }
}
