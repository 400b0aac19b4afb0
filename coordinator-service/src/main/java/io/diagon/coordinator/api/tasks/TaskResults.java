package io.diagon.coordinator.api.tasks;

import com.google.protobuf.ByteString;
import io.diagon.cluster.FeatureLevels;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.search.fanout.DocumentReader;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.coordinator.http.RestErrors;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.error.GrpcFailures;
import io.diagon.index.IndexNames;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.FairShare;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.mapping.Dynamic;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteOperation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the results of background tasks in the index {@code .tasks}, so that they outlive their coordinator. */
public final class TaskResults {
    private static final String INDEX = IndexNames.TASKS;
    /** The member of a stored result with its user. Results of version 1.0 have none. */
    private static final String OWNER = "owner";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClusterStateWatcher watcher;
    private final MasterClient master;
    private final BulkExecutor writes;
    private final DocumentReader reader;

    public TaskResults(ClusterStateWatcher watcher, MasterClient master, BulkExecutor writes, DocumentReader reader) {
        this.watcher = watcher;
        this.master = master;
        this.writes = writes;
        this.reader = reader;
    }

    /** Writes the member {@code error}. */
    static RestResponse.Body error(Throwable failure) {
        return json -> JsonMembers.writeObject(
                json, "error", () -> RestErrors.writeFailure(GrpcFailures.toFailure(failure), json));
    }

    /**
     * Fails if the task has a result already.
     *
     * @param owner empty: the outcome quotes no document
     * @param outcome writes the member {@code response} or {@code error}
     */
    void store(String taskId, String owner, RestResponse.Body task, RestResponse.Body outcome) {
        ByteString result = ByteString.copyFrom(RawJson.bytes(json -> {
            json.writeStartObject();
            json.writeBooleanProperty("completed", true);
            task.write(json.writeName("task"));
            outcome.write(json);
            if (!owner.isEmpty() && watcher.current().featureLevel() >= FeatureLevels.VERSION_1_1) {
                json.writeStringProperty(OWNER, owner);
            }
            json.writeEndObject();
        }));
        if (!watcher.current().indices().containsKey(INDEX)) {
            CurrentUser.run(FairShare.NO_USER, this::createIndex); // it serves all users
        }
        WriteOperation operation = WriteOperation.newBuilder()
                .setType(WriteOperation.Type.CREATE)
                .setId(taskId)
                .setSource(result)
                .build();
        writes.writeOwn(
                new BulkItem(INDEX, operation, false, null, null), BulkOptions.DEFAULT_TIMEOUT, BulkOptions.FROM_INDEX);
    }

    private void createIndex() {
        int dataNodes = watcher.current().nodesWith(NodeRole.DATA).size();
        CreateIndexCommand command = CreateIndexCommand.newBuilder()
                .setName(INDEX)
                .setAutoCreate(true)
                .putSettings("index.number_of_shards", "1")
                .putSettings("index.number_of_replicas", dataNodes > 1 ? "1" : "0")
                .setMapping(IndexMapping.newBuilder().setDynamic(Dynamic.DYNAMIC_FALSE))
                .build();
        master.execute(ClusterCommand.newBuilder().setCreateIndex(command).build(), TIMEOUT);
    }

    /** The stored result; null if there is none. It may be FORBIDDEN if it has failures of another user. */
    @Nullable
    ByteString find(String taskId, Access access, RequestMemory memory) {
        if (!watcher.current().indices().containsKey(INDEX)) {
            return null;
        }
        GetResponse.Document found = reader.read(
                        List.of(DocumentReader.GetItem.of(INDEX, "", taskId, true)),
                        DocumentReader.ReadOptions.of(Access.UNRESTRICTED, true, false, ""),
                        memory)
                .getFirst()
                .orThrow();
        if (!found.getFound()) {
            return null;
        }
        Json result = Json.parse(found.getSource(), memory);
        String owner = result.textOr(OWNER, "");
        boolean hasFailed = result.find("error").isPresent()
                || !result.valuesAt("response.failures").isEmpty();
        if (hasFailed && !owner.isEmpty()) {
            access.checkFailuresOf(owner);
        }
        return result.without(List.of(OWNER)).toBytes();
    }
}
