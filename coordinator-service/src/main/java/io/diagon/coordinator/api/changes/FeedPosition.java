package io.diagon.coordinator.api.changes;

import com.google.common.collect.Lists;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.coordinator.core.changes.ChangeFeed;
import io.diagon.coordinator.core.changes.Polling;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.changes.IndexCursor;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.changes.ShardRead;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.lifecycle.Replacement;
import io.diagon.protocol.lifecycle.Split;
import io.diagon.settings.IndexSettings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How far a reader has read the shards of an index. Immutable.
 *
 * @param index has the shards of the positions
 */
record FeedPosition(IndexMetadata index, List<ShardPosition> shards) {
    /** Before the first operation. */
    static FeedPosition atStart(IndexMetadata index) {
        return new FeedPosition(
                index, Collections.nCopies(index.getNumberOfShards(), ShardPosition.getDefaultInstance()));
    }

    /** Whether the index is that of the cursor, or has replaced it. */
    static boolean isContinued(IndexCursor cursor, IndexMetadata index) {
        return Replacements.since(cursor.getUuid(), index).isPresent();
    }

    /**
     * Follows the splits and the rebuilds since the cursor. A reader first finishes the log of a rebuilt index. Fails
     * with status 410 if that is gone, or if the index does not continue the history of the cursor.
     */
    static FeedPosition of(IndexCursor cursor, IndexMetadata index, ClusterState state) {
        List<Replacement> steps = Replacements.since(cursor.getUuid(), index)
                .orElseThrow(() -> expired(index, "another index has taken its name"));
        if (cursor.getEpoch() != index.getEpoch()) {
            throw expired(index, "an operator has accepted the loss of its data");
        }
        List<ShardPosition> shards = cursor.getShardsList();
        if (shards.isEmpty()
                || shards.stream().anyMatch(shard -> shard.getNextSeqNo() < 0 || shard.getDocumentsEnd() < 0)) {
            throw Polling.malformed();
        }
        for (Replacement step : steps) {
            if (step.getChangesSources()) {
                throw expired(index, "a rebuild has changed its documents");
            } else if (!step.hasRebuilt()) {
                shards = Replacements.inherited(shards, step);
            } else if (Lists.transform(shards, ShardPosition::getNextSeqNo)
                    .equals(Lists.transform(step.getRebuilt().getSourceEndsList(), ShardPosition::getNextSeqNo))) {
                shards = step.getRebuilt().getTargetStartsList();
            } else {
                IndexMetadata retired = state.indexByUuid(step.getSourceUuid())
                        .filter(old -> IndexSettings.HISTORY_RETENTION
                                .in(old.getSettingsMap())
                                .isPositive())
                        .orElseThrow(() -> expired(index, "a rebuild has replaced its log"));
                return new FeedPosition(retired, shards);
            }
        }
        return new FeedPosition(index, shards);
    }

    FeedPosition {
        if (shards.size() != index.getNumberOfShards()) {
            throw Polling.malformed();
        }
    }

    /** Whether the changes of a newer index follow. */
    boolean isRetired() {
        return index.getSplit().getPhase() == Split.Phase.RETIRED;
    }

    static SearchException expired(IndexMetadata index, String reason) {
        return new SearchException(
                ErrorCode.CURSOR_EXPIRED,
                "start again with [since=all], because " + reason + ", index [" + index.getName() + "]");
    }

    Stream<ShardRead> reads() {
        return IntStream.range(0, shards.size()).mapToObj(shard -> ChangeFeed.at(index, shard, shards.get(shard)));
    }

    /** @param reached the new positions of some shards */
    IndexCursor toCursor(Map<ShardId, ShardPosition> reached) {
        return IndexCursor.newBuilder()
                .setName(index.getName())
                .setUuid(index.getUuid())
                .setEpoch(index.getEpoch())
                .addAllShards(reads().map(read -> reached.getOrDefault(read.getShard(), read.getPosition()))
                        .toList())
                .build();
    }
}
