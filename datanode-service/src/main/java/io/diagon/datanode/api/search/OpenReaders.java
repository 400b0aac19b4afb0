package io.diagon.datanode.api.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.diagon.cluster.ClusterState;
import io.diagon.datanode.base.admission.ResponseMemory;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardCounters;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.memory.FairShare;
import io.diagon.memory.Ledger;
import io.diagon.memory.MessageHeap;
import io.diagon.memory.RequestBreaker;
import io.diagon.memory.RequestMemory;
import io.diagon.protocol.node.ListReadersResponse;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.settings.RequestSettings;
import io.diagon.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The readers of scrolls and points in time. A reader ends when it has not been used for its keep-alive time, or with
 * its index. It outlives the copy that has opened it: it keeps its segments mapped, also after their files are deleted.
 * So a copy may move, reopen or make room for another one. Thread-safe.
 */
public final class OpenReaders {
    /** Enough for 100 running queries of 1,000 shards each. Readers of the same view share their segments. */
    private static final int MAX_REQUEST_READERS = 100_000;

    /** Coordinators renew the readers of their running requests every second, and may be late. */
    private static final long MIN_RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each kind of reader has its own limit. */
    public enum Kind {
        SCROLL,
        POINT_IN_TIME;

        static Kind of(ByteString pointInTime) {
            return pointInTime.isEmpty() ? SCROLL : POINT_IN_TIME;
        }

        Setting<Integer> limit() {
            return this == SCROLL ? RequestSettings.MAX_SCROLLS : RequestSettings.MAX_POINTS_IN_TIME;
        }
    }

    private final ReaderLeases leases;
    private final Predicate<String> indexExists;
    private final FairShare requestReaders;
    private final FairShare scrolls;
    private final FairShare pointsInTime;

    /** Pays for the sort values of scrolls and the alias filters of points in time, which may have any size. */
    private final RequestBreaker positions =
            new RequestBreaker(() -> Runtime.getRuntime().maxMemory() / 16);

    private final LongSupplier nanoTime;
    private final Map<String, OpenReader> readers = new ConcurrentHashMap<>();

    /**
     * @param indexExists takes the UUID of an index
     * @param limits returns the current value of a limit
     */
    public OpenReaders(
            ReaderLeases leases,
            Predicate<String> indexExists,
            ToIntFunction<Setting<Integer>> limits,
            LongSupplier nanoTime,
            Ledger ledger) {
        this.indexExists = indexExists;
        this.leases = leases;
        this.requestReaders = ledger.share(Ledger.Item.QUERY_READERS, () -> MAX_REQUEST_READERS);
        this.scrolls = ledger.share(Ledger.Item.SCROLLS, () -> limits.applyAsInt(Kind.SCROLL.limit()));
        this.pointsInTime =
                ledger.share(Ledger.Item.POINTS_IN_TIME, () -> limits.applyAsInt(Kind.POINT_IN_TIME.limit()));
        this.nanoTime = nanoTime;
        leases.onRevocation(shard -> closeIf(reader -> reader.shard.equals(shard)));
    }

    private static final class OpenReader {
        private final IndexShard shard;
        private final ReaderLeases.Lease lease;
        private final boolean mayWait;
        private final int ordinal;
        private final ByteString pointInTime;
        private final RequestMemory memory;
        private volatile ByteString scrollPosition = ByteString.EMPTY;
        private final long opened;
        private long keepAliveNanos;
        private long expiry;

        OpenReader(
                IndexShard shard,
                ReaderLeases.Lease lease,
                int ordinal,
                ByteString pointInTime,
                RequestMemory memory,
                long keepAliveNanos,
                long now) {
            this.shard = shard;
            this.lease = lease;
            this.mayWait = shard.remote().mayWait();
            this.ordinal = ordinal;
            this.pointInTime = pointInTime;
            this.memory = memory;
            this.keepAliveNanos = keepAliveNanos;
            this.opened = now;
            this.expiry = now + keepAliveNanos;
        }

        synchronized void touch(long newKeepAliveNanos, long now) {
            keepAliveNanos = Math.max(keepAliveNanos, newKeepAliveNanos);
            expiry = now + keepAliveNanos;
        }

        synchronized void moveTo(ByteString position) {
            memory.add(position.size(), "<scroll_position>");
            memory.release(scrollPosition.size());
            scrollPosition = position;
        }

        synchronized void renew(long now) {
            expiry = now + Math.max(keepAliveNanos, MIN_RENEWAL_NANOS);
        }

        synchronized ListReadersResponse.Reader describe(String id) {
            return ListReadersResponse.Reader.newBuilder()
                    .setReaderId(id)
                    .setShard(shard.id())
                    .setPrimary(shard.assignment().primary())
                    .setOrdinal(ordinal)
                    .setKeepAliveMillis(keepAliveNanos / 1_000_000L)
                    .setPointInTime(pointInTime)
                    .build();
        }

        synchronized boolean expired(long now) {
            return expiry - now <= 0;
        }
    }

    /**
     * Opens a reader of what is searchable now. Returns its id.
     *
     * @param ordinal of the shard in the request
     */
    public String open(IndexShard shard, int ordinal, OpenReadersRequest request) {
        ReaderLeases.Lease lease = leases.current(shard);
        Kind kind = Kind.of(request.getPointInTime());
        FairShare share = request.getEndsWithRequest() ? requestReaders : share(kind);
        String user = request.getUser();
        if (!share.tryAcquire(user, 1)) {
            String limit = "[" + share.limit() + "]" + FairShare.describeShare(user);
            lease.close();
            throw new SearchException(
                    ErrorCode.REJECTED_EXECUTION,
                    request.getEndsWithRequest()
                            ? "the running queries have too many readers on a node " + limit
                            : "Trying to create too many " + (kind == Kind.SCROLL ? "scroll" : "Point In Time")
                                    + " contexts. Must be less than or equal to: " + limit
                                    + ". This limit can be set by changing the ["
                                    + kind.limit().name() + "] setting.");
        }
        RequestMemory memory = positions.open(user);
        memory.onClose(() -> share.release(user, 1));
        try {
            memory.add(request.getPointInTime().size(), "<point_in_time>");
            if (!request.getEndsWithRequest()) {
                lease.requireRoomToLast();
            }
        } catch (SearchException refused) {
            memory.close();
            lease.close();
            throw refused;
        }
        String id = UUID.randomUUID().toString();
        readers.put(
                id,
                new OpenReader(
                        shard,
                        lease,
                        ordinal,
                        request.getPointInTime(),
                        memory,
                        Math.max(1, request.getKeepAliveMillis()) * 1_000_000L,
                        nanoTime.getAsLong()));
        counter(shard, request.getPointInTime()).begin(1);
        return id;
    }

    private static ShardCounters.Operation counter(IndexShard shard, ByteString pointInTime) {
        return pointInTime.isEmpty() ? shard.counters().scroll : shard.counters().pointInTime;
    }

    /** The copy that has opened the reader of the target, which may be closed; without a reader, the present copy. */
    IndexShard shard(ShardTarget target, ShardRegistry shards) {
        return target.getReaderId().isEmpty() ? shards.get(target.getShard()) : get(target.getReaderId()).shard;
    }

    /** Whether a read may wait for a repository. A reader keeps the remote segments that its copy no longer has. */
    boolean mayWait(ShardTarget target, ShardRegistry shards) {
        OpenReader reader = readers.get(target.getReaderId());
        return reader == null ? shards.mayWait(target.getShard()) : reader.mayWait;
    }

    /** The reader with the id; without an id, the reader of what is searchable now. */
    ReaderLeases.Lease use(IndexShard shard, String id, long keepAliveMillis) {
        return id.isEmpty() ? leases.current(shard) : use(id, keepAliveMillis);
    }

    /** The reader that has returned hits. */
    ReaderLeases.Lease existing(IndexShard shard, String id, long generation) {
        return id.isEmpty() ? leases.existing(shard, generation) : use(id, 0);
    }

    /** Keeps a reader open because its request still runs. */
    void renew(ShardTarget target, long generation, ShardRegistry shards) {
        if (target.getReaderId().isEmpty()) {
            try (ReaderLeases.Lease lease = leases.existing(shards.get(target.getShard()), generation)) {
                lease.keep();
            }
        } else {
            get(target.getReaderId()).renew(nanoTime.getAsLong());
        }
    }

    private OpenReader get(String id) {
        OpenReader reader = readers.get(id);
        if (reader == null || !hasIndex(reader)) {
            throw SearchException.noSearchContext(id);
        }
        return reader;
    }

    private boolean hasIndex(OpenReader reader) {
        return indexExists.test(reader.shard.id().getIndexUuid());
    }

    /** Where the next page of a scroll starts. Only its first reader knows this. */
    public ByteString scrollPosition(String id) {
        return get(id).scrollPosition;
    }

    /** The request for the engine. Protobuf merges messages that follow each other. */
    ByteString searchRequest(NodeQueryRequest request, ShardTarget target, ResponseMemory memory) {
        if (!request.getContinuesScroll()) {
            return request.getShardSearchRequest();
        }
        try {
            ByteString encoded = scrollPosition(target.getReaderId());
            memory.add(MessageHeap.of(SortKey.getDescriptor(), encoded), "<scroll_position>");
            SortKey position = SortKey.parseFrom(encoded);
            return request.getShardSearchRequest()
                    .concat(ShardSearchRequest.newBuilder()
                            .addAllSearchAfter(position.getValuesList())
                            .build()
                            .toByteString());
        } catch (InvalidProtocolBufferException malformed) {
            throw new SearchException(ErrorCode.INTERNAL, "the position of a scroll is malformed", malformed);
        }
    }

    /** Stores where the scroll continues. Fails if the reader is closed or its index is deleted. */
    public void setScrollPosition(String id, ByteString position) {
        get(id).moveTo(position);
    }

    /** Uses a reader, and restarts its keep-alive time, which never becomes shorter. */
    public ReaderLeases.Lease use(String id, long keepAliveMillis) {
        OpenReader reader = get(id);
        reader.touch(keepAliveMillis * 1_000_000L, nanoTime.getAsLong());
        return reader.lease.retain();
    }

    /** Closes the readers. Returns the ids of those that were open. */
    public List<String> close(Iterable<String> ids) {
        List<String> closed = new ArrayList<>();
        for (String id : ids) {
            OpenReader reader = readers.remove(id);
            if (reader != null) {
                reader.memory.close();
                reader.lease.close();
                ShardCounters.Operation counter = counter(reader.shard, reader.pointInTime);
                counter.end(1);
                counter.record(nanoTime.getAsLong() - reader.opened);
                closed.add(id);
            }
        }
        return closed;
    }

    /** Returns the ids of the closed readers. Points in time stay open. */
    public List<String> closeScrolls() {
        return closeIf(reader -> reader.pointInTime.isEmpty());
    }

    /** Closes scrolls and points in time. Returns the ids of the closed readers. */
    public List<String> closeAll() {
        return close(List.copyOf(readers.keySet()));
    }

    /** The readers of points in time. */
    public List<ListReadersResponse.Reader> pointsInTime() {
        return readers.entrySet().stream()
                .filter(entry -> !entry.getValue().pointInTime.isEmpty())
                .map(entry -> entry.getValue().describe(entry.getKey()))
                .toList();
    }

    /** Has only the segments of the reader; none if the reader has ended. Does not keep it alive. */
    public EngineStats segments(String id) {
        try (ReaderLeases.Lease lease = get(id).lease.retain()) {
            return lease.searcher().segments();
        } catch (SearchException failure) {
            if (failure.code() != ErrorCode.SEARCH_CONTEXT_MISSING) {
                throw failure;
            }
            return EngineStats.getDefaultInstance();
        }
    }

    /** Closes expired readers and the readers of deleted indices. */
    public void closeExpired() {
        long now = nanoTime.getAsLong();
        closeIf(reader -> reader.expired(now) || !hasIndex(reader));
    }

    /** Lets the closed copies of readers follow the state. Otherwise each would keep its own version of a mapping. */
    public void dropOldDefinitions(ClusterState state) {
        for (OpenReader reader : readers.values()) {
            IndexShard shard = reader.shard;
            if (shard.state().isClosedOrFailed()) {
                state.indexByUuid(shard.id().getIndexUuid())
                        .ifPresent(index -> shard.update(index, shard.assignment()));
            }
        }
    }

    private List<String> closeIf(Predicate<OpenReader> condition) {
        return close(readers.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList());
    }

    /** How many shard readers of this kind may be open. */
    public int limit(Kind kind) {
        return (int) share(kind).limit();
    }

    /** The number of open shard readers of this kind. */
    public int size(Kind kind) {
        return (int) share(kind).used();
    }

    private FairShare share(Kind kind) {
        return kind == Kind.SCROLL ? scrolls : pointsInTime;
    }
}
