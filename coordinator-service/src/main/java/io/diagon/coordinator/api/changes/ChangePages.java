package io.diagon.coordinator.api.changes;

import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.changes.Polling;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.IndexOptions;
import io.diagon.coordinator.core.index.IndexResolver;
import io.diagon.coordinator.core.index.ResolvedIndex;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.changes.Change;
import io.diagon.protocol.changes.ChangeCursor;
import io.diagon.protocol.changes.IndexCursor;
import io.diagon.protocol.changes.ShardChanges;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the changes of an index expression for one request. One thread uses it. */
final class ChangePages {
    /** So long a request waits for a missing primary, even without {@code wait}. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(15);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ClusterStateWatcher watcher;
    private final ChangeFeed feed;
    private final Access access;
    private final String expression;
    private final RequestMemory memory;
    private final long retryEndNanos = System.nanoTime() + RETRY_TIME.toNanos();

    /** Changes of one shard, in their order. */
    record Part(IndexMetadata index, List<Change> changes) {}

    /**
     * @param deletedIndices the reader may lack their last changes
     * @param hasMore false: the reader has all changes that were acknowledged before the request
     * @param failure of a shard that may answer soon
     */
    record Page(
            List<String> deletedIndices,
            List<Part> parts,
            ChangeCursor cursor,
            boolean hasMore,
            List<ShardRead> positions,
            @Nullable SearchException failure) {}

    ChangePages(ClusterStateWatcher watcher, ChangeFeed feed, Access access, String expression, RequestMemory memory) {
        this.watcher = watcher;
        this.feed = feed;
        this.access = access;
        this.expression = expression;
        this.memory = memory;
    }

    /** The cursor of a new reader. It needs all shards. */
    ChangeCursor locate(ShardRead start) {
        while (true) {
            ClusterState state = watcher.current();
            List<FeedPosition> indices = resolve(state, access.renewed()).stream()
                    .map(FeedPosition::atStart)
                    .toList();
            List<ShardRead> reads = indices.stream()
                    .flatMap(FeedPosition::reads)
                    .map(read -> start.toBuilder().setShard(read.getShard()).build())
                    .toList();
            Page page = read(state, ChangeCursor.newBuilder(), indices, reads, 0);
            if (page.failure == null) {
                return page.cursor;
            }
            awaitShard(state, page.failure, retryEndNanos);
        }
    }

    /** Waits for changes until the end, as {@link System#nanoTime}. A page without changes has heard of all shards. */
    Page next(ChangeCursor start, int size, long endNanos) {
        Polling.requireState(watcher, start.getState());
        long lastNanos = Math.max(endNanos, retryEndNanos);
        for (ChangeCursor cursor = start; ; ) {
            ClusterState state = watcher.current();
            Page page = read(state, cursor, size);
            Duration remaining = Polling.remaining(page.hasMore ? lastNanos : endNanos);
            if (!page.parts.isEmpty() || !page.deletedIndices.isEmpty()) {
                return page;
            }
            if (page.failure != null) {
                awaitShard(state, page.failure, lastNanos);
            } else if (!remaining.isPositive()) {
                return page;
            } else if (!page.hasMore) {
                var _ = feed.awaitForClient(state, page.positions, remaining);
            }
            cursor = page.cursor;
        }
    }

    private void awaitShard(ClusterState state, SearchException failure, long endNanos) {
        if (!Polling.remaining(endNanos).isPositive()) {
            throw new SearchException(
                    ErrorCode.UNAVAILABLE_SHARDS, failure.toFailure().getReason(), failure);
        }
        if (!watcher.await(next -> next.newerThan(state), RETRY_PAUSE)) {
            watcher.refresh();
        }
    }

    /** The log has whole documents, and no query runs on it. So neither a role nor an alias may hide a part. */
    private List<IndexMetadata> resolve(ClusterState state, Access present) {
        present.checkExpression(state, expression);
        List<IndexMetadata> indices = new ArrayList<>();
        for (ResolvedIndex each : IndexResolver.resolve(present.view(state), expression, IndexOptions.SEARCH)) {
            IndexMetadata index = each.index();
            present.require(Action.SEARCH, index);
            IndexBlocks.check(state, index, IndexBlocks.Level.READ);
            if (!each.aliasFilters().isEmpty() || !each.searchRouting().isEmpty()) {
                throw SearchException.invalid(
                        "[_changes] cannot apply the filter or the routing of an alias " + each.aliases());
            }
            if (!IndexSettings.HISTORY_RETENTION.in(index.getSettingsMap()).isPositive()) {
                throw SearchException.invalid("[_changes] needs [" + IndexSettings.HISTORY_RETENTION.name()
                        + "], index [" + index.getName() + "]");
            }
            indices.add(index);
        }
        return indices;
    }

    /** An index that is closed or forbidden for a while keeps its position. One that has left an alias is deleted. */
    private Page read(ClusterState state, ChangeCursor cursor, int size) {
        Map<String, IndexCursor> known = new LinkedHashMap<>();
        cursor.getIndicesList().forEach(index -> known.put(index.getName(), index));
        List<FeedPosition> indices = new ArrayList<>();
        Access present = access.renewed();
        for (IndexMetadata index : resolve(state, present)) {
            IndexCursor own = known.remove(index.getName());
            indices.add(own == null ? FeedPosition.atStart(index) : FeedPosition.of(own, index, state));
        }
        ChangeCursor.Builder next = ChangeCursor.newBuilder().setTurn(cursor.getTurn() + 1);
        List<String> deleted = new ArrayList<>();
        known.forEach((name, own) -> {
            IndexMetadata index = state.indices().get(name);
            if (index != null
                    && FeedPosition.isContinued(own, index)
                    && (index.getState() == IndexMetadata.State.CLOSED
                            || !present.view(state).indices().containsKey(name))) {
                next.addIndices(own);
            } else {
                deleted.add(name);
            }
        });
        List<ShardRead> reads =
                new ArrayList<>(indices.stream().flatMap(FeedPosition::reads).toList());
        Collections.rotate(reads, cursor.getTurn());
        Page page = read(state, next, indices, reads, size);
        return new Page(deleted, page.parts, page.cursor, page.hasMore, page.positions, page.failure);
    }

    private Page read(
            ClusterState state,
            ChangeCursor.Builder next,
            List<FeedPosition> indices,
            List<ShardRead> reads,
            int size) {
        RequestMemory own = memory.part();
        List<ShardChanges> results = feed.read(state, reads, size, own);
        Map<ShardId, ShardPosition> reached = new HashMap<>();
        List<Part> parts = new ArrayList<>();
        SearchException failure = null;
        boolean hasMore = indices.stream().anyMatch(FeedPosition::isRetired);
        int room = size;
        for (int i = 0; i < reads.size(); i++) {
            ShardId shard = reads.get(i).getShard();
            ShardChanges result = results.get(i);
            if (result.hasFailure()) {
                failure = new SearchException(result.getFailure());
                if (!failure.code().retryable()) {
                    throw failure;
                }
                continue;
            }
            List<Change> taken = result.getChangesList().subList(0, Math.min(room, result.getChangesCount()));
            boolean isCut = taken.size() < result.getChangesCount();
            long seqNo = isCut ? result.getChanges(taken.size()).getOperation().getSeqNo() : result.getNextSeqNo();
            reached.put(shard, result.getStart().toBuilder().setNextSeqNo(seqNo).build());
            hasMore |= isCut || ChangeFeed.hasMore(result);
            room -= taken.size();
            if (!taken.isEmpty()) {
                parts.add(new Part(Objects.requireNonNull(state.indices().get(shard.getIndexName())), taken));
            }
        }
        if (parts.isEmpty()) {
            own.close();
        }
        indices.forEach(index -> next.addIndices(index.toCursor(reached)));
        next.setState(Polling.versionOf(state));
        List<ShardRead> positions = reached.entrySet().stream()
                .map(each -> ShardRead.newBuilder()
                        .setShard(each.getKey())
                        .setPosition(each.getValue())
                        .build())
                .toList();
        return new Page(List.of(), parts, next.build(), hasMore || failure != null, positions, failure);
    }
}
