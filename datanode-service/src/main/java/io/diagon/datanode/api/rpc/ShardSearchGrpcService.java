package io.diagon.datanode.api.rpc;

import com.google.protobuf.ByteString;
import io.diagon.datanode.api.metrics.ShardStatistics;
import io.diagon.datanode.api.search.FetchPhase;
import io.diagon.datanode.api.search.OpenReaders;
import io.diagon.datanode.api.search.QueryPhase;
import io.diagon.datanode.base.admission.WorkerPool;
import io.diagon.datanode.storage.shard.IndexShard;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.engine.EngineView;
import io.diagon.error.GrpcFailures;
import io.diagon.error.SearchException;
import io.diagon.memory.Ledger;
import io.diagon.memory.RequestBreaker;
import io.diagon.protocol.node.CloseReadersRequest;
import io.diagon.protocol.node.CloseReadersResponse;
import io.diagon.protocol.node.ListReadersRequest;
import io.diagon.protocol.node.ListReadersResponse;
import io.diagon.protocol.node.NodeFetchRequest;
import io.diagon.protocol.node.NodeQueryRequest;
import io.diagon.protocol.node.NodeResponse;
import io.diagon.protocol.node.NodeStatisticsRequest;
import io.diagon.protocol.node.OpenReadersRequest;
import io.diagon.protocol.node.ScrollPositionRequest;
import io.diagon.protocol.node.ScrollPositionResponse;
import io.diagon.protocol.node.SearchStats;
import io.diagon.protocol.node.SearchStatsRequest;
import io.diagon.protocol.node.ShardResult;
import io.diagon.protocol.node.ShardSearchServiceGrpc;
import io.diagon.protocol.node.ShardTarget;
import io.diagon.protocol.node.SlowLogEntries;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Search requests from coordinators. */
public final class ShardSearchGrpcService extends ShardSearchServiceGrpc.ShardSearchServiceImplBase {
    private final QueryPhase query;
    private final FetchPhase fetch;
    private final ShardRegistry shards;
    private final OpenReaders readers;
    private final WorkerPool pool;
    private final RequestBreaker breaker;
    private final Ledger ledger;
    private final Supplier<SlowLogEntries> slowLog;

    /** @param pool reads the segments of open readers */
    public ShardSearchGrpcService(
            QueryPhase query,
            FetchPhase fetch,
            ShardRegistry shards,
            OpenReaders readers,
            WorkerPool pool,
            RequestBreaker breaker,
            Ledger ledger,
            Supplier<SlowLogEntries> slowLog) {
        this.slowLog = slowLog;
        this.query = query;
        this.fetch = fetch;
        this.shards = shards;
        this.readers = readers;
        this.pool = pool;
        this.breaker = breaker;
        this.ledger = ledger;
    }

    @Override
    public void query(NodeQueryRequest request, StreamObserver<NodeResponse> observer) {
        long arrival = System.nanoTime();
        Calls.answerLater(
                observer,
                breaker,
                request,
                request.getUser(),
                memory -> query.query(request, arrival, memory).thenApply(response -> {
                    ledger.countSearch(request.getUser(), memory.cancellation().cancelled());
                    return response;
                }));
    }

    @Override
    public void fetch(NodeFetchRequest request, StreamObserver<NodeResponse> observer) {
        Calls.answerShards(observer, breaker, request, request.getUser(), memory -> fetch.fetch(request, memory));
    }

    @Override
    public void collectStatistics(NodeStatisticsRequest request, StreamObserver<NodeResponse> observer) {
        Calls.answerShards(observer, breaker, request, request.getUser(), memory -> fetch.statistics(request, memory));
    }

    @Override
    public void openReaders(OpenReadersRequest request, StreamObserver<NodeResponse> observer) {
        Calls.answer(observer, () -> {
            NodeResponse.Builder response = NodeResponse.newBuilder();
            for (ShardTarget target : request.getTargetsList()) {
                ShardResult.Builder result = response.addResultsBuilder().setOrdinal(target.getOrdinal());
                try {
                    IndexShard shard = shards.get(target.getShard());
                    if (request.getEndsWithRequest()) { // first, because the reader must not be older
                        result.setStableOperations(stableCheckpoint(shard) + 1);
                    }
                    result.setResponse(ByteString.copyFromUtf8(readers.open(shard, target.getOrdinal(), request)));
                } catch (SearchException e) {
                    result.setFailure(GrpcFailures.toFailure(e));
                }
            }
            return response.build();
        });
    }

    /** Only the view of a primary may be ahead of the global checkpoint. */
    private static long stableCheckpoint(IndexShard shard) {
        shard.replicaView().requireSearchable();
        try (EngineView view = shard.engine().acquireView()) {
            return shard.assignment().primary()
                    ? Math.min(
                            view.checkpoint(),
                            shard.replicationState().globalCheckpoint().get())
                    : view.checkpoint();
        }
    }

    @Override
    public void closeReaders(CloseReadersRequest request, StreamObserver<CloseReadersResponse> observer) {
        Calls.answer(
                observer,
                () -> CloseReadersResponse.newBuilder()
                        .addAllClosedReaderIds(
                                request.getAllScrolls()
                                        ? readers.closeScrolls()
                                        : readers.close(request.getReaderIdsList()))
                        .build());
    }

    @Override
    public void listReaders(ListReadersRequest request, StreamObserver<ListReadersResponse> observer) {
        Calls.answerLater(observer, breaker, request, request.getUser(), memory -> {
            Set<String> withSegments = Set.copyOf(request.getWithSegmentsList());
            ListReadersResponse.Builder response =
                    ListReadersResponse.newBuilder().addAllReaders(readers.pointsInTime());
            for (ListReadersResponse.Reader.Builder reader : response.getReadersBuilderList()) {
                if (withSegments.contains(reader.getReaderId())
                        && !memory.cancellation().cancelled()) {
                    reader.addAllSegments(
                            ShardStatistics.withNestedDocuments(pool.call(() -> readers.segments(reader.getReaderId())))
                                    .getSearchableSegmentsList());
                }
                memory.add(2L * reader.build().getSerializedSize(), "<readers>");
            }
            return CompletableFuture.completedFuture(response.build());
        });
    }

    @Override
    public void collectSearchStats(SearchStatsRequest request, StreamObserver<SearchStats> observer) {
        Calls.answer(observer, query::stats);
    }

    @Override
    public void listSlowLog(SearchStatsRequest request, StreamObserver<SlowLogEntries> observer) {
        Calls.answer(observer, slowLog);
    }

    @Override
    public void scrollPosition(ScrollPositionRequest request, StreamObserver<ScrollPositionResponse> observer) {
        Calls.answerLater(observer, breaker, request, request.getUser(), memory -> {
            ByteString position =
                    request.hasPosition() ? request.getPosition() : readers.scrollPosition(request.getReaderId());
            memory.add(position.size(), "<scroll_position>"); // before the change, so a refusal skips no page
            if (request.hasPosition()) {
                readers.setScrollPosition(request.getReaderId(), position);
            }
            return CompletableFuture.completedFuture(
                    ScrollPositionResponse.newBuilder().setPosition(position).build());
        });
    }
}
