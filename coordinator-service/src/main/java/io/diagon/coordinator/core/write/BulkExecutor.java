package io.diagon.coordinator.core.write;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.diagon.cluster.ClusterBlocks;
import io.diagon.cluster.ClusterState;
import io.diagon.coordinator.core.access.Access;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.core.access.ComplianceLog;
import io.diagon.coordinator.core.cluster.ClusterStateWatcher;
import io.diagon.coordinator.core.cluster.CrashingRequests;
import io.diagon.coordinator.core.cluster.MasterClient;
import io.diagon.coordinator.core.cluster.NodeClient;
import io.diagon.coordinator.core.cluster.PendingResult;
import io.diagon.coordinator.core.embedding.Embeddings;
import io.diagon.coordinator.core.index.IndexBlocks;
import io.diagon.coordinator.core.index.WriteTarget;
import io.diagon.coordinator.core.write.BulkExecutor.BulkItem;
import io.diagon.coordinator.core.write.RoutedItem.IdGenerator;
import io.diagon.dsl.IndexedDocuments;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.IngestPipelines;
import io.diagon.memory.MemoryAccount;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.cluster.IndexMetadata;
import io.diagon.protocol.common.Failure;
import io.diagon.protocol.node.RefreshPolicy;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.write.VersionType;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import io.diagon.script.Scripts;
import io.diagon.settings.ActiveShardCount;
import io.diagon.settings.IndexSettings;
import io.diagon.text.LowerCase;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes writes, single ones and bulks: runs their ingest pipelines, creates missing indices, routes each operation
 * to its shard, and sends it to the node that has the primary. {@link BulkAttempt} does the sending.
 *
 * <p><b>While a primary moves</b>, after a node failure, by a relocation or because its node shuts down, its node
 * rejects writes or can not be reached. The operations wait here for a cluster state with the new primary and are sent
 * to it, until the request's timeout. Operations that were certainly not executed are always retried. Operations that
 * may have been executed are retried only if a repetition changes nothing ({@link RoutedItem#isIdempotent}); the others
 * fail, and the user decides.
 *
 * <p>The file has over 400 lines, because each step can send operations back to an earlier one.
 */
public final class BulkExecutor {
    /**
     * The first wait for a new cluster state before a retry. It doubles each time, because the new primary may need a
     * moment to learn of its promotion.
     */
    private static final IntervalFunction BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofMillis(10), 2, Duration.ofMillis(500));

    private static final Duration STATE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MISSED_STATE_PAUSE = Duration.ofSeconds(30);

    private final ClusterStateWatcher watcher;
    private final AutoCreation creation;
    private final NodeClient client;
    private final WriteMetrics metrics;
    private final CrashingRequests crashes;
    private final RequestBreaker breaker;
    private final TranslatedUpdates updates;
    private final IngestPhase ingest;
    private final Embeddings embeddings;
    private final BiFunction<Access, RequestMemory, IndexedDocuments> lookups;
    private final IdGenerator ids = new IdGenerator();
    /** When a write last waited in vain for a cluster state. */
    private volatile long lastMissedState = System.nanoTime() - MISSED_STATE_PAUSE.toNanos();

    public BulkExecutor(
            ClusterStateWatcher watcher,
            MasterClient master,
            NodeClient client,
            WriteMetrics metrics,
            CrashingRequests crashes,
            RequestBreaker breaker,
            IngestPipelines pipelines,
            Embeddings embeddings,
            BiFunction<Access, RequestMemory, IndexedDocuments> lookups) {
        this.lookups = lookups;
        this.embeddings = embeddings;
        this.breaker = breaker;
        this.updates = new TranslatedUpdates(watcher::current, this::executeAll);
        this.ingest = new IngestPhase(watcher::current, pipelines, breaker, updates::execute);
        this.watcher = watcher;
        this.creation = new AutoCreation(watcher, master);
        this.client = client;
        this.metrics = metrics;
        this.crashes = crashes;
    }

    /** Executes the operations. The responses are in the order of the items. */
    public List<BulkItemResponse> execute(List<BulkItem> items, BulkOptions options) {
        return executeBulk(items, options).items();
    }

    /** Like {@link #execute(List, BulkOptions)}, but also tells how long the pipelines took. */
    public BulkResponse executeBulk(List<BulkItem> items, BulkOptions options) {
        return ingest.execute(authorized(items, options), options);
    }

    /** Writes a document of the cluster itself. It runs no pipeline, because that would have all permissions too. */
    public void writeOwn(BulkItem item, Duration timeout, int activeCopies) {
        BulkOptions options = new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, timeout, activeCopies);
        BulkItemResponse response = executeAll(List.of(item), options).getFirst();
        if (response.hasFailed()) {
            throw new SearchException(response.result().getFailure());
        }
    }

    /** The same for several documents, which need only their primaries. The results may be failures. */
    public List<WriteResult> writeOwn(List<BulkItem> items, RefreshPolicy refresh, Duration timeout) {
        return executeAll(items, new BulkOptions(Access.UNRESTRICTED, refresh, timeout, 1)).stream()
                .map(BulkItemResponse::result)
                .toList();
    }

    /** An operation of a rebuild, and the shard of its target. */
    public record Copied(WriteOperation operation, int shard) {
        /** Pipelines know only the version types of clients. */
        private WriteOperation forPipeline() {
            return operation.toBuilder().setVersionType(VersionType.EXTERNAL).build();
        }
    }

    /**
     * Writes to the target of a rebuild, which no name finds. The pipelines of the index have run already. The results
     * are in the order of the operations, and may be failures.
     *
     * @param pipeline may change only the sources; empty: none
     */
    public List<WriteResult> copy(IndexMetadata target, List<Copied> operations, String pipeline, Duration timeout) {
        BulkItemResponse[] responses = new BulkItemResponse[operations.size()];
        try (RequestMemory added = breaker.open()) {
            List<BulkItem> items = operations.stream()
                    .map(each -> new BulkItem(target.getName(), each.forPipeline(), false, null, pipeline))
                    .toList();
            List<DocumentIngestion.Result> ingested = pipeline.isEmpty() ? List.of() : ingest.runNamed(items, added);
            // A lookup would have all permissions, although a user has written the query.
            PercolatorQueries queries = PercolatorQueries.has(target)
                    ? new PercolatorQueries(target, breaker, _ -> IndexedDocuments.FORBIDDEN)
                    : null;
            List<RoutedItem> routed = new ArrayList<>(items.size());
            for (int i = 0; i < items.size(); i++) {
                BulkItem item = items.get(i);
                Copied copied = operations.get(i);
                RoutedItem one = new RoutedItem(i, item, copied.operation, target, copied.shard, false);
                try {
                    one = pipeline.isEmpty()
                            ? one
                            : one.withSource(ingested.get(i).sourceOf(item));
                    routed.add(
                            queries == null || one.operation().getSource().isEmpty() ? one : one.withQueries(queries));
                } catch (SearchException failure) {
                    responses[i] = one.failed(failure);
                }
            }
            new Attempts(responses, new BulkOptions(Access.UNRESTRICTED, RefreshPolicy.NONE, timeout, 1))
                    .send(new SemanticDocuments(embeddings, breaker, added).embed(routed, responses));
        }
        return Stream.of(responses).map(BulkItemResponse::result).toList();
    }

    /** Is comparable, so a hash table stays fast if a sender chooses names with the same hash. */
    private record Key(String name, boolean requireAlias, WriteOperation.Type type) implements Comparable<Key> {
        Key(BulkItem item) {
            this(item.index(), item.requireAlias(), item.operation().getType());
        }

        @Override
        public int compareTo(Key other) {
            return name.compareTo(other.name);
        }
    }

    /** Rejects the items for forbidden names, before the pipelines of these indices run. */
    private List<BulkItem> authorized(List<BulkItem> items, BulkOptions options) {
        ClusterState state = watcher.current();
        List<BulkItem> checked = new ArrayList<>(items.size());
        Set<Key> permitted = new HashSet<>(); // a data stream may have many indices to look at
        for (BulkItem given : items) {
            BulkItem item = given.to(options.access().inTenant(given.index()));
            try {
                Key key = new Key(item);
                if (item.rejection() == null && !permitted.contains(key)) {
                    options.accessOf(item).checkWriteTarget(state, item.index());
                    permitted.add(key);
                }
                checked.add(item);
            } catch (SearchException forbidden) {
                checked.add(new BulkItem(item.index(), item.operation(), item.requireAlias(), forbidden, null));
            }
        }
        return checked;
    }

    private List<BulkItemResponse> executeAll(List<BulkItem> items, BulkOptions options) {
        BulkItemResponse[] responses = new BulkItemResponse[items.size()];
        try (RequestMemory added = breaker.open()) {
            List<RoutedItem> routed = route(items, responses, options, added.inSteps());
            List<RoutedItem> embedded = new SemanticDocuments(embeddings, breaker, added).embed(routed, responses);
            new Attempts(responses, options).send(embedded);
            finish(routed, responses, options);
        }
        return List.of(responses);
    }

    private void finish(List<RoutedItem> routed, BulkItemResponse[] responses, BulkOptions options) {
        for (BulkItemResponse response : responses) {
            metrics.recordWrite(response.result().getOutcome());
        }
        repeatUnparsedQueries(routed, responses, options);
    }

    /**
     * Repeats the items that the engine has rejected because one of their fields has become a percolator field since
     * they were routed. An item stays rejected if a later one has the same id, because it must not overtake that one.
     */
    private void repeatUnparsedQueries(List<RoutedItem> routed, BulkItemResponse[] responses, BulkOptions options) {
        Map<String, RoutedItem> byId = new LinkedHashMap<>();
        for (RoutedItem item : routed) {
            Failure failure = responses[item.position()].result().getFailure();
            if (failure.getCode() == ErrorCode.MAPPER_PARSING.number()
                    && failure.getCausedBy().getCode() == ErrorCode.ILLEGAL_STATE.number()
                    && item.hasOlderMapping(watcher.current())) {
                byId.put(item.index().getUuid() + item.operation().getId(), item);
            } else if (!byId.isEmpty()) {
                byId.remove(item.index().getUuid() + item.operation().getId());
            }
        }
        if (!byId.isEmpty()) {
            var repeated = updates.execute(
                            byId.values().stream().map(RoutedItem::item).toList(), options)
                    .iterator();
            byId.values().forEach(item -> responses[item.position()] = repeated.next());
        }
    }

    /** The attempts of one request until its timeout. */
    private final class Attempts {
        private final BulkItemResponse[] responses;
        private final BulkOptions options;
        private final long end;
        private int round;

        Attempts(BulkItemResponse[] responses, BulkOptions options) {
            this.responses = responses;
            this.options = options;
            this.end = System.nanoTime() + options.timeout().toNanos();
        }

        BulkAttempt next(ClusterState state) {
            round++;
            Duration timeout = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
            return new BulkAttempt(client, crashes, state, options, timeout, responses);
        }

        void send(List<RoutedItem> items) {
            for (List<RoutedItem> pending = items; !pending.isEmpty(); ) {
                ClusterState state = watcher.current();
                BulkAttempt attempt = next(state);
                List<RoutedItem> toRetry =
                        attempt.run(state.table().unlisted().isEmpty() ? pending : followReplacements(pending, state));
                pending = awaitRetry(attempt, toRetry);
            }
        }

        /** Returns the items in their present indices. Those that were prepared for another mapping start again. */
        private List<RoutedItem> followReplacements(List<RoutedItem> items, ClusterState state) {
            Map<Boolean, List<RoutedItem>> isOutdated =
                    items.stream().collect(Collectors.partitioningBy(item -> item.needsPreparation(state)));
            List<RoutedItem> outdated = isOutdated.getOrDefault(true, List.of());
            if (!outdated.isEmpty()) {
                var repeated = updates.execute(Lists.transform(outdated, RoutedItem::unprepared), options)
                        .iterator();
                outdated.forEach(item -> responses[item.position()] = repeated.next());
            }
            return isOutdated.getOrDefault(false, List.of()).stream()
                    .map(item -> item.after(state))
                    .toList();
        }

        /** Waits for a newer state if it is needed, and returns the items for the next attempt. */
        List<RoutedItem> awaitRetry(BulkAttempt attempt, List<RoutedItem> toRetry) {
            awaitState(attempt);
            long remaining = end - System.nanoTime();
            // A first attempt that has waited for a handoff is repeated on the new primary, even after the timeout.
            if (!toRetry.isEmpty() && remaining <= 0 && round > 1) {
                toRetry.forEach(item -> responses[item.position()] = unavailable(item, watcher.current(), options));
                return List.of();
            }
            List<RoutedItem> pending = withoutBlocked(toRetry, responses);
            if (!pending.isEmpty()) {
                long backoff = Math.clamp(remaining, 0, TimeUnit.MILLISECONDS.toNanos(BACKOFF.apply(round)));
                if (!watcher.await(next -> next.newerThan(attempt.state()), Duration.ofNanos(backoff))) {
                    watcher.refresh();
                }
            }
            return pending;
        }
    }

    /** Fails the items whose index was closed or has got a write block since they were routed. */
    private List<RoutedItem> withoutBlocked(List<RoutedItem> items, BulkItemResponse[] responses) {
        ClusterState state = watcher.current();
        List<RoutedItem> open = new ArrayList<>();
        for (RoutedItem item : items) {
            try {
                state.indexByUuid(item.after(state).index().getUuid())
                        .map(WriteTarget::requireOpen)
                        .filter(ClusterBlocks::forbidsWrites)
                        .ifPresent(index -> IndexBlocks.check(state, index, IndexBlocks.Level.WRITE));
                open.add(item);
            } catch (SearchException blocked) {
                responses[item.position()] = item.failed(
                        item.maybeApplied()
                                ? new SearchException(
                                        ErrorCode.UNAVAILABLE_SHARDS,
                                        "write may have been applied before the block",
                                        blocked)
                                : blocked);
            }
        }
        return open;
    }

    /** Executes a single write. */
    public BulkItemResponse execute(BulkItem item, BulkOptions options) {
        return start(item, options).finish();
    }

    /**
     * Like {@link #execute(BulkItem, BulkOptions)}, but may run on an event loop. A write that needs only one call of
     * its primary has no step that blocks.
     */
    public PendingResult<BulkItemResponse> start(BulkItem given, BulkOptions options) {
        ClusterState state = watcher.current();
        BulkItem item = authorized(List.of(given), options).getFirst();
        try {
            if (item.rejection() != null) {
                throw item.rejection();
            }
            if (needsOnlyPrimary(state, item, options)) {
                RoutedItem routed = RoutedItem.of(
                        0, withPinnedScript(item), writableTarget(state, item, options.accessOf(item)), ids);
                crashes.check(routed::fingerprint);
                return start(state, List.of(routed), options);
            }
        } catch (SearchException failure) {
            metrics.recordWrite(WriteResult.Outcome.FAILED);
            return PendingResult.done(
                    BulkItemResponse.failed(item, item.index(), item.operation().getId(), failure));
        }
        return PendingResult.blocking(() -> executeAlone(given, options));
    }

    private static boolean needsOnlyPrimary(ClusterState state, BulkItem item, BulkOptions options) {
        ComplianceLog log = options.access().compliance();
        return item.pipeline() == null
                && !item.operation().getUpdate().getReturnSource()
                && !log.watchesWrites()
                && !log.watchesReads()
                && WriteTarget.find(state, item.index(), false)
                        .map(WriteTarget::index)
                        .filter(index -> !IndexPipelines.isUsed(index.getSettingsMap())
                                && !TranslatedUpdates.needsCoordinator(state, index))
                        .isPresent();
    }

    private PendingResult<BulkItemResponse> start(ClusterState state, List<RoutedItem> one, BulkOptions options) {
        BulkItemResponse[] responses = new BulkItemResponse[1];
        Attempts attempts = new Attempts(responses, options);
        BulkAttempt first = attempts.next(state);
        return first.send(one, options.refresh()).thenStart(toRetry -> {
            if (toRetry.isEmpty() && !responses[0].hasFailed() && first.isReached(watcher.current())) {
                finish(one, responses, options);
                return PendingResult.done(responses[0]);
            }
            return PendingResult.blocking(() -> {
                attempts.send(attempts.awaitRetry(first, toRetry));
                finish(one, responses, options);
                return responses[0];
            });
        });
    }

    /** As in OpenSearch, the pipelines of an update get the merged document here, but only the upsert in a bulk. */
    private BulkItemResponse executeAlone(BulkItem item, BulkOptions options) {
        if (item.operation().getType() == WriteOperation.Type.UPDATE
                && !new IndexPipelines(watcher.current())
                        .of(options.access().inTenant(item.index()))
                        .equals(IndexPipelines.Names.NONE)) {
            RequestScope.current().requireWorker();
            return updates.update(
                    authorized(List.of(item), options).getFirst(),
                    options,
                    merged -> ingest.execute(List.of(merged), options).items().getFirst());
        }
        return execute(List.of(item), options).getFirst();
    }

    /** @param memory pays for the routing of aliases, and for the parsed queries of percolator fields */
    private List<RoutedItem> route(
            List<BulkItem> items, BulkItemResponse[] responses, BulkOptions options, MemoryAccount memory) {
        Map<Key, Object> targets = new HashMap<>();
        Map<String, Optional<PercolatorQueries>> queries = new HashMap<>(); // by index uuid
        List<RoutedItem> routed = new ArrayList<>(items.size());
        for (int i = 0; i < items.size(); i++) {
            BulkItem item = items.get(i);
            try {
                if (item.rejection() != null) {
                    throw item.rejection();
                }
                Object target = targets.computeIfAbsent(new Key(item), name -> resolve(item, options));
                if (target instanceof SearchException failure) {
                    throw failure;
                }
                RoutedItem one = RoutedItem.of(i, withPinnedScript(item), (WriteTarget) target, ids);
                if (item.operation().getRouting().isEmpty()
                        && !one.operation().getRouting().isEmpty()) {
                    memory.add(one.operation().getRoutingBytes().size(), "<routing>");
                }
                if (!one.operation().getSource().isEmpty()) {
                    one = queries.computeIfAbsent(one.index().getUuid(), uuid -> queries(target, options.access()))
                            .map(one::withQueries)
                            .orElse(one);
                    one.operation()
                            .getPercolatorQueriesList()
                            .forEach(query -> memory.add(query.getSerializedSize(), "<percolator>"));
                }
                crashes.check(one::fingerprint);
                routed.add(one);
            } catch (SearchException failure) {
                responses[i] = BulkItemResponse.failed(
                        item, item.index(), item.operation().getId(), failure);
            }
        }
        return routed;
    }

    private BulkItem withPinnedScript(BulkItem item) {
        Script script = item.operation().getUpdate().getScript();
        if (!script.hasId()) {
            return item;
        }
        WriteOperation.Builder operation = item.operation().toBuilder();
        operation.getUpdateBuilder().setScript(Scripts.pinned(watcher.current(), script));
        return item.with(operation.build());
    }

    private Optional<PercolatorQueries> queries(Object target, Access access) {
        IndexMetadata index = ((WriteTarget) target).index();
        return PercolatorQueries.has(index)
                ? Optional.of(new PercolatorQueries(index, breaker, memory -> lookupsOf(access, memory)))
                : Optional.empty();
    }

    /** Updates, copies and pipelines write the queries of other users. Their lookups would get the writer's roles. */
    private IndexedDocuments lookupsOf(Access access, RequestMemory memory) {
        return access.user().name().isEmpty() ? lookups.apply(access, memory) : IndexedDocuments.FORBIDDEN;
    }

    /**
     * Returns the {@link WriteTarget} of the item, or a {@link SearchException}. Both are remembered, so that a bulk
     * resolves each name once.
     */
    private Object resolve(BulkItem item, BulkOptions options) {
        try {
            Access access = options.accessOf(item);
            access.checkWriteTarget(watcher.current(), item.index()); // a pipeline may have changed the name
            boolean isTenant = item.index().equals(access.tenantAlias());
            if (WriteTarget.find(watcher.current(), item.index(), item.requireAlias() && !isTenant)
                    .isEmpty()) {
                if (!RoutedItem.mayCreateIndex(item)) {
                    return SearchException.noSuchIndex(item.index());
                }
                access.checkAutoCreate(item.index());
                creation.create(item.index(), isTenant, options.timeout());
            }
            return writableTarget(watcher.current(), item, access);
        } catch (SearchException failure) {
            return new SearchException(RequestScope.current().keep(failure.toFailure()));
        }
    }

    private static WriteTarget writableTarget(ClusterState state, BulkItem item, Access access) {
        access.checkWriteTarget(state, item.index());
        WriteTarget target = WriteTarget.get(state, item.index(), item.requireAlias());
        IndexBlocks.check(state, target.index(), IndexBlocks.Level.WRITE);
        return target;
    }

    private static BulkItemResponse unavailable(RoutedItem item, ClusterState state, BulkOptions options) {
        String shortage = BulkAttempt.ActiveCopies.of(state, item.index(), item.shard())
                .shortage(options.activeCopies(item.index()));
        return item.failed(new SearchException(
                ErrorCode.UNAVAILABLE_SHARDS,
                "[" + item.index().getName() + "][" + item.shard() + "] " + shortage + " Timeout: ["
                        + options.timeout().toMillis() + "ms]"));
    }

    /**
     * Waits for the cluster state that the data nodes had after the writes. It has the fields that the writes added to
     * mappings, so that the next request to this coordinator sees them. While no master responds, only one write in a
     * while waits.
     */
    private void awaitState(BulkAttempt attempt) {
        boolean mayWait = System.nanoTime() - lastMissedState >= MISSED_STATE_PAUSE.toNanos();
        if (!attempt.isReached(watcher.current()) && mayWait && !watcher.await(attempt::isReached, STATE_TIMEOUT)) {
            lastMissedState = System.nanoTime();
        }
    }

    /**
     * One operation of a bulk request.
     *
     * @param index the name of an index or an alias
     * @param operation has no id if one is to be generated
     * @param requireAlias whether {@code index} has to be an alias
     * @param rejection why the operation is invalid; null if it is valid
     * @param pipeline the ingest pipeline that the request names; null: the index setting decides
     */
    public record BulkItem(
            String index,
            WriteOperation operation,
            boolean requireAlias,
            @Nullable SearchException rejection,
            @Nullable String pipeline) {
        private BulkItem to(String other) {
            return other.equals(index) ? this : new BulkItem(other, operation, requireAlias, rejection, pipeline);
        }

        BulkItem with(WriteOperation other) {
            return new BulkItem(index, other, requireAlias, rejection, pipeline);
        }

        /** The name of the operation in requests and responses. */
        public String action() {
            return LowerCase.of(operation.getType().name());
        }
    }

    /**
     * The parameters of a bulk request.
     *
     * @param timeout how long to retry while a shard has no active primary
     * @param activeCopies {@code wait_for_active_shards}: how many copies of a shard must be active, including the
     *     primary; {@link #ALL}: all of them; {@link #FROM_INDEX}: the index setting decides
     * @param memory pays for the sources that updates return
     */
    public record BulkOptions(
            Access access, RefreshPolicy refresh, Duration timeout, int activeCopies, MemoryAccount memory) {
        public static final int ALL = ActiveShardCount.ALL;
        public static final int FROM_INDEX = -2;
        public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

        /** For writes that return no sources. */
        public BulkOptions(Access access, RefreshPolicy refresh, Duration timeout, int activeCopies) {
            this(access, refresh, timeout, activeCopies, MemoryAccount.upTo(0));
        }

        /** See {@link Access#renewed}. */
        public BulkOptions renewed() {
            return new BulkOptions(access.renewed(), refresh, timeout, activeCopies, memory);
        }

        /** Limits the waits of a write on an active shard. A short timeout does not shorten them. */
        Duration writeTimeout() {
            return Comparators.max(timeout, DEFAULT_TIMEOUT);
        }

        Access accessOf(BulkItem item) {
            return access.to(
                    switch (item.operation().getType()) {
                        case INDEX, CREATE -> Action.INDEX;
                        case DELETE -> Action.DELETE;
                        case UPDATE, UNRECOGNIZED -> Action.UPDATE;
                    });
        }

        /** How many copies of a shard of this index must be active; {@link #ALL}: all of them. */
        int activeCopies(IndexMetadata index) {
            if (activeCopies != FROM_INDEX) {
                return activeCopies;
            }
            return IndexSettings.WAIT_FOR_ACTIVE_SHARDS.in(index.getSettingsMap());
        }
    }

    /**
     * @param items in the order of the request
     * @param ingestMillis how long the ingest pipelines took; negative if there were none
     */
    public record BulkResponse(List<BulkItemResponse> items, long ingestMillis) {}

    /**
     * The result of a {@link BulkItem}.
     *
     * @param index the index that was written to, or the name in the request if it was not resolved
     * @param totalCopies the copies that the write goes to, including the primary
     */
    public record BulkItemResponse(
            BulkItem item,
            String index,
            String id,
            WriteResult result,
            boolean forcedRefresh,
            int totalCopies,
            int successfulCopies,
            int failedCopies) {
        /** The same response to another item. */
        BulkItemResponse to(BulkItem other, WriteResult itsResult) {
            return new BulkItemResponse(
                    other, index, id, itsResult, forcedRefresh, totalCopies, successfulCopies, failedCopies);
        }

        /** True only for the outcome {@code FAILED}, not for a no-op. */
        public boolean hasFailed() {
            return result.getOutcome() == WriteResult.Outcome.FAILED;
        }

        static BulkItemResponse failed(BulkItem item, String index, String id, SearchException failure) {
            WriteResult result = WriteResult.newBuilder()
                    .setFailure(RequestScope.current().keep(failure.toFailure()))
                    .build();
            return new BulkItemResponse(item, index, id, result, false, 0, 0, 0);
        }
    }
}
