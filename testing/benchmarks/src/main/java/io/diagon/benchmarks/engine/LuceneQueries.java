package io.diagon.benchmarks.engine;

import io.diagon.benchmarks.engine.Workload.QuerySpec;
import java.util.List;
import org.apache.lucene.document.LongField;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.DisjunctionMaxQuery;
import org.apache.lucene.search.MatchAllDocsQuery;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;

/** Creates the Lucene queries that OpenSearch creates. */
final class LuceneQueries {
    private LuceneQueries() {}

    static Query of(QuerySpec spec) {
        return switch (spec) {
            case QuerySpec.All ignored -> MatchAllDocsQuery.INSTANCE;
            case QuerySpec.Word word -> term("body", word.word());
            case QuerySpec.And and -> words("body", and.words(), BooleanClause.Occur.MUST, 0);
            case QuerySpec.Or or -> words("body", or.words(), BooleanClause.Occur.SHOULD, or.atLeast());
            case QuerySpec.Phrase phrase ->
                new PhraseQuery("body", phrase.words().toArray(String[]::new));
            case QuerySpec.Range range -> LongField.newRangeQuery("value", range.from(), range.to() - 1);
            case QuerySpec.Filtered filtered ->
                new BooleanQuery.Builder()
                        .add(of(filtered.query()), BooleanClause.Occur.MUST)
                        .add(of(filtered.filter()), BooleanClause.Occur.FILTER)
                        .build();
            case QuerySpec.Prefix prefix -> new PrefixQuery(new Term("body", prefix.prefix()));
            case QuerySpec.EitherField either ->
                new DisjunctionMaxQuery(
                        List.of(
                                words("title", either.words(), BooleanClause.Occur.SHOULD, 0),
                                words("body", either.words(), BooleanClause.Occur.SHOULD, 0)),
                        0);
            case QuerySpec.Bool bool -> {
                BooleanQuery.Builder query = new BooleanQuery.Builder();
                bool.must().forEach(clause -> query.add(of(clause), BooleanClause.Occur.MUST));
                bool.should().forEach(clause -> query.add(of(clause), BooleanClause.Occur.SHOULD));
                bool.mustNot().forEach(clause -> query.add(of(clause), BooleanClause.Occur.MUST_NOT));
                yield query.build();
            }
        };
    }

    private static Query words(String field, List<String> words, BooleanClause.Occur occur, int atLeast) {
        BooleanQuery.Builder query = new BooleanQuery.Builder().setMinimumNumberShouldMatch(atLeast);
        words.forEach(word -> query.add(term(field, word), occur));
        return query.build();
    }

    private static Query term(String field, String word) {
        return new TermQuery(new Term(field, word));
    }
}
