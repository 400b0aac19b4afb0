package io.diagon.coordinator.core.search;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.search.fanout.PlannedShard;
import io.diagon.coordinator.core.search.model.SearchPlan;
import io.diagon.coordinator.core.search.model.SearchRequest;
import io.diagon.coordinator.core.search.phase.ReaderRenewal;
import io.diagon.coordinator.core.search.phase.SearchPhases;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.search.SearchContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the searches of one request read one point in time. A shard has one reader, by whichever name a search finds it.
 * Unlike on a user's point in time, each search keeps its indices, and so their pipeline. One thread opens the
 * readers, and then several may search them.
 */
public final class PinnedReaders implements AutoCloseable {

    private final Supplier<ClusterState> state;
    private final PointsInTime pointsInTime;
    private final SearchPhases phases;
    private final boolean opensIdleShards;
    private final List<SearchContext> contexts = new ArrayList<>();
    private final Map<ShardId, SearchContext.Reader> readers = new HashMap<>();
    private final Set<ShardId> idleShards = new HashSet<>();
    private final long keepAliveMillis;
    private final ReaderRenewal.HeldReaders held;

    PinnedReaders(
            Supplier<ClusterState> state,
            PointsInTime pointsInTime,
            SearchPhases phases,
            boolean opensIdleShards,
            long keepAliveMillis) {
        this.keepAliveMillis = keepAliveMillis;
        this.held = phases.renewal().hold();
        this.state = state;
        this.pointsInTime = pointsInTime;
        this.phases = phases;
        this.opensIdleShards = opensIdleShards;
    }

    /** Opens a reader on each shard of the search that has none. */
    public void open(SearchRequest search) {
        SearchPlan all = phases.plan(search);
        all.shards().stream()
                .map(PlannedShard::id)
                .filter(shard -> !opensIdleShards && !readers.containsKey(shard) && isIdle(shard))
                .forEach(idleShards::add);
        SearchPlan missing = all.without(all.shards().stream()
                .filter(shard -> readers.containsKey(shard.id()) || idleShards.contains(shard.id()))
                .map(PlannedShard::ordinal)
                .collect(Collectors.toSet()));
        if (contexts.isEmpty() || !missing.shards().isEmpty()) {
            contexts.add(pointsInTime
                    .open(missing, keepAliveMillis, ByteString.EMPTY, true)
                    .context());
            contexts.getLast().getReadersList().forEach(reader -> readers.put(reader.getShard(), reader));
            missing.shards().forEach(shard -> held.add(pinned(shard)));
        }
    }

    private boolean isIdle(ShardId shard) {
        return state.get()
                .indexByUuid(shard.getIndexUuid())
                .filter(index -> Uploads.isIdle(index, shard.getNumber()))
                .isPresent();
    }

    SearchPlan plan(SearchRequest search) {
        SearchPlan current = phases.plan(search);
        return new SearchPlan(
                search, current.shards().stream().map(this::pinned).toList(), current.requests(), 0);
    }

    private PlannedShard pinned(PlannedShard shard) {
        SearchContext.Reader reader = readers.get(shard.id());
        if (reader == null) {
            return shard;
        }
        List<Node> node =
                Stream.ofNullable(state.get().node(reader.getNodeId())).toList();
        return new PlannedShard(shard.ordinal(), shard.id(), node, false, reader.getReaderId(), shard.variant());
    }

    /** For a caller that has opened the readers of one search. They outlive a split of their index. */
    SearchContext only() {
        assert contexts.size() == 1;
        return contexts.getFirst();
    }

    /** Runs after each search. */
    void requireUnchanged() {
        if (!idleShards.stream().allMatch(this::isIdle)) {
            throw new SearchException(ErrorCode.SEARCH_CONTEXT_MISSING, "an idle shard got a write during the request");
        }
    }

    @Override
    public void close() {
        held.close();
        if (!contexts.isEmpty()) {
            pointsInTime.close(contexts);
        }
    }
}
