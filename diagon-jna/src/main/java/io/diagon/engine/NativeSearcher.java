package io.diagon.engine;

import com.google.protobuf.ByteString;
import io.diagon.protocol.shard.EngineStats;
import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicBoolean;

/** A searcher of a {@link NativeShardEngine}. */
final class NativeSearcher implements EngineSearcher {
    private final long searcher;
    private final long generation;
    private final AtomicBoolean closed = new AtomicBoolean();

    NativeSearcher(long searcher, long generation) {
        this.searcher = searcher;
        this.generation = generation;
    }

    @Override
    public long generation() {
        return generation;
    }

    @Override
    public ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument bytes = call.request(request);
            NativeCall.Result answer = call.answer();
            NativeCall.check(NativeTexts.readingPages(() -> DiagonLibrary.diagon_search(
                    searcher,
                    bytes.address(),
                    bytes.length(),
                    ordinal,
                    timeoutMillis,
                    cancellation.address(),
                    answer.address())));
            return call.takeBytes(answer);
        } finally {
            Reference.reachabilityFence(cancellation);
        }
    }

    @Override
    public SearchUsage lastUsage() {
        long[] values = new long[5];
        DiagonLibrary.diagon_search_usage(values);
        return new SearchUsage(values[0], values[1], values[2], values[3], values[4]);
    }

    @Override
    public ByteString fetch(ByteString fetchSpec, int[] docs, Cancellation cancellation) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument spec = call.request(fetchSpec);
            NativeCall.Argument numbers = call.argument(docs);
            NativeCall.Result answer = call.answer();
            NativeCall.check(NativeTexts.readingPages(() -> DiagonLibrary.diagon_fetch(
                    searcher,
                    spec.address(),
                    spec.length(),
                    numbers.address(),
                    numbers.length(),
                    answer.address(),
                    cancellation.address())));
            return call.takeBytes(answer);
        } finally {
            Reference.reachabilityFence(cancellation);
        }
    }

    @Override
    public ByteString statistics(ByteString request, Cancellation cancellation) {
        try (NativeCall call = new NativeCall()) {
            NativeCall.Argument bytes = call.request(request);
            NativeCall.Result answer = call.answer();
            NativeCall.check(DiagonLibrary.diagon_statistics(
                    searcher, bytes.address(), bytes.length(), cancellation.address(), answer.address()));
            return call.takeBytes(answer);
        } finally {
            Reference.reachabilityFence(cancellation);
        }
    }

    @Override
    public void checkShare() {
        NativeCall.check(DiagonLibrary.diagon_searcher_check_share(searcher));
    }

    @Override
    public EngineStats segments() {
        return NativeShardEngine.receiveStats(out -> DiagonLibrary.diagon_searcher_segments(searcher, out));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            NativeCall.check(DiagonLibrary.diagon_searcher_close(searcher));
        }
    }
}
