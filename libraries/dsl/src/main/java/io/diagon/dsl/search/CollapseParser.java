package io.diagon.dsl.search;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.QueryContext;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.error.SearchException;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;

/** Parses {@code collapse}, by which a search returns only the best hit for each value of a field. */
final class CollapseParser {
    private CollapseParser() {}

    static void parse(Json value, SearchBody.Builder body, QueryContext context) {
        if (!value.isObject()) {
            throw value.malformed("Unknown key for a " + value.kind().token() + " in [collapse].");
        }
        value.members().forEach((key, option) -> {
            switch (key) {
                case "field" -> body.getShardBuilder().setCollapseField(option.asText());
                case "max_concurrent_group_searches" -> QueryParameters.positive(option, key);
                case "inner_hits" -> option.asList().forEach(hits -> body.addGroupSearches(groupSearch(hits, context)));
                default -> throw option.malformed("[collapse] unknown field [" + key + "]");
            }
        });
        if (body.getShard().getCollapseField().isEmpty()) {
            throw value.invalid("[collapse] requires a [field]");
        }
    }

    private static SearchBody groupSearch(Json options, QueryContext context) {
        Json inner = options.members().get("collapse");
        if (inner != null) {
            inner.members().forEach((key, option) -> {
                if (!key.equals("field")) {
                    SearchException invalid = option.malformed("Invalid token in the inner collapse");
                    throw option.failedToParse(
                            "collapse", "inner_hits", option.failedToParse("inner_hits", "collapse", invalid));
                }
            });
        }
        SearchBody.Builder search = InnerHitsParser.search(options, context);
        if (search.getName().isEmpty()) {
            throw options.invalid("[inner_hits] of [collapse] requires a [name]");
        }
        if (inner != null) {
            parse(inner, search, context);
        }
        validate(search);
        return search.build();
    }

    /** Checks the options of the search around it, and lets the hits have the value of the field. */
    @SuppressWarnings("ReferenceEquality") // a query of the user may equal the default one
    static void validate(SearchBody.Builder body) {
        ShardSearchRequest shard = body.getShard();
        String field = shard.getCollapseField();
        if (field.isEmpty()) {
            return;
        }
        if (shard.getSearchAfterCount() > 0
                && (shard.getSortCount() != 1 || !shard.getSort(0).getField().equals(field))) {
            throw invalid("cannot use `collapse` in conjunction with `search_after`, "
                    + "unless the collapse field is the only sort field");
        }
        if (shard.getRescoresCount() > 0) {
            throw invalid("cannot use `collapse` in conjunction with `rescore`");
        }
        if (body.getFetch().getDocvalueFieldsList().stream()
                .noneMatch(each -> each.getField().equals(field))) {
            body.getFetchBuilder().addDocvalueFields(FieldAndFormat.newBuilder().setField(field));
        }
        for (SearchBody.Builder group : body.getGroupSearchesBuilderList()) {
            // As in OpenSearch, the hits of the groups score 0 if the search has no query.
            if (shard.getQuery() != SearchBodyParser.DEFAULT_QUERY) {
                group.getShardBuilder().setQuery(shard.getQuery());
            }
            if (shard.hasPostFilter()) {
                group.getShardBuilder().setPostFilter(shard.getPostFilter());
            }
        }
    }
}
