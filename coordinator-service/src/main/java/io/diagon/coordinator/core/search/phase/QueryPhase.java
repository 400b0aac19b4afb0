package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.cluster.NodeCall;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.Preference;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.search.fanout.Deadline;
import io.diagon.coordinator.core.search.fanout.Hedging;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.coordinator.core.search.fanout.ShardFailure;
import io.diagon.coordinator.core.search.fanout.ShardFanOut;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchProgress;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.search.SearchBodyParser;
import io.diagon.error.RequestShape;
import io.diagon.memory.MemoryAccount;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.NodeStatisticsRequest;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.TermStatistics;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the query phase: sends the query to every shard of the plan and collects their top hits and aggregations. */
public final class QueryPhase {
    /** Decoded sort values and statistics take about this many times the memory of their encoding. */
    private static final long HEAP_FACTOR = 8;

    /** Every call carries this much of the body for the slow log. More would cost each search with a vector. */
    private static final int LOGGED_SOURCE_BYTES = 4096;

    /** Fewer shards of a node mostly search at the same time, so they learn nothing from each other's hits. */
    private static final int MIN_BOUNDED_SHARDS = 8;

    private final NodeClient client;
    private final SearchPlanner planner;
    private final Hedging hedging;

    public QueryPhase(NodeClient client, SearchPlanner planner, Hedging hedging) {
        this.client = client;
        this.planner = planner;
        this.hedging = hedging;
    }

    /**
     * The results of all shards.
     *
     * @param shardResults by ascending ordinal
     * @param timedOut whether a shard stopped early, or did not respond, because the time was up
     * @param aggregations the partial aggregations of all shards
     */
    record Results(
            List<ShardQueryResult> shardResults,
            List<ShardFailure> failures,
            boolean timedOut,
            BatchedReduce aggregations) {
        /** Adds the results of other shards. Neither object may be used afterwards. */
        Results plus(Results other) {
            aggregations.addAll(other.aggregations);
            return new Results(
                    Stream.concat(shardResults.stream(), other.shardResults.stream())
                            .sorted(Comparator.comparingInt(
                                    result -> result.shard().ordinal()))
                            .toList(),
                    Stream.concat(failures.stream(), other.failures.stream())
                            .sorted(Comparator.comparing(ShardFailure::shard, SearchPlanner.SHARD_ORDER))
                            .toList(),
                    timedOut || other.timedOut,
                    aggregations);
        }

        /** True if at least one shard reports early termination. */
        public boolean terminatedEarly() {
            for (ShardQueryResult result : shardResults) {
                if (result.response().getTerminatedEarly()) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Sends the requests and returns without waiting. */
    PendingResult<Results> start(SearchPlan plan, Deadline deadline, TrackedRequest tracked) {
        return start(plan, deadline, tracked, (_, _) -> {}, null);
    }

    /**
     * @param onArrival gets the response of each node at once, on the thread that receives it
     * @param onProgress is called for each shard; null: the search has no partial results
     */
    PendingResult<Results> start(
            SearchPlan plan,
            Deadline deadline,
            TrackedRequest tracked,
            BiConsumer<NodeGroup, NodeResponse> onArrival,
            @Nullable Consumer<SearchProgress> onProgress) {
        return send(plan, deadline, tracked, onArrival, new BatchedReduce(plan, onProgress), false);
    }

    /**
     * Asks only whether each shard may have a match. It answers from the time ranges of all its documents and fields,
     * unless the user is restricted: hidden values must not affect a response.
     */
    PendingResult<Results> probe(SearchPlan plan, Deadline deadline, TrackedRequest tracked) {
        return send(plan, deadline, tracked, (_, _) -> {}, new BatchedReduce(plan, null), true);
    }

    private PendingResult<Results> send(
            SearchPlan plan,
            Deadline deadline,
            TrackedRequest tracked,
            BiConsumer<NodeGroup, NodeResponse> onArrival,
            BatchedReduce aggregations,
            boolean isProbe) {
        List<ByteString> requests = plan.encodedRequests();
        long shape =
                requests.isEmpty() ? 0 : RequestShape.hash(ShardSearchRequest.getDescriptor(), requests.getFirst());

        MemoryAccount memory = plan.request().memory().inSteps();
        // Merged aggregations must not stay in memory with the hits.
        boolean keepsBytes = plan.shards().size() == 1
                || (plan.body().getShard().getAggregationsCount() == 0 && plan.hasOneShardPerNode());
        ShardFanOut<ShardQueryResult> fanOut = new ShardFanOut<>(
                group -> {
                    ShardSearchRequest search = plan.requests().get(group.variant());
                    NodeQueryRequest.Builder request = request(plan, group, requests, deadline)
                            .setCanMatch(isProbe && search.getRestriction().isEmpty())
                            .setShape(shape)
                            .setMayCombine(
                                    aggregations.onCall(group) && client.featureLevel() >= FeatureLevels.VERSION_1_1)
                            .setIsAlone(client.isIdle(group.node()));
                    addHitWindow(search, request);
                    NodeCall<NodeResponse> call = client.query(group.node(), request.build(), group.hasOtherCopies());
                    var _ = call.response().thenAccept(response -> onArrival.accept(group, response));
                    return plan.request().cancellation().add(call);
                },
                (shard, node, result) -> {
                    plan.request().cancellation().cost().add(result);
                    ShardQueryResult kept = aggregations.take(ShardQueryResult.decode(shard, node, result, keepsBytes));
                    memory.add(kept.documentBytes(), "<documents>");
                    memory.add(HEAP_FACTOR * (kept.encodedBytes() - kept.documentBytes()), "<reduce_aggs>");
                    return kept;
                },
                shard -> planner.refreshCopies(shard, plan.request()),
                Preference.parse(plan.request().options().preference()).isCustom() ? null : hedging,
                tracked,
                plan.request().memory());
        fanOut.limitShardsPerNode(plan.request().options().fanOut().shardsPerNode());
        return fanOut.start(plan.shards(), deadline, result -> true).then(done -> {
            List<ShardQueryResult> results = done.results();
            boolean timedOut = done.timedOut();
            for (ShardQueryResult result : results) {
                timedOut |= result.response().getTimedOut();
            }
            return new Results(results, done.failures(), timedOut, aggregations);
        });
    }

    /** Collapsed hits do not add up, because shards share their groups. */
    private static void addHitWindow(ShardSearchRequest search, NodeQueryRequest.Builder request) {
        if (request.getMayCombine()
                && request.getTargetsCount() >= MIN_BOUNDED_SHARDS
                && search.getSize() > 0
                && search.getSortCount() > 0
                && search.getSort(0).hasField()
                && search.getCollapseField().isEmpty()) {
            request.setRequestCache(false)
                    .getHitWindowBuilder()
                    .setSize(search.getSize())
                    .setDescending(search.getSort(0).getDescending());
        }
    }

    private static NodeQueryRequest.Builder request(
            SearchPlan plan, NodeGroup group, List<ByteString> requests, Deadline deadline) {
        ByteString source = plan.request().caller().source();
        NodeQueryRequest.Builder request = NodeQueryRequest.newBuilder()
                .setSource(source.substring(0, Math.min(source.size(), LOGGED_SOURCE_BYTES)))
                .setShardSearchRequest(requests.get(group.variant()))
                .setUser(plan.request().caller().memory().user())
                .setTimeoutMillis(deadline.shardMillis())
                .setScriptMillis(Deadline.UNLIMITED.toMillis())
                .setKeepAliveMillis(plan.body().getPitKeepAliveMillis())
                .setOnlySuggests(SearchBodyParser.onlySuggests(plan.body().getShard()))
                .addAllStatsGroups(plan.body().getStatsGroupsList());
        Boolean cache = plan.request().options().requestCache();
        if (plan.requests().get(group.variant()).getNowMillis() != 0
                || plan.body().getShard().getProfile()) {
            request.setRequestCache(false); // the result depends on the time, so no later request can use it
        } else if (cache != null) {
            request.setRequestCache(cache);
        }
        // The other searches of the same body, such as collations, have no hits.
        if (plan.body().getContinuesScroll()
                && plan.requests().get(group.variant()).getSize() > 0) {
            request.setContinuesScroll(true).setRequestCache(false);
        }
        return request.addAllTargets(group.targets());
    }

    /**
     * Sums up the statistics of the query's terms over all shards. With {@code dfs_query_then_fetch}, every shard then
     * scores with the same document frequencies. Shards that fail here are left out of the sums. The query phase
     * reports them.
     */
    public TermStatistics statistics(SearchPlan plan, Deadline deadline, TrackedRequest tracked) {
        List<ByteString> requests = plan.encodedRequests();
        MemoryAccount memory = plan.request().memory().inSteps();
        ShardFanOut<TermStatistics> fanOut = new ShardFanOut<>(
                group -> plan.request()
                        .cancellation()
                        .add(client.statistics(
                                group.node(),
                                statisticsRequest(plan, group, requests, deadline),
                                group.hasOtherCopies())),
                (shard, node, result) -> {
                    memory.add(HEAP_FACTOR * result.getResponse().size(), "<term_statistics>");
                    return TermStatistics.parseFrom(result.getResponse());
                },
                shard -> planner.refreshCopies(shard, plan.request()),
                null,
                tracked,
                plan.request().memory());
        fanOut.limitShardsPerNode(plan.request().options().fanOut().shardsPerNode());
        fanOut.run(plan.shards().stream().filter(shard -> !isNew(plan, shard)).toList(), deadline);
        return StatisticsSum.of(fanOut.results());
    }

    /** A shard that has never started has no terms. A wait for it would take the time of the query. */
    private static boolean isNew(SearchPlan plan, PlannedShard shard) {
        return shard.copies().isEmpty()
                && plan.request().targets().stream()
                        .map(target -> target.index())
                        .filter(index -> index.getUuid().equals(shard.id().getIndexUuid()))
                        .anyMatch(index -> ShardCopies.isNew(index, shard.id().getNumber()));
    }

    private static NodeStatisticsRequest statisticsRequest(
            SearchPlan plan, NodeGroup group, List<ByteString> requests, Deadline deadline) {
        return NodeStatisticsRequest.newBuilder()
                .setUser(plan.request().caller().memory().user())
                .setShardSearchRequest(requests.get(group.variant()))
                .setTimeoutMillis(deadline.shardMillis())
                .addAllTargets(group.targets())
                .build();
    }

    /** Sums up the term statistics of shards. */
    public static final class StatisticsSum {
        private final Map<String, TermStatistics.Field.Builder> fields = new TreeMap<>();
        private final Map<String, Map<ByteString, TermStatistics.Term.Builder>> terms = new TreeMap<>();
        private long maxDoc;

        /** The statistics of one shard with the documents of all. */
        public static TermStatistics of(List<TermStatistics> shards) {
            StatisticsSum sum = new StatisticsSum();
            shards.forEach(sum::add);
            return sum.total();
        }

        private void add(TermStatistics shard) {
            maxDoc += shard.getMaxDoc();
            for (TermStatistics.Field field : shard.getFieldsList()) {
                TermStatistics.Field.Builder total = fields.computeIfAbsent(
                        field.getName(),
                        name -> TermStatistics.Field.newBuilder().setName(name));
                total.setDocCount(total.getDocCount() + field.getDocCount())
                        .setSumTotalTermFreq(total.getSumTotalTermFreq() + field.getSumTotalTermFreq())
                        .setSumDocFreq(total.getSumDocFreq() + field.getSumDocFreq());
                Map<ByteString, TermStatistics.Term.Builder> byText = terms.computeIfAbsent(
                        field.getName(), name -> new TreeMap<>(ByteString.unsignedLexicographicalComparator()));
                for (TermStatistics.Term term : field.getTermsList()) {
                    TermStatistics.Term.Builder known = byText.computeIfAbsent(
                            term.getText(),
                            text -> TermStatistics.Term.newBuilder().setText(text));
                    known.setDocFreq(known.getDocFreq() + term.getDocFreq())
                            .setTotalTermFreq(known.getTotalTermFreq() + term.getTotalTermFreq());
                }
            }
        }

        private TermStatistics total() {
            TermStatistics.Builder total = TermStatistics.newBuilder().setMaxDoc(maxDoc);
            fields.forEach((name, field) -> {
                terms.getOrDefault(name, Map.of()).values().forEach(field::addTerms);
                total.addFields(field);
            });
            return total.build();
        }
    }
}
