package io.diagon.dsl.search;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.search.InnerHits;
import io.diagon.protocol.search.SearchBody;

/** Parses the options of hits within hits or buckets. Most are those of a search. */
final class InnerHitsParser {
    private static final int DEFAULT_SIZE = 3;

    private InnerHitsParser() {}

    static InnerHits.Builder parse(Json options, QueryContext context) {
        SearchBody search = search(options, context).build();
        InnerHits.Builder hits = InnerHits.newBuilder()
                .setName(search.getName())
                .setFrom(search.getFrom())
                .setSize(search.getShard().getSize())
                .addAllSort(search.getShard().getSortList())
                .setTrackScores(search.getShard().getTrackScores())
                .setFetch(search.getFetch());
        if (search.hasSource()) {
            hits.getFetchBuilder().setSourceFilter(search.getSource());
        }
        return hits;
    }

    /** Returns a search with these options and without a query. */
    static SearchBody.Builder search(Json options, QueryContext context) {
        SearchBody.Builder search = SearchBodyParser.defaults(context.nowMillis());
        search.getShardBuilder().clearQuery().setSize(DEFAULT_SIZE);
        options.members().forEach((key, value) -> {
            switch (key) {
                case "name" -> search.setName(value.asText());
                case "ignore_unmapped" -> value.asBoolean(); // that of the query counts
                case "from",
                        "size",
                        "sort",
                        "_source",
                        "fields",
                        "docvalue_fields",
                        "stored_fields",
                        "script_fields",
                        "highlight",
                        "explain",
                        "track_scores",
                        "version",
                        "seq_no_primary_term" -> SearchBodyParser.readMember(key, value, search, context);
                case "collapse" -> {} // only has an effect in the inner hits of collapse

                default -> throw value.malformed("[inner_hits] unknown field [" + key + "]");
            }
        });
        SearchBodyParser.omitSourceBesideScripts(options, search);
        return search;
    }
}
