package io.diagon.datanode.storage.shard;

import com.google.protobuf.ByteString;
import io.diagon.analysis.TextCaller;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.EngineView;
import io.diagon.engine.ShardEngine;
import io.diagon.engine.ViewTransfer;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.mapping.AnalysisSettings;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.TopHits;
import io.diagon.protocol.shard.AnalyzeRequest;
import io.diagon.protocol.shard.AnalyzeResponse;
import io.diagon.protocol.shard.EngineStats;
import io.diagon.protocol.view.ShardView;
import io.diagon.protocol.write.GetRequest;
import io.diagon.protocol.write.GetResponse;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteBatchResult;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assigns sequence numbers to writes, and counts searches. Tests can block searches. */
public final class FakeEngine implements ShardEngine {
    private volatile boolean isAboveShare;
    private final AtomicLong seqNo = new AtomicLong();
    private final AtomicLong generation = new AtomicLong(1);
    private final AtomicInteger waitingSegments = new AtomicInteger();
    private final AtomicInteger searches = new AtomicInteger();
    private final AtomicInteger openSearchers = new AtomicInteger();
    private final AtomicReference<@Nullable SearchException> nextRefreshFailure = new AtomicReference<>();
    private volatile CountDownLatch entered = new CountDownLatch(0);
    private volatile boolean refusesEventLoops;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    /** Blocks searches from now on. The latch opens when a search has begun. */
    public CountDownLatch block() {
        entered = new CountDownLatch(1);
        gate = new CountDownLatch(1);
        return entered;
    }

    public void refuseEventLoops() {
        refusesEventLoops = true;
    }

    public void release() {
        gate.countDown();
    }

    public void failNextRefresh(SearchException failure) {
        nextRefreshFailure.set(failure);
    }

    public void exceedShare() {
        isAboveShare = true;
    }

    public void refreshed() {
        generation.incrementAndGet();
    }

    public int searches() {
        return searches.get();
    }

    public int openSearchers() {
        return openSearchers.get();
    }

    @Override
    public void applyMapping(IndexMapping mapping) {}

    @Override
    public void applyAnalysis(AnalysisSettings analysis) {}

    @Override
    public WriteBatchResult write(WriteBatch batch) {
        WriteBatchResult.Builder results = WriteBatchResult.newBuilder();
        for (WriteOperation operation : batch.getOperationsList()) {
            results.addResults(WriteResult.newBuilder()
                    .setOutcome(
                            operation.getType() == WriteOperation.Type.DELETE
                                    ? WriteResult.Outcome.DELETED
                                    : WriteResult.Outcome.CREATED)
                    .setSeqNo(seqNo.getAndIncrement())
                    .setVersion(1)
                    .setPrimaryTerm(batch.getPrimaryTerm()));
        }
        return results.build();
    }

    @Override
    public GetResponse get(GetRequest request) {
        return GetResponse.getDefaultInstance();
    }

    @Override
    public boolean refresh() {
        SearchException failure = nextRefreshFailure.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
        return false;
    }

    @Override
    public EngineView acquireView() {
        return new EngineView(0, 1, seqNo.get() - 1);
    }

    @Override
    public void commit(EngineView view) {}

    @Override
    public ViewTransfer transfer(EngineView view, @Nullable EngineView base) {
        throw new UnsupportedOperationException("tests of replicas use RememberingEngine");
    }

    @Override
    public void install(ShardView view, Path incoming) {
        throw new UnsupportedOperationException("tests of replicas use RememberingEngine");
    }

    @Override
    public boolean merge(boolean onlySmall, Consumer<ViewTransfer> listener) {
        return false;
    }

    @Override
    public void forceMerge(int maxNumSegments, boolean onlyExpungeDeletes, Consumer<ViewTransfer> listener) {}

    @Override
    public EngineSearcher acquireSearcher() {
        openSearchers.incrementAndGet();
        return new Searcher(generation.get());
    }

    @Override
    public AnalyzeResponse analyze(AnalyzeRequest request) {
        return AnalyzeResponse.getDefaultInstance();
    }

    @Override
    public EngineStats stats() {
        return EngineStats.newBuilder()
                .setCommittedSeqNo(-1)
                .setMaxSeqNo(-1)
                .setWaitingSegments(waitingSegments.getAndUpdate(left -> Math.max(0, left - 1)))
                .build();
    }

    /** Each call of {@link #stats} reports one segment less. */
    public void setWaitingSegments(int segments) {
        waitingSegments.set(segments);
    }

    @Override
    public void cacheVectors(boolean cached) {}

    @Override
    public void close() {}

    private final class Searcher implements EngineSearcher {
        private final long seen;

        Searcher(long seen) {
            this.seen = seen;
        }

        @Override
        public void checkShare() {
            if (isAboveShare) {
                throw new SearchException(ErrorCode.CIRCUIT_BREAKING, "the index is above its share");
            }
        }

        @Override
        public long generation() {
            return seen;
        }

        @Override
        public ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation) {
            searches.incrementAndGet();
            if (refusesEventLoops) {
                TextCaller.requireMayWait();
            }
            entered.countDown();
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return ShardSearchResponse.newBuilder()
                    .setTopHits(TopHits.newBuilder().setTotalHits(seen))
                    .build()
                    .toByteString();
        }

        @Override
        public ByteString fetch(ByteString fetchSpec, int[] docs, Cancellation cancellation) {
            return ByteString.EMPTY;
        }

        @Override
        public ByteString statistics(ByteString request, Cancellation cancellation) {
            return ByteString.EMPTY;
        }

        @Override
        public void close() {
            openSearchers.decrementAndGet();
        }
    }
}
