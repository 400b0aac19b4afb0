package io.diagon.coordinator.api.lifecycle;

import io.diagon.coordinator.api.snapshot.SnapshotCommands;
import io.diagon.coordinator.api.snapshot.SnapshotOptions;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.coordinator.core.notifications.JobNotice;
import io.diagon.date.DateFormat;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.lifecycle.Policy;
import io.diagon.protocol.lifecycle.PolicyRun;
import io.diagon.protocol.snapshot.Snapshot;
import io.diagon.settings.TimeValues;
import io.diagon.text.LowerCase;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A policy of snapshot management: when to create snapshots, and which to delete.
 *
 * @param deletion null: no snapshot is deleted
 * @param options their metadata has the name of the policy, by which it finds its snapshots
 * @param times for the names of the snapshots, which have the time of {@code zone}
 * @param notice null: the policy sends no messages
 */
public record SnapshotPolicy(
        boolean isEnabled,
        Job creation,
        @Nullable Job deletion,
        Retention retention,
        String repository,
        SnapshotOptions options,
        DateFormat times,
        ZoneId zone,
        @Nullable Notice notice) {
    private static final String OWNER = "sm_policy";

    public record Job(Schedule schedule, long limitMillis) {
        /** A job that missed several times runs once. */
        public long nextMillis(Policy policy, PolicyRun last) {
            return schedule.next(Math.max(policy.getUpdatedMillis(), last.getStartMillis()));
        }
    }

    /** @param events the names of the {@code conditions} that send a message */
    public record Notice(String channel, Set<String> events) {
        static Notice parse(Json json) {
            json.allowOnly("notification", "channel", "conditions");
            Json conditions = json.find("conditions").orElse(Json.EMPTY_OBJECT);
            String[] events = {"creation", "deletion", "failure", "time_limit_exceeded"};
            conditions.allowOnly("conditions", events);
            return new Notice(
                    JobNotice.channelId(json.required("channel")),
                    Stream.of(events)
                            .filter(event -> conditions.flag(event, event.equals("creation")))
                            .collect(Collectors.toSet()));
        }
    }

    /** This member is null after {@code _stop}, as in OpenSearch. A configuration does not have it. */
    private static final String STOP_MARK = "enabled_time";

    /**
     * The minimum keeps the newest snapshots, and also the newest successful ones. So a series of partial snapshots
     * never displaces the last whole one.
     */
    public record Retention(int minCount, int maxCount, long maxAgeMillis) {
        /** @param snapshots oldest first */
        List<Snapshot> expired(List<Snapshot> snapshots, long nowMillis) {
            List<Snapshot> expired = new ArrayList<>();
            int newer = 0;
            int successful = 0;
            for (Snapshot snapshot : snapshots.reversed()) {
                if (snapshot.getState() == Snapshot.State.IN_PROGRESS) {
                    continue;
                }
                boolean isNeeded =
                        (snapshot.getState() == Snapshot.State.SUCCESS && ++successful <= minCount) || newer < minCount;
                if ((++newer > maxCount || nowMillis - snapshot.getStartMillis() > maxAgeMillis) && !isNeeded) {
                    expired.add(snapshot);
                }
            }
            return expired;
        }
    }

    /**
     * Returns the configured definition, but stopped if an operator has stopped the stored one. The operator may want
     * to keep its snapshots during an accident.
     */
    public static Json keepingStop(Json configured, Policy stored) {
        Json known = Policies.definition(stored);
        return known.members().containsKey(STOP_MARK) && !known.flag("enabled", true)
                ? enabled(configured, false)
                : configured;
    }

    /** Also for a malformed policy of version 1.0. It makes no snapshot, so its age must raise the alert. */
    static boolean isStarted(Policy policy) {
        return Policies.definition(policy).flag("enabled", true);
    }

    /** The definition after {@code _start} or {@code _stop}. */
    static Json enabled(Json definition, boolean isEnabled) {
        return definition
                .with("enabled", Json.of(isEnabled))
                .with(STOP_MARK, isEnabled ? null : Json.scalar(Json.Kind.NULL, "null"));
    }

    /** Parses the stored definition on every call. */
    public static SnapshotPolicy of(Policy policy) {
        return parse(policy.getName(), Policies.definition(policy));
    }

    /** Rejects unknown keys, and a name or date format that gives invalid snapshot names. */
    public static SnapshotPolicy parse(String name, Json policy) {
        policy.allowOnly(
                "sm_policy",
                "name",
                "description",
                "enabled",
                "creation",
                "deletion",
                "snapshot_config",
                "notification",
                "schedule",
                "schema_version",
                "last_updated_time",
                "enabled_time");
        Json creation = policy.required("creation");
        creation.allowOnly("creation", "schedule", "time_limit");
        Schedule schedule = Schedule.parse(creation.required("schedule"));
        Optional<Json> deletion = policy.find("deletion");
        deletion.ifPresent(given -> given.allowOnly("deletion", "schedule", "time_limit", "condition"));
        Json config = policy.required("snapshot_config");
        Json metadata = config.find("metadata").orElse(Json.EMPTY_OBJECT).with(OWNER, Json.of(name));
        SnapshotPolicy parsed = new SnapshotPolicy(
                policy.flag("enabled", true),
                job(creation, schedule),
                deletion.map(given -> job(
                                given,
                                given.find("schedule").map(Schedule::parse).orElse(schedule)))
                        .orElse(null),
                deletion.map(given -> retention(given.required("condition")))
                        .orElse(new Retention(1, Integer.MAX_VALUE, Long.MAX_VALUE)),
                config.required("repository").asText(),
                SnapshotOptions.parse(
                        config.with("metadata", metadata),
                        "repository",
                        "date_format",
                        "timezone",
                        "date_format_timezone"),
                DateFormat.of(config.textOr("date_format", "yyyy-MM-dd'T'HH:mm:ss")),
                zone(config),
                policy.find("notification").map(Notice::parse).orElse(null));
        SnapshotCommands.checkName(parsed.repository, parsed.snapshotName(name, 0));
        return parsed;
    }

    private static Job job(Json job, Schedule schedule) {
        return new Job(
                schedule,
                job.find("time_limit")
                        .map(limit -> TimeValues.millis(limit.asText(), "time_limit"))
                        .orElse(Long.MAX_VALUE));
    }

    private static Retention retention(Json condition) {
        condition.allowOnly("condition", "min_count", "max_count", "max_age");
        Retention retention = new Retention(
                condition.find("min_count").map(Json::asInt).orElse(1),
                condition.find("max_count").map(Json::asInt).orElse(Integer.MAX_VALUE),
                condition
                        .find("max_age")
                        .map(age -> TimeValues.millis(age.asText(), "max_age"))
                        .orElse(Long.MAX_VALUE));
        if (retention.minCount < 1
                || retention.maxCount < retention.minCount
                || (condition.find("max_count").isEmpty()
                        && condition.find("max_age").isEmpty())) {
            throw condition.invalid("[condition] needs [max_age] or [max_count], and 1 <= [min_count] <= [max_count]");
        }
        return retention;
    }

    private static ZoneId zone(Json config) {
        try {
            return ZoneId.of(config.find("timezone")
                    .or(() -> config.find("date_format_timezone"))
                    .map(Json::asText)
                    .orElse("UTC"));
        } catch (DateTimeException invalid) {
            throw config.invalid("invalid [timezone]: " + invalid.getMessage());
        }
    }

    String snapshotName(String policy, long millis) {
        return policy + "-" + LowerCase.of(times.format(millis, zone)) + "-"
                + Long.toString(millis, Character.MAX_RADIX);
    }

    /** A clone of version 1.0 has the metadata of its source, so only its name tells it. */
    static boolean hasMade(Policy policy, Snapshot snapshot) {
        return snapshot.getName().matches(Pattern.quote(policy.getName()) + "-.+-[0-9a-z]{8,9}")
                && !snapshot.getMetadata().isEmpty()
                && Json.parseDefinition(snapshot.getMetadata())
                        .find(OWNER)
                        .filter(owner -> owner.text().equals(policy.getName()))
                        .isPresent();
    }
}
