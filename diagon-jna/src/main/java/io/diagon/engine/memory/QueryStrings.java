package io.diagon.engine.memory;

import io.diagon.engine.memory.MemorySchema.Field;
import io.diagon.protocol.query.Operator;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.QueryStringQuery;
import io.diagon.protocol.query.QueryStringQuery.Clause;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Joins the clauses of query strings. Unlike the native engine, it counts adjacent words as one clause. */
final class QueryStrings {
    private final List<Scorer> must = new ArrayList<>();
    private final List<Scorer> should = new ArrayList<>();
    private final List<Scorer> mustNot = new ArrayList<>();

    private QueryStrings() {}

    static Scorer group(QueryCompiler compiler, QueryStringQuery query, float boost) {
        String minimum = query.getMinimumShouldMatch();
        if (query.getClausesCount() == 1
                && !minimum.isEmpty()
                && query.getClauses(0).getQuery().hasMultiMatch()) {
            Query.Builder words = query.getClauses(0).getQuery().toBuilder();
            words.getMultiMatchBuilder().getMatchBuilder().setMinimumShouldMatch(minimum);
            return compiler.compile(words.build(), boost);
        }
        QueryStrings all = new QueryStrings();
        List<Scorer> last = List.of();
        for (Clause clause : query.getClausesList()) {
            Scorer scorer = clause.hasQuery() ? compiler.compile(clause.getQuery(), boost) : Scorer.WITHOUT_TOKENS;
            if (scorer.equals(Scorer.WITHOUT_TOKENS)) {
                continue;
            }
            Operator operator = clause.hasConjunction() ? clause.getConjunction() : query.getDefaultOperator();
            boolean isProhibited = clause.getModifier() == Clause.Modifier.PROHIBITED;
            boolean requiresAll = query.getDefaultOperator() == Operator.AND;
            List<Scorer> joined = operator == Operator.AND ? all.must : all.should;
            if (query.getIsSimple()) {
                if (!last.isEmpty() && !last.equals(joined)) {
                    Scorer before = all.join("");
                    all.must.clear();
                    all.should.clear();
                    joined.add(before);
                }
                joined.add(isProhibited ? Scorer.constant(document -> !scorer.matches(document), boost) : scorer);
                last = joined;
                continue;
            }
            if (clause.hasConjunction() && !last.isEmpty() && (operator == Operator.AND || requiresAll)) {
                joined.add(last.removeLast());
            }
            last = clause.getModifier() == Clause.Modifier.REQUIRED && !requiresAll ? all.must : joined;
            (isProhibited ? all.mustNot : last).add(scorer);
            last = isProhibited ? List.of() : last;
        }
        return all.join(minimum);
    }

    private Scorer join(String minimumShouldMatch) {
        if (must.size() + should.size() + mustNot.size() == 0) {
            return Scorer.WITHOUT_TOKENS;
        }
        int wanted =
                minimumShouldMatch.isEmpty() ? 0 : BoolScorer.minimumShouldMatch(minimumShouldMatch, should.size());
        int least = Math.max(wanted, must.isEmpty() && !should.isEmpty() ? 1 : 0);
        return new BoolScorer(List.copyOf(must), List.copyOf(should), List.of(), List.copyOf(mustNot), least);
    }

    /** Sets the field of a query. For text, its pattern is in lower case. */
    static Query onField(Query leaf, Field field) {
        UnaryOperator<String> normalizer = text -> field.isText() ? text.toLowerCase(Locale.ROOT) : text;
        Query.Builder query = leaf.toBuilder();
        switch (leaf.getKindCase()) {
            case PREFIX ->
                query.getPrefixBuilder()
                        .setField(field.name())
                        .setValue(normalizer.apply(leaf.getPrefix().getValue()));
            case WILDCARD ->
                query.getWildcardBuilder()
                        .setField(field.name())
                        .setValue(normalizer.apply(leaf.getWildcard().getValue()));
            case REGEXP ->
                query.getRegexpBuilder()
                        .setField(field.name())
                        .setValue(normalizer.apply(leaf.getRegexp().getValue()));
            case RANGE -> query.getRangeBuilder().setField(field.name());
            case EXISTS -> query.getExistsBuilder().setField(field.name());
            default ->
                throw UnsupportedFeatures.failure(leaf.getKindCase().name().toLowerCase(Locale.ROOT));
        }
        return query.build();
    }
}
