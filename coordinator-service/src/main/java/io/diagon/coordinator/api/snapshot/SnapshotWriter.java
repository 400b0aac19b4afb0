package io.diagon.coordinator.api.snapshot;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.core.index.SettingsWriter;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.snapshot.ShardSnapshot;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.text.HumanReadable;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Writes snapshots, their status and the results of restores. */
final class SnapshotWriter {
    private SnapshotWriter() {}

    static void write(Snapshot snapshot, boolean isVerbose, JsonGenerator json) {
        json.writeStartObject()
                .writeStringProperty("snapshot", snapshot.getName())
                .writeStringProperty("uuid", snapshot.getUuid());
        texts("indices", snapshot.getIndicesList().stream().map(Snapshot.Index::getName), json);
        texts(
                "data_streams",
                snapshot.getIndicesList().stream()
                        .map(Snapshot.Index::getDataStream)
                        .filter(name -> !name.isEmpty())
                        .distinct(),
                json);
        json.writeStringProperty("state", snapshot.getState().name());
        JsonMembers.writeIfAny(json, "reason", snapshot.getReason());
        if (isVerbose) {
            writeDetails(snapshot, json);
        }
        json.writeEndObject();
    }

    private static void writeDetails(Snapshot snapshot, JsonGenerator json) {
        json.writeNumberProperty("version_id", Integer.parseInt(SettingsWriter.CREATED_VERSION))
                .writeStringProperty("version", SettingsWriter.API_VERSION)
                .writeBooleanProperty("include_global_state", snapshot.getIncludeGlobalState());
        if (!snapshot.getMetadata().isEmpty()) {
            RawJson.write(json.writeName("metadata"), snapshot.getMetadata());
        }
        json.writeStringProperty("start_time", HumanReadable.time(snapshot.getStartMillis()))
                .writeName("start_time_in_millis")
                .writeNumber(Long.toString(snapshot.getStartMillis()));
        json.writeStringProperty("end_time", HumanReadable.time(snapshot.getEndMillis()))
                .writeName("end_time_in_millis")
                .writeNumber(Long.toString(snapshot.getEndMillis()));
        json.writeNumberProperty("duration_in_millis", Math.max(0, snapshot.getEndMillis() - snapshot.getStartMillis()))
                .writeArrayPropertyStart("failures");
        for (Snapshot.Index index : snapshot.getIndicesList()) {
            for (int number = 0; number < index.getShardsCount(); number++) {
                ShardSnapshot shard = index.getShards(number);
                if (!shard.getFailure().isEmpty()) {
                    failure(index.getName(), index.getUuid(), number, shard.getFailure(), json);
                }
            }
        }
        json.writeEndArray();
        List<ShardSnapshot> shards = Snapshots.shards(snapshot).toList();
        counts(shards.size(), count(shards, "FAILURE"), count(shards, "DONE"), json);
    }

    private static void failure(String index, String uuid, int shard, String reason, JsonGenerator json) {
        json.writeStartObject()
                .writeStringProperty("index", index)
                .writeStringProperty("index_uuid", uuid)
                .writeNumberProperty("shard_id", shard)
                .writeStringProperty("reason", reason)
                .writeStringProperty("status", "INTERNAL_SERVER_ERROR")
                .writeEndObject();
    }

    private static void counts(long total, long failed, long successful, JsonGenerator json) {
        json.writeObjectPropertyStart("shards")
                .writeNumberProperty("total", total)
                .writeNumberProperty("failed", failed)
                .writeNumberProperty("successful", successful)
                .writeEndObject();
    }

    static void writeRestored(String snapshot, List<String> names, ClusterState state, JsonGenerator json) {
        json.writeStartObject().writeStringProperty("snapshot", snapshot);
        texts("indices", names.stream(), json);
        json.writeArrayPropertyStart("failures");
        long total = 0;
        long failed = 0;
        for (IndexMetadata index : names.stream()
                .flatMap(name -> Stream.ofNullable(state.indices().get(name)))
                .toList()) {
            total += index.getNumberOfShards();
            for (ShardRouting copy : state.shards(index.getUuid())) {
                if (copy.getPrimary() && !ShardCopies.isActive(copy)) {
                    failed++;
                    failure(
                            index.getName(),
                            index.getUuid(),
                            copy.getShard(),
                            copy.getUnassignedDetails().isEmpty()
                                    ? "no node can take the shard"
                                    : copy.getUnassignedDetails(),
                            json);
                }
            }
        }
        json.writeEndArray();
        counts(total, failed, total - failed, json);
        json.writeEndObject();
    }

    /** A shard has its sizes when it is done. */
    static void writeStatus(String repository, Snapshot snapshot, JsonGenerator json) {
        boolean isRunning = snapshot.getState() == Snapshot.State.IN_PROGRESS;
        json.writeStartObject()
                .writeStringProperty("snapshot", snapshot.getName())
                .writeStringProperty("repository", repository)
                .writeStringProperty("uuid", snapshot.getUuid())
                .writeStringProperty(
                        "state", isRunning ? "STARTED" : snapshot.getState().name())
                .writeBooleanProperty("include_global_state", snapshot.getIncludeGlobalState());
        List<ShardSnapshot> all = Snapshots.shards(snapshot).toList();
        stages(all, json);
        stats(all, snapshot.getStartMillis(), isRunning ? System.currentTimeMillis() : snapshot.getEndMillis(), json);
        JsonMembers.writeByKey(json, "indices", snapshot.getIndicesList(), Snapshot.Index::getName, index -> {
            List<ShardSnapshot> shards = index.getShardsList();
            stages(shards, json);
            stats(
                    shards,
                    shards.stream()
                            .mapToLong(ShardSnapshot::getStartMillis)
                            .filter(millis -> millis > 0)
                            .min()
                            .orElse(0),
                    shards.stream().mapToLong(ShardSnapshot::getEndMillis).max().orElse(0),
                    json);
            json.writeObjectPropertyStart("shards");
            for (int number = 0; number < shards.size(); number++) {
                ShardSnapshot shard = shards.get(number);
                json.writeObjectPropertyStart(Integer.toString(number)).writeStringProperty("stage", stage(shard));
                stats(List.of(shard), shard.getStartMillis(), shard.getEndMillis(), json);
                JsonMembers.writeIfAny(json, "node", shard.getNodeId());
                JsonMembers.writeIfAny(json, "reason", shard.getFailure());
                json.writeEndObject();
            }
            json.writeEndObject();
        });
        json.writeEndObject();
    }

    private static String stage(ShardSnapshot shard) {
        return !Snapshots.isDone(shard) ? "STARTED" : shard.getFailure().isEmpty() ? "DONE" : "FAILURE";
    }

    private static long count(List<ShardSnapshot> shards, String stage) {
        return shards.stream().filter(shard -> stage(shard).equals(stage)).count();
    }

    private static void stages(List<ShardSnapshot> shards, JsonGenerator json) {
        json.writeObjectPropertyStart("shards_stats")
                .writeNumberProperty("initializing", 0)
                .writeNumberProperty("started", count(shards, "STARTED"))
                .writeNumberProperty("finalizing", 0)
                .writeNumberProperty("done", count(shards, "DONE"))
                .writeNumberProperty("failed", count(shards, "FAILURE"))
                .writeNumberProperty("total", shards.size())
                .writeEndObject();
    }

    private static void stats(List<ShardSnapshot> shards, long startMillis, long endMillis, JsonGenerator json) {
        json.writeObjectPropertyStart("stats");
        size("incremental", sum(shards, ShardSnapshot::getNewFiles), sum(shards, ShardSnapshot::getNewBytes), json);
        size("total", sum(shards, ShardSnapshot::getFiles), sum(shards, ShardSnapshot::getBytes), json);
        json.writeNumberProperty("start_time_in_millis", startMillis)
                .writeNumberProperty("time_in_millis", Math.max(0, endMillis - startMillis))
                .writeEndObject();
    }

    private static long sum(List<ShardSnapshot> shards, ToLongFunction<ShardSnapshot> value) {
        return shards.stream().mapToLong(value).sum();
    }

    private static void size(String name, long files, long bytes, JsonGenerator json) {
        json.writeObjectPropertyStart(name)
                .writeNumberProperty("file_count", files)
                .writeNumberProperty("size_in_bytes", bytes)
                .writeEndObject();
    }

    private static void texts(String name, Stream<String> texts, JsonGenerator json) {
        JsonMembers.writeTexts(json, name, texts.toList());
    }
}
