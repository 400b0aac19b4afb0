package io.diagon.master.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.FeatureLevels;
import io.diagon.master.discovery.Membership;
import io.diagon.master.index.InPlaceSplit;
import io.diagon.master.index.Rebuilds;
import io.diagon.master.snapshot.RepositoryChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.changes.ShardPosition;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.RebuildCommand;
import io.diagon.protocol.lifecycle.RebuildReport;
import io.diagon.protocol.record.ClusterRecord;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.upload.ShardUpload;
import io.diagon.protocol.upload.ViewSummary;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The new index of a rebuild must be as safe and as available as the old one. */
class RebuildSwitchTest {
    private static final String SOURCE = "films";
    private static final String TARGET = "rebuilt";
    private static final int DOCUMENTS = 100;

    private final TestCluster cluster = new TestCluster();

    @BeforeEach
    void createIndexInBucket() {
        Repository bucket = Repository.newBuilder()
                .setName("bucket")
                .setType("fs")
                .putSettings("location", "bucket")
                .build();
        cluster.apply(RepositoryChanges.putDefault(cluster.state, bucket));
        cluster.join("a", "b").create(SOURCE, 1, 0);
        cluster.allocateAll();
    }

    @Test
    void theSwitchWaitsForTheReplicas() {
        cluster.setIndex(SOURCE, "index.number_of_replicas", "1");
        assertSwitchWaitsForAllocation();
    }

    @Test
    void theSwitchWaitsForTheSearchReplicas() {
        cluster.apply(Membership.joined(
                cluster.state,
                cluster.state.node("a").toBuilder()
                        .setId("search")
                        .setName("search")
                        .setSearchOnly(true)
                        .build(),
                cluster.now));
        cluster.disk("search", 1L << 40, 1L << 40);
        cluster.setIndex(SOURCE, "index.number_of_search_replicas", "1");
        assertSwitchWaitsForAllocation();
    }

    @Test
    void theOldIndexStaysUntilTheBucketHasAllDocumentsOfTheNewOne() {
        start();
        assertThat(trySwitch()).isTrue();
        assertThat(keepsSourceForADay()).isTrue();
        upload(DOCUMENTS - 1);
        assertThat(keepsSourceForADay()).isTrue();
        upload(DOCUMENTS);
        assertThat(keepsSourceForADay()).isFalse();
    }

    private void assertSwitchWaitsForAllocation() {
        cluster.allocateAll();
        cluster.set("cluster.routing.allocation.enable", "primaries");
        start();
        assertThat(trySwitch()).isFalse();
        cluster.set("cluster.routing.allocation.enable", "all");
        cluster.allocateAll();
        assertThat(trySwitch()).isTrue();
    }

    private void start() {
        cluster.apply(Decision.of(ClusterRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevels.NEWEST)
                .build()));
        RebuildCommand command = RebuildCommand.newBuilder()
                .setSourceUuid(SOURCE)
                .setMappingVersion(index(SOURCE).getMappingVersion())
                .build();
        cluster.apply(Rebuilds.start(cluster.state, command, TARGET, cluster.now));
        cluster.allocateAll();
    }

    private boolean trySwitch() {
        cluster.now += Duration.ofMinutes(1).toMillis();
        report(RebuildReport.newBuilder().setBeginHandoff(true));
        report(RebuildReport.newBuilder()
                .setSwitch(RebuildReport.Switch.newBuilder()
                        .addSourceEnds(end(SOURCE))
                        .addTargetStarts(end(TARGET))));
        return cluster.state.indices().get(SOURCE).getUuid().equals(TARGET);
    }

    private void report(RebuildReport.Builder step) {
        cluster.apply(Rebuilds.report(
                cluster.state, step.setSourceUuid(SOURCE).setTargetUuid(TARGET).build(), cluster.now));
    }

    private ShardPosition.Builder end(String uuid) {
        return ShardPosition.newBuilder()
                .setNextSeqNo(DOCUMENTS)
                .setPrimaryTerm(index(uuid).getPrimaryTerms(0));
    }

    private void upload(int documents) {
        ShardUpload upload = ShardUpload.newBuilder()
                .setManifest("manifest")
                .setSummary(ViewSummary.newBuilder().setCheckpoint(documents - 1))
                .build();
        cluster.apply(Decision.of(
                Decision.put(index(TARGET).toBuilder().putUploads(0, upload).build())));
    }

    private boolean keepsSourceForADay() {
        cluster.now += Duration.ofDays(1).toMillis();
        cluster.apply(InPlaceSplit.advance(cluster.state, cluster.now));
        return cluster.state.indexByUuid(SOURCE).isPresent();
    }

    private IndexMetadata index(String uuid) {
        return cluster.state.indexByUuid(uuid).orElseThrow();
    }
}
