package io.diagon.master.state;

import io.diagon.cluster.ClusterState;
import io.diagon.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The masters that start the Raft group. The cluster setting {@code cluster.masters} changes the group later.
 *
 * @param peers if they do not include this master, it waits until the leader adds it
 */
public record RaftPeers(Peer self, List<Peer> peers) {
    public record Peer(String id, String host, int raftPort, int grpcPort) {
        /** {@code host:port} for Raft traffic between masters. */
        public String raftAddress() {
            return host + ":" + raftPort;
        }

        RaftPeer toRatis() {
            return RaftPeer.newBuilder().setId(id).setAddress(raftAddress()).build();
        }

        /** {@code host:port} of the gRPC services that other nodes call. */
        public String grpcAddress() {
            return host + ":" + grpcPort;
        }
    }

    /**
     * @param own this master; an entry with its id replaces it
     * @param entries each as {@code id@host:raftPort:grpcPort}; empty if this is the only master
     */
    public static RaftPeers of(Peer own, List<String> entries) {
        List<Peer> peers = entries.isEmpty() ? List.of(own) : parse(entries);
        return new RaftPeers(
                peers.stream()
                        .filter(peer -> peer.id().equals(own.id()))
                        .findFirst()
                        .orElse(own),
                peers);
    }

    /** @param entries each as {@code id@host:raftPort:grpcPort} */
    public static List<Peer> parse(List<String> entries) {
        List<Peer> peers = new ArrayList<>();
        for (String entry : entries) {
            Matcher parts = ClusterSettings.MASTER.matcher(entry);
            if (!parts.matches()) {
                throw new IllegalArgumentException("a peer must be id@host:raftPort:grpcPort, not [" + entry + "]");
            }
            peers.add(new Peer(
                    parts.group(1),
                    parts.group(2),
                    Integer.parseInt(parts.group(3)),
                    Integer.parseInt(parts.group(4))));
        }
        return List.copyOf(peers);
    }

    /** Looks among the masters of the cluster setting first. */
    Optional<Peer> find(String id, ClusterState state) {
        return Stream.of(parse(ClusterSettings.MASTERS.in(state.settings())), peers, List.of(self))
                .flatMap(List::stream)
                .filter(peer -> peer.id().equals(id))
                .findFirst();
    }
}
