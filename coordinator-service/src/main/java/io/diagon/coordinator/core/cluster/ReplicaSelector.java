package io.diagon.coordinator.core.cluster;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.index.DocumentRouter;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.settings.ClusterSettings;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Orders the copies of a shard for reading. Copies that match the preference come first, then those on nodes that do
 * not shut down, then those on the least loaded nodes ({@link NodeLoad}).
 */
public final class ReplicaSelector {
    private static final int MAX_SCANNED_COPIES = 32;
    /** Reads wait for a new index up to this age. If no node can take it, all searches of its patterns wait too. */
    private static final Duration FIRST_START_TIME = Duration.ofSeconds(5);

    private final NodeLoad load;
    private final Predicate<Node> isLocal;
    private final AtomicInteger rotation = new AtomicInteger();

    /** @param isLocal whether a node runs on the host of this coordinator */
    public ReplicaSelector(NodeLoad load, Predicate<Node> isLocal) {
        this.load = load;
        this.isLocal = isLocal;
    }

    /** The selection for one request, which spreads its shards over equally loaded nodes. Used by one thread. */
    public Selection selection(ClusterState state, Preference preference) {
        return new Selection(state, preference, false);
    }

    /**
     * Like {@link #selection}, but an index with search replicas uses these, unless the preference names other copies.
     */
    public Selection selectionForSearch(ClusterState state, Preference preference) {
        return new Selection(state, preference, true);
    }

    private record Candidate(Node node, Preference.Match match) {}

    public final class Selection {
        private final ClusterState state;
        private final Preference preference;
        private final boolean isSearch;
        private final Map<String, Integer> callsByNode = new HashMap<>();
        private final Map<ShardKey, List<Node>> copiesByShard = new HashMap<>();

        private final Map<String, Map<Integer, List<ShardRouting>>> routingByIndex = new HashMap<>();

        private Selection(ClusterState state, Preference preference, boolean isSearch) {
            this.isSearch = isSearch;
            this.state = state;
            this.preference = preference;
        }

        /** The nodes that can read the shard, best first. Repeated calls return the same list. */
        public List<Node> copies(String indexUuid, int shard) {
            return copiesByShard.computeIfAbsent(
                    new ShardKey(indexUuid, shard), key -> orderedCopies(indexUuid, shard));
        }

        /** Whether a read that finds no working copy waits, because the shard is new, or is idle and fails over. */
        public boolean awaitsStart(String indexUuid, int shard) {
            IndexMetadata index = state.indexByUuid(indexUuid).orElse(null);
            if (index == null) {
                return false;
            }
            if (Uploads.isIdle(index, shard)) {
                return !copies(indexUuid, shard).isEmpty()
                        || state.primary(indexUuid, shard)
                                .filter(copy -> Uploads.isFailingOver(state, index, copy, System.currentTimeMillis()))
                                .isPresent();
            }
            return ShardCopies.isNew(index, shard)
                    && state.primary(indexUuid, shard)
                            .filter(copy -> copy.getFailedAllocations() == 0)
                            .map(copy -> System.currentTimeMillis() - copy.getUnassignedMillis())
                            .filter(age -> age < FIRST_START_TIME.toMillis())
                            .isPresent();
        }

        private @Nullable IndexMetadata ifIdle(String indexUuid, int shard) {
            return state.indexByUuid(indexUuid)
                    .filter(index -> Uploads.isIdle(index, shard))
                    .orElse(null);
        }

        /** Has the copies of the shard, and perhaps others. A scan for each of 1,000 shards would take milliseconds. */
        private List<ShardRouting> routingWith(String indexUuid, int shard) {
            List<ShardRouting> all = state.shards(indexUuid);
            return all.size() <= MAX_SCANNED_COPIES || copiesByShard.isEmpty()
                    ? all
                    : routingByIndex
                            .computeIfAbsent(
                                    indexUuid, _ -> all.stream().collect(Collectors.groupingBy(ShardRouting::getShard)))
                            .getOrDefault(shard, List.of());
        }

        private List<Node> orderedCopies(String indexUuid, int shard) {
            List<Candidate> candidates = new ArrayList<>(2);
            List<ShardRouting> copies = new ArrayList<>(2);
            boolean hasSearchReplicas = false;
            for (ShardRouting copy : routingWith(indexUuid, shard)) {
                if (copy.getShard() == shard) {
                    copies.add(copy);
                    hasSearchReplicas |= copy.getSearchOnly();
                }
            }
            for (ShardRouting copy : copies) {
                if (ShardCopies.isActive(copy)) {
                    addCandidate(copy, hasSearchReplicas, candidates);
                }
            }
            if (candidates.isEmpty()) {
                // These copies start within a moment, and the request is repeated until then.
                IndexMetadata idle = ifIdle(indexUuid, shard);
                for (ShardRouting copy : copies) {
                    if (idle != null
                            && idle.getNumberOfReplicas() > 0
                            && preference.kind() == Preference.Kind.REPLICA) {
                        // The primary of an idle shard stands in for its replicas.
                        addCandidate(copy.toBuilder().setPrimary(false).build(), hasSearchReplicas, candidates);
                    } else if (copy.getSearchOnly() || idle != null) {
                        addCandidate(copy, hasSearchReplicas, candidates);
                    }
                }
            }
            if (candidates.size() > 1) {
                order(candidates, indexUuid, shard);
            }
            if (!candidates.isEmpty()) {
                callsByNode.merge(candidates.getFirst().node().getId(), 1, Integer::sum);
            }
            return candidates.size() == 1
                    ? List.of(candidates.getFirst().node)
                    : candidates.stream().map(Candidate::node).toList();
        }

        private void addCandidate(ShardRouting copy, boolean hasSearchReplicas, List<Candidate> candidates) {
            Node node = state.node(copy.getNodeId());
            if (node == null) {
                return;
            }
            Preference.Match match = preference.match(node, copy, isLocal);
            if (hasSearchReplicas
                    && copy.getSearchOnly() != isSearch
                    && (preference.kind() == Preference.Kind.ANY || preference.isCustom())) {
                match = isSearch && !ClusterSettings.STRICT_SEARCH_REPLICAS.in(state.settings())
                        ? Preference.Match.FALLBACK
                        : Preference.Match.EXCLUDED;
            }
            if (match != Preference.Match.EXCLUDED) {
                candidates.add(new Candidate(node, match));
            }
        }

        private void order(List<Candidate> candidates, String indexUuid, int shard) {
            ToDoubleFunction<Candidate> rank;
            if (preference.isCustom()) {
                // Rendezvous hashing: when a node joins or leaves, the selection changes only for shards that have a
                // copy on it.
                String key = preference.custom() + '/' + indexUuid + '/' + shard + '/';
                rank = candidate -> DocumentRouter.hash(key + candidate.node().getId());
            } else {
                // The rotation makes equally loaded nodes take turns.
                Collections.rotate(candidates, Math.floorMod(rotation.getAndIncrement(), candidates.size()));
                Map<String, Double> ranks = new HashMap<>();
                candidates.forEach(candidate -> ranks.computeIfAbsent(
                        candidate.node().getId(), id -> load.rank(id, callsByNode.getOrDefault(id, 0))));
                rank = candidate -> ranks.getOrDefault(candidate.node().getId(), 0.0);
            }
            candidates.sort(Comparator.comparing(Candidate::match)
                    .thenComparing(candidate -> candidate.node().getLeaving())
                    .thenComparingDouble(rank));
        }
    }

    /**
     * Whether a data node runs on the host of this coordinator. That is the meaning of {@code _local} here, because a
     * coordinator has no shards.
     */
    public static final class LocalHost implements Predicate<Node> {
        private final ConcurrentHashMap<String, Boolean> known = new ConcurrentHashMap<>();

        @Override
        public boolean test(Node node) {
            return known.computeIfAbsent(node.getHost(), LocalHost::isLocal);
        }

        /** Forgets the hosts of all other nodes. */
        public void retain(Iterable<Node> nodes) {
            Set<String> hosts = new HashSet<>();
            nodes.forEach(node -> hosts.add(node.getHost()));
            known.keySet().retainAll(hosts);
        }

        private static boolean isLocal(String host) {
            try {
                InetAddress address = InetAddress.getByName(host);
                return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            } catch (UnknownHostException | SocketException unknown) {
                return false;
            }
        }
    }
}
