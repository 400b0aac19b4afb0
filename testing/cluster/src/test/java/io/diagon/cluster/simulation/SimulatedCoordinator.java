package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Replacements;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.coordinator.api.rebuild.RebuildRuns;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.NodeCallMetrics;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.NodeConnections;
import io.diagon.coordinator.core.cluster.NodeLoad;
import io.diagon.coordinator.core.index.IndexCommands;
import io.diagon.coordinator.core.write.BulkExecutor;
import io.diagon.coordinator.core.write.WriteMetrics;
import io.diagon.error.SearchException;
import io.diagon.membership.MasterAddresses;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.cluster.IndexMetadata;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A process with the real parts of a coordinator that fill and switch the target of a rebuild. */
final class SimulatedCoordinator extends SimulatedProcess {
    /** A circuit breaker closes by the real clock, so none may open. */
    private static final NodeClient.CallLimits LIMITS = new NodeClient.CallLimits(
            Duration.ofSeconds(10), Duration.ofSeconds(1), 512, 10_000, 5000, 5000, 100, Duration.ofSeconds(2));

    final SimulatedCluster cluster;

    private final Scheduler time = Scheduler.current();
    private final SimulatedNetwork network = Simulation.current().network;
    private final SimulatedMasters masters;

    SimulatedCoordinator(SimulatedCluster cluster, String host) {
        super(host);
        this.cluster = cluster;
        this.masters = cluster.masters;
        spawn(0, this::run);
    }

    private void run() {
        ClusterStateWatcher watcher = new ClusterStateWatcher(this::fetch, Duration.ofSeconds(30), true);
        MasterClient master =
                new MasterClient(MasterAddresses.of(List.of(masters.address())), network::channel, watcher);
        NodeConnections connections = new NodeConnections(node -> network.channel(node.getHost()));
        MeterRegistry meters = Simulation.noMeters();
        NodeClient client = new NodeClient(connections, LIMITS, new NodeLoad(), new NodeCallMetrics(meters));
        watcher.onChange(connections::retain);
        watcher.onChange(client::retain);
        watcher.start();
        RequestBreaker breaker = new RequestBreaker(() -> 1 << 30);
        BulkExecutor writes = new BulkExecutor(
                watcher, master, client, new WriteMetrics(meters), new CrashingRequests(), breaker, null, null, null);
        RebuildRuns runs = new RebuildRuns(new IndexCommands(watcher, master), writes, client, breaker);
        for (; ; time.sleep(time.draw(1000))) {
            IndexMetadata index = SimulatedCluster.indexOf(watcher.current());
            try {
                Replacements.runningRebuild(index).ifPresent(_ -> runs.run(index));
            } catch (SearchException failure) {
                Simulation.note("run failed", failure);
            }
        }
    }

    private Optional<ClusterState> fetch(ClusterState known, Duration wait) throws IOException {
        for (long end = time.millis() + wait.toMillis();
                time.millis() < end && !masters.state().replaces(known); ) {
            time.sleep(50);
        }
        ClusterState state = masters.state();
        SimulatedNetwork.Link link = new SimulatedNetwork.Link(masters.host, name());
        time.sleep(network.delayMillis(link, 5));
        if (network.loses(link)) {
            throw new IOException("Connection reset");
        }
        return Optional.of(state).filter(_ -> state.replaces(known));
    }
}
