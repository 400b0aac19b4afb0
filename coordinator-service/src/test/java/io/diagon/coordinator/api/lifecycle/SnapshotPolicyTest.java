package io.diagon.coordinator.api.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.jobs.Schedule;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.snapshot.Snapshot;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotPolicyTest {
    /** @param states oldest first; each snapshot starts at its position, and the time is 10 */
    private static List<Long> expired(SnapshotPolicy.Retention retention, Snapshot.State... states) {
        List<Snapshot> snapshots = IntStream.range(0, states.length)
                .mapToObj(i -> Snapshot.newBuilder()
                        .setStartMillis(i)
                        .setState(states[i])
                        .build())
                .toList();
        return retention.expired(snapshots, 10).stream()
                .map(Snapshot::getStartMillis)
                .toList();
    }

    @Test
    void oldSnapshotsExpireDownToTheMinimum() {
        Snapshot.State whole = Snapshot.State.SUCCESS;
        assertThat(expired(new SnapshotPolicy.Retention(1, 100, 8), whole, whole, whole, whole))
                .containsExactly(1L, 0L);
        assertThat(expired(new SnapshotPolicy.Retention(3, 100, 1), whole, whole, whole, whole))
                .containsExactly(0L);
    }

    @Test
    void partialAndRunningSnapshotsDoNotDisplaceTheLastWholeOne() {
        assertThat(expired(
                        new SnapshotPolicy.Retention(1, 1, 100),
                        Snapshot.State.SUCCESS,
                        Snapshot.State.PARTIAL,
                        Snapshot.State.PARTIAL,
                        Snapshot.State.IN_PROGRESS))
                .containsExactly(1L);
    }

    @Test
    void theMinimumAlsoHoldsIfNoSnapshotIsWhole() {
        assertThat(expired(new SnapshotPolicy.Retention(1, 100, 1), Snapshot.State.PARTIAL, Snapshot.State.PARTIAL))
                .containsExactly(0L);
    }

    @Test
    void aCronScheduleFollowsItsTimeZone() {
        Schedule nightly = Schedule.parse(Json.parse(
                ByteString.copyFrom("{\"cron\": {\"expression\": \"0 3 * * *\", \"timezone\": \"Europe/Berlin\"}}"
                        .getBytes(StandardCharsets.UTF_8))));
        assertThat(Instant.ofEpochMilli(
                        nightly.next(Instant.parse("2026-07-01T01:00:00Z").toEpochMilli())))
                .isEqualTo("2026-07-02T01:00:00Z");
    }
}
