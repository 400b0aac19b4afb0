package io.diagon.coordinator.core.write;

import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.cluster.Uploads;
import io.diagon.coordinator.core.access.ComplianceLog;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItemResponse;
import io.diagon.coordinator.core.write.BulkExecutor.BulkOptions;
import io.diagon.error.ConnectionLoss;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.cluster.ShardRouting;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.NodeBulkRequest;
import io.diagon.protocol.node.NodeBulkResponse;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.node.ShardBulk;
import io.diagon.protocol.node.ShardBulkResult;
import io.diagon.protocol.write.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute bulk operations: sends them to the primaries in a cluster state, with one call for each node.
 * Operations whose primary is not there any more are returned for the next attempt; all others get their response.
 */
final class BulkAttempt {
    /** Time for the response, in addition to the time that the data node may wait. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(30);

    /** A data node may learn later than this coordinator that its primary is active. */
    private static final long MIN_TIMEOUT_MILLIS = 1000;

    /** How many requests the operations that a node has crashed on are divided into. */
    private static final int MAX_PARTS = 16;
    /**
     * A larger bulk is sent in several parts, one after the other, since a node refuses a call that does not fit into
     * its memory.
     */
    private static final long CALL_BYTES = 16 << 20;
    /** The heap of an operation on a data node, besides its bytes. */
    private static final int OPERATION_BYTES = 512;
    /** The first failures are free. So they stay whole without an account too, as in a reindex. */
    private static final int FREE_FAILURE_BYTES = 64 << 10;

    private final NodeClient client;
    private final CrashingRequests crashes;
    private final ClusterState state;
    private final BulkOptions options;
    private final Duration timeout;
    private final BulkItemResponse[] responses;
    private final List<RoutedItem> toRetry = new ArrayList<>();
    private final List<NodeBulkResponse> answers = new ArrayList<>();
    private final ComplianceLog log;
    /** These nodes get no further part, because each would wait as long. */
    private final Map<Node, SearchException> timeouts = new HashMap<>();

    private boolean hasLostNode;
    private long failureBytes;
    /** Set when the returned sources have used up the memory. Then no further item is sent. */
    private @Nullable SearchException outOfMemory;

    /** @param timeout the remaining time of the request */
    BulkAttempt(
            NodeClient client,
            CrashingRequests crashes,
            ClusterState state,
            BulkOptions options,
            Duration timeout,
            BulkItemResponse[] responses) {
        this.client = client;
        this.crashes = crashes;
        this.state = state;
        this.options = options;
        this.log = options.access().compliance();
        this.timeout = timeout;
        this.responses = responses;
    }

    /**
     * Sends the items and returns those to retry. Items that a node has crashed on are sent in small parts, one after
     * the other. If the next node crashes too, only the items of one part are rejected.
     */
    List<RoutedItem> run(List<RoutedItem> items) {
        // The operations on one document stay together, and so keep their order.
        Set<String> suspectedIds = items.stream()
                .filter(item -> crashes.isSuspect(item::fingerprint))
                .map(item -> item.operation().getId())
                .collect(Collectors.toSet());
        if (suspectedIds.isEmpty()) {
            sendInCalls(items);
            return toRetry;
        }
        Map<Boolean, List<RoutedItem>> bySuspect = items.stream()
                .collect(Collectors.partitioningBy(
                        item -> suspectedIds.contains(item.operation().getId())));
        List<RoutedItem> harmless = bySuspect.getOrDefault(false, List.of());
        List<RoutedItem> suspects = bySuspect.getOrDefault(true, List.of());
        if (!harmless.isEmpty()) {
            sendInCalls(harmless);
        }
        int part = Math.ceilDiv(suspects.size(), MAX_PARTS);
        for (int from = 0; from < suspects.size(); from += part) {
            int to = Math.min(from + part, suspects.size());
            int retriesBefore = toRetry.size();
            hasLostNode = false;
            sendInCalls(suspects.subList(from, to));
            // The next part would be sent to the same node. It can not be there any more.
            if (hasLostNode || toRetry.size() > retriesBefore) {
                toRetry.addAll(suspects.subList(to, suspects.size()));
                break;
            }
        }
        return toRetry;
    }

    /** Keeps the order within a shard: once an item waits for a retry, the later ones of its shard do too. */
    private void sendInCalls(List<RoutedItem> items) {
        Set<ShardKey> waiting = new HashSet<>();
        boolean isWatched = log.watchesWrites();
        for (int next = 0; next < items.size(); ) {

            List<RoutedItem> part = new ArrayList<>();
            long total = 0;
            boolean hasDiffs = false;
            for (; next < items.size() && total < CALL_BYTES; next++) {
                RoutedItem item = items.get(next);
                if (outOfMemory != null) {
                    fail(item, outOfMemory);
                } else if (!waiting.isEmpty() && waiting.contains(shardOf(item))) {
                    toRetry.add(item);
                } else {
                    part.add(item);
                    total += OPERATION_BYTES + item.operation().getSerializedSize();
                    int diffBytes = isWatched ? log.maxDiffBytes(item.index().getName()) : 0;
                    total += diffBytes;
                    hasDiffs |= diffBytes > 0;
                }
            }
            int retriesBefore = toRetry.size();
            // Diffs make many small parts, and each would wait for another refresh.
            boolean forcesRefresh = hasDiffs && next < items.size() && options.refresh() == RefreshPolicy.WAIT_FOR;
            send(part, forcesRefresh ? RefreshPolicy.IMMEDIATE : options.refresh())
                    .finish();
            toRetry.subList(retriesBefore, toRetry.size()).forEach(item -> waiting.add(shardOf(item)));
        }
    }

    private static ShardKey shardOf(RoutedItem item) {
        return new ShardKey(item.index().getUuid(), item.shard());
    }

    /** Sends the items with one call for each node, and does not wait. The result has all items to retry so far. */
    PendingResult<List<RoutedItem>> send(List<RoutedItem> items, RefreshPolicy refresh) {
        Map<ShardKey, List<RoutedItem>> itemsByShard = new LinkedHashMap<>();
        items.forEach(item -> itemsByShard
                .computeIfAbsent(shardOf(item), _ -> new ArrayList<>())
                .add(item));
        Map<Node, Map<ShardKey, List<RoutedItem>>> itemsByNode = new LinkedHashMap<>();
        itemsByShard.forEach((shard, own) -> {
            IndexMetadata index = own.getFirst().index();
            ActiveCopies active = ActiveCopies.of(state, index, shard.number());
            Node primary = active.primary();
            SearchException failure = timeouts.get(primary);
            if (state.indexByUuid(shard.indexUuid()).isEmpty()) {
                own.forEach(item -> fail(item, SearchException.noSuchIndex(index.getName())));
            } else if (primary == null || !active.areEnough(options.activeCopies(index))) {
                toRetry.addAll(own);
            } else if (failure != null) {
                own.forEach(item -> fail(item, failure));
            } else {
                itemsByNode.computeIfAbsent(primary, _ -> new LinkedHashMap<>()).put(shard, own);
            }
        });
        Map<Node, NodeBulkRequest> requests = new LinkedHashMap<>();
        itemsByNode.forEach((node, byShard) -> requests.put(node, request(byShard, refresh)));
        return client.bulk(requests, ANSWER_TIME).then(outcomes -> {
            outcomes.forEach((node, outcome) -> {
                Collection<List<RoutedItem>> shards =
                        itemsByNode.getOrDefault(node, Map.of()).values();
                switch (outcome) {
                    case NodeClient.Answered<NodeBulkResponse> answered -> {
                        crashes.onResponse(node);
                        onResponse(shards, answered.response());
                    }
                    case NodeClient.Failed<NodeBulkResponse> failed -> onNodeFailure(node, shards, failed.failure());
                }
            });
            return toRetry;
        });
    }

    private NodeBulkRequest request(Map<ShardKey, List<RoutedItem>> shards, RefreshPolicy refresh) {
        NodeBulkRequest.Builder request = NodeBulkRequest.newBuilder()
                .setUser(CurrentUser.name())
                .setRefresh(refresh)
                .setTimeoutMillis(Math.max(MIN_TIMEOUT_MILLIS, timeout.toMillis()))
                .setWriteTimeoutMillis(options.writeTimeout().toMillis());
        shards.forEach((key, items) -> {
            IndexMetadata index = items.getFirst().index();
            ShardBulk.Builder shard = request.addShardsBuilder()
                    .setShard(ShardKey.id(index, key.number()))
                    .setMaxDiffBytes(log.maxDiffBytes(index.getName()))
                    .setWaitForActiveShards(options.activeCopies(index));
            items.forEach(item -> shard.addOperations(item.operation()));
        });
        return request.build();
    }

    /** The state in which this attempt looks for primaries. */
    ClusterState state() {
        return state;
    }

    /** Whether the state is at least as new as those that the nodes had after the writes. */
    boolean isReached(ClusterState other) {
        for (NodeBulkResponse answer : answers) {
            if (!other.reaches(answer.getStateTerm(), answer.getStateVersion())) {
                return false;
            }
        }
        return true;
    }

    private void onResponse(Collection<List<RoutedItem>> shards, NodeBulkResponse response) {
        answers.add(response.toBuilder().clearShards().build());
        boolean isWatched = log.watchesWrites() || log.watchesReads();
        int at = 0;
        for (List<RoutedItem> items : shards) {
            ShardBulkResult result = response.getShards(at++);
            if (result.hasFailure()) {
                items.forEach(item -> onShardFailure(item, result));
                continue;
            }
            // The target of a relocation is written to as well, but does not count as a copy of its own.
            int copies =
                    Math.max(result.getTotalCopies(), items.getFirst().index().getNumberOfReplicas() + 1);
            for (int i = 0; i < items.size(); i++) {
                RoutedItem item = items.get(i);
                crashes.onAnswered(item::fingerprint);
                if (!keepSource(item, result.getResults(i))) {
                    continue;
                }
                if (isWatched) {
                    // The diff of a repeated write may lack the change of the first attempt.
                    String diff = item.maybeApplied() ? "" : result.getDiffsOrDefault(i, "");
                    log.onWrite(item.index().getName(), item.operation(), result.getResults(i), diff);
                }
                responses[item.position()] = new BulkItemResponse(
                        item.item(),
                        item.index().getName(),
                        item.operation().getId(),
                        withPaidFailure(result.getResults(i)),
                        result.getForcedRefresh(),
                        copies,
                        Math.min(copies, result.getSuccessfulCopies()),
                        result.getFailedCopies());
            }
        }
    }

    /** The failure of a tiny item may quote a long definition. Without room for it, it is cut. */
    private WriteResult withPaidFailure(WriteResult result) {
        Failure failure = result.getFailure();
        int bytes = failure.getSerializedSize();
        if (bytes <= OPERATION_BYTES) {
            return result;
        }
        failureBytes += bytes;
        return failureBytes > FREE_FAILURE_BYTES
                ? result.toBuilder().setFailure(options.memory().paid(failure)).build()
                : result;
    }

    /**
     * Charges the source that an update returns. Without room for it, the item fails, unless it has been written.
     * Returns false if it has failed.
     */
    private boolean keepSource(RoutedItem item, WriteResult result) {
        long bytes = (long) result.getSource().size()
                + result.getTranslated().getSource().size();
        if (bytes == 0 || !item.operation().getUpdate().getReturnSource()) {
            return true;
        }
        try {
            options.memory().add(bytes, "<updated_sources>");
        } catch (SearchException full) {
            outOfMemory = full;
            if (result.getOutcome() == WriteResult.Outcome.NOOP) {
                fail(item, full);
                return false;
            }
        }
        return true;
    }

    /**
     * Handles a shard that executed nothing or only a part. If its primary has moved, the items are retried, unless
     * they may have been executed and are not idempotent.
     */
    private void onShardFailure(RoutedItem item, ShardBulkResult result) {
        SearchException cause = new SearchException(result.getFailure());
        boolean isPrimaryUnavailable =
                switch (cause.code()) {
                    case SHARD_NOT_FOUND, STALE_PRIMARY, UNAVAILABLE_SHARDS -> true;
                    default -> false;
                };
        if (isPrimaryUnavailable && !result.getMaybeApplied()) {
            toRetry.add(item);
        } else if (isPrimaryUnavailable && item.isIdempotent()) {
            toRetry.add(item.asRetry());
        } else {
            fail(item, cause);
        }
    }

    /**
     * Handles a node that did not respond. It may have executed the items before the connection was lost, so only
     * idempotent items are retried, unless the request was never sent.
     */
    private void onNodeFailure(Node node, Collection<List<RoutedItem>> shards, SearchException cause) {
        boolean isDisconnected = cause.code() == ErrorCode.NODE_NOT_CONNECTED;
        hasLostNode |= isDisconnected;
        if (cause.code() == ErrorCode.RECEIVE_TIMEOUT) {
            timeouts.put(node, cause);
        }
        boolean wasNotSent =
                cause.code() == ErrorCode.CIRCUIT_OPEN || (isDisconnected && ConnectionLoss.beforeConnecting(cause));
        for (List<RoutedItem> items : shards) {
            for (RoutedItem item : items) {
                SearchException refusal = crashes.onFailure(item::fingerprint, node, cause, true);
                if (refusal != null) {
                    fail(item, refusal);
                } else if (wasNotSent) {
                    toRetry.add(item);
                } else if (isDisconnected && item.isIdempotent()) {
                    toRetry.add(item.asRetry());
                } else {
                    fail(item, cause);
                }
            }
        }
    }

    private void fail(RoutedItem item, SearchException failure) {
        responses[item.position()] = item.failed(failure);
    }

    /**
     * The active copies of a shard.
     *
     * @param primary the node of the active primary; null: there is none
     * @param started number of active copies, including the primary
     * @param total number of copies that the shard should have
     */
    record ActiveCopies(@Nullable Node primary, int started, int total) {
        static ActiveCopies of(ClusterState state, IndexMetadata index, int shard) {
            Node primary = null;
            int started = 0;
            for (ShardRouting copy : state.shards(index.getUuid())) {
                if (copy.getShard() == shard && ShardCopies.isActive(copy) && !copy.getSearchOnly()) {
                    started++;
                    primary = copy.getPrimary() ? state.node(copy.getNodeId()) : primary;
                }
            }
            int total = 1
                    + state.indexByUuid(index.getUuid())
                            .map(IndexMetadata::getNumberOfReplicas)
                            .orElse(0);
            // The write wakes an idle shard, and then its primary waits for the replicas.
            boolean isIdle = state.indexByUuid(index.getUuid())
                    .filter(newest -> Uploads.isIdle(newest, shard))
                    .isPresent();
            return new ActiveCopies(primary, isIdle ? total : started, total);
        }

        boolean areEnough(int required) {
            return primary != null && started >= requiredCopies(required);
        }

        /** Why the shard does not accept writes, in OpenSearch's words. */
        String shortage(int required) {
            if (areEnough(required)) {
                return "primary shard has not accepted the write; an idle shard needs a master to wake.";
            }
            return primary == null
                    ? "primary shard is not active"
                    : "Not enough active copies to meet shard count of [" + (required < 0 ? "ALL" : required)
                            + "] (have " + started + ", needed " + requiredCopies(required) + ").";
        }

        private int requiredCopies(int required) {
            return required < 0 ? total : required;
        }
    }
}
