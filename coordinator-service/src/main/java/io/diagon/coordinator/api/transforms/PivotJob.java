package io.diagon.coordinator.api.transforms;

import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.jobs.JobState;
import io.diagon.protocol.jobs.TransformProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A transform or a rollup with its schedule. Immutable.
 *
 * @param json as responses show it
 */
record PivotJob(PivotKind kind, Pivot pivot, Schedule schedule, Json json) {
    static final String METADATA_ID = "metadata_id";
    static final String NOTICE = "error_notification";

    private static final List<String> OF_JOB =
            List.of("enabled", "continuous", "schedule", "delay", "description", NOTICE);

    /** Checks the structure. It runs no query. */
    static PivotJob parse(PivotKind kind, Json json) {
        Json own = Json.object(Maps.filterKeys(json.asObject(kind.label()), name -> isOfJob(kind, name)));
        Pivot pivot = kind.parse(json.without(own.members().keySet()), Map.of());
        Json schedule = own.required("schedule");
        schedule = schedule.with(
                "interval",
                schedule.find("interval")
                        .map(each -> each.with("schedule_delay", null))
                        .orElse(null));
        PivotJob job = new PivotJob(
                kind,
                pivot,
                Schedule.parse(schedule),
                own.without(List.of("roles", "user", "schema_version"))
                        .with("schedule", schedule)
                        .with("enabled", Json.of(own.flag("enabled", true)))
                        .with("continuous", Json.of(own.flag("continuous", false)))
                        .with("description", Json.of(own.textOr("description", "")))
                        .withAll(pivot.json()));
        if (job.delayMillis() < 0 || job.delayMillis() > Duration.ofDays(365).toMillis()) {
            throw json.invalid("[delay] must be between [0] and the milliseconds of a year");
        }
        var _ = job.notice();
        return job;
    }

    /** OpenSearch sets the others itself. So an exported job is accepted as it is. */
    private static boolean isOfJob(PivotKind kind, String member) {
        return OF_JOB.contains(member)
                || List.of(
                                kind.label() + "_id",
                                kind.enabledTime,
                                kind.updateTime,
                                METADATA_ID,
                                "schema_version",
                                "roles",
                                "user")
                        .contains(member);
    }

    boolean isEnabled() {
        return json.required("enabled").asBoolean();
    }

    boolean isContinuous() {
        return json.required("continuous").asBoolean();
    }

    long delayMillis() {
        return json.find("delay").map(Json::asLong).orElse(0L);
    }

    /** When a user has last enabled it; 0: it is disabled. */
    long enabledMillis() {
        return json.find(kind.enabledTime).map(Json::asLong).orElse(0L);
    }

    /** Whether the first run does not wait for the schedule. */
    boolean startsAtOnce() {
        return json.at("schedule", "interval").isObject() && schedule.previous(enabledMillis() + 1) > 0;
    }

    Optional<JobNotice> notice() {
        return json.find(NOTICE).map(JobNotice::parse);
    }

    /** @param sinceMillis 0: disables it */
    PivotJob enabledSince(long sinceMillis, long nowMillis) {
        Json since = sinceMillis == 0 ? Json.scalar(Json.Kind.NULL, "null") : Json.of(sinceMillis);
        return with("enabled", Json.of(sinceMillis != 0))
                .with(kind.enabledTime, since)
                .with(kind.updateTime, Json.of(nowMillis));
    }

    PivotJob with(String member, Json value) {
        return new PivotJob(kind, pivot, schedule, json.with(member, value));
    }

    /** Ignores the progress of an earlier job with the same id, and a damaged one. The job then starts anew. */
    TransformProgress progressIn(JobState state) {
        String id = json.required(METADATA_ID).asText();
        TransformProgress none =
                TransformProgress.newBuilder().setMetadataId(id).build();
        try {
            TransformProgress progress = TransformProgress.parseFrom(state.getProgress());
            return progress.getMetadataId().equals(id) ? progress : none;
        } catch (InvalidProtocolBufferException damaged) {
            return none;
        }
    }

    /** A finished job disables itself, and runs again after {@code _start}. */
    boolean isFinished(TransformProgress progress) {
        return !isContinuous()
                && progress.getUpdatedMillis() > 0
                && (!isEnabled() || progress.getEnabledMillis() == enabledMillis())
                && !progress.hasPass()
                && failureOf(progress).isEmpty();
    }

    /** Empty if the last run has succeeded, and the last pass has covered all sources. */
    static String failureOf(TransformProgress progress) {
        return progress.getFailure().isEmpty() ? progress.getPassedFailure() : progress.getFailure();
    }
}
