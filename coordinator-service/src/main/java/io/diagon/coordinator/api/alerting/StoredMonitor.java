package io.diagon.coordinator.api.alerting;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.diagon.coordinator.core.access.Identity;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.jobs.JobKind;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.http.JobLogins;
import io.diagon.dsl.json.Json;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.Resource;
import java.util.List;

/**
 * A monitor in the cluster state.
 *
 * @param resource has the revision 0 if the monitor is not stored
 * @param editor the principal of its last editor; empty without security
 * @param login the sealed {@link ForwardedUser} of that user
 * @param purpose of the seal, so it fits no other monitor
 * @param sinceMillis when it was enabled, or got its schedule
 */
record StoredMonitor(
        Resource resource,
        Monitor monitor,
        Schedule schedule,
        String editor,
        String login,
        String purpose,
        long sinceMillis) {
    static final String KIND = "monitors";

    private static final LoadingCache<Resource, StoredMonitor> PARSED = Caffeine.newBuilder()
            .weakKeys()
            .softValues()
            .executor(Runnable::run)
            .build(StoredMonitor::parse);

    /** @param revision of the monitor that it replaces */
    static StoredMonitor of(
            String id, long revision, Json monitor, long sinceMillis, Identity editor, Secrets secrets) {
        Json definition = monitor.under("monitor")
                .with("since", Json.of(sinceMillis))
                .with("editor", Json.of(editor.principal()))
                .with(
                        "login",
                        Json.of(secrets.seal(
                                purpose(id, monitor), editor.origin().toByteString())));
        return parse(Resource.newBuilder()
                .setKind(KIND)
                .setName(id)
                .setRevision(revision)
                .setDefinition(definition.toBytes())
                .build());
    }

    /** Parses a monitor only once. */
    static StoredMonitor of(Resource stored) {
        RequestScope.current().requireWorker();
        return PARSED.get(stored);
    }

    private static StoredMonitor parse(Resource stored) {
        Json json = Json.parse(stored.getDefinition());
        Monitor monitor = Monitor.parse(json.required("monitor"));
        return new StoredMonitor(
                stored,
                monitor,
                monitor.schedule(stored.getName()),
                json.required("editor").asText(),
                json.required("login").asText(),
                purpose(stored.getName(), json.required("monitor")),
                json.required("since").asLong());
    }

    private static String purpose(String id, Json monitor) {
        return JobLogins.purpose(JobKind.jobOf(KIND, id), monitor);
    }

    String id() {
        return resource.getName();
    }

    long revision() {
        return resource.getRevision();
    }

    long editMillis() {
        return monitor.json().required("last_update_time").asLong();
    }

    String job() {
        return JobKind.jobOf(KIND, id());
    }

    List<String> backendRoles() {
        return monitor.json().at("user", "backend_roles").elements().stream()
                .map(Json::text)
                .toList();
    }
}
