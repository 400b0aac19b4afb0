package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.engine.NativeShardEngine;
import io.diagon.protocol.cluster.ClusterCommand;
import io.diagon.protocol.cluster.CreateIndexCommand;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.MasterServiceGrpc;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.view.ViewFile;
import io.diagon.settings.ClusterSettings;
import io.diagon.settings.IndexSettings;
import io.diagon.settings.Setting;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Masters, data nodes and clients, with one index whose settings follow from the seed. */
final class SimulatedCluster {
    static final String INDEX = "index";
    private static final int MAX_NODES = 5;
    static final long HEALING_MILLIS = 200_000;

    final SimulatedMasters masters;
    final List<SimulatedNode> nodes = new ArrayList<>();
    final SimulatedRebuilds rebuilds;
    final SimulatedClients clients = new SimulatedClients(this);
    final SimulatedFeed feed = new SimulatedFeed(this);
    final Faults faults = new Faults(this);

    private final Scheduler time = Scheduler.current();
    private final SimulatedProcess outside = SimulatedProcess.current();
    private final String subnet;
    /** By the uuid of the index. */
    private final Map<String, History> histories = new LinkedHashMap<>();
    /** Of the present incarnation. */
    private List<Invariant> invariants = List.of();

    private boolean wasOwner;

    private boolean isRehearsal;

    /** @param subnet the beginning of the addresses of its machines */
    SimulatedCluster(String subnet) {
        this.subnet = subnet;
        this.masters = new SimulatedMasters(this, subnet + 9);
        this.rebuilds = new SimulatedRebuilds(this, subnet + 8);
    }

    History history(String uuid) {
        return histories.computeIfAbsent(uuid, _ -> new History(this, uuid));
    }

    /** Of the present index. */
    History history() {
        return history(index().getUuid());
    }

    void start() {
        masters.elect(0);
        time.sleep(1000);
        wasOwner = true;
        IntStream.range(0, 3).forEach(_ -> addNode(false));
        CreateIndexCommand.Builder index = CreateIndexCommand.newBuilder()
                .setName(INDEX)
                .putSettings(IndexSettings.SHARDS.name(), time.pick(List.of("1", "1", "2")))
                .putSettings(IndexSettings.REPLICAS.name(), time.pick(List.of("0", "1", "1", "2", "2")))
                .putSettings(IndexSettings.NODE_LEFT_DELAY.name(), time.draw(6) + "s");
        if (Simulation.current().usesBucket) {
            index.putSettings(IndexSettings.UPLOAD_INTERVAL.name(), time.pick(List.of("1s", "3s")))
                    .putSettings(IndexSettings.IDLE_AFTER.name(), time.pick(List.of("1s", "2s", "10m")))
                    .putSettings(IndexSettings.DATA_LOCALITY.name(), time.pick(List.of("full", "partial")));
            if (time.chance(250)) {
                addNode(true);
                index.putSettings(IndexSettings.SEARCH_REPLICAS.name(), "1");
            }
            execute(command -> command.getUpdateClusterSettingsBuilder()
                    .putPersistent(ClusterSettings.SWEEP_INTERVAL.name(), "2s")
                    .putPersistent(ClusterSettings.SWEEP_GRACE_PERIOD.name(), time.pick(List.of("0s", "0s", "3s")))
                    .putPersistent(ClusterSettings.SCRUB_INTERVAL.name(), time.pick(List.of("7d", "7d", "5s"))));
        } else if (time.chance(500)) {
            index.putSettings(IndexSettings.HISTORY_RETENTION.name(), "1d")
                    .putSettings(IndexSettings.TRANSLOG_FLUSH_THRESHOLD.name(), time.pick(List.of("200b", "512mb")));
        }
        time.sleep(200);
        execute(command -> command.setCreateIndex(index));
    }

    /** Starts from the backup of another cluster, with an empty disk. It must do that cluster no harm. */
    void rehearse(ClusterState backup) {
        isRehearsal = true;
        masters.restore(backup, Duration.ofSeconds(1), 0);
        addNode(false);
        time.sleep(3000 + time.draw(3000));
        if (time.chance(500)) {
            takeOver();
        } else {
            deleteIndex();
        }
    }

    /** Whether the operator has ever given the bucket to this cluster. */
    boolean wasOwner() {
        return wasOwner;
    }

    boolean takeOver() {
        wasOwner = true;
        return execute(command -> command.getStartOperationBuilder()
                .setId("take-over-" + time.millis())
                .setRepository(SimulatedBucket.REPOSITORY.getName())
                .getTakeOverBuilder()
                .setAcceptDataLoss(true));
    }

    void deleteIndex() {
        execute(command -> command.getDeleteIndexBuilder().addIndexUuids(index().getUuid()));
    }

    /** Whether the promises of its {@link History} hold. */
    boolean keepsPromises() {
        return !isRehearsal && !masters.state().indices().isEmpty();
    }

    /** Whether a disk was full, or has failed a write of the retained log. */
    boolean mayLackHistory() {
        return nodes.stream().anyMatch(node -> node.disk.mayLackHistory);
    }

    void addNode(boolean isSearchOnly) {
        if (nodes.size() < MAX_NODES) {
            nodes.add(new SimulatedNode(this, subnet + nodes.size(), isSearchOnly));
            nodes.getLast().start();
        }
    }

    /** Sends the command of an operator once. Returns whether the masters have answered without a refusal. */
    boolean execute(Consumer<ClusterCommand.Builder> content) {
        ClusterCommand.Builder command =
                ClusterCommand.newBuilder().setClusterUuid(masters.state().clusterUuid());
        content.accept(command);
        try {
            return !MasterServiceGrpc.newBlockingStub(
                            Simulation.current().network.channel(masters.address()))
                    .withDeadlineAfter(Duration.ofSeconds(10))
                    .execute(command.build())
                    .hasFailure();
        } catch (StatusRuntimeException e) {
            Simulation.note("command failed", e.getMessage());
            return false;
        }
    }

    void set(Setting<?> setting, Object value) {
        execute(command -> command.getUpdateIndexSettingsBuilder()
                .addIndexUuids(index().getUuid())
                .putSettings(setting.name(), value.toString()));
    }

    /** Restored masters wait for the data nodes, and decide nothing meanwhile. */
    void awaitRestore() {
        for (long end = time.millis() + HEALING_MILLIS; masters.isRestoring(); time.sleep(1000)) {
            Invariant.require(time.millis() < end, "the restore does not end");
        }
    }

    /** Without faults, every shard takes writes and gets all its copies, and each copy has all acknowledged writes. */
    void requireRecovery() {
        long end = time.millis() + HEALING_MILLIS;
        do {
            Invariant.require(time.millis() < end, "the cluster does not recover", describe());

            execute(command -> command.getRerouteBuilder().setRetryFailed(true));
            time.sleep(2000);
        } while (masters.isRestoring()
                || !shards().allMatch(shard -> clients.write(masters.state(), shard, RefreshPolicy.IMMEDIATE))
                || !copies().stream()
                        .allMatch(copy -> copy.getState() == ShardRouting.State.STARTED
                                && clients.read(copy, false, Integer.MAX_VALUE))
                || !shards().allMatch(shard ->
                        index().getInSync(shard).getAllocationIdsCount() == index().getNumberOfReplicas() + 1));
        history().audit();
    }

    void committed(ClusterState before, ClusterState after) {
        if (Simulation.isTraced()) {
            Simulation.print("state", after.version(), describe());
        }
        if (!keepsPromises()) {
            return;
        }
        if (invariants.isEmpty() || !before.clusterUuid().equals(after.clusterUuid())) {
            // Restored masters forget the last changes, if no data node has heard of them.
            invariants = List.of(new OnePrimaryPerTerm(), new PromotedOnlyFromInSync(), new NeverTwoCopiesOnANode());
            histories.values().forEach(History::audit);
        } else {
            invariants.forEach(invariant -> invariant.committed(before, after));
            histories.values().forEach(history -> history.committed(before, after));
            rebuilds.committed(indexOf(before), index());
        }
        Simulation.current().bucket.requireRecordedBlobs(after);
        before.indexByUuid(index().getUuid())
                .filter(old -> !old.getUploadsMap().equals(index().getUploadsMap()))
                .ifPresent(_ -> faults.onUpload());
        if (indexOf(before).getSplit().getPhase() != index().getSplit().getPhase()) {
            faults.onRoutingChange();
        }
        List<ShardRouting> earlier = before.shards(index().getUuid());
        for (ShardRouting copy : copies()) {
            if (!earlier.contains(copy)) {
                outside.spawn(0, () -> clients.read(copy, time.chance(300), 5));
                faults.onRoutingChange();
            }
        }
    }

    IndexMetadata index() {
        return indexOf(masters.state());
    }

    static IndexMetadata indexOf(ClusterState state) {
        return state.indices().getOrDefault(INDEX, IndexMetadata.getDefaultInstance());
    }

    List<ShardRouting> copies() {
        return masters.state().shards(index().getUuid());
    }

    IntStream shards() {
        return IntStream.range(0, index().getNumberOfShards());
    }

    ShardId shard(int number) {
        return ShardKey.id(index(), number);
    }

    /** Empty if the copy has no node. */
    String host(ShardRouting copy) {
        return masters.state()
                .nodes()
                .getOrDefault(copy.getNodeId(), Node.getDefaultInstance())
                .getHost();
    }

    /** Those on the disk of an active primary or replica; empty for any other copy. */
    List<ViewFile> committedSegments(ShardRouting copy) {
        if (copy.getSearchOnly() || !ShardCopies.isActive(copy)) {
            return List.of();
        }
        return time.atomically(() -> {
            ShardStore store = new ShardStore(Simulation.current().directory.resolve(host(copy)));
            return NativeShardEngine.describeCommit(store.engine(ShardKey.of(shard(copy.getShard()))))
                    .getSegmentsList();
        });
    }

    String describe(ShardRouting copy) {
        return copy.getShard() + (copy.getPrimary() ? "p " : copy.getSearchOnly() ? "s " : "r ") + copy.getState() + " "
                + host(copy) + " " + copy.getAllocationId();
    }

    private List<?> describe() {
        return List.of(
                index().getPrimaryTermsList(),
                copies().stream().map(this::describe).toList(),
                index().getInSyncList(),
                index().getUploadsMap(),
                index().getSplit().getPhase(),
                masters.state().shards(index().getSplit().getPartnerUuid()).stream()
                        .map(this::describe)
                        .toList());
    }
}
