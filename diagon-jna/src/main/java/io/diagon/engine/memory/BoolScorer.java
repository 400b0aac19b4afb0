package io.diagon.engine.memory;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.BoolQuery;
import io.diagon.protocol.query.Query;
import java.util.ArrayList;
import java.util.List;

/** Scores a bool query: the sum of its matching must and should clauses. */
record BoolScorer(
        List<Scorer> must, List<Scorer> should, List<Scorer> filter, List<Scorer> mustNot, int minimumShouldMatch)
        implements Scorer {

    static Scorer of(QueryCompiler compiler, BoolQuery query, float boost) {
        List<Scorer> must = compile(compiler, query.getMustList(), boost);
        List<Scorer> should = compile(compiler, query.getShouldList(), boost);
        List<Scorer> filter = compile(compiler, query.getFilterList(), 1);
        List<Scorer> mustNot = compile(compiler, query.getMustNotList(), 1);
        if (must.size() + should.size() + filter.size() + mustNot.size() == 0) {
            return Scorer.all(boost);
        }
        boolean onlyShould = must.size() + filter.size() == 0;
        int least = onlyShould && !should.isEmpty() ? 1 : 0;
        if (!query.getMinimumShouldMatch().isEmpty() && !(onlyShould && should.isEmpty())) {
            least = Math.max(least, minimumShouldMatch(query.getMinimumShouldMatch(), should.size()));
        }
        return new BoolScorer(must, should, filter, mustNot, least);
    }

    private static List<Scorer> compile(QueryCompiler compiler, List<Query> queries, float boost) {
        List<Scorer> scorers = new ArrayList<>();
        queries.forEach(query -> scorers.add(compiler.compile(query, boost)));
        return scorers;
    }

    @Override
    public float score(MemoryDocument document) {
        if (!filter.stream().allMatch(clause -> clause.matches(document))
                || mustNot.stream().anyMatch(clause -> clause.matches(document))) {
            return NO_MATCH;
        }
        double sum = 0;
        for (Scorer clause : must) {
            sum += clause.score(document);
        }
        int matching = 0;
        for (Scorer clause : should) {
            float score = clause.score(document);
            if (!Float.isNaN(score)) {
                sum += score;
                matching++;
            }
        }
        return matching < minimumShouldMatch ? NO_MATCH : (float) sum;
    }

    /** @param specification such as "2", "-1", "75%" or "2&lt;-25% 9&lt;-3" */
    static int minimumShouldMatch(String specification, int clauses) {
        int result = clauses;
        for (String part : specification.strip().replaceAll("\\s*<\\s*", "<").split("\\s+", -1)) {
            int sign = part.indexOf('<');
            if (sign < 0) {
                return Math.max(0, count(part, clauses));
            }
            if (clauses <= integer(part.substring(0, sign))) {
                return result;
            }
            result = Math.max(0, count(part.substring(sign + 1), clauses));
        }
        return result;
    }

    private static int count(String part, int clauses) {
        boolean percent = part.endsWith("%");
        int number = integer(percent ? part.substring(0, part.length() - 1) : part);
        int count = percent ? (int) (clauses * number * (1 / 100f)) : number;
        return number < 0 ? clauses + count : count;
    }

    private static int integer(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new SearchException(ErrorCode.NUMBER_FORMAT, "For input string: \"" + text + "\"", e);
        }
    }
}
