package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.SimulatedNetwork.Link;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.protocol.cluster.RerouteCommand;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.shard.ShardAdminServiceGrpc;
import io.diagon.protocol.shard.ShardsRequest;
import io.diagon.settings.IndexSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The faults of a cluster, and the actions of its operators. A run has only some kinds, so that each is frequent in
 * some runs. Many faults follow a change of the routing table closely, because recoveries and promotions are short.
 */
final class Faults {
    enum Kind {
        KILL,
        POWER_LOSS,
        PAUSE,
        RESTART,
        PARTITION,
        ISOLATION,
        STALE_PRIMARY,
        UNNOTICED_POWER_LOSS,
        CONGESTION,
        ELECTION,
        FAILED_SYNC,
        FULL_DISK,
        HIDDEN_COPY,
        BUCKET_OUTAGE,
        MOVE,
        CANCEL,
        REPLICAS,
        STORAGE_SETTINGS,
        FLUSH,
        CLEAR_CACHE,
        SNAPSHOT,
        NEW_NODE,
        RESTORED_MASTERS,
        SECOND_CLUSTER,
        DAMAGED_BLOB,
        MISSING_BLOB,
        REBUILD;

        /** The main fault of a run. */
        static Kind of(long seed) {
            return values()[Math.floorMod(seed, values().length)];
        }

        /** Counts the seeds that have this main fault. */
        long seed(long number) {
            return number * values().length + ordinal();
        }

        boolean needsBucket() {
            return Set.of(
                            BUCKET_OUTAGE,
                            STORAGE_SETTINGS,
                            CLEAR_CACHE,
                            SNAPSHOT,
                            SECOND_CLUSTER,
                            DAMAGED_BLOB,
                            MISSING_BLOB)
                    .contains(this);
        }
    }

    private final Scheduler time = Scheduler.current();
    private final SimulatedProcess outside = SimulatedProcess.current();
    private final Simulation simulation = Simulation.current();
    private final SimulatedCluster cluster;
    private final List<Kind> kinds = Stream.generate(() -> time.pick(List.of(Kind.values())))
            .filter(kind -> simulation.usesBucket || !kind.needsBucket())
            .limit(3 + time.draw(7))
            .toList();
    private final int followersInThousand = time.pick(List.of(0, 100, 300));
    private final int aimedInThousand = time.pick(List.of(0, 0, 250));
    private boolean hasKilledAll;
    private boolean isActive;
    private boolean hasRestored;

    Faults(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        isActive = true;
        repeat();
        if (simulation.mainFault == Kind.REBUILD) {
            outside.spawn(time.draw(10_000), cluster.rebuilds::start);
        }
    }

    boolean hasRestored() {
        return hasRestored;
    }

    void stop() {
        isActive = false;
        cluster.nodes.forEach(node -> node.disk.isFull = node.disk.failsNextSync = false);
    }

    private void repeat() {
        outside.after(time.draw(3000), () -> {
            if (isActive) {
                soon();
                repeat();
            }
        });
    }

    void onRoutingChange() {
        if (isActive && time.chance(300)) {
            outside.spawn(time.draw(100), cluster.clients::writeAndRead);
        }
        if (isActive && time.chance(followersInThousand)) {
            soon();
        }
    }

    /**
     * All copies die just after an upload has made garbage that the commit of a replica still names. A new node sweeps
     * it, and that replica returns first. This is the last fault of the run: others would rarely let a sweep finish.
     */
    void onUpload() {
        List<String> behind = cluster.copies().stream()
                .filter(copy -> !hasKilledAll && needsGarbage(copy))
                .map(cluster::host)
                .toList();
        if (!behind.isEmpty()) {
            Simulation.count("kills before a sweep", 1);
            hasKilledAll = true;
            stop();
            for (SimulatedNode node : cluster.nodes) {
                if (cluster.copies().stream().map(cluster::host).anyMatch(node.host::equals)) {
                    outside.after(0, node::kill);
                    outside.after(behind.contains(node.host) ? 12_000 : 16_000, node::start);
                }
            }
            outside.after(0, () -> cluster.addNode(false));
        }
    }

    private boolean needsGarbage(ShardRouting copy) {
        List<String> recorded = simulation
                .bucket
                .recordedFiles(cluster.masters.state())
                .map(file -> file.getLocation().getBlob())
                .toList();
        return cluster.committedSegments(copy).stream()
                .anyMatch(file -> file.hasLocation()
                        && !recorded.contains(file.getLocation().getBlob()));
    }

    /**
     * Returns the delay of a node's command to the masters. Writes and a new primary may overtake it, or the node dies
     * before it hears of the result.
     */
    int onCommand(SimulatedNode node) {
        List<ShardRouting> own = cluster.copies().stream()
                .filter(copy -> cluster.host(copy).equals(node.host))
                .toList();
        if (!isActive || own.isEmpty() || !time.chance(aimedInThousand)) {
            return 0;
        }
        ShardRouting copy = time.pick(own);
        if (time.chance(250)) {
            outside.after(
                    time.draw(8), () -> inject(time.pick(List.of(Kind.HIDDEN_COPY, Kind.POWER_LOSS)), copy, node));
            return 0;
        }
        int millis = time.draw(time.chance(300) ? 14_000 : 5000);
        Simulation.count("late commands", 1);
        outside.spawn(time.draw(1 + millis), cluster.clients::writeAndRead);
        if (time.chance(500)) {
            cluster.nodes.forEach(other -> impair(simulation.network.cut, node, other.host, millis));
            ShardRouting primary = cluster.masters
                    .state()
                    .primary(cluster.index().getUuid(), copy.getShard())
                    .orElseThrow();
            outside.spawn(0, () -> operate(Kind.CANCEL, primary, node));
        }
        return millis;
    }

    /** Returns the delay of a batch of a rebuild. A new coordinator overtakes it, with newer writes. */
    int onCopy() {
        if (!isActive || !time.chance(aimedInThousand)) {
            return 0;
        }
        int millis = time.draw(6000);
        Simulation.count("late copies", 1);
        outside.after(0, () -> cluster.rebuilds.replaceCoordinator(millis));
        IntStream.range(0, 5).forEach(_ -> outside.spawn(time.draw(500), cluster.clients::writeAndRead));
        return millis;
    }

    /** The fault often meets a write. */
    private void soon() {
        int delay = time.draw(80);
        if (time.chance(500)) {
            outside.spawn(Math.max(0, delay - time.draw(15)), cluster.clients::writeAndRead);
        }
        outside.after(delay, () -> {
            if (isActive) {
                Kind kind = time.chance(250) ? simulation.mainFault : time.pick(kinds);
                boolean needsPrimary = kind == Kind.STALE_PRIMARY || kind == Kind.UNNOTICED_POWER_LOSS;
                ShardRouting copy = time.pick(cluster.copies().stream()
                        .filter(each -> each.getPrimary() || !needsPrimary)
                        .toList());
                inject(
                        kind,
                        copy,
                        cluster.nodes.stream()
                                .filter(node -> node.host.equals(cluster.host(copy)))
                                .findFirst()
                                .orElse(time.pick(cluster.nodes)));
            }
        });
    }

    private void inject(Kind kind, ShardRouting copy, SimulatedNode node) {
        int millis = time.draw(time.chance(400) ? 500 : 12_000);
        Simulation.note("FAULT", kind, node.host, millis);
        Simulation.count(kind.name(), 1);
        switch (kind) {
            case KILL, POWER_LOSS -> {
                node.kill();
                if (kind == Kind.POWER_LOSS) {
                    node.disk.losePower();
                }
                if (time.chance(300)) { // it starts by the cluster state on its disk
                    impair(simulation.network.cut, node, cluster.masters.host, millis + 3000);
                }
                outside.after(millis, node::start);
            }
            case HIDDEN_COPY -> node.restartWithout(ShardKey.of(cluster.shard(copy.getShard())), millis);
            case PAUSE -> node.pause(millis);
            case RESTART -> node.restart();
            case PARTITION -> impair(simulation.network.cut, node, someHost(), millis);
            case CONGESTION -> impair(simulation.network.congested, node, someHost(), millis);
            case ISOLATION -> {
                impair(simulation.network.cut, node, cluster.masters.host, millis);
                cluster.nodes.forEach(other -> impair(simulation.network.cut, node, other.host, time.draw(1 + millis)));
            }
            case STALE_PRIMARY -> {
                keepUninformed(copy, node, millis);
                cluster.nodes.forEach(other -> impair(simulation.network.cut, node, other.host, time.draw(1500)));
                outside.spawn(time.draw(500), () -> operate(Kind.CANCEL, copy, node));
            }
            case UNNOTICED_POWER_LOSS -> {
                keepUninformed(copy, node, millis);
                outside.after(time.draw(10), () -> {
                    node.kill();
                    node.disk.losePower();
                    node.start();
                });
            }
            case ELECTION -> cluster.masters.elect(millis / 3);
            case FAILED_SYNC -> node.disk.failsNextSync = true;
            case FULL_DISK -> {
                node.disk.isFull = node.disk.mayLackHistory = true;
                outside.after(millis, () -> node.disk.isFull = false);
            }
            case BUCKET_OUTAGE -> {
                simulation.bucket.isDown = true;
                outside.after(millis, () -> simulation.bucket.isDown = false);
            }
            case RESTORED_MASTERS -> {
                if (!hasRestored && time.chance(500)) {
                    hasRestored = true;
                    // A restore takes longer than a poll of the lost masters.
                    cluster.masters.restore(cluster.masters.someBackup(), Duration.ofMinutes(2), 6000);
                    outside.spawn(millis + 7000, () -> {
                        if (isActive) {
                            cluster.takeOver();
                        }
                    });
                }
            }
            case SECOND_CLUSTER -> simulation.rehearseRestore();
            case DAMAGED_BLOB, MISSING_BLOB -> simulation.damage.inflict(cluster, kind == Kind.MISSING_BLOB);
            case NEW_NODE -> cluster.addNode(false);
            case REBUILD -> {
                if (time.chance(500)) {
                    cluster.rebuilds.replaceCoordinator(millis);
                }
                if (!simulation.damage.exists()) {
                    outside.spawn(0, cluster.rebuilds::start);
                }
            }
            default -> outside.spawn(0, () -> operate(kind, copy, node));
        }
    }

    /** The primary hears nothing from the masters, and gets writes from a coordinator that does not either. */
    private void keepUninformed(ShardRouting primary, SimulatedNode node, int millis) {
        Link link = new Link(cluster.masters.host, node.host);
        simulation.network.cut.add(link);
        outside.after(2000 + millis / 2, () -> simulation.network.cut.remove(link));
        ClusterState known = cluster.masters.state();
        for (int delay : List.of(0, time.draw(500), time.draw(2000))) {
            outside.spawn(delay, () -> cluster.clients.write(known, primary.getShard(), RefreshPolicy.NONE));
        }
    }

    private String someHost() {
        return time.chance(400) ? cluster.masters.host : time.pick(cluster.nodes).host;
    }

    private void impair(List<Link> impaired, SimulatedNode node, String other, long millis) {
        Link out = new Link(node.host, other);
        Link in = new Link(other, node.host);
        List<Link> links = time.pick(List.of(List.of(out), List.of(in), List.of(out, in)));
        impaired.addAll(links);
        outside.after(millis, () -> links.forEach(impaired::remove));
    }

    private void operate(Kind kind, ShardRouting copy, SimulatedNode node) {
        ShardId shard = cluster.shard(copy.getShard());
        switch (kind) {
            case MOVE ->
                cluster.execute(command -> command.getRerouteBuilder()
                        .addStepsBuilder()
                        .setType(RerouteCommand.Step.Type.MOVE)
                        .setShard(shard)
                        .setFromNodeId(copy.getNodeId())
                        .setNodeId(time.pick(
                                List.copyOf(cluster.masters.state().nodes().keySet()))));
            case CANCEL ->
                cluster.execute(command -> command.getRerouteBuilder()
                        .addStepsBuilder()
                        .setType(RerouteCommand.Step.Type.CANCEL)
                        .setShard(shard)
                        .setNodeId(copy.getNodeId())
                        .setAllowPrimary(true));
            case REPLICAS -> cluster.set(IndexSettings.REPLICAS, time.draw(3));
            case STORAGE_SETTINGS -> {
                cluster.set(IndexSettings.DATA_LOCALITY, time.pick(List.of("full", "partial")));
                cluster.set(IndexSettings.IDLE_AFTER, time.pick(List.of("-1", "1s", "2s")));
            }
            case SNAPSHOT ->
                cluster.execute(command -> command.getStartOperationBuilder()
                        .setId("snapshot-" + time.millis())
                        .setRepository(SimulatedBucket.REPOSITORY.getName())
                        .getCreateBuilder()
                        .getSnapshotBuilder()
                        .setName("at-" + time.millis())
                        .addIndicesBuilder()
                        .setName(SimulatedCluster.INDEX));
            default -> {
                var admin = ShardAdminServiceGrpc.newFutureStub(simulation.network.channel(node.host))
                        .withExecutor(Runnable::run);
                ShardsRequest request =
                        ShardsRequest.newBuilder().addShards(shard).build();
                var _ = kind == Kind.FLUSH ? admin.flush(request) : admin.clearFileCache(request);
            }
        }
    }
}
