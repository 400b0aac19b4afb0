package io.diagon.engine.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.memory.DocumentList.Snapshot;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchedDocument;
import io.diagon.protocol.search.ShardFetchResponse;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.search.SortField;
import io.diagon.protocol.search.TopHits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Searches a snapshot by scoring every document. */
record MemorySearcher(Snapshot snapshot) implements EngineSearcher {

    @Override
    public long generation() {
        return snapshot.generation();
    }

    @Override
    public ByteString search(ByteString request, int ordinal, long timeoutMillis, Cancellation cancellation) {
        ShardSearchRequest search = parse(ShardSearchRequest.parser(), request);
        UnsupportedFeatures.check(search);
        try {
            return search(search, ordinal, timeoutMillis, cancellation).toByteString();
        } catch (SearchException e) {
            boolean badValue = e.code() == ErrorCode.NUMBER_FORMAT || e.code() == ErrorCode.MAPPER_PARSING;
            throw badValue
                    ? new SearchException(ErrorCode.QUERY_SHARD, "failed to create query: " + e.getMessage(), e)
                    : e;
        }
    }

    private ShardSearchResponse search(
            ShardSearchRequest search, int ordinal, long timeoutMillis, Cancellation cancellation) {
        long start = System.nanoTime();
        QueryCompiler compiler = new QueryCompiler(snapshot, search.getNowMillis());
        Scorer query = search.hasQuery() ? compiler.compile(search.getQuery()) : Scorer.all(1);
        Scorer postFilter = search.hasPostFilter() ? compiler.compile(search.getPostFilter()) : Scorer.all(1);
        HitOrder order = new HitOrder(search, snapshot.schema(), ordinal);
        ShardSearchResponse.Builder response = ShardSearchResponse.newBuilder();
        List<MemoryDocument> matching = new ArrayList<>();
        List<HitOrder.Hit> hits = new ArrayList<>();
        for (int doc = snapshot.live().nextSetBit(0);
                doc >= 0 && !response.getTimedOut();
                doc = snapshot.live().nextSetBit(doc + 1)) {
            if (cancellation.cancelled()) {
                throw new SearchException(ErrorCode.TASK_CANCELLED, "search was cancelled");
            }
            MemoryDocument document = snapshot.documents().get(doc);
            float score = query.score(document);
            if (!Float.isNaN(score) && !(search.hasMinScore() && score < search.getMinScore())) {
                matching.add(document);
                if (postFilter.matches(document)) {
                    hits.add(order.hit(doc, score, document));
                }
            }
            response.setTimedOut(
                    timeoutMillis > 0 && System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        }
        response.setTopHits(topHits(search, order, hits))
                .addAllAggregations(new Aggregations(compiler, snapshot, search.getNowMillis())
                        .compute(search.getAggregationsList(), matching));
        if (search.hasFetch()) {
            List<Integer> docs = response.getTopHits().getDocsList();
            int end = search.getFetchTo() == 0 ? docs.size() : Math.min(search.getFetchTo(), docs.size());
            response.setFetched(fetch(search.getFetch(), docs.subList(Math.min(search.getFetchFrom(), end), end)));
        }
        return response.build();
    }

    private static TopHits topHits(ShardSearchRequest search, HitOrder order, List<HitOrder.Hit> hits) {
        TopHits.Builder top = TopHits.newBuilder().addAllSortFormats(order.formats());
        if (search.getTrackTotalHitsUpTo() != 0) {
            top.setTotalHits(hits.size());
        }
        boolean scored = search.getSortCount() == 0
                || search.getTrackScores()
                || search.getSortCount() == 1 && search.getSort(0).getKeyCase() == SortField.KeyCase.SCORE;
        hits.stream()
                .filter(order::isAfter)
                .sorted(order)
                .limit(search.getSize())
                .forEach(hit -> {
                    top.addDocs(hit.doc());
                    if (scored) {
                        top.addScores(hit.score());
                        top.setMaxScore(Math.max(top.getMaxScore(), hit.score()));
                    }
                    if (search.getSortCount() > 0) {
                        top.addSortKeys(hit.key());
                    }
                });
        return top.build();
    }

    @Override
    public ByteString fetch(ByteString fetchSpec, int[] docs, Cancellation cancellation) {
        FetchSpec spec = parse(FetchSpec.parser(), fetchSpec);
        UnsupportedFeatures.check(spec);
        return fetch(spec, Arrays.stream(docs).boxed().toList()).toByteString();
    }

    private ShardFetchResponse fetch(FetchSpec spec, List<Integer> docs) {
        ShardFetchResponse.Builder response = ShardFetchResponse.newBuilder();
        for (int doc : docs) {
            MemoryDocument document = snapshot.documents().get(doc);
            FetchedDocument.Builder fetched =
                    response.addDocumentsBuilder().setId(document.id()).setRouting(document.routing());
            if (spec.getSource()) {
                fetched.setSource(
                        spec.hasSourceFilter()
                                ? new FilteredSource(spec.getSourceFilter()).of(document.source())
                                : document.source());
            }
            if (spec.getVersion()) {
                fetched.setVersion(document.version());
            }
            if (spec.getSeqNoAndPrimaryTerm()) {
                fetched.setSeqNo(document.seqNo()).setPrimaryTerm(document.primaryTerm());
            }
        }
        return response.build();
    }

    @Override
    public ByteString statistics(ByteString request, Cancellation cancellation) {
        throw UnsupportedFeatures.failure("dfs_query_then_fetch");
    }

    /** This engine has no shares. */
    @Override
    public void checkShare() {}

    @Override
    public void close() {
        // The garbage collector frees the snapshot.
    }

    private static <T> T parse(Parser<T> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw SearchException.invalid("request is malformed, or nested too deeply", e);
        }
    }
}
