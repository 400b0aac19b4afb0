package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Searches for an index of {@link RandomMappings}. Each one queries, sorts, aggregates or returns one field. */
public final class RandomMappedSearches extends RandomParts {
    private static final String INCLUDED = " included";
    private static final String DISABLED = " disabled";
    private static final String SOURCELESS = " without the whole source";
    private static final String MARKED = " highlighted";
    private static final String PERCOLATED = MARKED + " in a percolated document";
    private static final Map<String, Object> ALL = Map.of("match_all", Map.of());

    /** A request shows the difference if the patterns occur in it, and in the name and definition of its field. */
    private record Difference(String name, String request, String field) {}

    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("values-of-constant-keywords", "sort|aggs|fields", "constant_keyword"),
            new Difference("fields-of-flat-objects", "fields", "flat_object"),
            new Difference("path-in-flat-object", "sort|aggs", "flat_object"),
            new Difference("sort-by-ranges", "sort|docvalue", "_range"),
            new Difference("stored-ranges", "stored_fields", "_range|geo_shape"),
            new Difference("doc-values-of-shapes", "docvalue", "geo_shape"),
            new Difference("terms-of-completions", "term|match\"|range", "completion"),
            new Difference("ranges-of-wildcards", "range", "wildcard"),
            new Difference("values-of-wildcards", "aggs|sort|\"fields", "wildcard"),
            new Difference("values-of-wildcards", "", "wildcard.*" + MARKED),
            new Difference("sort-by-several-unsigned-longs", "sort", "unsigned_long"),
            new Difference("fields-of-token-counts", "\"fields", "token_count|completion|scaled.*null_value"),
            new Difference("values-of-constant-keywords", "", "^(o\\.|new_).*constant_keyword"),
            new Difference("ranges-of-booleans", "range|terms", "boolean.*values\":false"),
            new Difference("fvh-without-positions", "phrase", "text.*index\":false"),
            new Difference("count-of-texts-without-words", "exists", "\"analyzer\":\"english"),
            new Difference(
                    "scores-of-included-objects", "term\"|match(?!_all)|query_string|fuzzy|like", "^o\\..*" + INCLUDED),
            new Difference("scores-of-included-objects", "sort|aggs|docvalue", "^o\\..*frequency_filter.*" + INCLUDED),
            new Difference("highlights-of-indexed-prefixes", "term\"|match|query_string", "index\":false.*" + MARKED),
            new Difference("prefix-of-split-keywords", "match(?!_all)|query_string", "normalizer.*split_queries"),
            new Difference("text-queries-on-keywords", "phrase", "docs|freqs|split_queries"),
            new Difference("text-queries-on-keywords", "phrase_prefix", "type\":\"keyword"),
            new Difference("text-queries-on-keywords", "phrase_prefix|fuzzy", "wildcard"),
            new Difference(
                    "missing-without-doc-values",
                    "missing",
                    "text(?!.*fielddata\":true)|_type|rank_|binary|completion|strategy|values\":false"),
            new Difference("versions-without-doc-values", "exists", "version.*:false|token_count.*values\":false"),
            new Difference("normalized-wildcards", "terms", "wildcard.*normalizer"),
            new Difference("percolated-doc-values", "terms", "index\":false.*" + PERCOLATED),
            new Difference("ranges-of-unsearchable-dates", "range", "date.*index\":false.*values\":false"),
            new Difference("fields-of-odd-values", "\"fields", "^o\\..*(geo_point|ignore_malformed|" + DISABLED + ")"),
            new Difference("liked-nested-term-vectors", "like", "^o\\..*(term_vector|store.*" + SOURCELESS + ")"),
            new Difference("plain-highlights-of-phrase-prefixes", "plain.*phrase_prefix", ""),
            new Difference("plain-highlights-of-phrase-prefixes", "phrase_prefix", PERCOLATED),
            new Difference("highlights-by-offsets", "", "^o\\..*offsets.*" + MARKED),
            new Difference("prefixes-of-wildcards", "bool_prefix", "wildcard"),
            new Difference("rank-feature-by-alias", "rank_feature", "^alias"),
            new Difference("internal-errors", "\"fields", "^alias.*ignore_malformed"),
            new Difference(
                    "highlights-of-indexed-prefixes", "prefix|phrase", "(index_p|as_you_type|match_only).*" + MARKED),
            new Difference("phrases-without-source", "phrase", "match_only_text.*" + SOURCELESS),
            new Difference("similarity-of-percolations", "", "\"similarity.*" + PERCOLATED),
            new Difference("highlights-by-offsets", "", "offsets.*" + PERCOLATED));

    /** @param definition for an alias, that of its target */
    private record Field(String name, JsonNode definition) {
        String type() {
            return definition.path("type").asString("object");
        }

        boolean is(String types) {
            return type().matches(types);
        }

        boolean isString() {
            return is(".*text|keyword|wildcard|search_as_you_type");
        }
    }

    private final JsonNode mapping;
    private final Supplier<String> documents;
    private final RandomFieldValues values;
    private final List<Field> fields = new ArrayList<>();

    /** @param mapping as the index returns it, with the fields that documents have added */
    public RandomMappedSearches(RandomSource random, JsonNode mapping, Supplier<String> documents) {
        super(random);
        this.mapping = mapping;
        this.documents = documents;
        this.values = new RandomFieldValues(random);
        addFields("", mapping);
        fields.removeIf(field -> field.is("object|nested|percolator"));
    }

    private void addFields(String prefix, JsonNode parent) {
        parent.path(parent.has("fields") ? "fields" : "properties").forEachEntry((name, field) -> {
            String target = field.path("path").asString("");
            fields.add(new Field(prefix + name, target.isEmpty() ? field : mapping.at("/properties/" + target)));
            addFields(prefix + name + ".", field);
        });
    }

    /** A document for the percolator field. */
    public String storedQuery() {
        Field field = stringField();
        String query = json(Map.of("query", textQuery(field)));
        return differs(query, field, PERCOLATED) ? json(Map.of("query", ALL)) : query;
    }

    private boolean differs(String request, Field field, String use) {
        String definition = field.name
                + ((ObjectNode) field.definition.deepCopy()).without("fields")
                + (contains(mapping.toString(), "include_in") ? INCLUDED : "")
                + (mapping.at("/properties/o/enabled").asBoolean(true) ? "" : DISABLED)
                + (mapping.has("_source") ? SOURCELESS : "")
                + use;
        return DIFFERENCES.stream()
                .anyMatch(known -> contains(request, known.request)
                        && contains(definition, known.field)
                        && random.avoids(known.name));
    }

    private static boolean contains(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).find();
    }

    private boolean hasHiddenFields() {
        return contains(mapping.toString(), "index_p|as_you_type") && random.avoids("hidden-multi-fields");
    }

    /** The names for the parameter {@code stored_fields} of a get. */
    public String storedFields() {
        return fields.stream()
                .filter(field -> !differs("stored_fields", field, ""))
                .map(Field::name)
                .collect(Collectors.joining(","));
    }

    /** The body of a request for term vectors. */
    public String termVectors() {
        boolean hasGaps =
                mapping.toString().contains("\"analyzer\":\"english") && random.avoids("positions-of-term-vectors");
        return json(some(
                hasHiddenFields() ? 1 : 2,
                Map.of("field_statistics", false, "positions", !hasGaps, "offsets", !hasGaps),
                p("fields", () -> List.of(stringField().name))));
    }

    /** The body of a search. */
    public String next() {
        Field field = one(fields);
        Map<String, Object> search = new HashMap<>(Map.of("size", 30, "_source", false));
        String names = random.nextInt(4) == 0 && !hasHiddenFields() ? field.name + ".*" : field.name;
        Map<String, ?> query = ALL;
        switch (random.nextInt(12)) {
            case 0, 1 -> search.put("stored_fields", List.of(names));
            case 2 -> search.put("fields", List.of(names));
            case 3 -> search.put("docvalue_fields", List.of(field.name));
            case 4 -> search.put("sort", sort(field));
            case 5 -> search.putAll(Map.of("size", 0, "aggs", Map.of("a", aggregation(field))));
            case 6, 7, 8 -> query = query(field);
            default -> {
                field = stringField();
                query = hasSource() && random.nextInt(4) == 0 ? percolation() : textQuery(field);
                search.put("highlight", highlight(random.nextInt(4) == 0 ? "*" : field.name));
            }
        }
        if (differs(json(List.of(search, query)), field, search.containsKey("highlight") ? MARKED : "")) {
            return next();
        }
        boolean isNested = field.name.startsWith("o.")
                && mapping.at("/properties/o/type").asString("").equals("nested")
                && (mapping.at("/properties/o/enabled").asBoolean(true)
                        || !random.avoids("failure-of-shard-without-matches"));
        if (isNested && !search.containsKey("aggs") && !query.containsKey("percolate") && random.nextBoolean()) {
            query = Map.of("nested", Map.of("path", "o", "query", query, "inner_hits", Map.copyOf(search)));
            search.keySet().retainAll(List.of("size", "_source"));
        }
        search.put("query", query);
        if (random.avoids("sort-of-match-all")) {
            search.put("track_total_hits", true);
        }
        return json(search);
    }

    private boolean hasSource() {
        return mapping.at("/_source/enabled").asBoolean(true) || !random.avoids("percolated-highlights-without-source");
    }

    private Field stringField() {
        return one(fields.stream().filter(Field::isString).toList());
    }

    private Map<String, ?> highlight(String names) {
        boolean avoidsFvh = mapping.toString().contains("with_offsets") && random.avoids("fvh-without-positions");
        return some(
                4,
                Map.of("fields", Map.of(names, Map.of())),
                p("type", () -> avoidsFvh || random.nextBoolean() ? "plain" : "fvh"));
    }

    private Map<String, ?> percolation() {
        boolean needsSeveral = contains(mapping.toString(), "\"docs\"|norms\":true|match_only_text")
                && random.avoids("frequencies-of-percolations");
        List<JsonNode> some = Stream.generate(documents)
                .limit(random.nextInt(needsSeveral ? 2 : 1, 4))
                .map(JsonMapper.shared()::readTree)
                .toList();
        return Map.of("percolate", Map.of("field", "query", "documents", some));
    }

    private Map<String, ?> sort(Field field) {
        Map<String, Object> order = some(2, Map.of(), p("order", () -> "desc"));
        if (!field.is("geo_point")) {
            return Map.of(field.name, order);
        }
        order.put(field.name, "1,2");
        return Map.of("_geo_distance", some(2, order, p("distance_type", () -> "plane"), p("unit", () -> "km")));
    }

    private Map<String, ?> aggregation(Field field) {
        Map<String, Object> source = Map.of("field", field.name);
        if (field.is("date|date_nanos") && random.nextBoolean()) {
            return Map.of(
                    "date_histogram",
                    some(
                            2,
                            Map.of("field", field.name, "calendar_interval", "day"),
                            p("offset", () -> one(List.of("6h", "-6h"))),
                            p("extended_bounds", () -> Map.of("min", "2024-01-03", "max", "2024-01-09"))));
        }
        String type = one(List.of("terms", "terms", "cardinality", "value_count", "missing", "max"));
        if (type.equals("terms")
                && field.definition.has("fielddata_frequency_filter")
                && random.avoids("counts-of-filtered-fielddata")) {
            return Map.of("terms", Map.of("field", field.name, "execution_hint", "map"));
        }
        return Map.of(type, source);
    }

    private Map<String, ?> query(Field field) {
        String name = field.name;
        if (random.nextInt(6) == 0) {
            return Map.of("exists", Map.of("field", name));
        }
        if (field.is("geo_.*")) {
            return Map.of("geo_bounding_box", Map.of(name, Map.of("top_left", "20,10", "bottom_right", "0,30")));
        }
        if (field.is("rank_.*")) {
            return Map.of("rank_feature", Map.of("field", field.is("rank_feature") ? name : name + ".k"));
        }
        if (field.is("text|keyword") && random.nextInt(4) == 0) {
            Map<String, Object> like = Map.of("_id", Integer.toString(random.nextInt(4)));
            return Map.of(
                    "more_like_this",
                    Map.of("fields", List.of(name), "like", like, "min_term_freq", 1, "min_doc_freq", 1));
        }
        return field.isString() ? textQuery(field) : valueQuery(field);
    }

    private Map<String, ?> valueQuery(Field field) {
        String type = field.is("token_count") ? "long" : field.type().replaceAll("_range|flat_object", "");
        Object value = values.next(type);
        return switch (random.nextInt(4)) {
            case 0 -> Map.of("term", Map.of(field.name, value));
            case 1 -> Map.of("match", Map.of(field.name, value));
            case 2 -> Map.of("terms", Map.of(field.name, List.of(value, values.next(type))));
            default -> field("range", field.name, Map.of(one(List.of("gt", "gte", "lt", "lte")), value));
        };
    }

    private Map<String, ?> textQuery(Field field) {
        String name = field.name;
        return switch (random.nextInt(10)) {
            case 0 -> Map.of("prefix", Map.of(name, one(List.of("f", "fox", "Re", "kett"))));
            case 1 -> Map.of("wildcard", Map.of(name, one(List.of("*e*", "f?x*"))));
            case 2 -> Map.of(one(List.of("regexp", "fuzzy")), Map.of(name, one(List.of("re.", "fox.s"))));
            case 3 -> Map.of("match_phrase", Map.of(name, values.next("text")));
            case 4 -> Map.of(one(List.of("match_phrase_prefix", "match_bool_prefix")), Map.of(name, "red fo"));
            case 5 -> Map.of("query_string", Map.of("default_field", name, "query", values.next("text")));
            default -> valueQuery(field);
        };
    }
}
