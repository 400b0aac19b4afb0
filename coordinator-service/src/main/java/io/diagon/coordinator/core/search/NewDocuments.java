package io.diagon.coordinator.core.search;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.PipelineChoice;
import io.diagon.coordinator.core.search.model.SearchOptions;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.model.SearchResponse;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.dsl.Queries;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RestorePoint;
import io.diagon.protocol.jobs.IndexPosition;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.RangeQuery;
import io.diagon.protocol.search.SearchContext;
import io.diagon.protocol.search.ShardSearchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Searches the documents that were written between two positions. It needs no timestamp, so it finds late documents
 * and updates. It does not find deletions. One thread uses it.
 *
 * <p>A position counts only operations that are searchable and on all in-sync copies, so no failover reuses their
 * sequence numbers. An idle shard without new operations stays closed.
 */
public final class NewDocuments implements AutoCloseable {
    /** For all its searches. A replica of an idle shard may lack operations, and pipelines are for clients. */
    public static final SearchOptions OPTIONS =
            SearchOptions.ALL_SHARDS.withPipeline(PipelineChoice.NONE).withPreference("_primary");

    /** Between the master, which dates an index, and the coordinator, which dates a reader. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private final Searches searches;
    private final SearchPhases phases;
    private final PinnedReaders readers;
    private final List<SearchRequest.Target> targets;
    private final Positions present;

    /** Positions in several indices. An unknown index is at its start. Immutable. */
    public record Positions(Map<String, IndexPosition> byName) {
        /** Takes at most one position for each name. */
        public static Positions of(List<IndexPosition> all) {
            return new Positions(Maps.uniqueIndex(all, IndexPosition::getName));
        }

        /** Calls the function for each shard of the indices. */
        public static Positions of(List<IndexMetadata> indices, ToLongBiFunction<IndexMetadata, Integer> operations) {
            return ofIndices(
                    indices,
                    index -> IntStream.range(0, index.getNumberOfShards())
                            .mapToObj(shard -> operations.applyAsLong(index, shard))
                            .toList());
        }

        private static Positions ofIndices(List<IndexMetadata> indices, Function<IndexMetadata, List<Long>> byShard) {
            return of(Lists.transform(
                    indices,
                    index -> IndexPosition.newBuilder()
                            .setName(index.getName())
                            .setCreationMillis(index.getCreationMillis())
                            .setUuid(index.getUuid())
                            .setEpoch(index.getEpoch())
                            .addAllOperations(byShard.apply(index))
                            .build()));
        }

        /** Follows the splits of the index. After a rebuild all documents are new, because their values may differ. */
        public long in(IndexMetadata index, int shard) {
            return follow(index, false).map(operations -> operations.get(shard)).orElse(0L);
        }

        /** By shard; empty if the index does not continue a known one. */
        private Optional<List<Long>> follow(IndexMetadata index, boolean followsRebuilds) {
            IndexPosition known = byName.getOrDefault(index.getName(), IndexPosition.getDefaultInstance());
            return continued(known.getUuid(), known.getEpoch(), known.getOperationsList(), index, followsRebuilds);
        }

        /** The old index of a rebuild, while it exists and has operations after these positions; or else the index. */
        IndexMetadata unfinished(IndexMetadata index, ClusterState state) {
            for (Replacement step : index.getReplacementsList()) {
                List<ShardPosition> ends = step.getRebuilt().getSourceEndsList();
                Optional<IndexMetadata> retired = state.indexByUuid(step.getSourceUuid());
                if (retired.flatMap(old -> follow(old, true))
                        .filter(read -> IntStream.range(0, ends.size())
                                .anyMatch(shard ->
                                        read.get(shard) < ends.get(shard).getNextSeqNo()))
                        .isPresent()) {
                    return retired.orElseThrow();
                }
            }
            return index;
        }

        /** Whether no operation of the index is before these positions. */
        public boolean isAtStart(IndexMetadata index) {
            return IntStream.range(0, index.getNumberOfShards()).allMatch(shard -> in(index, shard) == 0);
        }

        /** Whether the index has operations between these positions and the others. */
        public boolean isBefore(Positions others, IndexMetadata index) {
            return IntStream.range(0, index.getNumberOfShards())
                    .anyMatch(shard -> in(index, shard) < others.in(index, shard));
        }
    }

    NewDocuments(Searches searches, SearchPhases phases, PinnedReaders readers, SearchRequest search) {
        assert search.options().needsAllShards();
        this.searches = searches;
        this.phases = phases;
        this.readers = readers;
        this.targets = search.targets();
        readers.open(search);
        Map<ShardKey, Long> stable = readers.only().getReadersList().stream()
                .collect(Collectors.toMap(
                        reader -> ShardKey.of(reader.getShard()), SearchContext.Reader::getStableOperations));
        this.present = Positions.of(
                indices(),
                (index, shard) -> stable.getOrDefault(new ShardKey(index.getUuid(), shard), whileIdle(index, shard)));
    }

    /** An idle shard has no reader. Its primary opens with these operations, or with more. */
    private static long whileIdle(IndexMetadata index, int shard) {
        return Uploads.isIdle(index, shard)
                ? Uploads.of(index, shard).getSummary().getCheckpoint() + 1
                : 0;
    }

    /** The indices of the search that has opened the readers. */
    public List<IndexMetadata> indices() {
        return Lists.transform(targets, SearchRequest.Target::index);
    }

    /** Whether one of the {@link #indices} is the old one of a rebuild. The documents of the new one come later. */
    public boolean hasRetired() {
        return indices().stream().anyMatch(index -> index.getSplit().getPhase() == Split.Phase.RETIRED);
    }

    /** The readers have all operations before these positions. After a failover, they may be lower than before. */
    public Positions present() {
        return present;
    }

    /**
     * Where a reader continues that wants only documents after its start. Those that a restore has brought are not new,
     * unless they are after its position. Neither are those of an old index that the reader could not see before.
     */
    public Positions resume(Positions known, long startMillis) {
        long sinceMillis = startMillis - CLOCK_SKEW.toMillis();
        return Positions.ofIndices(indices(), index -> {
            Optional<List<Long>> restored = afterRestore(index, sinceMillis);
            IndexPosition now = Objects.requireNonNull(present.byName().get(index.getName()));
            List<Long> ends = restored.orElse(now.getOperationsList());
            IndexPosition old = known.byName().get(index.getName());
            if (old == null || old.getCreationMillis() != index.getCreationMillis() || old.getOperationsCount() == 0) {
                boolean isOld = restored.isPresent() || index.getCreationMillis() < sinceMillis;
                return isOld ? ends : Collections.nCopies(ends.size(), 0L);
            }
            return known.follow(index, true).orElseGet(() -> atMost(ends, old, index));
        });
    }

    /** For an index that has lost operations since the position. Its replacements may come from a snapshot. */
    private static List<Long> atMost(List<Long> ends, IndexPosition old, IndexMetadata index) {
        List<Long> read = Replacements.resumed(
                old.getOperationsList(),
                index.getReplacementsList().stream()
                        .dropWhile(step -> !step.getSourceUuid().equals(old.getUuid()))
                        .toList());
        return IntStream.range(0, ends.size())
                .mapToObj(shard -> Math.min(ends.get(shard), read.get(shard * read.size() / ends.size())))
                .toList();
    }

    /** By shard; empty unless the index was restored after the time. */
    private static Optional<List<Long>> afterRestore(IndexMetadata index, long sinceMillis) {
        RestorePoint point = index.getRestorePoint();
        return point.getMillis() < sinceMillis
                ? Optional.empty()
                : continued(point.getUuid(), point.getEpoch(), point.getOperationsList(), index, true);
    }

    /** By shard; empty unless the index continues the one with the uuid, in the same epoch. */
    private static Optional<List<Long>> continued(
            String uuid, int epoch, List<Long> operations, IndexMetadata index, boolean followsRebuilds) {
        return Replacements.since(uuid, index)
                .filter(steps -> !operations.isEmpty()
                        && epoch == index.getEpoch()
                        && (followsRebuilds || steps.stream().noneMatch(Replacement::hasRebuilt)))
                .map(steps -> Replacements.resumed(operations, steps))
                .filter(resumed -> resumed.size() == index.getNumberOfShards());
    }

    /** Searches all documents in some of the {@link #indices}. It fails unless its response is complete. */
    public SearchResponse searchAll(SearchRequest search, List<IndexMetadata> indices) {
        return run(search, indices, readers::plan);
    }

    /** The same for the documents between the positions. The second ones must not be after {@link #present}. */
    public SearchResponse searchBetween(
            SearchRequest search, List<IndexMetadata> indices, Positions from, Positions to) {
        Map<String, IndexMetadata> byUuid = Maps.uniqueIndex(indices, IndexMetadata::getUuid);
        return run(search, indices, request -> {
            SearchPlan all = readers.plan(request);
            List<PlannedShard> shards = new ArrayList<>();
            List<ShardSearchRequest> requests = new ArrayList<>();
            for (PlannedShard shard : all.shards()) {
                IndexMetadata index =
                        Objects.requireNonNull(byUuid.get(shard.id().getIndexUuid()));
                long first = from.in(index, shard.id().getNumber());
                long end = to.in(index, shard.id().getNumber());
                if (first < end) {
                    ShardSearchRequest whole = all.requests().get(shard.variant());
                    // A shard must not skip hits or fetch them early, because the plan has other shards now.
                    requests.add(whole.toBuilder()
                            .setQuery(Queries.filtered(whole.getQuery(), between(first, end)))
                            .clearFetch()
                            .clearFetchFrom()
                            .clearFetchTo()
                            .build());
                    shards.add(new PlannedShard(
                            shards.size(), shard.id(), shard.copies(), false, shard.readerId(), shards.size()));
                }
            }
            return new SearchPlan(all.request(), shards, requests, 0);
        });
    }

    private static Query between(long first, long end) {
        return Query.newBuilder()
                .setRange(RangeQuery.newBuilder()
                        .setField("_seq_no")
                        .setFrom(Json.of(first).asValue())
                        .setIncludeFrom(true)
                        .setTo(Json.of(end).asValue()))
                .build();
    }

    private SearchResponse run(
            SearchRequest search, List<IndexMetadata> indices, Function<SearchRequest, SearchPlan> planning) {
        assert search.options().needsAllShards() && search.body().getFrom() == 0;
        Set<String> uuids = Set.copyOf(Lists.transform(indices, IndexMetadata::getUuid));
        SearchRequest own = search.withTargets(targets.stream()
                .filter(target -> uuids.contains(target.index().getUuid()))
                .toList());
        SearchResponse response =
                searches.observe(own, task -> phases.start(task, planning)).finish();
        if (response.timedOut()) {
            throw new SearchException(ErrorCode.RECEIVE_TIMEOUT, "the search has timed out");
        }
        return response;
    }

    @Override
    public void close() {
        readers.close();
    }
}
