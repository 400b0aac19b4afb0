package io.diagon.coordinator.core.search.phase;

import com.google.protobuf.ByteString;
import io.diagon.coordinator.core.search.model.ShardQueryResult;
import io.diagon.dsl.query.HybridQueries;
import io.diagon.protocol.search.ScoreFusion;
import io.diagon.protocol.search.ScoreFusion.Combination;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.SortKey;
import io.diagon.protocol.search.SortValue;
import io.diagon.protocol.search.TopHits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the hits that each shard has for each query of a hybrid query into one list for each shard. It normalizes the
 * scores of a query over the hits of all shards, and combines them for each document. The formulas are those of
 * OpenSearch's neural search plugin.
 */
final class HybridReducer {
    /** The normalized score of the last hit, which has to be more than that of a document without a match. */
    private static final float LEAST_SCORE = 0.001f;

    /** A hit of one query. */
    private record Match(Document document, float score) {}

    private static final class Document {
        private final int doc;
        private final @Nullable SortValue group;
        /** Normalized, by query; 0: no match. */
        private final float[] scores;

        private float score;

        Document(int doc, @Nullable SortValue group, int queries) {
            this.doc = doc;
            this.group = group;
            this.scores = new float[queries];
        }
    }

    private HybridReducer() {}

    /** How many hits a shard returns for each query; 0 if the search needs no combined scores. */
    static int depth(SearchBody body) {
        ShardSearchRequest shard = body.getShard();
        if (!body.hasFusion()
                || shard.getSize() == 0
                || (shard.getSortCount() > 0 && !shard.getSort(0).getScore())) {
            return 0;
        }
        ScoreFusion fusion = body.getFusion();
        int window = body.getFrom() + shard.getSize();
        if (fusion.getPaginationDepth() > 0) {
            return fusion.getPaginationDepth();
        }
        return fusion.getOrigin() == ScoreFusion.Origin.PIPELINE
                ? window
                : Math.max(window, HybridQueries.DEFAULT_DEPTH);
    }

    static List<ShardQueryResult> reduce(SearchBody body, List<ShardQueryResult> results) {
        if (depth(body) == 0) {
            return results;
        }
        ScoreFusion fusion = body.getFusion();
        List<Map<Integer, Document>> shards = results.stream()
                .<Map<Integer, Document>>map(_ -> new HashMap<>())
                .toList();
        for (int query = 0; query < fusion.getQueries(); query++) {
            List<Match> matches = new ArrayList<>();
            for (int shard = 0; shard < results.size(); shard++) {
                List<TopHits> ofQueries = results.get(shard).response().getHybridHitsList();
                // A shard whose time ends in the queue has none.
                TopHits hits = ofQueries.isEmpty() ? TopHits.getDefaultInstance() : ofQueries.get(query);
                for (int i = 0; i < hits.getDocsCount(); i++) {
                    SortValue group = hits.getCollapseValuesCount() == 0 ? null : hits.getCollapseValues(i);
                    matches.add(new Match(
                            shards.get(shard)
                                    .computeIfAbsent(
                                            hits.getDocs(i), doc -> new Document(doc, group, fusion.getQueries())),
                            hits.getScores(i)));
                }
            }
            normalize(fusion, query, matches);
        }
        return IntStream.range(0, results.size())
                .mapToObj(shard ->
                        withHits(body, results.get(shard), shards.get(shard).values()))
                .toList();
    }

    private static void normalize(ScoreFusion fusion, int query, List<Match> matches) {
        if (fusion.getCombination() == Combination.RRF) {
            matches.sort((one, other) -> Float.compare(other.score, one.score));
            for (int rank = 1; rank <= matches.size(); rank++) {
                matches.get(rank - 1).document.scores[query] = 1 / ((float) fusion.getRankConstant() + rank);
            }
            return;
        }
        DoubleUnaryOperator normalization = normalization(fusion, matches);
        matches.forEach(match -> match.document.scores[query] = (float) normalization.applyAsDouble(match.score));
    }

    private static DoubleUnaryOperator normalization(ScoreFusion fusion, List<Match> matches) {
        DoubleSummaryStatistics all = matches.stream().mapToDouble(Match::score).summaryStatistics();
        double range = all.getMax() - all.getMin();
        return switch (fusion.getNormalization()) {
            case MIN_MAX, UNRECOGNIZED -> score -> range == 0 ? 1 : positive((score - all.getMin()) / range);
            case L2_NORM -> {
                double norm = Math.sqrt(squares(matches, 0));
                yield score -> norm == 0 ? 0 : score / norm;
            }
            case Z_SCORE -> {
                double deviation = Math.sqrt(squares(matches, all.getAverage()) / (matches.size() - 1));
                yield score -> range == 0 ? score : positive((score - all.getAverage()) / deviation);
            }
        };
    }

    private static double squares(List<Match> matches, double center) {
        return matches.stream()
                .mapToDouble(match -> Math.pow(match.score - center, 2))
                .sum();
    }

    private static double positive(double score) {
        return score > 0 ? score : LEAST_SCORE;
    }

    /** The arithmetic mean counts a query without a match as 0. The other means leave it out. */
    private static float combine(ScoreFusion fusion, float[] scores) {
        Combination combination = fusion.getCombination();
        double sum = 0;
        double weights = 0;
        for (int query = 0; query < scores.length; query++) {
            if (scores[query] > 0 || combination == Combination.ARITHMETIC_MEAN) {
                double weight = fusion.getWeightsCount() == 0 ? 1 : fusion.getWeights(query);
                weights += weight;
                sum += weight
                        * switch (combination) {
                            case GEOMETRIC_MEAN -> Math.log(scores[query]);
                            case HARMONIC_MEAN -> 1.0 / scores[query];
                            case ARITHMETIC_MEAN, RRF, UNRECOGNIZED -> scores[query];
                        };
            }
        }
        return weights == 0
                ? 0
                : (float)
                        switch (combination) {
                            case GEOMETRIC_MEAN -> Math.exp(sum / weights);
                            case HARMONIC_MEAN -> weights / sum;
                            case RRF -> sum;
                            case ARITHMETIC_MEAN, UNRECOGNIZED -> sum / weights;
                        };
    }

    private static ShardQueryResult withHits(SearchBody body, ShardQueryResult result, Collection<Document> documents) {
        ShardSearchRequest request = body.getShard();
        documents.forEach(document -> document.score = combine(body.getFusion(), document.scores));
        List<Document> sorted = documents.stream()
                .filter(document -> document.score >= request.getMinScore())
                .sorted(Comparator.<Document>comparingDouble(document -> -document.score)
                        .thenComparingInt(document -> document.doc))
                .toList();
        List<ByteString> sortKeys = new ArrayList<>();
        TopHits.Builder hits = result.response().getTopHits().toBuilder();
        for (Document document : sorted) {
            hits.addDocs(document.doc).addScores(document.score).setMaxScore(sorted.getFirst().score);
            if (document.group != null) {
                hits.addCollapseValues(document.group);
            }
            if (request.getSortCount() > 0) {
                sortKeys.add(SortKey.newBuilder()
                        .addValues(SortValue.newBuilder().setScore(document.score))
                        .build()
                        .toByteString());
            }
        }
        if (request.getSortCount() > 0) {
            hits.addSortFormatsBuilder();
        }
        if (request.hasMinScore()) {
            hits.setTotalHits(sorted.size()).setTotalIsLowerBound(false);
        }
        return result.with(
                result.response().toBuilder().clearHybridHits().setTopHits(hits).build(), sortKeys);
    }
}
