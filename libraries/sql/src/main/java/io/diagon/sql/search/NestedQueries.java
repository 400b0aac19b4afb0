package io.diagon.sql.search;

import io.diagon.protocol.query.DisMaxQuery;
import io.diagon.protocol.query.FieldAndBoost;
import io.diagon.protocol.query.NestedQuery;
import io.diagon.protocol.query.Query;
import java.util.Comparator;
import java.util.List;

/**
 * Lets the query of a relevance function search the nested fields that it names. A clause then matches a document if it
 * matches one of its objects.
 *
 * @param paths of the nested fields of the table
 */
record NestedQueries(List<String> paths) {
    static Query rewrite(IndexTable table, Query query) {
        List<String> paths = table.fields().stream()
                .filter(field -> field.label().equals("nested"))
                .map(Field::name)
                .toList();
        return paths.isEmpty() ? query : new NestedQueries(paths).wrap(query);
    }

    private Query wrap(Query query) {
        Query.Builder result = query.toBuilder();
        if (query.hasQueryString()) {
            for (var clause : result.getQueryStringBuilder().getClausesBuilderList()) {
                Query wrapped = wrap(clause.getQuery());
                if (!wrapped.equals(clause.getQuery())) {
                    clause.setQuery(wrapped).setIsWords(false);
                }
            }
            return result.build();
        }
        // Another field or another index may have the values outside of nested objects.
        DisMaxQuery.Builder any = DisMaxQuery.newBuilder().addQueries(query);
        fieldsOf(query).stream()
                .flatMap(field -> paths.stream()
                        .filter(path -> field.startsWith(path + "."))
                        .max(Comparator.comparingInt(String::length))
                        .stream())
                .distinct()
                .forEach(path -> any.addQueriesBuilder()
                        .setNested(NestedQuery.newBuilder()
                                .setPath(path)
                                .setQuery(query)
                                .setScoreMode(NestedQuery.ScoreMode.SCORE_MAX)
                                .setIgnoreUnmapped(true)));
        return any.getQueriesCount() == 1
                ? query
                : Query.newBuilder().setDisMax(any).build();
    }

    private static List<String> fieldsOf(Query query) {
        return switch (query.getKindCase()) {
            case MATCH -> List.of(query.getMatch().getField());
            case MATCH_PHRASE -> List.of(query.getMatchPhrase().getField());
            case WILDCARD -> List.of(query.getWildcard().getField());
            case EXISTS -> List.of(query.getExists().getField());
            case MULTI_MATCH -> names(query.getMultiMatch().getFieldsList());
            case EACH_FIELD -> names(query.getEachField().getFieldsList());
            default -> List.of();
        };
    }

    private static List<String> names(List<FieldAndBoost> fields) {
        return fields.stream().map(FieldAndBoost::getField).toList();
    }
}
