package io.diagon.benchmarks.engine;

import com.google.protobuf.ByteString;
import io.diagon.benchmarks.corpus.VectorCorpus;
import io.diagon.engine.Cancellation;
import io.diagon.engine.EngineSearcher;
import io.diagon.engine.NativeShardEngine;
import io.diagon.protocol.common.SpaceType;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldType;
import io.diagon.protocol.mapping.IndexMapping;
import io.diagon.protocol.query.KnnQuery;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.TermQuery;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchResponse;
import io.diagon.protocol.shard.ShardConfig;
import io.diagon.protocol.write.WriteBatch;
import io.diagon.protocol.write.WriteOperation;
import io.diagon.protocol.write.WriteResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Diagon's engine, called as in a data node. Unlike Lucene, it gets the vectors as JSON. */
final class DiagonVectors implements VectorIndex {
    private static final int BATCH = 500;

    private final NativeShardEngine shard;
    private final Cancellation never = new Cancellation();
    private EngineSearcher searcher;

    DiagonVectors(Path path) {
        IndexMapping.Builder mapping = IndexMapping.newBuilder().setVersion(1).setSourceEnabled(false);
        mapping.addPropertiesBuilder().setName("filters").setType(FieldType.KEYWORD);
        mapping.addPropertiesBuilder()
                .setName("vector")
                .setType(FieldType.KNN_VECTOR)
                .getVectorBuilder()
                .setDimension(VectorCorpus.DIMENSION)
                .setSpaceType(SpaceType.COSINESIMIL)
                .setM(16)
                .setEfConstruction(100);
        shard = NativeShardEngine.open(
                path,
                ShardConfig.newBuilder()
                        .setMaxBufferBytes(1L << 30)
                        .setMapping(mapping)
                        .build());
        searcher = shard.acquireSearcher();
    }

    @Override
    public long addSegment(VectorCorpus corpus, int from, int to) {
        long nanos = 0;
        for (int first = from; first < to; first += BATCH) {
            WriteBatch.Builder batch = WriteBatch.newBuilder().setPrimaryTerm(1);
            IntStream.range(first, Math.min(first + BATCH, to))
                    .forEach(number -> batch.addOperationsBuilder()
                            .setId(Integer.toString(number))
                            .setSource(ByteString.copyFromUtf8(corpus.json(number))));
            long start = Stopwatch.cpuNanos();
            write(batch);
            nanos += Stopwatch.cpuNanos() - start;
        }
        long start = Stopwatch.cpuNanos();
        reopen();
        return nanos + Stopwatch.cpuNanos() - start;
    }

    @Override
    public void mergeIntoOne() {
        shard.forceMerge(1, false, _ -> {});
        reopen();
    }

    @Override
    public void delete(IntStream numbers) {
        WriteBatch.Builder batch = WriteBatch.newBuilder().setPrimaryTerm(1);
        numbers.forEach(number ->
                batch.addOperationsBuilder().setType(WriteOperation.Type.DELETE).setId(Integer.toString(number)));
        write(batch);
        reopen();
    }

    private void write(WriteBatch.Builder batch) {
        for (WriteResult result : shard.write(batch.build()).getResultsList()) {
            if (result.hasFailure()) {
                throw new IllegalStateException(result.getFailure().getReason());
            }
        }
    }

    private void reopen() {
        searcher.close();
        shard.flush();
        searcher = shard.acquireSearcher();
    }

    @Override
    public long hotBytes() {
        return shard.stats().getVectorIndexBytes();
    }

    @Override
    public Engine.Search prepare(float[] query, int efSearch, int filter) {
        ByteString request = request(query, efSearch, filter).build().toByteString();
        return () -> searcher.search(request, 0, 0, never).size();
    }

    @Override
    public List<Integer> find(float[] query, int efSearch, int filter) throws IOException {
        ByteString request = request(query, efSearch, filter)
                .setFetch(FetchSpec.getDefaultInstance())
                .build()
                .toByteString();
        return ShardSearchResponse.parseFrom(searcher.search(request, 0, 0, never))
                .getFetched()
                .getDocumentsList()
                .stream()
                .map(document -> Integer.valueOf(document.getId()))
                .toList();
    }

    private static ShardSearchRequest.Builder request(float[] query, int efSearch, int filter) {
        KnnQuery.Builder knn = KnnQuery.newBuilder().setField("vector").setK(10).setEfSearch(efSearch);
        for (float value : query) {
            knn.addVector(value);
        }
        if (filter != 0) {
            knn.setFilter(Query.newBuilder()
                    .setTerm(TermQuery.newBuilder()
                            .setField("filters")
                            .setValue(Value.newBuilder().setStringValue("" + filter))));
        }
        return ShardSearchRequest.newBuilder()
                .setSize(10)
                .setQuery(Query.newBuilder().setKnn(knn));
    }

    @Override
    public void close() {
        searcher.close();
        shard.close();
    }
}
