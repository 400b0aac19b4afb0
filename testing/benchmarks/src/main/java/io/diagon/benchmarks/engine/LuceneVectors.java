package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.corpus.VectorCorpus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field.Store;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.FSDirectory;

/**
 * Lucene's default HNSW over floats. It compares by the dot product, which is its fastest function for vectors of
 * length 1.
 */
final class LuceneVectors implements VectorIndex {
    private final FSDirectory directory;
    private final IndexWriter writer;
    private IndexSearcher searcher;

    LuceneVectors(Path path) throws IOException {
        directory = FSDirectory.open(path);
        writer = new IndexWriter(
                directory,
                new IndexWriterConfig()
                        .setUseCompoundFile(false)
                        .setRAMBufferSizeMB(1024)
                        .setMergePolicy(NoMergePolicy.INSTANCE)
                        .setMergeScheduler(new SerialMergeScheduler()));
        searcher = new IndexSearcher(DirectoryReader.open(writer));
    }

    @Override
    public long addSegment(VectorCorpus corpus, int from, int to) throws IOException {
        List<Document> documents = new ArrayList<>();
        for (int number = from; number < to; number++) {
            Document document = new Document();
            document.add(new StringField("_id", Integer.toString(number), Store.YES));
            document.add(
                    new KnnFloatVectorField("vector", corpus.vector(number), VectorSimilarityFunction.DOT_PRODUCT));
            VectorCorpus.filtersOf(number)
                    .forEach(filter -> document.add(new StringField("filters", filter, Store.NO)));
            documents.add(document);
        }
        long start = Stopwatch.cpuNanos();
        for (Document document : documents) {
            writer.addDocument(document);
        }
        reopen();
        return Stopwatch.cpuNanos() - start;
    }

    @Override
    public void mergeIntoOne() throws IOException {
        TieredMergePolicy policy = new TieredMergePolicy();
        policy.setNoCFSRatio(0);
        writer.getConfig().setMergePolicy(policy);
        writer.forceMerge(1);
        writer.getConfig().setMergePolicy(NoMergePolicy.INSTANCE);
        reopen();
    }

    @Override
    public void delete(IntStream numbers) throws IOException {
        writer.deleteDocuments(numbers.mapToObj(number -> new Term("_id", Integer.toString(number)))
                .toArray(Term[]::new));
        reopen();
    }

    private void reopen() throws IOException {
        searcher.getIndexReader().close();
        writer.commit();
        searcher = new IndexSearcher(DirectoryReader.open(writer));
        searcher.setQueryCache(null);
    }

    @Override
    public long hotBytes() throws IOException {
        long bytes = 0;
        for (String file : directory.listAll()) {
            bytes += file.endsWith(".vec") || file.endsWith(".vex") ? directory.fileLength(file) : 0;
        }
        return bytes;
    }

    @Override
    public Engine.Search prepare(float[] query, int efSearch, int filter) {
        Query knn = query(query, efSearch, filter);
        return () -> searcher.search(knn, 10).scoreDocs.length;
    }

    @Override
    public List<Integer> find(float[] query, int efSearch, int filter) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        for (ScoreDoc hit : searcher.search(query(query, efSearch, filter), 10).scoreDocs) {
            numbers.add(
                    Integer.valueOf(searcher.storedFields().document(hit.doc).get("_id")));
        }
        return numbers;
    }

    private static Query query(float[] query, int efSearch, int filter) {
        return new KnnFloatVectorQuery(
                "vector", query, efSearch, filter == 0 ? null : new TermQuery(new Term("filters", "" + filter)));
    }

    @Override
    public void close() throws IOException {
        searcher.getIndexReader().close();
        writer.close();
        directory.close();
    }
}
