package io.diagon.cluster.simulation;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ClusterStateBuilder;
import io.diagon.cluster.simulation.jvm.JdkHooks;
import io.diagon.cluster.simulation.jvm.Scheduler;
import io.diagon.cluster.simulation.jvm.SimulatedProcess;
import io.diagon.master.allocation.Allocator;
import io.diagon.master.allocation.FloodStage;
import io.diagon.master.discovery.Adoption;
import io.diagon.master.discovery.NodeRegistry;
import io.diagon.master.discovery.Upgrade;
import io.diagon.master.leader.LeaderDuties;
import io.diagon.master.rpc.ClientConnections;
import io.diagon.master.rpc.DefinitionChecks;
import io.diagon.master.rpc.MasterGrpcService;
import io.diagon.master.rpc.PublishedStates;
import io.diagon.master.state.ClusterStateMachine;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.RaftPeers;
import io.diagon.master.state.ReplicatedLog;
import io.diagon.membership.MasterVersions;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.NodeRole;
import io.diagon.protocol.record.RecordBatch;
import io.grpc.Attributes;
import io.grpc.ServerInterceptors;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Stands for Raft: one log, and one leader at a time. Each leader is a process with the real parts of a master. */
final class SimulatedMasters {
    final String host;
    private final Scheduler time = Scheduler.current();
    private final SimulatedCluster cluster;
    private final NodeRegistry.Timeouts timeouts =
            new NodeRegistry.Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(time.pick(List.of(3, 3, 10))));
    private final List<ClusterState> states = new ArrayList<>(List.of(ClusterState.UNKNOWN));
    private @Nullable Leader leader;
    private long term;
    /** The state in the log of the masters, until they replace it; null: they have the last one. */
    private @Nullable ClusterState backup;

    private Duration adoptWait = Duration.ZERO;

    SimulatedMasters(SimulatedCluster cluster, String host) {
        this.cluster = cluster;
        this.host = host;
    }

    String address() {
        return host + ":1";
    }

    ClusterState state() {
        return states.getLast();
    }

    /** One of the last states, as a coordinator may know it. */
    ClusterState recentState() {
        return states.get(Math.max(0, states.size() - 1 - time.draw(8)));
    }

    /** Ends the leader, with everything that it has heard from nodes. The next one begins after the delay. */
    void elect(long millis) {
        kill();
        term++;
        leader = new Leader();
        leader.spawn(millis, leader::boot);
    }

    /** An earlier state that has the index. */
    ClusterState someBackup() {
        return time.pick(
                states.stream().filter(state -> !state.indices().isEmpty()).toList());
    }

    /** @param wait for the data nodes of the backup */
    void restore(ClusterState from, Duration wait, long millis) {
        backup = from;
        adoptWait = wait;
        term = from.term();
        elect(millis);
    }

    boolean isRestoring() {
        return backup != null;
    }

    void kill() {
        if (leader != null) {
            leader.kill();
        }
    }

    private final class Leader extends SimulatedProcess implements ReplicatedLog {
        private final ClusterStateMachine machine = new ClusterStateMachine();
        private final ClientConnections connections = new ClientConnections();

        Leader() {
            super(host);
        }

        void boot() {
            String adopted = backup == null ? "" : backup.clusterUuid();
            machine.setAdoptedUuid(adopted);
            machine.publish(backup == null ? state() : backup);
            SimulatedNetwork network = Simulation.current().network;
            MeterRegistry meters = Simulation.noMeters();
            CommandQueue commands = new CommandQueue(this, meters);
            NodeRegistry registry = new NodeRegistry(JdkHooks::nanoTime);
            Allocator allocator = new Allocator(Map.of());
            Upgrade upgrade = new Upgrade(this, new MasterVersions(network::channel));
            Node self = Node.newBuilder()
                    .setId(id())
                    .setName(id())
                    .setEphemeralId("term-" + term)
                    .addRoles(NodeRole.MASTER)
                    .build();
            LeaderDuties duties = new LeaderDuties(
                    this,
                    commands,
                    registry,
                    allocator,
                    new FloodStage(allocator::configured),
                    upgrade,
                    self,
                    "simulation",
                    timeouts,
                    JdkHooks::currentTimeMillis,
                    meters);
            if (Simulation.current().usesBucket) {
                duties.setDefaultRepository(SimulatedBucket.REPOSITORY);
            }
            duties.start(Duration.ofMillis(500));
            MasterGrpcService service = new MasterGrpcService(
                    this,
                    commands,
                    registry,
                    new Adoption(adopted, adoptWait, commands::execute, JdkHooks::currentTimeMillis),
                    upgrade,
                    duties,
                    allocator,
                    new DefinitionChecks(node -> network.channel(node.getHost())),
                    new PublishedStates(),
                    JdkHooks::currentTimeMillis);
            network.listen(new SimulatedNetwork.Server(
                    this, List.of(ServerInterceptors.intercept(service, connections)), this::accept));
        }

        private Attributes accept(SimulatedProcess client) {
            Attributes connection = connections.transportReady(Attributes.EMPTY);
            client.own(() -> connections.transportTerminated(connection));
            return connection;
        }

        @Override
        public void replicate(RecordBatch batch, Duration timeout) {
            time.sleep(time.draw(time.chance(30) ? 500 : 10));
            ClusterState before = state();
            states.add(ClusterStateBuilder.apply(machine.current(), batch, term));
            backup = null;
            cluster.committed(before, state());
            time.sleep(time.draw(3));
            machine.publish(state());
        }

        @Override
        public ClusterStateMachine stateMachine() {
            return machine;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public String id() {
            return "master";
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public boolean hasPendingChange() {
            return false;
        }

        @Override
        public boolean hasNoNews(boolean isFirst) {
            return false;
        }

        @Override
        public List<String> members() {
            return List.of(id());
        }

        @Override
        public Optional<RaftPeers.Peer> leader() {
            return Optional.empty();
        }

        @Override
        public List<RaftPeers.Peer> followers(Duration maxSilence) {
            return List.of();
        }

        @Override
        public void reconfigure(List<RaftPeers.Peer> wanted, Duration maxSilence) {}

        @Override
        public void restartIfStopped() {}
    }
}
