package io.diagon.datanode.storage.shard;

import io.diagon.cluster.ShardKey;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.protocol.common.ShardId;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** The shards that are assigned to this node. Only the reconciler adds and removes them. */
public final class ShardRegistry {
    private final ConcurrentMap<ShardKey, IndexShard> shards = new ConcurrentHashMap<>();
    private volatile boolean hasNodeLeft;

    /**
     * Whether the owner may open one more copy: it gets a {@link FairShare} of the limit. Indices without an owner
     * always may.
     */
    public boolean hasRoom(String owner, long maxCopies) {
        if (owner.isEmpty() || FairShare.allows(shards.size() + 1L, maxCopies - shards.size() - 1)) {
            return true;
        }
        List<IndexShard> open = shards.values().stream()
                .filter(shard ->
                        shard.state() != ShardState.CREATED && !shard.state().isClosedOrFailed())
                .toList();
        long own = open.stream().filter(shard -> shard.owner().equals(owner)).count();
        return FairShare.allows(own + 1, maxCopies - open.size() - 1);
    }

    /** Replaces an earlier opening of the same shard, and does not close it. */
    public void put(IndexShard shard) {
        shards.put(shard.key(), shard);
    }

    /** Removes only this opening, never a newer one. Does not close it. */
    public void remove(IndexShard shard) {
        shards.remove(shard.key(), shard);
    }

    /** Returns the shard in any state; null if it is not registered. */
    public @Nullable IndexShard find(ShardKey key) {
        return shards.get(key);
    }

    /** The shard, in any state. */
    public IndexShard get(ShardId id) {
        IndexShard shard = shards.get(ShardKey.of(id));
        if (shard == null) {
            throw new SearchException(ErrorCode.SHARD_NOT_FOUND, "shard is not on this node " + ShardKey.describe(id));
        }
        return shard;
    }

    /** Waits until the shard is started. If it is reopened meanwhile, the methods of the returned object fail. */
    public IndexShard awaitStarted(ShardId id, long timeoutMillis) {
        IndexShard shard = get(id);
        if (shard.state() != ShardState.STARTED) {
            shard.awaitStarted(timeoutMillis);
        }
        return shard;
    }

    /** An unordered snapshot, including shards that are not started. */
    public Collection<IndexShard> all() {
        return List.copyOf(shards.values());
    }

    /** See {@link RemoteState#mayWait}. */
    public boolean mayWait(ShardId id) {
        IndexShard shard = shards.get(ShardKey.of(id));
        return shard != null && shard.remote().mayWait();
    }

    /** Called before the node tells the master that it is gone. */
    public void markNodeLeft() {
        hasNodeLeft = true;
    }

    /** True after {@link #markNodeLeft}, even if the master does not know it yet. */
    public boolean hasNodeLeft() {
        return hasNodeLeft;
    }
}
