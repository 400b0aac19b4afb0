package io.diagon.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.ClusterReports;
import io.diagon.master.allocation.DiskUsage;
import io.diagon.master.allocation.ShardEvents;
import io.diagon.master.allocation.WriteRates;
import io.diagon.master.discovery.Membership;
import io.diagon.master.index.IndexCreation;
import io.diagon.master.index.UploadChanges;
import io.diagon.master.snapshot.RepositoryChanges;
import io.diagon.master.state.Decision;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.cluster.ShardsStartedCommand;
import io.diagon.protocol.record.RecordBatch;
import io.diagon.protocol.snapshot.Repository;
import io.diagon.protocol.upload.UploadReports;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.testing.Suite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates the masters of 100 data nodes in three zones. A shard has 20 GB, and 98 % of the shards are idle. It prints
 * the size of the cluster state and the work after the loss of a zone. Nodes start every assigned copy in the next
 * round.
 */
class PetabyteTest {
    private static final int NODES = 100;
    private static final int SHARDS_PER_INDEX = 20;
    private static final int ACTIVE_EVERY = 50;

    private final Allocator allocator = new Allocator(Map.of(ClusterSettings.AWARENESS.name(), "zone"));
    private ClusterState state = ClusterState.UNKNOWN;
    private long logBytes;
    private int commands;

    static IntStream sizes() {
        return Suite.isFull() ? IntStream.of(12_500, 50_000) : IntStream.of(1000);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void idleShardsComeBackInOneRound(int shards) {
        create(shards);
        System.out.printf(
                "%d shards: state of %d kB%n", shards, state.toMessage().getSerializedSize() / 1000);
        measure("quiet round", () -> round(true));
        IndexMetadata active = Objects.requireNonNull(state.indices().get("logs-0"));
        measure(
                "one upload",
                () -> commit(UploadChanges.report(
                        state,
                        UploadReports.newBuilder()
                                .addReports(upload(active, 0, 2))
                                .build(),
                        0)));

        measure(
                "loss of a zone",
                () -> IntStream.range(0, NODES)
                        .filter(node -> node % 3 == 0)
                        .forEach(node -> commit(Membership.left(state, id(node), 0))));
        measure("until yellow", () -> round(true));
        assertThat(copies().filter(ShardRouting::getPrimary)).allMatch(ShardCopies::isActive);
        System.out.printf(
                "  %d replicas to recover%n",
                copies().filter(Predicate.not(ShardCopies::isActive)).count());
        measure("until green", this::settle);
    }

    private static String id(int number) {
        return new UUID(number, number).toString();
    }

    private void create(int shards) {
        for (int node = 0; node < NODES; node++) {
            commit(Membership.joined(
                    state,
                    Node.newBuilder()
                            .setId(id(node))
                            .addRoles(NodeRole.DATA)
                            .putAttributes("zone", "z" + node % 3)
                            .build(),
                    0));
        }
        commit(RepositoryChanges.putDefault(
                state,
                Repository.newBuilder()
                        .setName("bucket")
                        .setType("s3")
                        .putSettings("bucket", "b")
                        .build()));
        for (int index = 0; index < shards / SHARDS_PER_INDEX; index++) {
            commit(IndexCreation.create(
                    state,
                    CreateIndexCommand.newBuilder()
                            .setName("logs-" + index)
                            .putSettings(IndexSettings.SHARDS.name(), Integer.toString(SHARDS_PER_INDEX))
                            .build(),
                    id(index),
                    0));
        }
        round(true);
        for (int number = 0; number < shards / SHARDS_PER_INDEX; number++) {
            IndexMetadata index = state.indexByUuid(id(number)).orElseThrow();
            UploadReports.Builder reports = UploadReports.newBuilder();
            for (int shard = 0; shard < SHARDS_PER_INDEX; shard++) {
                reports.addReports(upload(index, shard, 1))
                        .addReportsBuilder()
                        .setShard(ShardKey.id(index, shard))
                        .getMarkBuilder()
                        .setPrimaryTerm(1)
                        .setNumber(1)
                        .setIdle(number % ACTIVE_EVERY != 0);
            }
            commit(UploadChanges.report(state, reports.build(), 0));
        }
        settle();
    }

    private static UploadReports.Report.Builder upload(IndexMetadata index, int shard, int number) {
        UploadReports.Report.Builder report = UploadReports.Report.newBuilder().setShard(ShardKey.id(index, shard));
        report.getUploadBuilder()
                .setManifest("m".repeat(120))
                .setPrimaryTerm(1)
                .setNumber(number)
                .getSummaryBuilder()
                .setCheckpoint(1 << 27)
                .setDocs(1 << 27)
                .setBytes(20L << 30)
                .addTimeRangesBuilder()
                .setField("@timestamp")
                .setMin(1L << 41)
                .setMax(1L << 41);
        return report;
    }

    private Stream<ShardRouting> copies() {
        return state.table().routing().values().stream().flatMap(routing -> routing.getShardsList().stream());
    }

    private void settle() {
        int rounds = 0;
        for (; !state.table().lackingReplicas().isEmpty(); rounds++) {
            assertThat(rounds).isLessThan(100);
            round(false);
        }
        System.out.printf("  green after %d rounds%n", rounds);
    }

    /** The leader makes a full round now and then. Between two of them, it looks only at the indices that recover. */
    private void round(boolean isFull) {
        ClusterReports.Builder reports = new ClusterReports.Builder();
        state.nodes().keySet().forEach(node -> reports.add(node, new DiskUsage(1L << 41, 1L << 40), List.of()));
        ClusterReports known = reports.build(new WriteRates(), 0);
        long now = Duration.ofHours(1).toMillis();
        commit(new Decision(
                (isFull ? allocator.allocate(state, known, now) : allocator.allocateUnassigned(state, known, now))
                        .stream().flatMap(change -> change.records().stream()).toList(),
                true));
        Map<String, ShardsStartedCommand.Builder> started = new TreeMap<>();
        for (String uuid : state.table().recovering()) {
            IndexMetadata index = state.indexByUuid(uuid).orElseThrow();
            for (ShardRouting copy : state.shards(index.getUuid())) {
                if (copy.getState() == ShardRouting.State.INITIALIZING) {
                    started.computeIfAbsent(copy.getNodeId(), _ -> ShardsStartedCommand.newBuilder())
                            .addShardsBuilder()
                            .setShard(ShardKey.id(index, copy.getShard()))
                            .setAllocationId(copy.getAllocationId())
                            .setNodeId(copy.getNodeId())
                            .setPrimaryTerm(index.getPrimaryTerms(copy.getShard()));
                }
            }
        }
        started.values().forEach(command -> commit(ShardEvents.started(state, command.build())));
    }

    private void commit(Decision decision) {
        for (RecordBatch batch : decision.toBatches(state)) {
            logBytes += batch.getSerializedSize();
            commands++;
            state = ClusterStateBuilder.apply(state, batch, 1);
        }
    }

    private void measure(String what, Runnable work) {
        long start = System.nanoTime();
        logBytes = 0;
        commands = 0;
        work.run();
        System.out.printf(
                "  %s: %d ms, %d entries of the Raft log with %d kB%n",
                what, (System.nanoTime() - start) / 1_000_000, commands, logBytes / 1000);
    }
}
