package io.diagon.comparison.generators;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Random index settings, analysis settings, mappings, aliases and documents. */
final class HostileIndices extends HostileValues {
    private static final List<String> TYPES = List.of(
            "text",
            "keyword",
            "long",
            "integer",
            "short",
            "byte",
            "double",
            "float",
            "half_float",
            "scaled_float",
            "unsigned_long",
            "date",
            "boolean",
            "ip",
            "object",
            "alias",
            "geo_point",
            "nested",
            "nonsense");

    private final HostileSearches searches;
    private final RandomDocuments documents;
    private final RandomFieldTypes fieldTypes;
    private final String alias;

    HostileIndices(RandomSource random, HostileSearches searches, String alias) {
        super(random);
        this.searches = searches;
        this.documents = new RandomDocuments(random);
        this.fieldTypes = new RandomFieldTypes(random);
        this.alias = alias;
    }

    Map<String, Object> index() {
        Map<String, Object> index = new LinkedHashMap<>();
        Map<String, Object> settings = once(2) ? settings() : new LinkedHashMap<>();
        settings.put("number_of_shards", once(30) ? odd() : 1 + random.nextInt(3));
        settings.put("number_of_replicas", once(30) ? odd() : random.nextInt(2));
        if (once(3)) {
            settings.put("analysis", analysis());
        }
        index.put("settings", settings);
        if (!once(4)) {
            index.put("mappings", once(3) ? Map.of("properties", properties(2)) : AllFields.MAPPING);
        }
        if (once(5)) {
            index.put("aliases", Map.of(once(20) ? "" : alias, alias()));
        }
        return index;
    }

    Map<String, Object> mapping() {
        return object(
                1,
                "properties",
                properties(2),
                "dynamic",
                one(true, false, "strict", odd()),
                "_routing",
                Map.of("required", true));
    }

    private Map<String, Object> properties(int depth) {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            String type = one(TYPES);
            Map<String, Object> field = object(
                    1,
                    "type",
                    type,
                    "index",
                    one(true, false),
                    "doc_values",
                    one(true, false),
                    "null_value",
                    (Supplier<?>) this::value,
                    "analyzer",
                    (Supplier<?>) this::analyzer,
                    "search_analyzer",
                    (Supplier<?>) this::analyzer,
                    "normalizer",
                    (Supplier<?>) () -> one("lowercase", "mine", "none"),
                    "format",
                    (Supplier<?>) () -> one("yyyy", "epoch_second||yyyy-MM", odd()),
                    "copy_to",
                    (Supplier<?>) this::field,
                    "ignore_above",
                    number(100),
                    "ignore_malformed",
                    true,
                    "store",
                    true,
                    "similarity",
                    one("BM25", "none"));
            if (type.equals("scaled_float")) {
                field.put("scaling_factor", once(4) ? odd() : 10);
            }
            if (type.equals("alias")) {
                field.put("path", field());
            }
            if (depth > 0 && once(4)) {
                field.put(one("properties", "fields"), properties(depth - 1));
            }
            properties.put(field(), field);
        }
        return properties;
    }

    private String analyzer() {
        return one("standard", "english", "simple", "keyword", "mine", "none", "");
    }

    private Map<String, Object> analysis() {
        Object filter = object(
                1,
                "type",
                one(
                        "ngram",
                        "edge_ngram",
                        "shingle",
                        "synonym",
                        "stop",
                        "stemmer",
                        "length",
                        "limit",
                        "pattern_replace",
                        "word_delimiter_graph",
                        "truncate",
                        "nonsense"),
                "min_gram",
                number(3),
                "max_gram",
                number(20),
                "min_shingle_size",
                number(4),
                "max_shingle_size",
                number(6),
                "synonyms",
                some(3, () -> one("a, b => c", "red, blue", "=>", words())),
                "pattern",
                one("(a+)+b", "[", "\\W"),
                "replacement",
                "$1$9",
                "language",
                one("english", "klingon"),
                "length",
                number(5),
                "stopwords",
                one("_english_", "_none_", List.of("a")));
        Object tokenizer = object(
                1,
                "type",
                one(
                        "ngram",
                        "edge_ngram",
                        "pattern",
                        "path_hierarchy",
                        "standard",
                        "whitespace",
                        "keyword",
                        "nonsense"),
                "min_gram",
                number(3),
                "max_gram",
                number(5),
                "pattern",
                one("(a|aa)+$", ",", "("),
                "delimiter",
                one("/", "", "ab"),
                "max_token_length",
                number(300));
        return object(
                2,
                "analyzer",
                Map.of(
                        "mine",
                        object(
                                1,
                                "tokenizer",
                                one("standard", "mine", "none", "keyword"),
                                "filter",
                                some(3, () -> one("lowercase", "mine", "asciifolding", "none")),
                                "char_filter",
                                some(1, () -> one("html_strip", "none")),
                                "type",
                                one("custom", "standard", "nonsense"))),
                "filter",
                Map.of("mine", filter),
                "tokenizer",
                Map.of("mine", tokenizer),
                "normalizer",
                Map.of(
                        "mine",
                        object(
                                1,
                                "filter",
                                some(2, () -> one("lowercase", "mine", "asciifolding")),
                                "type",
                                "custom")));
    }

    Map<String, Object> settings() {
        Map<String, Object> settings = new LinkedHashMap<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String name = one(
                    "refresh_interval",
                    "max_result_window",
                    "translog.durability",
                    "translog.sync_interval",
                    "translog.flush_threshold_size",
                    "merge.policy.max_merged_segment",
                    "unassigned.node_left.delayed_timeout",
                    "search.idle.after",
                    "max_ngram_diff",
                    "max_terms_count",
                    "max_regex_length",
                    "max_docvalue_fields_search",
                    "mapping.total_fields.limit",
                    "mapping.depth.limit",
                    "query.default_field",
                    "codec",
                    "priority",
                    "hidden",
                    "auto_expand_replicas",
                    "gc_deletes",
                    "requests.cache.enable",
                    "highlight.max_analyzed_offset",
                    "analyze.max_token_count",
                    "sort.field",
                    "similarity.default.b",
                    "number_of_replicas",
                    "nonsense");
            settings.put(
                    name,
                    one(
                            "1s",
                            "1.5s",
                            "0",
                            "-1",
                            "10",
                            "100kb",
                            "1.5m",
                            "true",
                            "false",
                            "request",
                            "async",
                            "0-1",
                            "default",
                            "best_compression",
                            "title",
                            "",
                            odd()));
        }
        return settings;
    }

    Map<String, Object> alias() {
        return object(
                0,
                "filter",
                (Supplier<?>) () -> searches.query(1),
                "routing",
                (Supplier<?>) this::value,
                "is_write_index",
                true);
    }

    /** A valid document, or one with further fields whose values may not fit their types. */
    Map<String, Object> document() {
        Map<String, Object> document = once(4) ? new LinkedHashMap<>() : documents.document();
        if (once(3)) {
            document.putAll(fieldTypes.document(random.nextInt(300)));
        }
        for (int i = once(2) ? 0 : random.nextInt(1, 9); i > 0; i--) {
            document.put(field(), once(3) ? some(4, this::value) : valueOrOdd());
        }
        if (once(10)) {
            document.put(field(), object(2, field(), value(), field(), Map.of(field(), value())));
        }
        return document;
    }

    Map<String, Object> analyze() {
        return object(
                1,
                "text",
                one(words(), "/a".repeat(random.nextInt(3000)), some(3, this::value), odd()),
                "analyzer",
                analyzer(),
                "field",
                field(),
                "tokenizer",
                one(
                        "standard",
                        "path_hierarchy",
                        "mine",
                        Map.of("type", "ngram", "min_gram", number(2), "max_gram", number(20))),
                "filter",
                List.of(one("lowercase", "mine", "shingle", "none")),
                "explain",
                true);
    }
}
