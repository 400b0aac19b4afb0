package io.diagon.cluster.simulation;

import io.diagon.cluster.Replacements;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.coordinator.api.rebuild.RebuildRuns;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.write.GetResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rebuilds the index of a cluster, and disturbs its coordinators. A {@link History} ends with its index, so this class
 * checks the promises that outlast a switch: each document keeps its last acknowledged write and its version.
 */
final class SimulatedRebuilds {
    private record Version(String id, long number) {}

    private final Scheduler time = Scheduler.current();
    private final SimulatedCluster cluster;
    private final String host;
    private final Deque<SimulatedCoordinator> coordinators = new ArrayDeque<>();
    private final Map<Version, String> sources = new HashMap<>();
    /** By id: the highest acknowledged version. A deletion counts as the highest of all. */
    private final Map<String, Long> versions = new TreeMap<>();

    /** @param host of the coordinators */
    SimulatedRebuilds(SimulatedCluster cluster, String host) {
        this.cluster = cluster;
        this.host = host;
    }

    boolean hasBegun() {
        return !coordinators.isEmpty();
    }

    private boolean isRunning() {
        return Replacements.runningRebuild(cluster.index()).isPresent();
    }

    /** Starts a rebuild, or lets the running one switch. */
    void start() {
        if (isRunning()) {
            if (time.chance(300)) {
                allowSwitch();
            }
            return;
        }
        if (!hasBegun()) {
            coordinators.add(new SimulatedCoordinator(cluster, host));
        }
        String body = """
                {"settings": {"number_of_shards": %d}, "mappings": {"properties": {"n": {"type": "keyword"}}},
                 "switch": "%s"}""";
        cluster.execute(command -> command.mergeFrom(RebuildRuns.command(
                cluster.index(),
                body.formatted(1 + time.draw(3), time.pick(List.of("auto", "manual"))),
                time.pick(List.of(10.0, 50.0, Double.POSITIVE_INFINITY)))));
    }

    private void allowSwitch() {
        cluster.execute(command -> command.getReportRebuildBuilder()
                .setSourceUuid(cluster.index().getUuid())
                .setTargetUuid(cluster.index().getSplit().getPartnerUuid())
                .setAllowSwitch(true));
    }

    /** Replaces the coordinator. The old one may go on for a while, as after a pause. Must run as an event. */
    void replaceCoordinator(long millis) {
        if (hasBegun()) {
            SimulatedCoordinator old = coordinators.getLast();
            coordinators.add(new SimulatedCoordinator(cluster, host));
            old.pause(time.draw(1 + (int) millis / 2));
            SimulatedProcess.current().after(time.chance(500) ? 0 : millis, old::kill);
        }
    }

    void committed(IndexMetadata before, IndexMetadata after) {
        if (!before.getUuid().equals(after.getUuid())) {
            Simulation.count("switches", 1);
        } else if (Replacements.runningRebuild(before).isPresent() && !isRunning()) {
            String failure = after.getSplit().getFailure();
            Simulation.count("failed rebuilds", 1);
            Invariant.require(
                    cluster.faults.hasRestored() || cluster.mayLackHistory(),
                    "a rebuild fails although its faults pass",
                    failure);
            Invariant.require(!failure.startsWith("the new index has"), "a rebuild loses a change", failure);
        }
    }

    void acknowledge(History.Write write, long version) {
        if (!write.source().isEmpty()) {
            String first = sources.computeIfAbsent(new Version(write.id(), version), _ -> write.source());
            Invariant.require(first.equals(write.source()), "two writes have the same version", write, first);
        }
        versions.merge(write.id(), write.source().isEmpty() ? Long.MAX_VALUE : version, Math::max);
    }

    /** Called when the faults have ended. */
    void requireEnd() {
        for (long end = time.millis() + SimulatedCluster.HEALING_MILLIS; isRunning(); time.sleep(2000)) {
            Invariant.require(
                    time.millis() < end,
                    "the rebuild does not end",
                    cluster.index().getSplit());
            allowSwitch();
            cluster.execute(command -> command.getRerouteBuilder().setRetryFailed(true));
            if (Simulation.current().usesBucket && time.chance(200)) {
                cluster.takeOver();
            }
        }
    }

    /** Called after the recovery. */
    void requireDocuments() {
        if (cluster.index().getReplacementsCount() == 0) {
            return;
        }
        long end = time.millis() + SimulatedCluster.HEALING_MILLIS;
        for (ShardRouting copy : cluster.copies()) {
            List<String> ids = versions.keySet().stream()
                    .filter(id -> DocumentRouter.shard(id, "", cluster.index()) == copy.getShard())
                    .toList();
            while (copy.getPrimary() && cluster.copies().contains(copy)) {
                var documents = cluster.clients.get(copy, true, ids);
                if (documents
                        .filter(all -> all.stream().noneMatch(GetResponse.Document::hasFailure))
                        .isPresent()) {
                    documents.get().stream()
                            .filter(each -> ids.contains(each.getId()))
                            .forEach(this::requireLatest);
                    break;
                }
                Invariant.require(time.millis() < end, "the new index does not answer");
                time.sleep(1000);
            }
        }
    }

    private void requireLatest(GetResponse.Document document) {
        String id = document.getId();
        String source = document.getSource().toStringUtf8();
        Invariant.require(
                document.getFound()
                        ? document.getVersion() >= versions.get(id)
                                && source.equals(sources.getOrDefault(new Version(id, document.getVersion()), source))
                        : cluster.clients.mayHaveDeleted(id),
                "the new index lacks an acknowledged write",
                document,
                versions.get(id));
    }

    void kill() {
        coordinators.forEach(SimulatedProcess::kill);
    }
}
