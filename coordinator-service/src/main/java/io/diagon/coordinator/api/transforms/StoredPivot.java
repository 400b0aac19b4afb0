package io.diagon.coordinator.api.transforms;

import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Resource;

/**
 * A job in the cluster state.
 *
 * @param revision 0: it is not stored
 * @param editor the principal of its last editor; empty without security
 * @param login the sealed {@link Identity#origin} of that user
 */
record StoredPivot(String id, long revision, PivotJob job, String editor, String login) {
    static StoredPivot of(PivotKind kind, Resource stored) {
        RequestScope.current().requireWorker();
        Json json = Json.parse(stored.getDefinition());
        return new StoredPivot(
                stored.getName(),
                stored.getRevision(),
                PivotJob.parse(kind, json.required("job")),
                json.required("editor").asText(),
                json.required("login").asText());
    }

    StoredPivot editedBy(Identity user, Secrets secrets) {
        return new StoredPivot(
                id,
                revision,
                job,
                user.principal(),
                secrets.seal(purpose(), user.origin().toByteString()));
    }

    /** {@code _start} and {@code _stop} keep the user. */
    StoredPivot enabledSince(long sinceMillis, long nowMillis) {
        return new StoredPivot(id, revision, job.enabledSince(sinceMillis, nowMillis), editor, login);
    }

    String jobId() {
        return JobKind.jobOf(job.kind().plural(), id);
    }

    String purpose() {
        return JobLogins.purpose(
                jobId(),
                job.pivot()
                        .json()
                        .with(PivotJob.NOTICE, job.json().find(PivotJob.NOTICE).orElse(null)));
    }

    Resource.Builder toResource() {
        return Resource.newBuilder()
                .setKind(job.kind().plural())
                .setName(id)
                .setRevision(revision)
                .setDefinition(job.json()
                        .under("job")
                        .with("editor", Json.of(editor))
                        .with("login", Json.of(login))
                        .toBytes());
    }
}
