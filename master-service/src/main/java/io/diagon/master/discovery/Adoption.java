package io.diagon.master.discovery;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.Incarnations;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.master.state.CommandQueue;
import io.diagon.master.state.Decision.Decider;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.RegisterRequest;
import io.diagon.protocol.cluster.StatePosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which nodes may join. It keeps those of another cluster out, unless the masters were restored from its backup
 * or an operator has told them to adopt it. Then it collects the newest state from these nodes, and begins a
 * {@link NewIncarnation}. Thread-safe.
 */
public final class Adoption {
    private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(20);

    /** Executes a command, like {@link CommandQueue#execute}. */
    @FunctionalInterface
    public interface Commands {
        ClusterState execute(String source, Decider decider, Duration timeout);
    }

    private final String uuid;
    private final Duration wait;
    private final Commands commands;
    private final LongSupplier clock;
    /** Nodes repeat their requests, so each refusal is logged once. */
    private final Set<String> refusedNodes = new HashSet<>();
    /** The nodes that know the earlier cluster, by id. */
    private final Map<String, Node> heard = new HashMap<>();

    private ClusterState newest = ClusterState.UNKNOWN;

    private long endMillis = Long.MAX_VALUE;
    private boolean isDone;

    /**
     * @param uuid the cluster to adopt; empty: none
     * @param wait for data nodes that the newest state names. One of them may know a newer state.
     * @param clock milliseconds since the epoch
     */
    public Adoption(String uuid, Duration wait, Commands commands, LongSupplier clock) {
        this.uuid = uuid;
        this.wait = wait;
        this.commands = commands;
        this.clock = clock;
    }

    /** @throws SearchException MASTER_NOT_DISCOVERED if a node of the given cluster does not belong to this one */
    public static void requireMember(ClusterState state, String clusterUuid) {
        if (!state.admits(clusterUuid)) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED, ClusterState.refusal(clusterUuid, state.clusterUuid()));
        }
    }

    /** @throws SearchException MASTER_NOT_DISCOVERED if the state could undo writes that the node has acknowledged */
    public static void requireHistory(ClusterState state, StatePosition node) {
        if (Incarnations.hasLost(state, node)) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED,
                    "the node knows a newer cluster state than the restored masters; "
                            + (node.getClusterUuid().equals(state.clusterUuid())
                                    ? adoptAdvice(state)
                                    : "it came too late for the restore, and its disk may have writes that the "
                                            + "cluster lacks"));
        }
    }

    private static String adoptAdvice(ClusterState restored) {
        return "start them with [diagon.cluster.adopt=" + restored.clusterUuid() + "]";
    }

    /**
     * Returns true if the node may join, and false if it has to send its state.
     *
     * @param current is read under the monitor, so it has the steps of an attempt that has just failed
     * @param backups tests whether a state comes from a backup
     * @throws SearchException MASTER_NOT_DISCOVERED if the node may not join, or not yet
     */
    public synchronized boolean admit(
            Supplier<ClusterState> current, Predicate<ClusterState> backups, RegisterRequest request) {
        ClusterState state = current.get();
        boolean isBackup = backups.test(state);
        String cluster = request.getClusterUuid();
        if (!isBackup && (state.admits(cluster) || !cluster.equals(uuid) || !state.known())) {
            requireAdmitted(state, request);
            return true;
        }
        if (!isBackup) {
            // A search node sends no position, but it offers its state too.
            StatePosition offered = StatePosition.newBuilder()
                    .setClusterUuid(cluster)
                    .setVersion(request.getVersion())
                    .build();
            requireHistory(state, offered);
        }
        if (!isDone) {
            if (isNews(state, request)) {
                if (!request.hasState()) {
                    return false;
                }
                offer(state, isBackup, request);
            }
            ClusterState earlier = newest.known() ? newest : state;
            awaitDataNodes(earlier, request);
            begin(state, isBackup, earlier);
        }
        throw new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, "the masters have begun a new incarnation");
    }

    private void requireAdmitted(ClusterState state, RegisterRequest request) {
        try {
            requireMember(state, request.getClusterUuid());
            requireHistory(state, request.getPosition());
        } catch (SearchException refusal) {
            throw state.known() ? logOnce(request, refusal) : refusal;
        }
    }

    private SearchException logOnce(RegisterRequest request, SearchException refusal) {
        if (refusedNodes.add(request.getNode().getName())) {
            LOG.error("node is refused [{}]: {}", request.getNode().getName(), refusal.getMessage());
        }
        return refusal;
    }

    /** Whether the node may know more than the masters and the nodes before it. */
    private boolean isNews(ClusterState state, RegisterRequest request) {
        String cluster = request.getClusterUuid();
        boolean isBehind = cluster.equals(state.clusterUuid())
                ? request.getVersion() <= state.version() && !Incarnations.hasLost(state, request.getPosition())
                : state.admits(cluster);
        return !isBehind
                && (cluster.equals(newest.clusterUuid())
                        ? !newest.reaches(request.getTerm(), request.getVersion())
                        : !newest.admits(cluster));
    }

    /** A backup may be older than the last restore, so the nodes may belong to a later incarnation. */
    private void offer(ClusterState state, boolean isBackup, RegisterRequest request) {
        ClusterState offered = ClusterState.of(request.getState());
        if ((isBackup && !offered.admits(state.clusterUuid())) || !offered.replaces(newest)) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED, ClusterState.refusal(offered.clusterUuid(), state.clusterUuid()));
        }
        // Only empty masters may merge the earlier state into their own. An old state would undo the newer one.
        if (!isBackup && isAncestor(state, offered)) {
            String reason = "the volumes of the masters are older than the last restore; " + adoptAdvice(state)
                    + ", or with empty volumes";
            throw logOnce(request, new SearchException(ErrorCode.MASTER_NOT_DISCOVERED, reason));
        }
        newest = offered;
    }

    /** Feature level 1 records only the last ancestor. But each incarnation raises the versions of its indices. */
    private static boolean isAncestor(ClusterState state, ClusterState offered) {
        return offered.admits(state.clusterUuid())
                || state.allIndices().stream()
                        .anyMatch(own -> offered.indexByUuid(own.getUuid())
                                .filter(later -> later.getSettingsVersion() > own.getSettingsVersion())
                                .isPresent());
    }

    /** The time begins with the first data node. */
    private void awaitDataNodes(ClusterState earlier, RegisterRequest request) {
        Node node = request.getNode();
        if (!request.getClusterUuid().isEmpty()) {
            heard.put(node.getId(), node);
        }
        if (NewIncarnation.hasDisk(node)) {
            endMillis = Math.min(endMillis, clock.getAsLong() + wait.toMillis());
        }
        List<String> missing = NewIncarnation.unheard(earlier, heard);
        if ((!missing.isEmpty() || endMillis == Long.MAX_VALUE) && clock.getAsLong() < endMillis) {
            throw new SearchException(
                    ErrorCode.MASTER_NOT_DISCOVERED,
                    "the masters wait for the cluster state of the data nodes " + missing);
        }
        LOG.warn(
                "cluster adopted [{}] at version [{}], data nodes that were not heard {}",
                earlier.clusterUuid(),
                earlier.version(),
                missing);
    }

    private void begin(ClusterState state, boolean isBackup, ClusterState earlier) {
        NewIncarnation incarnation = new NewIncarnation(earlier, heard, clock.getAsLong());
        List<Decider> steps = isBackup
                ? List.of(incarnation.replacing(state, UUID.randomUUID().toString()))
                : incarnation.steps();
        steps.forEach(step -> commands.execute("adopt_cluster", step, COMMAND_TIMEOUT));
        newest = ClusterState.UNKNOWN;
        isDone = true;
    }
}
