package io.diagon.dsl.aggregation;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.search.InnerHits;

/** Parses {@code top_hits}. */
final class TopHitsAggregations {
    private TopHitsAggregations() {}

    static void topHits(String name, Json body, Aggregation.Builder aggregation, QueryContext context) {
        body.members().forEach((key, value) -> {
            switch (key) {
                case "from", "size" -> AggregationParameters.nonNegative(value, key, name);
                case "name", "ignore_unmapped", "collapse" ->
                    throw value.error(
                            ErrorCode.PARSING,
                            "Unknown key for a " + value.kind().token() + " in [" + key + "].");
                default -> {}
            }
        });
        InnerHits hits = context.innerHits().parseTopHits(body).setName(name).build();
        if (hits.getFrom() + hits.getSize() == 0) {
            throw body.error(ErrorCode.ILLEGAL_ARGUMENT, "[size] must be greater than 0 in [" + name + "]");
        }
        aggregation.setTopHits(hits.toByteString());
    }
}
