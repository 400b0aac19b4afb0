package io.diagon.coordinator.core.search.phase;

import static io.diagon.error.SearchException.invalid;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.cluster.Preference;
import io.diagon.coordinator.core.cluster.ReplicaSelector;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.SearchLimits;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchSlice;
import io.diagon.dsl.Queries;
import io.diagon.index.DocumentRouter;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.settings.ClusterSettings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans a search: selects the shards of its indices, orders the copies of each, and builds the request that the shards
 * get.
 */
public final class SearchPlanner {
    /** Each variant has calls of its own, which repeat all other parts of the search. */
    private static final int VARIANTS_OF_FRONT = 8;

    /** As in OpenSearch, equal hits are in the order of their shard's number, then of their index. */
    static final Comparator<ShardId> SHARD_ORDER =
            Comparator.comparingInt(ShardId::getNumber).thenComparing(ShardId::getIndexName);

    /** A single shard returns the documents with its query result if the page has at most this many hits. */
    private static final int MAX_INLINE_FETCH = 100;
    /**
     * Several shards return documents with their query results if these are at most this many together. Documents that
     * are not on the page are read in vain, but reading one costs a thirtieth of another call to the node.
     */
    private static final int MAX_INLINE_FETCH_OF_SHARDS = 90;
    /** The same for documents without {@code _source}, which cost much less to read. */
    private static final int MAX_INLINE_FETCH_WITHOUT_SOURCE = 300;

    /** More shards fetch only the hits of the page, because most of them have none. */
    private static final int MAX_INLINE_FETCH_SHARDS = 16;

    /** Each sends up to 2 MB of documents at once. Only the fetch phase has portions for a whole node. */
    private static final int MAX_INLINE_EXPORT_SHARDS = 8;

    private static final int MAX_SOURCE_FILTER_BYTES = 2000;

    /** The heap of a search with its task, and of each shard with its attempts and its result. */
    private static final int SEARCH_BYTES = 4 << 10;

    private static final int SHARD_BYTES = 1 << 10;

    private final ReplicaSelector selector;
    private final Supplier<ClusterState> current;
    private final Supplier<ClusterState> refresh;
    private final IntSupplier maxBuckets;

    /** @param refresh fetches the newest cluster state from a master */
    public SearchPlanner(
            ReplicaSelector selector,
            Supplier<ClusterState> current,
            Supplier<ClusterState> refresh,
            IntSupplier maxBuckets) {
        this.current = current;
        this.selector = selector;
        this.refresh = refresh;
        this.maxBuckets = maxBuckets;
    }

    int maxBuckets() {
        return maxBuckets.getAsInt();
    }

    /** Checks read blocks and search limits. Orders the shards by number, then by index name. */
    public SearchPlan plan(SearchRequest request, ClusterState state) {
        Preference preference = Preference.parse(request.options().preference());
        ReplicaSelector.Selection selection = selector.selectionForSearch(state, preference);
        List<PlannedShard> shards = new ArrayList<>();
        Map<Variant, Integer> variants = new LinkedHashMap<>();
        SearchLimits limits = new SearchLimits(request.body());
        List<SearchRequest.Target> targets = new ArrayList<>(request.targets());
        targets.sort(Comparator.comparing(target -> target.index().getName()));
        for (SearchRequest.Target target : targets) {
            IndexBlocks.check(state, target.index(), IndexBlocks.Level.READ);
            limits.check(target.index());
            int variant = variants.computeIfAbsent(
                    Variant.of(request, state, ShardKey.id(target.index(), 0), target.filters(), null),
                    key -> variants.size());
            SortedSet<Integer> numbers = preference.shards(DocumentRouter.shards(target.index(), target.routing()));
            for (int number : numbers) {
                List<Node> copies = selection.copies(target.index().getUuid(), number);
                if (copies.isEmpty() && preference.namesNodes()) {
                    throw invalid("no data nodes with criteria " + preference.nodes() + " found for shard: ["
                            + target.index().getName() + "][" + number + "]");
                }
                boolean awaitsStart = selection.awaitsStart(target.index().getUuid(), number);
                shards.add(new PlannedShard(0, ShardKey.id(target.index(), number), copies, awaitsStart, "", variant));
            }
        }
        shards.sort(Comparator.comparing(PlannedShard::id, SHARD_ORDER));
        for (int i = 0; i < shards.size(); i++) {
            shards.set(i, shards.get(i).withOrdinal(i));
        }
        long limit = ClusterSettings.MAX_SEARCHED_SHARDS.in(state.settings());
        if (shards.size() > limit) {
            throw invalid("Trying to query " + shards.size() + " shards, which is over the limit of " + limit + " in ["
                    + ClusterSettings.MAX_SEARCHED_SHARDS.name() + "]");
        }
        return plan(request, shards, variants.keySet());
    }

    /**
     * The filters and the boost that the shard requests of one index add to the search.
     *
     * @param filters of its aliases
     * @param boost of {@code indices_boost}
     * @param slice replaces the slice of the search
     * @param restriction what the user may see of the index
     */
    public record Variant(
            List<Query> filters, float boost, @Nullable SearchSlice slice, ByteString restriction) {
        /** Every search of a shard passes here, also each page of a scroll, so it follows the user's current roles. */
        public static Variant of(
                SearchRequest request,
                ClusterState state,
                ShardId shard,
                List<Query> filters,
                @Nullable SearchSlice slice) {
            ByteString restriction = request.access().restriction(state, shard);
            if (!restriction.isEmpty() && request.body().getShard().getProfile()) {
                request.access()
                        .checkAllDocuments(
                                Objects.requireNonNull(state.indices().get(shard.getIndexName())), "profile");
            }
            return new Variant(
                    filters, request.body().getIndexBoostsOrDefault(shard.getIndexUuid(), 1), slice, restriction);
        }
    }

    /** @param variants the shards refer to them by index */
    public SearchPlan plan(SearchRequest search, List<PlannedShard> shards, Collection<Variant> variants) {
        SearchRequest request = withSourceFilterOnShards(search);
        List<ShardSearchRequest> requests = new ArrayList<>(variants.size());
        RequestScope scope = RequestScope.current();
        scope.spend(SEARCH_BYTES + (long) SHARD_BYTES * shards.size());
        if (variants.size() > VARIANTS_OF_FRONT) {
            scope.preferWorker();
        }
        for (Variant variant : variants) {
            requests.add(shardRequest(request, shards, variant));
        }
        return new SearchPlan(request, shards, requests, 0);
    }

    /**
     * Lets the shards filter the sources, so that they send less. The coordinator keeps that work if the compliance log
     * needs all fields, and for long patterns, because a shard limits only a part of their cost.
     */
    private static SearchRequest withSourceFilterOnShards(SearchRequest search) {
        SearchBody body = search.body();
        if (!body.hasSource()
                || body.getSource().getSerializedSize() > MAX_SOURCE_FILTER_BYTES
                || search.access().compliance().watchesReads()) {
            return search;
        }
        return search.withBody(body.toBuilder()
                .setFetch(body.getFetch().toBuilder().setSourceFilter(body.getSource()))
                .build());
    }

    /** Looks up the copies of the shard in the newest cluster state. */
    public PlannedShard refreshCopies(PlannedShard shard, SearchRequest request) {
        Preference preference = Preference.parse(request.options().preference());
        ReplicaSelector.Selection selection =
                selector.selectionForSearch(shard.awaitsStart() ? current.get() : refresh.get(), preference);
        String uuid = shard.id().getIndexUuid();
        int number = shard.id().getNumber();
        return shard.withCopies(selection.copies(uuid, number), selection.awaitsStart(uuid, number));
    }

    private ShardSearchRequest shardRequest(SearchRequest search, List<PlannedShard> planned, Variant variant) {
        int shards = planned.size();
        SearchBody body = search.body();
        int size = body.getShard().getSize();
        int window = size == 0 ? 0 : body.getFrom() + size;
        Query query = body.getShard().getQuery();
        if (variant.slice != null) {
            query = variant.slice.in(query);
        }
        ShardSearchRequest.Builder shard = body.getShard().toBuilder()
                .setSize(window)
                .setSkip(shards == 1 ? body.getFrom() : 0)
                .setMaxBuckets(maxBuckets())
                .setRestriction(variant.restriction)
                .setQuery(boosted(query, variant.boost));
        if (!variant.filters.isEmpty()) {
            Query filter = anyOf(variant.filters);
            shard.setQuery(Queries.filtered(shard.getQuery(), filter));
            if (!CanMatchPhase.readsOnlyMatches(body.getShard())) {
                shard.setAliasFilter(filter);
            }
        }
        int hybridDepth = HybridReducer.depth(body);
        if (hybridDepth > 0) { // no shard knows which of its hits are on the page
            shard.setHybridDepth(hybridDepth).setSkip(0);
        } else if (shards > 1
                && shards <= Math.min(window, MAX_INLINE_EXPORT_SHARDS)
                && hasReaders(planned)
                && takeTurns(body)) {
            int share = Math.ceilDiv(window, shards);
            int spare = query.hasMatchAll() ? 0 : Math.min((int) deviation(window, shards), share / 4);
            shard.setFetch(search.fetchSpec(shard)).setFetchTo(share + spare);
        } else if (shards > 1) {
            fetchWithQuery(search, shards, shard);
        } else if (size > 0 && (size <= MAX_INLINE_FETCH || hasReaders(planned))) {
            shard.setFetch(search.fetchSpec(shard));
        }
        ShardSearchRequest request = shard.build();
        return isCacheable(request) ? shard.clearNowMillis().build() : request;
    }

    /** Whether this is a page of a scroll or a point in time. No second copy would read its documents in vain. */
    private static boolean hasReaders(List<PlannedShard> shards) {
        return shards.stream().noneMatch(shard -> shard.readerId().isEmpty());
    }

    /**
     * Lets the shards return documents with the hits, if these are few: those of all hits, or else those of the hits
     * that are probably on the page. The fetch phase gets what is missing. The documents of an index are spread over
     * its shards by chance, so about {@code 1 / shards} of the hits before and on the page are in each, and the page
     * begins and ends within three standard deviations of that. Several indices may share the hits in any way.
     */
    private static void fetchWithQuery(SearchRequest search, int shards, ShardSearchRequest.Builder shard) {
        FetchSpec spec = search.body().getFetch();
        int limit = (spec.getSource() ? MAX_INLINE_FETCH_OF_SHARDS : MAX_INLINE_FETCH_WITHOUT_SOURCE) / shards;
        int window = shard.getSize();
        int from = 0;
        int to = window;
        if (window > limit && search.targets().size() == 1) {
            double deviation = deviation(window, shards);
            from = (int) Math.max(0, (double) search.body().getFrom() / shards - deviation);
            to = (int) Math.min(window, Math.ceil((double) window / shards + deviation));
        }
        if (window > 0 && shards <= MAX_INLINE_FETCH_SHARDS && to - from <= limit && !isCostly(spec)) {
            shard.setFetch(search.fetchSpec(shard)).setFetchFrom(from).setFetchTo(to);
        }
    }

    /** Highlights and inner hits cost too much for hits that are not on the page. */
    private static boolean isCostly(FetchSpec spec) {
        return spec.hasHighlight() || spec.getInnerHitsCount() > 0;
    }

    /** Three standard deviations of the hits that one shard has among the first ones. */
    private static double deviation(int window, int shards) {
        return 3 * Math.sqrt((double) window * (shards - 1)) / shards;
    }

    /** In an export by {@code _doc}, the shards have equal shares of a page, until one of them ends. */
    private static boolean takeTurns(SearchBody body) {
        return body.getFrom() == 0
                && !isCostly(body.getFetch())
                && body.getShard().getSortCount() > 0
                && body.getShard().getSort(0).getDoc();
    }

    /**
     * Whether data nodes may cache the result: it has no hits or rows, no shard stops early, and the result does not
     * depend on the current time. The last test is coarse. It looks for the word "now" anywhere in the request, and
     * rejects {@code min_score}, because scores may depend on the time.
     */
    private static boolean isCacheable(ShardSearchRequest request) {
        return request.getSize() == 0
                && request.getTerminateAfter() == 0
                && !request.hasMinScore()
                && request.getAggregationsList().stream()
                        .noneMatch(each -> each.hasTable() && !each.getTable().getIsGrouped())
                && !RequestScope.current()
                        .encode(request)
                        .toString(StandardCharsets.ISO_8859_1)
                        .contains("now");
    }

    private static Query boosted(Query query, float boost) {
        return boost == 1
                ? query
                : Queries.multiplyBoost(query.toBuilder(), boost).build();
    }

    private static Query anyOf(List<Query> filters) {
        return filters.size() == 1
                ? filters.get(0)
                : Query.newBuilder()
                        .setBool(BoolQuery.newBuilder().addAllShould(filters))
                        .build();
    }
}
