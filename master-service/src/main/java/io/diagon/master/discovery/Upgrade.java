package io.diagon.master.discovery;

import static io.diagon.error.SearchException.invalid;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.FeatureLevels;
import io.diagon.error.SearchException;
import io.diagon.master.state.Decision;
import io.diagon.master.state.RaftPeers;
import io.diagon.master.state.ReplicatedLog;
import io.diagon.membership.MasterVersions;
import io.diagon.protocol.cluster.ClusterVersions;
import io.diagon.protocol.cluster.MasterVersion;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.record.ClusterRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sets the feature level of the cluster: when it is founded, and when an operator finishes an upgrade. Thread-safe. */
public final class Upgrade {
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    private final ReplicatedLog raft;
    private final MasterVersions versions;
    private volatile int configured;

    public Upgrade(ReplicatedLog raft, MasterVersions versions) {
        this.raft = raft;
        this.versions = versions;
    }

    /** @param level {@code diagon.cluster.feature-level}; 0: none */
    public void configure(int level) {
        configured = level;
    }

    /** A new cluster begins with the configured level, or else with the newest. */
    public Decision found(ClusterState state) {
        int level = configured == 0
                ? FeatureLevels.NEWEST
                : Math.clamp(configured, FeatureLevels.OLDEST, FeatureLevels.NEWEST);
        return state.featureLevel() == 0 ? raised(level) : Decision.NOTHING;
    }

    /** Like {@link #raise}, but a configured level that the cluster has passed is no error. */
    public Decision.Decider raiseToConfigured() {
        int level = configured;
        return level > raft.stateMachine().current().featureLevel() ? raise(level) : _ -> Decision.NOTHING;
    }

    /** Asks the other masters for their versions first, so that the queue of commands does not wait for them. */
    public Decision.Decider raise(int level) {
        List<Node> masters = masters();
        return state -> decide(state, masters, level);
    }

    /** @throws SearchException ILLEGAL_ARGUMENT if the level is lower, or if a node is not known to support it */
    static Decision decide(ClusterState state, List<Node> masters, int level) {
        if (level == state.featureLevel()) {
            return Decision.NOTHING;
        }
        if (level < state.featureLevel()) {
            throw invalid("the feature level cannot be lowered from [" + state.featureLevel() + "] to [" + level + "]");
        }
        List<String> behind = nodes(state, masters).stream()
                .filter(node -> node.getNewestFeatureLevel() < level)
                .map(node -> node.getName()
                        + (node.getVersion().isEmpty() ? " does not answer" : " has version " + node.getVersion()))
                .toList();
        if (!behind.isEmpty()) {
            throw invalid("every node must run a version with the feature level [" + level + "] first: " + behind);
        }
        return raised(level);
    }

    private static Decision raised(int level) {
        return Decision.of(
                ClusterRecord.newBuilder().setFeatureLevelRaised(level).build());
    }

    /** The version of this master, and the feature level of the cluster state that it has applied. */
    public MasterVersion ownVersion() {
        return MasterVersion.newBuilder()
                .setFeatureLevel(raft.stateMachine().current().featureLevel())
                .setNode(FeatureLevels.thisNode())
                .build();
    }

    /** Blocks while it asks the other masters. */
    public ClusterVersions versions() {
        ClusterState state = raft.stateMachine().current();
        return ClusterVersions.newBuilder()
                .setFeatureLevel(state.featureLevel())
                .addAllNodes(nodes(state, masters()))
                .build();
    }

    private static List<Node> nodes(ClusterState state, List<Node> masters) {
        return Stream.concat(
                        masters.stream(), state.nodes().values().stream().filter(node -> !Membership.isMaster(node)))
                .sorted(Comparator.comparing(Node::getName))
                .toList();
    }

    /** Masters do not register, so the cluster state does not have their versions. */
    private List<Node> masters() {
        List<RaftPeers.Peer> followers = raft.followers(MAX_SILENCE);
        List<MasterVersion> answers =
                versions.ask(followers.stream().map(RaftPeers.Peer::grpcAddress).toList());
        Map<String, Node> known =
                new HashMap<>(Map.of(raft.id(), FeatureLevels.thisNode().build()));
        for (int i = 0; i < followers.size(); i++) {
            known.put(followers.get(i).id(), answers.get(i).getNode());
        }
        return raft.members().stream()
                .map(id -> known.getOrDefault(id, Node.getDefaultInstance()).toBuilder()
                        .setName(id)
                        .build())
                .toList();
    }
}
