package io.diagon.dsl.aggregation;

import static io.diagon.dsl.declaration.MemberType.BOOLEAN;
import static io.diagon.dsl.declaration.MemberType.COUNT;
import static io.diagon.dsl.declaration.MemberType.POSITIVE;

import io.diagon.dsl.Queries;
import io.diagon.dsl.aggregation.type.AggregationType;
import io.diagon.dsl.aggregation.type.Input;
import io.diagon.dsl.declaration.MemberType;
import io.diagon.dsl.declaration.Members;
import io.diagon.dsl.declaration.Place;
import io.diagon.dsl.json.Json;
import io.diagon.dsl.query.QueryParser;
import io.diagon.protocol.aggregation.Aggregation;
import io.diagon.protocol.aggregation.FiltersAggregation;
import io.diagon.protocol.aggregation.JoinAggregation;
import io.diagon.protocol.aggregation.NestedAggregation;
import io.diagon.protocol.aggregation.SamplerAggregation;
import io.diagon.protocol.aggregation.ValueSource;
import io.diagon.protocol.query.Query;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code filters}, and the aggregations with one bucket. */
final class FilterAggregations {
    /** The documents that {@code sampler} takes from each shard. */
    private static final int DEFAULT_SAMPLE = 100;

    static final AggregationType FILTERS = AggregationType.of(
            "filters",
            "{'filters': {'a': {'term': {'tag': 't1'}}}}",
            new Members<FiltersAggregation.Builder>()
                    .deferred("filters", MemberType.json("queries", "[{'match_all': {}}]"))
                    .optional("other_bucket", BOOLEAN, FiltersAggregation.Builder::setOtherBucket)
                    .optional(
                            "other_bucket_key",
                            MemberType.text("text", "rest"),
                            (filters, key) -> filters.setOtherBucket(true).setOtherBucketKey(key))
                    .then(FilterAggregations::readFilters),
            each -> each.getFiltersBuilder().setOtherBucketKey("_other_"));

    static final AggregationType FILTER = new AggregationType(
            "filter",
            "{'term': {'tag': 't1'}}",
            List.of(),
            (query, place) -> setFilter(place, QueryParser.parseNested(query, place.context())));

    static final AggregationType MISSING = AggregationType.of(
            "missing",
            "{'field': 'tag'}",
            Input.PRESENCE.members().then((source, _, place) -> setFilter(place, withoutValue(source))),
            _ -> ValueSource.newBuilder());

    /** Its bucket has all documents. The query does not filter them. */
    static final AggregationType GLOBAL = AggregationType.of(
            "global", "{}", new Members<>(), each -> each.getFiltersBuilder().setSingleBucketType("global"));

    private static final Members<NestedAggregation.Builder> PATH = new Members<NestedAggregation.Builder>()
            .optional("path", MemberType.text("field"), NestedAggregation.Builder::setPath);

    static final AggregationType NESTED = AggregationType.of(
            "nested",
            "{'path': 'offers'}",
            PATH.then((nested, body, place) -> require("path", nested.getPath(), body, place)),
            Aggregation.Builder::getNestedBuilder);
    static final AggregationType REVERSE_NESTED = AggregationType.of(
            "reverse_nested", "{}", PATH, each -> each.getNestedBuilder().setReverse(true));

    private static final Members<JoinAggregation.Builder> JOIN = new Members<JoinAggregation.Builder>()
            .optional(
                    "type",
                    MemberType.of("relation", value -> value.isString() ? value.text() : ""),
                    JoinAggregation.Builder::setType)
            .then((join, body, place) -> require("child_type", join.getType(), body, place));

    static final AggregationType CHILDREN =
            AggregationType.of("children", "{'type': 'review'}", JOIN, Aggregation.Builder::getJoinBuilder);
    static final AggregationType PARENT = AggregationType.of(
            "parent", "{'type': 'review'}", JOIN, each -> each.getJoinBuilder().setParent(true));

    private static final Members<SamplerAggregation.Builder> SAMPLE = new Members<SamplerAggregation.Builder>()
            .optional("shard_size", POSITIVE, SamplerAggregation.Builder::setShardSize);

    static final AggregationType SAMPLER = AggregationType.of(
            "sampler", "{}", SAMPLE, each -> each.getSamplerBuilder().setShardSize(DEFAULT_SAMPLE));
    static final AggregationType DIVERSIFIED_SAMPLER = AggregationType.of(
            "diversified_sampler",
            "{'field': 'tag'}",
            Input.KEYS
                    .members(SamplerAggregation.Builder::getSourceBuilder)
                    .with(SAMPLE)
                    .optional(
                            "max_docs_per_value",
                            COUNT.like("2").map(count -> Math.clamp(count, 0, Integer.MAX_VALUE)),
                            SamplerAggregation.Builder::setMaxDocsPerValue)
                    .withoutEffect(
                            "execution_hint",
                            MemberType.text("text", "map", "global_ordinals", "bytes_hash"),
                            Input.OWN_ALGORITHM),
            each -> each.getSamplerBuilder().setShardSize(DEFAULT_SAMPLE).setMaxDocsPerValue(1));

    private FilterAggregations() {}

    private static void readFilters(FiltersAggregation.Builder filters, Json body, Place place) {
        Json given = body.members().getOrDefault("filters", Json.EMPTY_OBJECT);
        Map<String, Json> named = new TreeMap<>(given.members());
        filters.addAllKeys(named.keySet());
        for (Json query : given.isObject() ? named.values() : given.asList()) {
            filters.addFilters(QueryParser.parseNested(query, place.context()));
        }
        if (filters.getFiltersCount() == 0) {
            throw body.invalid("[filters] cannot be empty in [" + place.name() + "]");
        }
    }

    private static void setFilter(Place place, Query filter) {
        place.aggregation().getFiltersBuilder().setSingleBucketType(place.key()).addFilters(filter);
    }

    /** With {@code missing}, every document has a value. */
    private static Query withoutValue(ValueSource.Builder source) {
        Query.Builder query = Query.newBuilder();
        query.getBoolBuilder()
                .addMustNotBuilder()
                .getExistsBuilder()
                .setField(source.getField())
                .setReadsFielddata(true);
        return source.hasMissing() ? Queries.matchNone() : query.build();
    }

    private static void require(String member, String value, Json body, Place place) {
        if (value.isEmpty()) {
            throw body.malformed(
                    "Missing [%s] field for %s aggregation [%s]".formatted(member, place.key(), place.name()));
        }
    }
}
