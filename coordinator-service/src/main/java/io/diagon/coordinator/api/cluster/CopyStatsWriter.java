package io.diagon.coordinator.api.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.coordinator.core.admin.StatsCollector;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.shard.SegmentStats;
import io.diagon.protocol.shard.ShardStats;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Writes which shard copies have answered, and the statistics of each one for {@code level=shards}. */
public final class CopyStatsWriter {
    private CopyStatsWriter() {}

    /** Writes {@code _shards}. A copy has failed if its node did not respond. */
    public static void writeShardCounts(
            ClusterState state, List<IndexMetadata> indices, StatsCollector.Collected collected, JsonGenerator json) {
        json.writeObjectPropertyStart("_shards");
        json.writeNumberProperty(
                "total",
                indices.stream()
                        .mapToInt(index ->
                                ShardCopies.expected(state, index.getUuid()).size())
                        .sum());
        json.writeNumberProperty(
                "successful",
                collected.byIndex().values().stream().mapToInt(List::size).sum());
        json.writeNumberProperty(
                "failed",
                indices.stream()
                        .flatMap(index -> state.shards(index.getUuid()).stream())
                        .map(copy -> state.node(copy.getNodeId()))
                        .filter(node -> node != null && collected.failures().containsKey(node.getName()))
                        .count());
        json.writeEndObject();
    }

    /** A node may know of its new copy before this coordinator does. */
    static void writeRouting(ClusterState state, Node node, ShardStats copy, JsonGenerator json) {
        Optional<ShardRouting> routing = state.shards(copy.getShard().getIndexUuid()).stream()
                .filter(other -> other.getAllocationId().equals(copy.getAllocationId()))
                .findFirst();
        json.writeObjectPropertyStart("routing");
        json.writeStringProperty(
                "state",
                routing.map(ShardRouting::getState)
                        .orElse(ShardRouting.State.INITIALIZING)
                        .name());
        json.writeBooleanProperty("primary", copy.getPrimary());
        json.writeStringProperty("node", node.getId());
        JsonMembers.writeIfAny(
                json,
                "relocating_node",
                routing.map(ShardRouting::getRelocatingNodeId).orElse(""));
        json.writeEndObject();
    }

    static void write(ShardStats copy, ShardStatsWriter.Selection selection, JsonGenerator json) {
        ShardStatsWriter.write(List.of(copy), selection, json);
        long generation = copy.getEngine().getCommitGeneration();
        json.writeObjectPropertyStart("commit");
        json.writeStringProperty("id", copy.getAllocationId() + "/" + generation);
        json.writeNumberProperty("generation", generation);
        json.writeObjectPropertyStart("user_data");
        json.writeStringProperty("max_seq_no", Long.toString(copy.getEngine().getCommittedSeqNo()));
        json.writeEndObject();
        json.writeNumberProperty(
                "num_docs",
                copy.getEngine().getSearchableSegmentsList().stream()
                        .filter(SegmentStats::getCommitted)
                        .mapToLong(SegmentStats::getDocs)
                        .sum());
        json.writeEndObject();
        json.writeObjectPropertyStart("seq_no");
        json.writeNumberProperty("max_seq_no", copy.getMaxSeqNo());
        json.writeNumberProperty("local_checkpoint", copy.getLocalCheckpoint());
        json.writeNumberProperty("global_checkpoint", copy.getGlobalCheckpoint());
        json.writeEndObject();
    }
}
