package io.diagon.engine.memory;

import io.diagon.engine.memory.DocumentList.Snapshot;
import io.diagon.engine.memory.DocumentParser.Token;
import io.diagon.engine.memory.MemoryDocument.Content;
import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.protocol.common.Value;
import io.diagon.protocol.mapping.FieldMapping;
import io.diagon.protocol.query.MatchPhraseQuery;
import io.diagon.protocol.query.MatchQuery;
import io.diagon.protocol.query.Operator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.lucene.util.SmallFloat;

/** Scores terms, matches and phrases by BM25, in 32-bit floating point as Lucene does. */
final class TextScorers {
    private final Snapshot snapshot;
    private final Map<String, Similarity> similarities = new HashMap<>();

    TextScorers(Snapshot snapshot) {
        this.snapshot = snapshot;
    }

    /** @param docCount documents with the field */
    private record Similarity(long docCount, float averageLength, float k1, float b) {
        float idf(long docFreq) {
            return (float) Math.log(1 + (docCount - docFreq + 0.5D) / (docFreq + 0.5D));
        }

        /** @param weight the boost times the sum of the terms' idf */
        float score(float weight, int freq, int length) {
            int indexedLength = SmallFloat.byte4ToInt(SmallFloat.intToByte4(length));
            float inverse = 1f / (k1 * ((1 - b) + b * indexedLength / averageLength));
            return weight - weight / (1f + freq * inverse);
        }
    }

    private Similarity similarity(Field field) {
        return similarities.computeIfAbsent(field.name(), name -> {
            long docCount = 0;
            long tokens = 0;
            for (MemoryDocument document : snapshot.documents()) {
                Content content = document.content(field);
                if (content != null && !content.terms.isEmpty()) {
                    docCount++;
                    tokens += content.length;
                }
            }
            return similarity(docCount, tokens);
        });
    }

    private Similarity similarity(long docCount, long tokens) {
        var definition = snapshot.schema()
                .mapping()
                .getSettings()
                .getSimilaritiesOrDefault("default", io.diagon.protocol.mapping.Similarity.getDefaultInstance());
        return new Similarity(
                docCount,
                docCount == 0 ? 1 : (float) (tokens / (double) docCount),
                definition.hasK1() ? definition.getK1() : 1.2f,
                definition.hasB() ? definition.getB() : 0.75f);
    }

    /** A boolean is scored like a term without a frequency. */
    Scorer flag(Field field, Comparable<?> value, float boost) {
        List<Set<Comparable<?>>> values = snapshot.documents().stream()
                .map(document -> Set.<Comparable<?>>copyOf(document.values(field)))
                .filter(distinct -> !distinct.isEmpty())
                .toList();
        Similarity similarity =
                similarity(values.size(), values.stream().mapToLong(Set::size).sum());
        float idf = similarity.idf(
                values.stream().filter(distinct -> distinct.contains(value)).count());
        return Scorer.constant(document -> document.values(field).contains(value), similarity.score(boost * idf, 1, 1));
    }

    private float idf(Field field, String term) {
        long docFreq = snapshot.documents().stream()
                .map(document -> document.content(field))
                .filter(content -> content != null && content.terms.containsKey(term))
                .count();
        return similarity(field).idf(docFreq);
    }

    private static int length(Field field, Content content) {
        FieldMapping mapping = field.mapping();
        return (mapping.hasNorms() ? mapping.getNorms() : field.isText()) ? content.length : 1;
    }

    Scorer term(Field field, String term, float boost) {
        if (!field.isText() && !field.mapping().getUseSimilarity()) {
            return Scorer.constant(
                    document -> {
                        Content content = document.content(field);
                        return content != null && content.terms.containsKey(term);
                    },
                    boost);
        }
        Similarity similarity = similarity(field);
        float weight = boost * idf(field, term);
        return document -> {
            Content content = document.content(field);
            List<Integer> positions = content == null ? null : content.terms.get(term);
            return content == null || positions == null
                    ? Scorer.NO_MATCH
                    : similarity.score(weight, Math.max(1, positions.size()), length(field, content));
        };
    }

    Scorer match(Field field, MatchQuery query, float boost) {
        List<Token> tokens = tokens(field, query.getAnalyzer(), query.getQuery());
        if (tokens.isEmpty()) {
            return query.getZeroTermsAll() ? Scorer.all(boost) : Scorer.WITHOUT_TOKENS;
        }
        List<Scorer> terms =
                tokens.stream().map(token -> term(field, token.text(), boost)).toList();
        String specification = query.getMinimumShouldMatch();
        boolean counts = !specification.isEmpty() && terms.size() > 1;
        if (query.getOperator() == Operator.AND) {
            int least = counts ? BoolScorer.minimumShouldMatch(specification, 0) : 0;
            return new BoolScorer(terms, List.of(), List.of(), List.of(), least);
        }
        int least = counts ? Math.max(1, BoolScorer.minimumShouldMatch(specification, terms.size())) : 1;
        return new BoolScorer(List.of(), terms, List.of(), List.of(), least);
    }

    Scorer phrase(Field field, MatchPhraseQuery query, float boost) {
        List<Token> tokens = tokens(field, query.getAnalyzer(), query.getQuery());
        if (tokens.isEmpty()) {
            return query.getZeroTermsAll() ? Scorer.all(boost) : Scorer.WITHOUT_TOKENS;
        }
        if (tokens.size() == 1) {
            return term(field, tokens.getFirst().text(), boost);
        }
        Similarity similarity = similarity(field);
        double idf =
                tokens.stream().mapToDouble(token -> idf(field, token.text())).sum();
        float weight = boost * (float) idf;
        return document -> {
            Content content = document.content(field);
            int freq = content == null ? 0 : phraseFreq(content, tokens);
            return content == null || freq == 0
                    ? Scorer.NO_MATCH
                    : similarity.score(weight, freq, length(field, content));
        };
    }

    private static int phraseFreq(Content content, List<Token> tokens) {
        Token first = tokens.getFirst();
        return (int) content.terms.getOrDefault(first.text(), List.of()).stream()
                .filter(start -> IntStream.range(1, tokens.size())
                        .mapToObj(tokens::get)
                        .allMatch(token -> content.terms
                                .getOrDefault(token.text(), List.of())
                                .contains(start + token.position() - first.position())))
                .count();
    }

    private static List<Token> tokens(Field field, String analyzer, Value value) {
        FieldMapping mapping = field.mapping();
        String own = mapping.getSearchAnalyzer().isEmpty() ? mapping.getAnalyzer() : mapping.getSearchAnalyzer();
        String text = FieldValues.plain(value).toString();
        return DocumentParser.tokens(analyzer.isEmpty() ? own : analyzer, text);
    }
}
