package io.diagon.migration.source;

import io.diagon.client.RemoteCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The end of the history of a shard at one moment.
 *
 * @param checkpoint all operations up to this sequence number are done and durable
 * @param maxSeqNo of the newest operation
 * @param documents with nested ones
 * @param history a uuid that changes when the shard accepts a loss of data; null: unknown
 */
public record ShardPosition(
        long checkpoint,
        long maxSeqNo,
        long documents,
        @Nullable String history) {
    public ShardPosition(long checkpoint, long maxSeqNo, long documents) {
        this(checkpoint, maxSeqNo, documents, null);
    }

    /** Whether the history uuids differ; false if either is unknown. */
    public boolean hasOtherHistory(ShardPosition other) {
        return history != null && other.history != null && !history.equals(other.history);
    }

    /**
     * Asks the primaries. A refresh after this call makes all operations up to each checkpoint visible.
     *
     * @param indices a name or a pattern
     * @return by the uuid of the index, and by shard. Closed indices and shards without a primary are missing
     */
    public static Map<String, Map<Integer, ShardPosition>> read(RemoteCluster cluster, String indices) {
        Map<String, Map<Integer, ShardPosition>> positions = new HashMap<>();
        JsonNode stats = cluster.get("/" + RemoteCluster.escape(indices)
                + "/_stats/docs?level=shards&expand_wildcards=open,hidden&filter_path=**.uuid,**.seq_no,"
                + "**.primary,**.count,**.history_uuid");
        for (JsonNode index : stats.path("indices")) {
            Map<Integer, ShardPosition> shards = new TreeMap<>();
            index.path("shards")
                    .forEachEntry((shard, copies) -> copies.valueStream()
                            .filter(copy -> copy.at("/routing/primary").asBoolean(false) && copy.has("seq_no"))
                            .forEach(primary -> shards.put(
                                    Integer.valueOf(shard),
                                    new ShardPosition(
                                            primary.at("/seq_no/global_checkpoint")
                                                    .asLong(),
                                            primary.at("/seq_no/max_seq_no").asLong(),
                                            primary.at("/docs/count").asLong(0),
                                            primary.at("/commit/user_data/history_uuid")
                                                    .asString(null)))));
            positions.put(index.path("uuid").asString(), shards);
        }
        return positions;
    }
}
