package io.diagon.coordinator.core.search;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.EventLoops;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.search.model.Caller;
import io.diagon.coordinator.core.search.model.ExpensiveQueries;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSource;
import io.diagon.coordinator.core.search.model.SearchSteps;
import io.diagon.dsl.FieldCatalog;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.VectorContext;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.RemoteNames;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.SearchBody;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.RequestSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Checks and resolves the indices of a search, and lets its source and its pipeline write the body. */
final class SearchRequestBuilder {
    private final Supplier<ClusterState> state;
    private final Searches searches;
    private final DocumentReader reader;
    private final PipelineRunner pipelines;
    private final Embeddings embeddings;
    private final Map<String, LongAdder> aggregationUsage = new ConcurrentHashMap<>();

    /** @param reader reads the documents that queries name */
    SearchRequestBuilder(
            Supplier<ClusterState> state,
            Searches searches,
            DocumentReader reader,
            PipelineRunner pipelines,
            Embeddings embeddings) {
        this.searches = searches;
        this.embeddings = embeddings;
        this.state = state;
        this.pipelines = pipelines;
        this.reader = reader;
    }

    SearchRequest build(Caller caller, String named, SearchSource source, SearchOptions options) {
        Access access = caller.access();
        String expression = access.inTenant(named);
        ClusterState whole = state.get();
        access.checkExpression(whole, expression);
        ClusterState now = access.view(whole);
        long nowMillis = caller.nowMillis() == 0 ? System.currentTimeMillis() : caller.nowMillis();
        boolean pit = source.hasPointInTime();
        if (pit && (!expression.isEmpty() || source.readsRebuilt())) {
            throw indicesWithPointInTime();
        }
        if (RemoteNames.isRemote(expression, whole.settings())) {
            throw SearchException.invalid("this API does not support remote indices [" + expression + "]");
        }
        requireKnown(now);
        IndexOptions indexOptions = options.indices().lenientIf(!access.isUnrestricted());
        List<ResolvedIndex> resolved = pit ? List.of() : IndexResolver.resolve(now, expression, indexOptions);
        if (!indexOptions.expands()) { // otherwise the resolution has checked them
            IndexResolver.requireValidNames(expression, indexOptions);
        }
        List<ResolvedIndex> indices = source.readsRebuilt()
                ? resolved.stream().map(each -> rebuilt(each, whole, access)).toList()
                : resolved;
        Supplier<Collection<IndexMapping>> mappings =
                () -> (pit ? now.indices().values().stream() : indices.stream().map(ResolvedIndex::index))
                        .map(index -> index.getMapping())
                        .toList();
        FieldCatalog fields = new FieldCatalog(mappings);
        boolean lenientQueryStrings = false;
        List<String> names = new ArrayList<>(indices.size());
        for (ResolvedIndex each : indices) {
            lenientQueryStrings |=
                    IndexSettings.LENIENT_QUERY_STRINGS.in(each.index().getSettingsMap());
            names.add(each.index().getName());
        }
        IndexedDocuments documents = lookups(access, caller.memory(), names);
        QueryContext context =
                new QueryContext(fields, nowMillis, lenientQueryStrings, now, vectors(indices), documents);
        SearchBody.Builder search = SearchBodyParser.defaults(nowMillis);
        search.setTimeoutMillis(
                Math.max(0, ClusterSettings.SEARCH_TIMEOUT.in(now.settings()).toMillis()));
        search.setPhaseTook(ClusterSettings.PHASE_TOOK.in(now.settings()));
        source.writeTo(search, context);
        SearchSteps steps =
                pipelines.start(options.pipeline(), expression.isEmpty() ? List.of() : indices, search, context);
        SearchBodyParser.validate(search);
        if (!ClusterSettings.DERIVED_FIELDS.in(now.settings())) {
            search.getShardBuilder().getDerivedBuilder().setAreDisabled(true);
        }
        addRules(search, context);
        SearchBody body = search.build();
        // Parts of a body share their options and queries. So it may be huge as soon as anything encodes or walks it.
        RequestScope.current().spend(Integer.toUnsignedLong(body.getSerializedSize()));
        List<SearchRequest.Target> targets = targets(indices, options.routing(), context);
        if (!ClusterSettings.ALLOW_EXPENSIVE_QUERIES.in(now.settings())) {
            ExpensiveQueries expensive = new ExpensiveQueries(mappings.get());
            expensive.reject(body);
            targets.forEach(target -> target.filters().forEach(expensive::reject));
        }
        for (String type : context.aggregationTypes()) {
            LongAdder uses = aggregationUsage.computeIfAbsent(type, _ -> new LongAdder());
            RequestScope scope = RequestScope.current();
            if (scope.isInFront()) {
                caller.memory().onClose(() -> uses.add(scope.hasMoved() ? 0 : 1));
            } else {
                uses.increment();
            }
        }
        return new SearchRequest(
                caller, targets, body, options.withDefaults(now.settings()), new Cancellation(), steps);
    }

    /** The target needs the permission to rebuild, because its mapping may change the matches of a role's rules. */
    private static ResolvedIndex rebuilt(ResolvedIndex source, ClusterState state, Access access) {
        IndexMetadata index = source.index();
        access.require(Action.REBUILD, index);
        return Replacements.rebuildTarget(state, index)
                .map(target -> new ResolvedIndex(
                        target.toBuilder().putAllAliases(index.getAliasesMap()).build(), source.names()))
                .orElseThrow(
                        () -> SearchException.invalid("[rebuilt] needs a running rebuild [" + index.getName() + "]"));
    }

    static SearchException indicesWithPointInTime() {
        return SearchException.validation(
                "[indices] cannot be used with point in time. Do not specify any index with point in time.");
    }

    /** Defaults stay out of the request, so that data nodes of version 1.0 can answer it. */
    private static void addRules(SearchBody.Builder search, QueryContext context) {
        int maxClauses = context.setting(RequestSettings.MAX_CLAUSES);
        if (maxClauses != RequestSettings.MAX_CLAUSES.defaultValue()) {
            search.getShardBuilder().getRulesBuilder().setMaxClauses(maxClauses);
        }
        if (!context.setting(RequestSettings.ID_FIELDDATA)) {
            search.getShardBuilder().getRulesBuilder().setRefusesIdFielddata(true);
        }
    }

    Map<String, Long> aggregationUsage() {
        return new TreeMap<>(Maps.transformValues(aggregationUsage, LongAdder::sum));
    }

    private VectorContext vectors(List<ResolvedIndex> indices) {
        return new VectorContext() {
            @Override
            public float[] embed(String model, String text) {
                return embeddings.ofQuery(model, text, EventLoops::requireOtherThread);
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

    IndexedDocuments lookups(Access access, RequestMemory memory, List<String> searchedIndices) {
        return new Lookups(searches, reader, access, memory, searchedIndices);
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
        List<Query> filters = new ArrayList<>();
        for (ByteString filter : index.aliasFilters()) {
            filters.add(QueryParser.parse(Json.parse(filter), context));
        }
        return filters;
    }
}
