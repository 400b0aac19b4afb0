package io.diagon.coordinator.api.lifecycle;

import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.dsl.json.JsonMembers;
import io.diagon.dsl.json.RawJson;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.protocol.lifecycle.ManagedIndex;
import io.diagon.script.runtime.JsonMaps;
import tools.jackson.core.JsonGenerator;

/** Writes how far an index has come in its policy, for {@code explain}, the history and messages. */
final class PolicyProgress {
    private PolicyProgress() {}

    /** A message whose template sees the progress. */
    static Delivery tell(JobNotice notice, IndexMetadata index, ManagedIndex managed, ClusterState state) {
        return notice.about(
                index.getUuid(),
                managed.getActionMillis() + "/" + managed.getAction() + "/" + managed.getFailed(),
                "Policy [" + managed.getPolicy().getName() + "] on index [" + index.getName() + "]",
                JsonMaps.readObject(ByteString.copyFrom(RawJson.bytes(json -> {
                    write(index, managed, json.writeStartObject());
                    json.writeEndObject();
                }))),
                state);
    }

    /** Writes members of the current object. */
    static void write(IndexMetadata index, ManagedIndex managed, JsonGenerator json) {
        IndexPolicy.State state = IndexPolicy.stateOf(managed);
        boolean isActing = managed.getAction() < state.actions().size();
        boolean isCompleted = !isActing && state.transitions().isEmpty() && !managed.hasNextPolicy();
        json.writeStringProperty("index", index.getName())
                .writeStringProperty("index_uuid", index.getUuid())
                .writeStringProperty("policy_id", managed.getPolicy().getName())
                .writeNumberProperty("policy_seq_no", managed.getPolicy().getSeqNo())
                .writeNumberProperty("policy_primary_term", 1)
                .writeBooleanProperty("rolled_over", index.getRolloverMillisCount() > 0)
                .writeNumberProperty("index_creation_date", index.getCreationMillis())
                .writeBooleanProperty("policy_completed", isCompleted);
        json.writeObjectPropertyStart("state")
                .writeStringProperty("name", managed.getState())
                .writeNumberProperty("start_time", managed.getStateMillis())
                .writeEndObject();
        json.writeObjectPropertyStart("action")
                .writeStringProperty(
                        "name",
                        isActing ? state.actions().get(managed.getAction()).name() : "transition")
                .writeNumberProperty("start_time", managed.getActionMillis())
                .writeNumberProperty("index", isActing ? managed.getAction() : -1)
                .writeBooleanProperty("failed", managed.getFailed())
                .writeNumberProperty("consumed_retries", managed.getRetries())
                .writeNumberProperty("last_retry_time", managed.getRetryMillis())
                .writeEndObject();
        json.writeObjectPropertyStart("retry_info")
                .writeBooleanProperty("failed", managed.getFailed())
                .writeNumberProperty("consumed_retries", managed.getRetries())
                .writeEndObject();
        JsonMembers.writeObject(json, "info", () -> json.writeStringProperty("message", managed.getMessage()));
        json.writeBooleanProperty("enabled", !managed.getFailed() && !isCompleted);
    }
}
