package io.diagon.coordinator.core.search.fanout;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.diagon.cluster.ClusterState;
import io.diagon.cluster.ShardCopies;
import io.diagon.cluster.ShardKey;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.cluster.Cancellation;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.cluster.Preference;
import io.diagon.coordinator.core.cluster.ReplicaSelector;
import io.diagon.coordinator.core.cluster.RequestFingerprint;
import io.diagon.coordinator.core.cluster.TrackedRequest;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.search.fanout.PlannedShard.NodeGroup;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.CurrentUser;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.cluster.Node;
import io.diagon.protocol.common.ShardId;
import io.diagon.protocol.node.NodeGetRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents by id, for the get and multi-get APIs. Items of the same shard share one request; {@link ShardFanOut}
 * retries them on other copies.
 */
public final class DocumentReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private final ClusterStateWatcher watcher;
    private final NodeClient client;
    private final ReplicaSelector selector;
    private final CrashingRequests crashes;
    private final Duration copyTimeout;

    /** @param copyTimeout how long to wait for one copy when the shard has others */
    public DocumentReader(
            ClusterStateWatcher watcher,
            NodeClient client,
            ReplicaSelector selector,
            CrashingRequests crashes,
            Duration copyTimeout) {
        this.watcher = watcher;
        this.client = client;
        this.selector = selector;
        this.crashes = crashes;
        this.copyTimeout = copyTimeout;
    }

    /**
     * How documents are read.
     *
     * @param realtime whether writes since the last refresh are visible
     * @param refresh whether to refresh the shard first
     */
    public record ReadOptions(Access access, boolean realtime, boolean refresh, Preference preference) {
        /**
         * Real-time reads prefer the primary, because a replica cannot read the writes after its view.
         *
         * @param preference in OpenSearch's syntax; empty: none
         */
        public static ReadOptions of(Access access, boolean realtime, boolean refresh, String preference) {
            boolean preferPrimary = preference.isEmpty() && realtime;
            return new ReadOptions(
                    access, realtime, refresh, preferPrimary ? Preference.PRIMARY_FIRST : Preference.parse(preference));
        }
    }

    /**
     * A document to read.
     *
     * @param index the name of an index, or of an alias of one index
     * @param routing empty: the id is the routing
     */
    public record GetItem(String index, String routing, GetRequest.Document document) {
        /** Reads the document with this id in any version. */
        public static GetItem of(String index, String routing, String id, boolean withSource) {
            GetRequest.Document.Builder document =
                    GetRequest.Document.newBuilder().setId(id);
            return new GetItem(index, routing, document.setSource(withSource).build());
        }
    }

    /**
     * The result for an item.
     *
     * @param document null if no copy has returned one; its {@code found} tells whether the document exists
     * @param failure null if the document was read
     */
    public record GetResult(
            GetItem item,
            String index,
            GetResponse.@Nullable Document document,
            @Nullable SearchException failure) {
        /** Returns the document, or throws the failure of this item. */
        public GetResponse.Document orThrow() {
            if (failure != null) {
                throw failure;
            }
            return Objects.requireNonNull(document);
        }
    }

    /** Requests one document and returns without waiting. */
    public PendingResult<GetResult> start(GetItem item, ReadOptions options, RequestMemory memory) {
        return new MultiGet(List.of(item), options, memory).start().then(List::getFirst);
    }

    /** Like {@link #read}, but returns without waiting. */
    public PendingResult<List<GetResult>> start(List<GetItem> items, ReadOptions options, RequestMemory memory) {
        return new MultiGet(items, options, memory).start();
    }

    /**
     * Reads the documents. The results are in the order of the items.
     *
     * @param memory accounts for the documents
     */
    public List<GetResult> read(List<GetItem> items, ReadOptions options, RequestMemory memory) {
        return start(items, options, memory).finish();
    }

    /** @param position among the items of the request */
    private record RoutedItem(int position, GetItem item, IndexMetadata index, ShardId shard, ByteString restriction) {
        RequestFingerprint fingerprint() {
            return RequestFingerprint.of(index.getName(), item.document());
        }
    }

    private record ShardItems(PlannedShard shard, List<RoutedItem> items) {}

    /** The response of one copy, in the order of the items. It ends early when the next document does not fit. */
    private record ShardDocuments(Node node, PlannedShard shard, List<GetResponse.Document> documents) {}

    /** One get or multi-get request. Used by one thread at a time. */
    private final class MultiGet {
        private final Deadline deadline = Deadline.of(System.nanoTime(), 0, TIMEOUT);
        private final ReadOptions options;
        private final RequestMemory memory;
        private final GetResult[] results;
        private final TrackedRequest tracked;
        private final Cancellation cancellation = new Cancellation();
        /** The items without a result, by the ordinal of their shard. */
        private List<ShardItems> missing = new ArrayList<>();

        MultiGet(List<GetItem> items, ReadOptions options, RequestMemory memory) {
            this.options = options;
            this.memory = memory;
            memory.onAbandon(cancellation::cancel);
            this.results = new GetResult[items.size()];
            ClusterState state = watcher.current();
            Map<ShardKey, List<RoutedItem>> byShard = new LinkedHashMap<>();
            List<RoutedItem> routed = new ArrayList<>(results.length);
            for (int i = 0; i < results.length; i++) {
                GetItem item = items.get(i);
                try {
                    RoutedItem one = route(state, options.access(), i, item);
                    crashes.check(one::fingerprint);
                    routed.add(one);
                    byShard.computeIfAbsent(ShardKey.of(one.shard), shard -> new ArrayList<>())
                            .add(one);
                } catch (SearchException failure) {
                    memory.addFailure(failure.toFailure());
                    results[i] = new GetResult(item, item.index(), null, failure);
                }
            }
            tracked = new TrackedRequest(
                    crashes,
                    () -> RequestFingerprint.ofAll(
                            routed.stream().map(RoutedItem::fingerprint).toList()));
            for (List<RoutedItem> ofShard : byShard.values()) {
                RequestScope.current().spend(ofShard.getFirst().restriction.size()); // each shard gets a copy
                PlannedShard shard = new PlannedShard(0, ofShard.getFirst().shard, List.of(), false, "", 0);
                addMissing(locate(state, shard, false), ofShard);
            }
        }

        private PlannedShard locate(ClusterState state, PlannedShard shard, boolean isRetry) {
            ReplicaSelector.Selection selection = selector.selection(state, options.preference());
            ShardId id = shard.id();
            return shard.withCopies(
                    copies(state, selection, id, isRetry), selection.awaitsStart(id.getIndexUuid(), id.getNumber()));
        }

        /**
         * A replica cannot read the writes after its view, so the primary is the last choice of every read that needs
         * them.
         */
        private List<Node> copies(
                ClusterState state, ReplicaSelector.Selection selection, ShardId shard, boolean isRetry) {
            List<Node> preferred = selection.copies(shard.getIndexUuid(), shard.getNumber());
            // In a retry, the preferred replica may have become the primary.
            if ((preferred.isEmpty() && !isRetry) || !(options.realtime() || options.refresh())) {
                return preferred;
            }
            Node primary = state.primary(shard.getIndexUuid(), shard.getNumber())
                    .filter(ShardCopies::isActive)
                    .map(copy -> state.node(copy.getNodeId()))
                    .orElse(null);
            return primary == null || preferred.contains(primary)
                    ? preferred
                    : Stream.concat(preferred.stream(), Stream.of(primary)).toList();
        }

        private void addMissing(PlannedShard shard, List<RoutedItem> items) {
            missing.add(new ShardItems(shard.withOrdinal(missing.size()), items));
        }

        /** Sends the first requests. The results are in the order of the items. */
        PendingResult<List<GetResult>> start() {
            return send().thenStart(fanOut -> {
                receive(fanOut);
                while (!missing.isEmpty()) {
                    receive(send().finish());
                }
                return options.access().compliance().watchesReads()
                        ? PendingResult.blocking(this::reported)
                        : PendingResult.done(List.of(results));
            });
        }

        private List<GetResult> reported() {
            for (GetResult result : results) {
                GetResponse.Document found = result.document;
                if (found != null) {
                    options.access()
                            .compliance()
                            .onRead(
                                    result.index,
                                    result.item.document().getId(),
                                    fields -> fields.addSource("", found.getSource())
                                            .addSource("", found.getStoredFields()));
                }
            }
            return List.of(results);
        }

        private PendingResult<ShardFanOut<ShardDocuments>> send() {
            ShardFanOut<ShardDocuments> fanOut = new ShardFanOut<>(
                    group -> cancellation.add(client.get(group.node(), request(group), timeout(group))),
                    this::decode,
                    shard -> locate(shard.awaitsStart() ? watcher.current() : watcher.refresh(), shard, true),
                    null,
                    tracked,
                    memory);
            return fanOut.start(Lists.transform(missing, ShardItems::shard), deadline, this::isComplete);
        }

        private boolean isComplete(ShardDocuments response) {
            for (GetResponse.Document document : response.documents) {
                if (document.hasFailure()) {
                    return false;
                }
            }
            return response.documents.size() == itemsOf(response.shard).size();
        }

        private List<RoutedItem> itemsOf(PlannedShard shard) {
            return missing.get(shard.ordinal()).items;
        }

        private Duration timeout(NodeGroup group) {
            for (PlannedShard shard : group.shards()) {
                if (shard.copies().size() > 1) {
                    return copyTimeout;
                }
            }
            return TIMEOUT;
        }

        private NodeGetRequest request(NodeGroup group) {
            NodeGetRequest.Builder request =
                    NodeGetRequest.newBuilder().setUser(CurrentUser.name()).setIsAlone(client.isIdle(group.node()));
            for (PlannedShard shard : group.shards()) {
                GetRequest.Builder documents = request.addShardsBuilder()
                        .setShard(shard.id())
                        .setOrdinal(shard.ordinal())
                        .getRequestBuilder()
                        .setRealtime(options.realtime())
                        .setRefresh(options.refresh())
                        .setRestriction(itemsOf(shard).getFirst().restriction);
                itemsOf(shard).forEach(one -> documents.addDocuments(one.item.document()));
            }
            return request.build();
        }

        private ShardDocuments decode(PlannedShard shard, Node node, ShardResult result) throws IOException {
            ByteString encoded = result.getResponse();
            memory.add(
                    encoded.size() + MessageHeap.objectsIfLarge(GetResponse.getDescriptor(), encoded), "<documents>");
            return new ShardDocuments(
                    node, shard, GetResponse.parseFrom(encoded).getDocumentsList());
        }

        /**
         * Stores the results. Items that did not fit into a response, or that another copy may still read, become the
         * new {@link #missing}.
         */
        private void receive(ShardFanOut<ShardDocuments> fanOut) {
            if (cancellation.isCancelled()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "the get was cancelled");
            }
            List<ShardItems> requested = missing;
            missing = new ArrayList<>();
            for (ShardFailure failure : fanOut.failures()) {
                requested.stream()
                        .filter(items -> items.shard.id().equals(failure.shard()))
                        .forEach(items -> items.items.forEach(one -> fail(one, failure)));
            }
            for (ShardDocuments response : fanOut.results()) {
                List<RoutedItem> items = requested.get(response.shard.ordinal()).items;
                List<RoutedItem> retryable = new ArrayList<>();
                int received = response.documents.size();
                for (int i = 0; i < received; i++) {
                    RoutedItem one = items.get(i);
                    GetResponse.Document document = response.documents.get(i);
                    SearchException failure = document.hasFailure() ? new SearchException(document.getFailure()) : null;
                    results[one.position] = new GetResult(one.item, one.index.getName(), document, failure);
                    if (failure != null && failure.code().status() >= 429) {
                        retryable.add(one);
                    }
                }
                if (received < items.size()) {
                    addMissing(response.shard, items.subList(received, items.size()));
                }
                List<Node> otherCopies = response.shard.copiesAfter(response.node);
                if (!retryable.isEmpty() && !otherCopies.isEmpty()) {
                    addMissing(response.shard.withCopies(otherCopies, false), retryable);
                }
            }
            if (missing.isEmpty() && fanOut.failures().isEmpty()) {
                tracked.onAnswered();
            }
        }

        private void fail(RoutedItem one, ShardFailure failure) {
            SearchException cause = failure.code() == ErrorCode.NO_SHARD_AVAILABLE
                    ? new SearchException(
                            ErrorCode.NO_SHARD_AVAILABLE,
                            "No shard available for [get [" + one.index.getName() + "]["
                                    + one.item.document().getId() + "]]")
                    : new SearchException(failure.failure());
            results[one.position] = new GetResult(one.item, one.index.getName(), null, cause);
        }
    }

    private static RoutedItem route(ClusterState state, Access access, int position, GetItem item) {
        String name = access.inTenant(item.index());
        access.checkName(state, name);
        WriteTarget target = WriteTarget.ofSingleIndex(access.view(state), name);
        IndexBlocks.check(state, target.index(), IndexBlocks.Level.READ);
        String routing = item.routing().isEmpty() ? target.routing() : item.routing();
        ShardId shard = ShardKey.id(target.index(), target.shard(item.document().getId(), routing));
        return new RoutedItem(position, item, target.index(), shard, access.restriction(state, shard));
    }
}
