package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.Arguments;
import io.diagon.benchmarks.corpus.Corpus;
import io.diagon.benchmarks.corpus.NdjsonCorpus;
import io.diagon.benchmarks.corpus.SyntheticCorpus;
import io.diagon.benchmarks.corpus.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.store.FSDirectory;

/**
 * Options of {@link EngineBenchmark}, such as {@code docs=200000 classes=term,or}.
 *
 * @param documents number of documents; the maximum for a file
 * @param corpus file of documents, see {@link NdjsonCorpus}; empty means the synthetic corpus
 * @param queryFile additional queries, see {@link QueryFile}; empty means none
 * @param seed of documents and queries
 * @param classes prefixes of the classes to run; empty means all
 * @param queries per class
 * @param passes measured passes over each class
 * @param threads numbers of concurrent searches; one measurement for each
 * @param variants of the index
 * @param fileVersion of Diagon's segments
 * @param work directory of the indices
 * @param report Markdown file for the tables; empty means none
 */
record EngineOptions(
        int documents,
        String corpus,
        String queryFile,
        long seed,
        List<String> classes,
        int queries,
        int passes,
        List<Integer> threads,
        List<Variant> variants,
        int fileVersion,
        Path work,
        String report) {
    static EngineOptions parse(String[] arguments) {
        Arguments given = Arguments.parse(
                Map.ofEntries(
                        Map.entry("docs", "1000000"),
                        Map.entry("corpus", ""),
                        Map.entry("query-file", ""),
                        Map.entry("seed", "42"),
                        Map.entry("classes", ""),
                        Map.entry("queries", "30"),
                        Map.entry("passes", "7"),
                        Map.entry("threads", "1,2"),
                        Map.entry("variants", "one,natural,deleted"),
                        Map.entry("file-version", "10"),
                        Map.entry("work", "target/bench"),
                        Map.entry("report", "")),
                arguments);
        return new EngineOptions(
                given.number("docs"),
                given.text("corpus"),
                given.text("query-file"),
                Long.parseLong(given.text("seed")),
                given.list("classes"),
                given.number("queries"),
                given.number("passes"),
                given.numbers("threads"),
                given.list("variants").stream().map(Variant::of).toList(),
                given.number("file-version"),
                Path.of(given.text("work")),
                given.text("report"));
    }

    Corpus openCorpus() throws IOException {
        return corpus.isEmpty()
                ? new SyntheticCorpus(documents, seed)
                : new NdjsonCorpus(Path.of(corpus), documents, seed);
    }

    /** @param index directory of Lucene's index of the corpus */
    Words words(Path index) throws IOException {
        return corpus.isEmpty() ? Words.synthetic() : IndexedWords.of(index);
    }

    /** The words of the field {@code body} in a Lucene index. */
    private static final class IndexedWords {
        private IndexedWords() {}

        static Words of(Path index) throws IOException {
            record Word(String text, int documents) {}
            List<Word> words = new ArrayList<>();
            int documents;
            try (FSDirectory directory = FSDirectory.open(index);
                    DirectoryReader reader = DirectoryReader.open(directory)) {
                documents = reader.maxDoc();
                Terms terms = MultiTerms.getTerms(reader, "body");
                if (terms != null) {
                    TermsEnum each = terms.iterator();
                    while (each.next() != null) {
                        words.add(new Word(each.term().utf8ToString(), each.docFreq()));
                    }
                }
            }
            words.sort(Comparator.comparingInt(Word::documents).reversed().thenComparing(Word::text));
            return new Words() {
                @Override
                public int rank(double share) {
                    int rank = 0;
                    while (rank + 1 < words.size() && words.get(rank).documents() > share * documents) {
                        rank++;
                    }
                    return rank;
                }

                @Override
                public String word(int rank) {
                    return words.get(Math.min(rank, words.size() - 1)).text();
                }
            };
        }
    }
}
