package io.diagon.coordinator.api.changes;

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

    /** Follows the splits since the cursor. Fails with status 410 if the index does not continue its history. */
    static FeedPosition of(IndexCursor cursor, IndexMetadata index) {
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
            shards = Replacements.inherited(shards, step);
        }
        if (shards.size() != index.getNumberOfShards()) {
            throw Polling.malformed();
        }
        return new FeedPosition(index, shards);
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
