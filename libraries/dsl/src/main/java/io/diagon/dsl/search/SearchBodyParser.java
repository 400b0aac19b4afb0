package io.diagon.dsl.search;

import static io.diagon.error.SearchException.invalid;

import io.diagon.dsl.FieldCatalog.UnmappedType;
import io.diagon.dsl.Queries;
import io.diagon.dsl.QueryContext;
import io.diagon.dsl.SourceFilters;
import io.diagon.dsl.aggregation.AggregationParser;
import io.diagon.dsl.declaration.QueryParameters;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.mapping.DerivedFieldJson;
import io.diagon.dsl.query.HybridQueries;
import io.diagon.dsl.query.QueryParser;
import io.diagon.error.SearchException;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.common.SourceFilter;
import io.diagon.protocol.query.Query;
import io.diagon.protocol.query.SliceQuery;
import io.diagon.protocol.script.Script;
import io.diagon.protocol.script.ScriptField;
import io.diagon.protocol.search.FetchSpec;
import io.diagon.protocol.search.FetchSpecOrBuilder;
import io.diagon.protocol.search.FieldAndFormat;
import io.diagon.protocol.search.SearchBody;
import io.diagon.protocol.search.ShardSearchRequest;
import io.diagon.protocol.search.ShardSearchRequestOrBuilder;
import io.diagon.settings.TimeValues;
import java.util.List;
import java.util.function.Predicate;

/** Parses the body of a search request. */
public final class SearchBodyParser {
    static final int DEFAULT_SIZE = 10;
    /** The default of {@code track_total_hits}. Beyond this number the total is a lower bound. */
    private static final long DEFAULT_TRACK_TOTAL_HITS = 10_000;

    private static final int MAX_STATS_GROUPS = 100;

    /** The query of a search that has none. */
    public static final Query DEFAULT_QUERY = Queries.matchAll();

    private SearchBodyParser() {}

    /** Returns a request with the defaults: it matches all documents and returns ten. */
    public static SearchBody.Builder defaults(long nowMillis) {
        SearchBody.Builder body = SearchBody.newBuilder().setReturnTotalHits(true);
        body.setShard(ShardSearchRequest.newBuilder()
                .setQuery(DEFAULT_QUERY)
                .setSize(DEFAULT_SIZE)
                .setTrackTotalHitsUpTo(DEFAULT_TRACK_TOTAL_HITS)
                .setNowMillis(nowMillis));
        body.getFetchBuilder().setSource(true);
        return body;
    }

    /** Fills the builder. It reads derived fields and queries before the other members. */
    public static void parse(Json json, SearchBody.Builder body, QueryContext context) {
        if (!json.isObject()) {
            throw json.malformed(
                    "Expected [START_OBJECT] but found [" + json.kind().token() + "]");
        }
        context.innerHits().enable(options -> InnerHitsParser.parse(options, context));
        List<String> queries = List.of("query", "post_filter");
        readMembers(json, "derived"::equals, body, context);
        readMembers(json, queries::contains, body, context);
        body.getFetchBuilder().addAllInnerHits(context.innerHits().endQuery());
        readMembers(json, "stored_fields"::equals, body, context);
        readMembers(
                json,
                key -> !queries.contains(key) && !key.equals("stored_fields") && !key.equals("derived"),
                body,
                context);
        omitSourceBesideScripts(json, body);
        if (json.find("stored_fields").map(Json::asTexts).orElse(List.of()).contains("_source")) {
            body.getFetchBuilder().setSource(true); // as in OpenSearch, even with "_source": false
        }
        Json after = json.members().get("search_after");
        ShardSearchRequest.Builder shard = body.getShardBuilder();
        Json slice = json.members().get("slice");
        if (slice != null) {
            shard.setQuery(Queries.filtered(shard.getQuery(), slice(slice)));
        }
        shard.getSuggestersBuilderList()
                .forEach(suggester -> suggester.setSource(body.getFetch().getSource()));
        if (json.members().containsKey("suggest")
                && !json.members().containsKey("query")
                && shard.getAggregationsCount() == 0) {
            shard.setQuery(Queries.matchNone()).setSize(0); // only suggestions are wanted
        }
        if (after != null && !after.isNull()) {
            shard.addAllSearchAfter(SearchAfterParser.parse(after, shard.getSortList(), context.fields()));
        }
    }

    /** Whether the search has suggesters, and neither a query nor aggregations. */
    public static boolean onlySuggests(ShardSearchRequest shard) {
        return shard.getQuery().hasMatchNone() && shard.getAggregationsCount() == 0 && hasSuggesters(shard);
    }

    /** Whether the search has a suggester of any type. */
    public static boolean hasSuggesters(ShardSearchRequest shard) {
        return shard.getSuggestersCount() + shard.getTermSuggestersCount() + shard.getPhraseSuggestersCount() > 0;
    }

    /** Parses the query of a request that has no other members of a search. JSON's null leaves the default query. */
    public static void parseQuery(Json query, SearchBody.Builder body, QueryContext context) {
        if (!query.isNull()) {
            context.innerHits().enable(options -> InnerHitsParser.parse(options, context));
            readMember("query", query, body, context);
            body.getFetchBuilder().addAllInnerHits(context.innerHits().endQuery());
        }
    }

    /** Checks the whole request, after its body and its URL parameters have been parsed. */
    public static void validate(SearchBody.Builder body) {
        ShardSearchRequestOrBuilder shard = body.getShard();
        if (shard.getSearchAfterCount() > 0 && body.getFrom() > 0) {
            throw SearchException.validation("`from` parameter must be set to 0 when `search_after` is used");
        }
        FetchSpecOrBuilder fetch = body.getFetch();
        if (fetch.getWithoutIds() && (fetch.getSource() || fetch.getFieldsCount() > 0)) {
            throw invalid("[stored_fields] cannot be disabled "
                    + (fetch.getSource() ? "if [_source] is requested" : "when using the [fields] option"));
        }
        CollapseParser.validate(body);
        if (body.hasFusion()) {
            HybridQueries.validate(body);
        }
        if (shard.getRescoresCount() > 0 && shard.getSortCount() + shard.getSearchAfterCount() > 0) {
            throw invalid("Cannot use [" + (shard.getSortCount() > 0 ? "sort" : "search_after")
                    + "] option in conjunction with [rescore].");
        }
    }

    private static void readMembers(Json json, Predicate<String> keys, SearchBody.Builder body, QueryContext context) {
        json.members().forEach((key, value) -> {
            if (keys.test(key) && !value.isNull()) {
                readMember(key, value, body, context);
            }
        });
    }

    /** Reads one top-level member, but skips some, such as {@code slice}. An unknown key fails with PARSING. */
    public static void readMember(String key, Json value, SearchBody.Builder body, QueryContext context) {
        ShardSearchRequest.Builder shard = body.getShardBuilder();
        switch (key) {
            case "query" -> {
                shard.setQuery(QueryParser.parseNested(value, context));
                value.find("hybrid").ifPresent(hybrid -> body.setFusion(HybridQueries.fusionOf(hybrid)));
            }
            case "post_filter" -> shard.setPostFilter(QueryParser.parseNested(value, context));
            case "from" -> body.setFrom(nonNegative(key, value)).setNamesFrom(true);
            case "size" -> body.setNamesSize(true).getShardBuilder().setSize(nonNegative(key, value));
            case "sort" -> shard.clearSort().addAllSort(SortParser.parse(value, context));
            case "search_after", "slice" -> {} // read last
            case "indices_boost", "search_pipeline", "verbose_pipeline" -> {} // read by the caller
            case "_source" -> parseSourceFilter(value, body);
            case "docvalue_fields" -> docValueFields(value, body, context);
            case "fields" ->
                value.asList().forEach(field -> body.getFetchBuilder().addFields(fieldAndFormat(field)));
            case "stored_fields" -> storedFields(value.asTexts(), body);
            case "highlight" -> body.getFetchBuilder().setHighlight(HighlightParser.parse(value, context));
            case "track_total_hits" -> trackTotalHits(value, body);
            case "track_scores" -> shard.setTrackScores(value.asBoolean());
            case "min_score" -> shard.setMinScore(value.asFloat());
            case "timeout" -> body.setTimeoutMillis(timeout(value));
            case "terminate_after" -> shard.setTerminateAfter(QueryParameters.nonNegative(value, "terminateAfter"));
            case "aggs", "aggregations" -> {
                List<Aggregation> aggregations = AggregationParser.parse(value, context);
                body.addAllAggregations(aggregations);
                shard.addAllAggregations(AggregationParser.ofShards(aggregations));
            }
            case "pit" -> pointInTime(value, body);
            case "version" -> body.getFetchBuilder().setVersion(value.asBoolean());
            case "seq_no_primary_term" -> body.getFetchBuilder().setSeqNoAndPrimaryTerm(value.asBoolean());
            case "stats" -> body.addAllStatsGroups(statsGroups(value));
            case "ext" -> {} // ignored: parameters of plugins
            case "explain" -> body.getFetchBuilder().setExplain(value.asBoolean());
            case "include_named_queries_score" -> value.asBoolean(); // only the URL parameter has an effect
            case "profile" -> {
                shard.setProfile(value.asBoolean());
                body.getFetchBuilder().setProfile(value.asBoolean());
            }
            case "rescore" -> shard.clearRescores().addAllRescores(RescoreParser.parse(value, context));
            case "suggest" -> SuggestParser.parse(value, shard, context);
            case "collapse" -> CollapseParser.parse(value, body, context);
            case "script_fields" ->
                value.members()
                        .forEach((name, field) ->
                                body.getFetchBuilder().addScriptFields(scriptField(name, field, context)));
            case "derived" -> {
                shard.getDerivedBuilder().putAllByName(DerivedFieldJson.parse(value, context::script));
                context.fields().addDerived(shard.getDerived().getByNameMap().keySet());
            }
            default -> throw value.malformed("Unknown key for a " + value.kind().token() + " in [" + key + "].");
        }
    }

    /** As in OpenSearch, hits with script fields have a source only if the request asks for it. */
    static void omitSourceBesideScripts(Json json, SearchBody.Builder body) {
        if (body.getFetch().getScriptFieldsCount() > 0 && !json.members().containsKey("_source")) {
            body.getFetchBuilder().setSource(false);
        }
    }

    private static ScriptField scriptField(String name, Json json, QueryContext context) {
        Json udf = json.members().get("udf");
        ScriptField.Builder field = ScriptField.newBuilder().setName(name);
        if (udf != null) {
            json.allowOnly("script_fields", "udf");
            udf.allowOnly("udf", "name", "parameters");
            return field.setScript(context.udf(udf, Script.Context.FIELD)).build();
        }
        json.allowOnly("script_fields", "script", "ignore_failure");
        return field.setScript(context.script(json.required("script"), Script.Context.FIELD))
                .setIgnoreFailure(json.flag("ignore_failure", false))
                .build();
    }

    /** Returns the query for the documents of {@code {"id": 0, "max": 2}}. */
    private static Query slice(Json definition) {
        SliceQuery.Builder slice = SliceQuery.newBuilder();
        definition.members().forEach((key, value) -> {
            switch (key) {
                case "id" -> slice.setId(QueryParameters.nonNegative(value, key));
                case "max" -> slice.setMax(QueryParameters.positive(value, key));
                case "field" -> slice.setField(value.asText());
                default -> throw value.malformed("[slice] unknown field [" + key + "]");
            }
        });
        return Queries.slice(slice.getId(), slice.getMax(), slice.getField());
    }

    /** Reads the number of hits to skip or to return. A negative number fails with ILLEGAL_ARGUMENT. */
    private static List<String> statsGroups(Json value) {
        List<String> groups = value.asTexts();
        if (groups.size() > MAX_STATS_GROUPS) {
            throw invalid("[stats] may have at most [" + MAX_STATS_GROUPS + "] groups");
        }
        return groups;
    }

    private static int nonNegative(String key, Json value) {
        return value.asIntAtLeast(0, "[" + key + "] parameter cannot be negative, found [<value>]");
    }

    private static long timeout(Json value) {
        return value.isNumber() ? value.asLong() : TimeValues.millis(value.asText(), "timeout");
    }

    private static void trackTotalHits(Json value, SearchBody.Builder body) {
        if (value.isNumber()) {
            trackTotalHits(value.asInt(), body);
        } else {
            trackTotalHits(value.asBoolean() ? -1 : 0, body);
            body.setReturnTotalHits(value.asBoolean());
        }
    }

    /** @param limit the number of hits to count; -1 for all */
    public static void trackTotalHits(int limit, SearchBody.Builder body) {
        if (limit < -1) {
            throw invalid("[track_total_hits] parameter must be positive or equals to -1, got " + limit);
        }
        body.getShardBuilder().setTrackTotalHitsUpTo(limit);
        body.setReturnTotalHits(true);
    }

    private static void docValueFields(Json value, SearchBody.Builder body, QueryContext context) {
        for (Json element : value.asList()) {
            FieldAndFormat field = fieldAndFormat(element);
            Json format = element.members().get("format");
            if (format != null) {
                context.fields().checkFormat(field.getField(), format, UnmappedType.NONE);
            }
            body.getFetchBuilder().addDocvalueFields(field);
        }
    }

    private static FieldAndFormat fieldAndFormat(Json json) {
        FieldAndFormat.Builder field = FieldAndFormat.newBuilder();
        if (!json.isObject()) {
            return field.setField(json.asText()).build();
        }
        json.members().forEach((key, option) -> {
            switch (key) {
                case "field" -> field.setField(option.asText());
                case "format" -> field.setFormat(option.asText());
                default -> throw option.malformed("[docvalues_field] unknown field [" + key + "]");
            }
        });
        if (field.getField().isEmpty()) {
            throw json.invalid("Required [field]");
        }
        return field.build();
    }

    /**
     * A request with {@code stored_fields} returns {@code _source} only if they list it, or if the request asks for it
     * otherwise.
     */
    public static void storedFields(List<String> names, SearchBody.Builder body) {
        boolean none = names.contains("_none_");
        if (none && names.size() > 1) {
            throw invalid("cannot combine _none_ with other fields");
        }
        FetchSpec.Builder fetch = body.getFetchBuilder().setWithoutIds(none).setSource(names.contains("_source"));
        names.stream()
                .filter(name -> !name.equals("_none_") && !name.equals("_source"))
                .forEach(fetch::addStoredFields);
    }

    private static void pointInTime(Json value, SearchBody.Builder body) {
        value.members().forEach((key, option) -> {
            switch (key) {
                case "id" -> body.setPitId(option.asText());
                case "keep_alive" -> body.setPitKeepAliveMillis(TimeValues.millis(option.asText(), "keep_alive"));
                default -> throw option.malformed("[pit] unknown field [" + key + "]");
            }
        });
        if (body.getPitId().isEmpty()) {
            throw value.invalid("Required [id]");
        }
    }

    private static void parseSourceFilter(Json value, SearchBody.Builder body) {
        SourceFilter filter = SourceFilters.parse(value);
        body.getFetchBuilder().setSource(filter != null);
        if (filter != null && !filter.equals(SourceFilter.getDefaultInstance())) {
            body.setSource(filter);
        }
    }

    /** Replaces any earlier filter, and turns on the fetch of {@code _source}. */
    public static void setSourceFilter(SearchBody.Builder body, List<String> includes, List<String> excludes) {
        body.getFetchBuilder().setSource(true);
        body.setSource(SourceFilter.newBuilder().addAllIncludes(includes).addAllExcludes(excludes));
    }
}
