package io.diagon.dsl.query;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.query.CombinedFieldsQuery;
import io.diagon.protocol.query.Query;

/** Parses {@code combined_fields}. */
final class CombinedFieldsQueries {
    private CombinedFieldsQueries() {}

    static Query combinedFields(Json body, QueryContext context) {
        Query.Builder query = Query.newBuilder();
        CombinedFieldsQuery.Builder combined = CombinedFieldsQuery.newBuilder();
        body.members().forEach((key, value) -> {
            switch (key) {
                case "query" -> combined.setQuery(value.asText());
                case "fields" ->
                    value.asList().forEach(field -> combined.addFields(QueryParameters.fieldAndBoost(field)));
                case "operator" -> combined.setOperator(QueryParameters.operator(value));
                case "minimum_should_match" ->
                    combined.setMinimumShouldMatch(QueryParameters.minimumShouldMatch(value));
                default -> {
                    if (!QueryParameters.readBoostOrName(key, value, query)) {
                        throw value.error(ErrorCode.PARSING, "[combined_fields] unknown field [" + key + "]");
                    }
                }
            }
        });
        if (!body.members().containsKey("query")) {
            throw new SearchException(ErrorCode.ILLEGAL_ARGUMENT, "Required [query]");
        }
        return query.setCombinedFields(combined).build();
    }
}
