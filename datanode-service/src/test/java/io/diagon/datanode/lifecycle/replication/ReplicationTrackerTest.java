package io.diagon.datanode.lifecycle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationTrackerTest {
    @Test
    void copyIsInSyncWhenItHasAllOperationsOfEarlierTerms() {
        ReplicationTracker tracker = new ReplicationTracker(2, "own", List.of("own", "silent"), 29);
        tracker.apply(List.of("own", "silent", "new"), List.of("own", "silent"));
        tracker.resetCheckpoint("new", 9);
        // An in-sync copy does not answer, so its checkpoint is unknown and nothing is acknowledged in this term yet.
        assertThat(tracker.globalCheckpoint()).isEqualTo(-1);
        assertThat(tracker.markInSync("new")).isFalse();
        tracker.advanceCheckpoint("new", 29);
        assertThat(tracker.markInSync("new")).isTrue();
    }
}
